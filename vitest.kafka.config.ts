import { resolve } from 'node:path';
import { defineConfig, mergeConfig } from 'vitest/config';
import base from './vitest.config.ts';

const root = import.meta.dirname;

/** The tests of our client against Apache Kafka: who asks for a cluster in packages/client is given one of Java's. */
export default mergeConfig(
  base,
  defineConfig({
    plugins: [
      {
        name: 'apache kafka',
        enforce: 'pre',
        resolveId: (source, importer) =>
          source === '@tidelog/testing' && importer?.startsWith(resolve(root, 'packages/client/')) === true
            ? resolve(root, 'test/conformance/src/support/kafka-cluster.ts')
            : undefined,
      },
    ],
    test: { maxWorkers: 1, hookTimeout: 600_000, testTimeout: 600_000 },
  }),
);
