import { Kafka } from '@tidelog/client';
import { readOffsets } from '@tidelog/operations';
import { afterEach, beforeEach, expect, test, vi, type Mock } from 'vitest';
import { FormattedNodes, runCommand } from '../testing/formatted-nodes.ts';
import { addBrokers } from './brokers.ts';
import { addCluster } from './cluster.ts';
import { addConfigs } from './configs.ts';
import { addTopics } from './topics.ts';

vi.setConfig({ testTimeout: 120_000 });

let printed: Mock<typeof console.log>;
beforeEach(() => {
  printed = vi.spyOn(console, 'log').mockImplementation(() => undefined);
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

/** Runs a command and returns everything that it printed. */
async function run(add: Parameters<typeof runCommand>[0], ...args: readonly string[]): Promise<string> {
  printed.mockClear();
  await runCommand(add, ...args);
  return printed.mock.calls.map(([line]) => String(line)).join('\n');
}

const partitionsOf = (topic: string) => Array.from({ length: 6 }, (_, partition) => ({ topic, partition }));

async function startAll(nodes: FormattedNodes, count: number): Promise<void> {
  await nodes.format(1, '--standalone');
  for (let id = 2; id <= count; id++) await nodes.format(id, '--no-initial-controllers');
  await Promise.all(Array.from({ length: count }, (_, i) => nodes.start(i + 1)));
}

test('draining moves all replicas off a broker, cordons it and loses no records', async () => {
  await using nodes = await FormattedNodes.create(4);
  await startAll(nodes, 4);
  const at = ['--bootstrap-server', nodes.brokerAddress(1)];
  const create = ['--partitions', '6', '--replication-factor', '3', '--config', 'min.insync.replicas=2'];
  await run(addTopics, 'topics', 'create', 'orders', ...create, ...at);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  const records = Array.from({ length: 60 }, (_, i) => ({ key: String(i), value: `order ${i}` }));
  await kafka.producer().send('orders', records);

  const { moves } = JSON.parse(await run(addBrokers, 'brokers', 'drain', '2', '--dry-run', '--json', ...at));
  expect(moves.length).toBeGreaterThan(0);
  for (const { from, to } of moves) expect([from.includes(2), to.includes(2), to.length]).toEqual([true, false, 3]);

  const output = await run(addBrokers, 'brokers', 'drain', '2', '--throttle', '10000000', ...at);
  expect(output).toContain('Broker 2 has no replicas left and is cordoned, so it will not be assigned new ones.');
  expect(output).toContain('tidelog cluster unregister --id 2');
  await run(addTopics, 'topics', 'create', 'later', ...create, ...at);
  const { cluster } = kafka;
  const placements = async (): Promise<unknown> => {
    await cluster.metadata.refreshAll();
    const partitions = [...cluster.metadata.image.topics.values()].flatMap((topic) => topic.partitions);
    return partitions.map(({ replicas, inSyncReplicas }) => [replicas.includes(2), inSyncReplicas.length]);
  };
  await expect.poll(placements).toEqual(Array.from({ length: 12 }, () => [false, 3]));
  expect(await run(addConfigs, 'configs', 'describe', '--topic', 'orders', ...at)).not.toContain('throttled');

  const ends = await readOffsets(kafka.admin, partitionsOf('orders'), 'latest');
  expect([...ends.values()].reduce((all, end) => all + end, 0)).toBe(records.length);
  await run(addCluster, 'cluster', 'unregister', '--id', '2', ...at);
  expect(
    await run(addConfigs, 'configs', 'describe', '--entity-type', 'brokers', '--entity-name', '1', ...at),
  ).not.toContain('throttled');
});

test('drain fails without changes if too few brokers remain or the broker is unknown', async () => {
  await using nodes = await FormattedNodes.create(2);
  await startAll(nodes, 2);
  const at = ['--bootstrap-server', nodes.brokerAddress(1)];
  await run(addTopics, 'topics', 'create', 'orders', '--replication-factor', '2', ...at);
  await expect(run(addBrokers, 'brokers', 'drain', '2', ...at)).rejects.toThrow(
    'no partitions were reassigned: orders-0 has 2 replicas, but too few other brokers accept replicas: add a broker',
  );
  await expect(run(addBrokers, 'brokers', 'drain', '7', ...at)).rejects.toThrow(
    'unknown broker "7". Registered brokers: 1, 2',
  );
});

/** Starts one broker whose ACLs allow every cluster operation except `operation`. */
async function startDenying(nodes: FormattedNodes, operation: 'ALTER' | 'ALTER_CONFIGS'): Promise<void> {
  nodes.configure(1, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  });
  await startAll(nodes, 1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  const acl = { principal: 'User:*', resourceType: 'CLUSTER', resourceName: 'kafka-cluster' } as const;
  await kafka.admin.createAcls([
    { ...acl, operation: 'ALL' },
    { ...acl, operation, permission: 'DENY' },
  ]);
  await expect.poll(() => kafka.admin.describeAcls()).toHaveLength(2);
}

test('drain warns that a broker may get new replicas if cordoning fails', async () => {
  await using nodes = await FormattedNodes.create(1);
  await startDenying(nodes, 'ALTER_CONFIGS');
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const output = await run(addBrokers, 'brokers', 'drain', '1', '--bootstrap-server', nodes.brokerAddress(1));
  expect(output).toContain('Broker 1 has no replicas left, but may be assigned new ones');
});

test('a failed unregister command warns that the broker is no longer cordoned', async () => {
  await using nodes = await FormattedNodes.create(1);
  await startDenying(nodes, 'ALTER');
  const done = run(addCluster, 'cluster', 'unregister', '--id', '1', '--bootstrap-server', nodes.brokerAddress(1));
  await expect(done).rejects.toThrow(/CLUSTER_AUTHORIZATION_FAILED.*no longer cordoned.*tidelog brokers drain 1/s);
});
