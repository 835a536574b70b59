import { Kafka } from '@tidelog/client';
import { describeBalancer } from '@tidelog/operations';
import { createCluster } from '@tidelog/testing';
import { afterEach, beforeEach, expect, test, vi, type Mock } from 'vitest';
import { FormattedNodes, runCommand } from '../testing/formatted-nodes.ts';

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
async function run(...args: readonly string[]): Promise<string> {
  printed.mockClear();
  await runCommand(...args);
  return printed.mock.calls.map(([line]) => String(line)).join('\n');
}

async function countOrders(kafka: Kafka): Promise<number> {
  return (await Array.fromAsync(kafka.consumer({ topics: ['orders'], stopAtEnd: true }))).length;
}

/** The tests must not depend on the machine's disk usage, or on whether a new broker's minute has passed. */
const onRequest = { 'balancer.mode': 'requested', 'balancer.max.disk.usage.percent': -1 };

async function startAll(nodes: FormattedNodes, count: number) {
  await nodes.format(1, '--standalone');
  for (let id = 2; id <= count; id++) await nodes.format(id, '--no-initial-controllers');
  return await Promise.all(Array.from({ length: count }, (_, i) => nodes.start(i + 1)));
}

test('draining moves all replicas off a broker, cordons it and loses no records', async () => {
  await using nodes = await FormattedNodes.create(4, onRequest);
  await startAll(nodes, 4);
  const at = ['--bootstrap-server', nodes.brokerAddress(1)];
  const create = ['--partitions', '6', '--replication-factor', '3', '--config', 'min.insync.replicas=2'];
  await run('topics', 'create', 'orders', ...create, ...at);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  const records = Array.from({ length: 60 }, (_, i) => ({ key: String(i), value: `order ${i}` }));
  await kafka.producer().send('orders', records);

  const { moves } = JSON.parse(await run('balancer', 'drain', '2', '--dry-run', '--json', ...at));
  expect(moves.length).toBeGreaterThan(0);
  for (const { from, to, cause } of moves) {
    expect([from.includes(2), to.includes(2), to.length, cause]).toEqual([true, false, 3, 'drain']);
  }

  const output = await run('balancer', 'drain', '2', ...at);
  expect(output).toContain('Broker 2 has no replicas left and is cordoned, so it will not be assigned new ones.');
  expect(output).toContain('tidelog cluster unregister --id 2');
  await run('topics', 'create', 'later', ...create, ...at);
  const { cluster } = kafka;
  const placements = async (): Promise<unknown> => {
    await cluster.metadata.refreshAll();
    const partitions = [...cluster.metadata.image.topics.values()].flatMap((topic) => topic.partitions);
    return partitions.map(({ replicas, inSyncReplicas }) => [replicas.includes(2), inSyncReplicas.length]);
  };
  await expect.poll(placements).toEqual(Array.from({ length: 12 }, () => [false, 3]));
  expect(await run('configs', 'describe', '--topic', 'orders', ...at)).not.toContain('throttled');

  expect(await countOrders(kafka)).toBe(records.length);
  await run('cluster', 'unregister', '--id', '2', ...at);
  expect(await run('configs', 'describe', '--entity-type', 'brokers', '--entity-name', '1', ...at)).not.toContain(
    'throttled',
  );
});

test('drain fails without changes if too few brokers remain or the broker is unknown', async () => {
  await using nodes = await FormattedNodes.create(2, onRequest);
  const [, second] = await startAll(nodes, 2);
  const at = ['--bootstrap-server', nodes.brokerAddress(1)];
  await run('topics', 'create', 'orders', '--replication-factor', '2', ...at);
  const tooFewBrokers = /no partitions were reassigned:.*\[too-few-brokers\].* orders-0/s;
  await expect(run('balancer', 'drain', '2', ...at)).rejects.toThrow(tooFewBrokers);
  await expect(run('balancer', 'drain', '7', ...at)).rejects.toThrow('Broker 7 is unknown');
  // A broker with replicas is known even if the cluster does not list it.
  await second?.stop();
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.unregisterBroker(2);
  await expect(run('balancer', 'drain', '2', ...at)).rejects.toThrow(tooFewBrokers);
  expect(await describeBalancer(kafka.cluster)).toMatchObject({ drainingBrokers: [] });
});

