import { resolve } from 'node:path';
import { defineConfig, mergeConfig } from 'vitest/config';
import base from './vitest.config.ts';

const root = import.meta.dirname;

/** Runs the client's tests against Apache Kafka by substituting a Kafka cluster for @tidelog/testing. */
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
