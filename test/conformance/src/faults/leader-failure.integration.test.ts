/** Tidelog's main job, end to end: three broker processes serve an unmodified kafkajs application through a crash. */
import { must } from '@tidelog/base';
import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import { suspiciousLines } from '../support/broker-health.ts';
import { startCluster } from '../support/start-cluster.ts';

const topic = 'orders';
const partitions = [0, 1, 2];
const recordsPerPartition = 100;

test('a consumer group receives every acknowledged record in order, although a leader is killed', async () => {
  const settings = { 'min.insync.replicas': 2, 'offsets.topic.num.partitions': 1 };
  await using cluster = await startCluster({ brokers: 3, settings });
  const retry = { retries: Number.MAX_SAFE_INTEGER, initialRetryTime: 100, maxRetryTime: 1000 };
  const kafka = new kafkajs.Kafka({
    brokers: cluster.nodes.map(({ bootstrap }) => bootstrap),
    connectionTimeout: 30_000,
    logLevel: kafkajs.logLevel.NOTHING,
    retry,
  });
  await using clients = new AsyncDisposableStack();
  async function connect<Client extends Pick<kafkajs.Admin, 'connect' | 'disconnect'>>(client: Client) {
    await client.connect();
    return clients.adopt(client, () => client.disconnect());
  }

  const admin = await connect(kafka.admin());
  await admin.createTopics({
    topics: [{ topic, numPartitions: partitions.length, replicationFactor: 3 }],
    timeout: 30_000,
    waitForLeaders: false,
  });
  const firstPartition = async (): Promise<kafkajs.PartitionMetadata> => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    return must(topics[0]?.partitions.find(({ partitionId }) => partitionId === 0));
  };
  await expect.poll(async () => (await firstPartition()).isr).toHaveLength(3);

  /** Starts a consumer group. Returns the records that it has received from each partition, as `offset: value`. */
  async function startGroup(groupId: string): Promise<() => string[][]> {
    // A group may deliver a record again after a rebalance, but only with the same offset.
    const received = partitions.map(() => new Set<string>());
    const consumer = await connect(kafka.consumer({ groupId, maxWaitTimeInMs: 200 }));
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ partition, message }) =>
        void received[partition]?.add(`${message.offset}: ${String(message.value)}`),
    });
    return () => received.map((records) => [...records]);
  }

  const producer = await connect(kafka.producer({ idempotent: true, retry }));
  const acknowledged = partitions.map((): string[] => []);
  async function send(partition: number, value: string): Promise<void> {
    const [result] = await producer.send({ topic, acks: -1, messages: [{ partition, value }] });
    acknowledged[partition]?.push(`${result?.baseOffset}: ${value}`);
  }

  const liveGroup = await startGroup('live');
  for (let order = 0; order < recordsPerPartition; order++) {
    const victim = order === recordsPerPartition / 2 ? cluster.node((await firstPartition()).leader) : undefined;
    // The leader dies while requests are in flight, and never returns.
    await Promise.all([...partitions.map((partition) => send(partition, `order ${order}`)), victim?.signal('SIGKILL')]);
  }

  await expect.poll(liveGroup).toEqual(acknowledged);
  // A new group proves that the two remaining brokers also have the records from before the crash.
  await expect.poll(await startGroup('replay')).toEqual(acknowledged);
  expect(cluster.nodes.filter(({ isRunning }) => isRunning)).toHaveLength(2);
  expect(cluster.nodes.flatMap((node) => suspiciousLines(node.output()))).toEqual([]);
});
