/** The command lines that start a node: Tidelog from source, Tidelog's bundle, or Apache Kafka. */
import { join, resolve } from 'node:path';

export const repositoryRoot: string = resolve(import.meta.dirname, '../../..');

export interface Runtime {
  readonly name: 'tidelog' | 'kafka';
  /** The program and arguments that start a node. The path of `server.properties` is appended. */
  readonly server: readonly string[];
  /** The program and arguments of the storage tool. The subcommand is appended. */
  readonly storage: readonly string[];
}

const sourceEntry = (checkout: string): string[] => ['--conditions=source', join(checkout, 'packages/cli/src/main.ts')];

/** The conformance tests build a bundle of this checkout, because a process starts several times faster from it. */
function currentEntry(): string[] {
  const bundle = process.env['TIDELOG_TEST_BUNDLE'];
  return bundle === undefined ? sourceEntry(repositoryRoot) : [join(bundle, 'main.js')];
}

/** Returns the command that runs this checkout's `tidelog` CLI with the given arguments. */
export function tidelogCommand(...args: readonly string[]): { readonly program: string; readonly args: string[] } {
  return { program: process.execPath, args: [...currentEntry(), ...args] };
}

/** Runs this checkout, from the test run's bundle if there is one. `nodeFlags` apply to the server only. */
export function tidelogCheckout(nodeFlags: readonly string[] = []): Runtime {
  return tidelog(currentEntry(), nodeFlags);
}

/** Runs Tidelog from the TypeScript source of a checkout. `nodeFlags` apply to the server only. */
export function tidelogSource(checkout = repositoryRoot, nodeFlags: readonly string[] = []): Runtime {
  return tidelog(sourceEntry(checkout), nodeFlags);
}

/** Runs the Tidelog bundle that users install, which must already be built. `nodeFlags` apply to the server only. */
export function tidelogBundle(nodeFlags: readonly string[] = []): Runtime {
  return tidelog([join(repositoryRoot, 'packages/cli/bin/tidelog.mjs')], nodeFlags);
}

/** Runs the `tidelog` package that is installed in a project. */
export function tidelogInstalled(project: string): Runtime {
  return tidelog([join(project, 'node_modules/tidelog/bin/tidelog.mjs')], []);
}

/** Runs Apache Kafka. `javaArguments` must include its class path. */
export function apacheKafka(javaArguments: readonly string[]): Runtime {
  const java = ['java', ...javaArguments];
  return { name: 'kafka', server: [...java, 'kafka.Kafka'], storage: [...java, 'kafka.tools.StorageTool'] };
}

function tidelog(entry: readonly string[], nodeFlags: readonly string[]): Runtime {
  return {
    name: 'tidelog',
    server: [process.execPath, ...nodeFlags, ...entry, 'server'],
    storage: [process.execPath, ...entry, 'storage'],
  };
}