test('a cluster grows from one broker to three with topics alter and balancer rebalance', async () => {
  await using nodes = await FormattedNodes.create(3, {
    ...onRequest,
    'offsets.topic.replication.factor': 1,
    'offsets.topic.num.partitions': 3,
  });
  await startAll(nodes, 1);
  const at = ['--bootstrap-server', nodes.brokerAddress(1)];
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.createTopics({ orders: { partitions: 6 } });
  await kafka.producer().send(
    'orders',
    Array.from({ length: 60 }, (_, i) => ({ key: String(i), value: 'order' })),
  );
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest' });
  const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 60_000 });
  const doctor = () => run('doctor', '--json', ...at);
  const addBroker = async (id: number): Promise<void> => {
    await nodes.format(id, '--no-initial-controllers');
    await nodes.start(id);
    await eventually(doctor).toContain(`Broker ${id} has no replicas`);
  };
  const loads = async (): Promise<string[]> => {
    const topics = await kafka.admin.describeTopics(['orders', '__consumer_offsets']);
    const partitions = Object.values(topics).flatMap((topic) => topic.partitions);
    return [1, 2, 3].map((id) => {
      const own = partitions.filter(({ replicas }) => replicas.includes(id));
      return `leads ${own.filter(({ leaderId }) => leaderId === id).length} of ${own.length}`;
    });
  };

  await addBroker(2);
  expect(await run('topics', 'alter', '--all', '-r', '2', ...at)).toBe('2 topics now have replication factor 2.');
  await addBroker(3);
  expect(await run('balancer', 'rebalance', '--dry-run', ...at)).toContain('copy 6 replicas');
  expect((await loads())[2]).toBe('leads 0 of 0');
  await run('balancer', 'rebalance', ...at);
  await eventually(loads).toEqual(['leads 3 of 6', 'leads 3 of 6', 'leads 3 of 6']);
  await eventually(doctor).not.toContain('empty-broker');
  expect(await run('balancer', 'rebalance', ...at)).toContain('; 0 partitions reassigned');

  await run('topics', 'alter', '--all', '-r', '1', ...at);
  await eventually(loads).toEqual(['leads 3 of 3', 'leads 3 of 3', 'leads 3 of 3']);
  await eventually(() => run('configs', 'describe', '--topic', 'orders', ...at)).not.toContain('throttled');
  await eventually(() => run('configs', 'describe', '--broker', '1', ...at)).not.toContain('throttled');
  expect(await countOrders(kafka)).toBe(60);
  await expect(run('topics', 'alter', 'odrers', '-r', '2', ...at)).rejects.toThrow('odrers does not exist');
  await expect(run('topics', 'alter', 'orders', '-r', '0', ...at)).rejects.toThrow('expected at least 1');
});

test('balancer cancel cancels every reassignment and keeps only wildcard throttles', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await cluster.stop(3);
  await using kafka = new Kafka(cluster.bootstrap);
  const key = 'follower.replication.throttled.replicas';
  const topicWith = (throttled: string) => ({ assignment: [[1]], config: { [key]: throttled } });
  await kafka.admin.createTopics({ orders: topicWith('0:3'), logs: topicWith('*') });
  await kafka.admin.alterPartitionReassignments({ orders: { 0: [3] } });
  const output = await run('balancer', 'cancel', '--bootstrap-server', cluster.bootstrap);
  expect(output).toBe('orders-0: reassignment canceled.');
  const throttleOf = async (topic: string) => (await kafka.admin.describeConfig({ topic }))[key]?.value;
  await expect.poll(() => Promise.all(['orders', 'logs'].map(throttleOf)), { timeout: 60_000 }).toEqual(['', '*']);
});

/** Starts one broker whose ACLs allow every cluster operation except Alter. */
async function startDenyingAlter(nodes: FormattedNodes): Promise<void> {
  nodes.configure(1, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  });
  await startAll(nodes, 1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  const acl = { principal: 'User:*', resourceType: 'CLUSTER', resourceName: 'kafka-cluster' } as const;
  await kafka.admin.createAcls([
    { ...acl, operation: 'ALL' },
    { ...acl, operation: 'ALTER', permission: 'DENY' },
  ]);
  await expect.poll(() => kafka.admin.describeAcls()).toHaveLength(2);
}

test('drain is denied without the Alter permission on the cluster', async () => {
  await using nodes = await FormattedNodes.create(1);
  await startDenyingAlter(nodes);
  const done = run('balancer', 'drain', '1', '--bootstrap-server', nodes.brokerAddress(1));
  await expect(done).rejects.toThrow('CLUSTER_AUTHORIZATION_FAILED');
});
