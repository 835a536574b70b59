import { must } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Kafka } from '../kafka.ts';
import { eventually, quickShareGroups, sharedTopic } from '../testing/share-groups.ts';

let servers: TestCluster;
beforeAll(async () => {
  servers = await createCluster({ brokers: 3, settings: { ...quickShareGroups, 'broker.session.timeout.ms': 3000 } });
});
afterAll(async () => await servers.close());

/** The timeouts exceed that of a test, so a client that waits for one of them fails the test. */
function patientClient(clientId: string, brokers = servers.bootstrap): Kafka {
  return new Kafka({ brokers, clientId, requestTimeoutMs: 600_000, timeoutMs: 600_000 });
}

/** Makes a broker handle a client's requests without responding. Resolves when it has received the first. */
async function silence(node: number, clientId: string, api: 'Produce' | 'Fetch' | 'ShareFetch'): Promise<void> {
  const dropped = servers.intercept({ node, clientId, api, dropResponse: true });
  servers.intercept({ node, clientId, api: 'Metadata', dropResponse: true });
  await eventually(() => Promise.resolve(expect(dropped.requests).not.toHaveLength(0)));
}

async function leaderOf({ cluster }: Kafka, topic: string): Promise<number> {
  return must((await cluster.topicMetadata(topic)).partitions[0]).leaderId;
}

const createTopic = (name: string): Promise<void> => servers.createTopics({ [name]: { partitions: 1 } });
const valuesOf = async (name: string): Promise<unknown[]> => (await servers.records(name)).map(({ value }) => value);

test('a producer leaves a silent leader, and writes each record once and in order', async () => {
  await createTopic('produced');
  await using kafka = patientClient('producer');
  const producer = kafka.producer();
  await producer.send('produced', { value: 'a' });
  const silenced = silence(await leaderOf(kafka, 'produced'), 'producer', 'Produce');
  const unanswered = producer.send('produced', { value: 'b' });
  await silenced;
  await servers.moveLeader('produced');
  await Promise.all([unanswered, producer.send('produced', { value: 'c' })]);
  expect(await valuesOf('produced')).toEqual(['a', 'b', 'c']);
});

test('a slow broker that is still the leader is not abandoned', async () => {
  await createTopic('slow');
  await using kafka = patientClient('slow');
  const delayed = servers.intercept({ clientId: 'slow', api: 'Produce', delayMs: 2500 });
  await kafka.producer().send('slow', { value: 'a' });
  expect(delayed.requests).toHaveLength(1);
});

test.each([
  ['consumer', 'Fetch'],
  ['shareConsumer', 'ShareFetch'],
] as const)('a %s leaves a silent leader', async (kind, api) => {
  await using kafka = patientClient(kind);
  const options = await sharedTopic(kafka, kind, { count: 1 });
  const leader = await leaderOf(kafka, kind);
  // A dropped response blocks its connection, so the silent broker must not remain the coordinator.
  await eventually(async () => void (await kafka.cluster.findCoordinator(options.group)));
  const { nodeId } = await kafka.cluster.findCoordinator(options.group);
  if (nodeId === leader) await servers.moveCoordinator({ group: options.group });
  await using consumer =
    kind === 'consumer'
      ? kafka.consumer({ ...options, from: 'earliest' })
      : kafka.shareConsumer({ ...options, onAcknowledgeFailed: () => {} });
  const values: string[] = [];
  void consumer.run(({ value }) => void values.push(String(value)));
  await eventually(() => Promise.resolve(expect(values).toContain('0')));
  await silence(leader, kind, api);
  await servers.moveLeader(kind);
  await servers.produce(kind, [{ value: 'moved' }]);
  await eventually(() => Promise.resolve(expect(values).toContain('moved')));
});

test.each([
  ['classic', 'Heartbeat'],
  ['consumer', 'ConsumerGroupHeartbeat'],
] as const)('a member of a %s group leaves a silent coordinator', async (protocol, api) => {
  const group = `${protocol}-group`;
  await createTopic(group);
  await using kafka = patientClient(group);
  await using consumer = kafka.consumer({ group, topics: [group], protocol });
  void consumer.run(() => undefined);
  await servers.waitForGroup(group);
  const { nodeId: node } = await kafka.cluster.findCoordinator(group);
  const dropped = servers.intercept({ node, group, api, dropResponse: true });
  await eventually(() => Promise.resolve(expect(dropped.requests).not.toHaveLength(0)));
  const received = servers.intercept({ node: await servers.moveCoordinator({ group }), group, api, delayMs: 1 });
  await eventually(() => Promise.resolve(expect(received.requests).not.toHaveLength(0)));
  dropped.remove();
});

test('a transaction commits at the new coordinator if the old one is silent', async () => {
  await createTopic('committed');
  await using kafka = patientClient('transaction');
  const producer = kafka.producer({ transactionalId: 'shop' });
  await producer.transaction((transaction) => void transaction.send('committed', { value: 'a' }));
  const node = await servers.moveCoordinator({ transactionalId: 'shop' });
  const dropped = servers.intercept({ node, api: 'EndTxn', dropResponse: true });
  const committed = producer.transaction((transaction) => void transaction.send('committed', { value: 'b' }));
  await eventually(() => Promise.resolve(expect(dropped.requests).not.toHaveLength(0)));
  await servers.moveCoordinator({ transactionalId: 'shop' });
  await committed;
  dropped.remove();
  await servers.waitForRecords('committed', { count: 2 });
  expect(await valuesOf('committed')).toEqual(['a', 'b']);
});

test('a producer leaves an isolated leader that rejects writes and has stale metadata', async () => {
  await createTopic('stale');
  await using other = patientClient('other');
  const node = await leaderOf(other, 'stale');
  const { host, port } = must(other.cluster.metadata.image.brokers.get(node));
  await using kafka = patientClient('stale', `${host}:${port}`);
  const producer = kafka.producer();
  await producer.send('stale', { value: 'a' });
  servers.intercept({ node, api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
  servers.partition(
    [node],
    [1, 2, 3].filter((id) => id !== node),
  );
  expect(await producer.send('stale', { value: 'b' })).toMatchObject({ offset: 1 });
});
