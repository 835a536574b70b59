/** Integrations with vitest and jest. They import neither, so the kit works with any version of both. */
import type { ClusterOptions } from './cluster-options.ts';
import { createCluster, type TestCluster } from './test-cluster.ts';

/** A fixture function, as accepted by `test.extend` of vitest and Playwright. */
export type ClusterFixture = (context: object, use: (cluster: TestCluster) => Promise<void>) => Promise<void>;

/**
 * Returns a fixture that gives each test a new cluster and closes it afterward.
 *
 * @example
 * ```ts
 * const test = base.extend<{ cluster: TestCluster }>({ cluster: clusterFixture({ topics: { orders: {} } }) });
 * test('reads an order', async ({ cluster }) => { ... });
 * ```
 */
export function clusterFixture(options: ClusterOptions = {}): ClusterFixture {
  // oxlint-disable-next-line no-empty-pattern -- vitest finds a fixture's dependencies by parsing this pattern.
  return async ({}, use) => {
    await using cluster = await createCluster(options);
    await use(cluster);
  };
}

/** jest loads the setup and the teardown separately, so they share the cluster through the global object. */
const sharedCluster = Symbol.for('@tidelog/testing.sharedCluster');
const globals = globalThis as { [sharedCluster]?: TestCluster };

/**
 * Returns a global setup function for vitest or jest. It starts one cluster for the whole test run and sets
 * `process.env.KAFKA_BOOTSTRAP_SERVERS` for all test files, and `SCHEMA_REGISTRY_URL` with `schemaRegistry: true`.
 * vitest closes the cluster by itself. For jest, also set `globalTeardown: '@tidelog/testing/global-teardown'`.
 *
 * @example
 * ```ts
 * // kafka-setup.ts
 * export default createGlobalSetup({ brokers: 3, topics: { orders: { partitions: 6 } } });
 * ```
 */
export function createGlobalSetup(options: ClusterOptions = {}): () => Promise<() => Promise<void>> {
  return async () => {
    const cluster = await createCluster(options);
    globals[sharedCluster] = cluster;
    process.env['KAFKA_BOOTSTRAP_SERVERS'] = cluster.bootstrap;
    process.env['KAFKA_ADVERTISED_BOOTSTRAP_SERVERS'] = cluster.advertisedBootstrap;
    if (options.schemaRegistry === true) process.env['SCHEMA_REGISTRY_URL'] = cluster.schemaRegistryUrl;
    return globalTeardown;
  };
}

/** Closes the cluster that the global setup started. Does nothing if there is none. */
export async function globalTeardown(): Promise<void> {
  await globals[sharedCluster]?.close();
}
