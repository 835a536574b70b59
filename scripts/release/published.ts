/** The packages that are published on npm. Each one is bundled and has no required dependencies. */
import type { BuildOptions, Metafile } from 'esbuild';
import { arrangeLikeKafkajs, hookedDirectory } from './kafkajs-layout.ts';
import { bundleTestKit } from './test-kit-bundle.ts';

export interface Published {
  readonly name: string;
  /** The workspace directory with the package's sources, README.md and version. */
  readonly directory: string;
  readonly description: string;
  readonly keywords: readonly string[];
  /** For a library, the entry points of the bundle and of the type declarations. */
  readonly library?: { readonly entry: string; readonly types: string };
  /**
   * Rearranges a staged library and returns the new entry point of its declarations. Such a package has no `exports`
   * field, so that all of its files can be imported.
   */
  readonly arrange?: (source: string, staged: string, types: string) => string;
  /** The main file of a rearranged library. */
  readonly main?: string;
  /** Builds a library that is more than one file, and returns the metafile of each esbuild run. */
  readonly bundle?: (entry: string, staged: string, options: BuildOptions) => Promise<Metafile[]>;
  /** Maps each command name to its script. */
  readonly bin?: Readonly<Record<string, string>>;
  /** Maps further import paths of the package to their files. */
  readonly subpaths?: Readonly<Record<string, string>>;
  /** Native libraries that improve performance. npm installs them if they support the platform. */
  readonly optionalDependencies?: readonly string[];
}

export const published: readonly Published[] = [
  {
    name: 'tidelog',
    directory: 'packages/cli',
    description: 'A Kafka-compatible broker and its command-line tools',
    keywords: ['kafka', 'broker', 'kraft', 'streaming'],
    bin: { tidelog: 'bin/tidelog.mjs' },
    optionalDependencies: ['lz4-napi', 'snappy'],
  },
  {
    name: '@tidelog/testing',
    directory: 'packages/testing',
    description: 'A real Kafka cluster inside a test, in milliseconds and without Docker',
    keywords: ['kafka', 'testing', 'vitest', 'jest', 'kafkajs', 'testcontainers'],
    library: { entry: 'src/published.ts', types: 'src/public.ts' },
    bundle: bundleTestKit,
    bin: { 'tidelog-testing': 'bin/tidelog-testing.cjs' },
    subpaths: { './global-setup': './bin/global-setup.cjs', './global-teardown': './bin/global-teardown.cjs' },
  },
  {
    name: '@tidelog/client',
    directory: 'packages/client',
    description: 'A client for Tidelog and Apache Kafka: producer, consumer and admin',
    keywords: ['kafka', 'client', 'consumer', 'producer', 'typescript'],
    library: { entry: 'src/public.ts', types: 'src/public.ts' },
  },
  {
    name: '@tidelog/schemas',
    directory: 'packages/schemas',
    description: 'A schema registry client, and typed serdes for Avro, Protobuf and JSON Schema',
    keywords: ['kafka', 'schema-registry', 'avro', 'protobuf', 'json-schema', 'typescript'],
    library: { entry: 'src/index.ts', types: 'src/index.ts' },
  },
  {
    name: '@tidelog/kafkajs',
    directory: 'packages/kafkajs',
    description: 'A drop-in replacement for kafkajs, built on the Tidelog client',
    keywords: ['kafka', 'kafkajs', 'client', 'consumer', 'producer', 'nestjs'],
    library: { entry: 'src/published.ts', types: 'src/index.ts' },
    arrange: arrangeLikeKafkajs,
    // Under npm, an agent would also hook a main file that forwards to this one.
    main: `./${hookedDirectory}/index.js`,
  },
];
