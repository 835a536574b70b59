/** The cluster and the topics that the generated programs read. No program changes these topics. */
import { must } from '@tidelog/base';
import * as dropIn from '@tidelog/kafkajs';
import { createCluster, type TestCluster } from '@tidelog/testing';
import kafkajs from 'kafkajs';

export type Library = typeof dropIn;
export const libraries = { kafkajs: kafkajs as unknown as Library, dropIn };

/** The offsets of the messages that a `read_committed` consumer receives, by topic and partition. */
export const visibleOffsets = {
  plain: [[0, 1, 2, 3, 4, 5, 6, 7]],
  compacted: [[0, 3, 4, 7, 8]],
  aborted: [[0, 1, 6, 7, 8]],
  open: [[0, 1, 2]],
  pair: [
    [0, 1, 2, 3, 4],
    [0, 1, 2, 3, 4],
  ],
} as const satisfies Record<string, readonly (readonly number[])[]>;

export type TopicName = keyof typeof visibleOffsets;
export const topicNames = Object.keys(visibleOffsets) as TopicName[];
export const offsetsOf = (topic: TopicName, partition: number): readonly number[] =>
  must(visibleOffsets[topic][partition]);

/** The timestamp of the first message of each topic. The following ones are 10 ms apart. */
export const firstTimestamp = Date.now();

export interface Fixture extends AsyncDisposable {
  readonly cluster: TestCluster;
  /** Reads the results. It is kafkajs's admin client, so that it does not depend on the code under test. */
  readonly admin: dropIn.Admin;
  connect(library: Library, clientId: string, retries?: number): dropIn.Kafka;
}

export async function createFixture(): Promise<Fixture> {
  const settings = { 'auto.create.topics.enable': false, 'offsets.topic.num.partitions': 1 };
  const compaction = { 'cleanup.policy': 'compact', 'segment.ms': 1000 };
  const topics = { plain: {}, compacted: { config: compaction }, aborted: {}, open: {}, pair: { partitions: 2 } };
  const cluster = await createCluster({ settings, topics });
  const connect: Fixture['connect'] = ({ Kafka, logLevel }, clientId, retries = 100) => {
    const retry = { initialRetryTime: 10, maxRetryTime: 200, retries };
    const brokers = cluster.bootstrapBrokers;
    return new Kafka({ brokers, clientId, retry, logLevel: logLevel.NOTHING, connectionTimeout: 30_000 });
  };
  const records = (keys: string, partition = 0) =>
    Array.from(keys, (key, index) => ({ key, value: key, partition, timestamp: firstTimestamp + 10 * index }));
  await cluster.produce('plain', records('abcdefgh'));
  await cluster.produce('open', records('abc'));
  await cluster.produce('pair', [...records('abcde'), ...records('abcde', 1)]);
  await cluster.produce('compacted', records('abcbcdede'));

  const kafka = connect(libraries.kafkajs, 'fixture');
  const producer = kafka.producer({ transactionalId: 'fixture', transactionTimeout: 900_000 });
  const admin = kafka.admin();
  await Promise.all([producer.connect(), admin.connect()]);
  const write = async (topic: TopicName, keys: string): Promise<dropIn.Transaction> => {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: Array.from(keys, (key) => ({ key, value: key })) });
    return transaction;
  };
  await (await write('aborted', 'ab')).commit();
  await (await write('aborted', 'xy')).abort();
  await (await write('aborted', 'cde')).commit();
  await (await write('aborted', 'z')).abort();
  // Only closed segments are compacted. The aborted message starts the next segment.
  await cluster.clock.advance({ seconds: 10 });
  const roll = await producer.transaction();
  await roll.send({ topic: 'compacted', messages: [{ key: 'z', value: 'z', timestamp: `${Date.now() + 10_000}` }] });
  await roll.abort();
  await cluster.clock.advance({ seconds: 1 });
  await write('open', 'wxyz');

  const close = async (): Promise<void> => {
    await Promise.all([producer.disconnect(), admin.disconnect()]);
    await cluster.close();
  };
  return { cluster, admin, connect, [Symbol.asyncDispose]: close };
}

/** Returns a call's result, or the fields of its error that a program can test. */
export async function outcomeOf(call: () => unknown): Promise<unknown> {
  try {
    return await call();
  } catch (error) {
    const { name, type } = error as Partial<dropIn.KafkaJSProtocolError>;
    return name === 'KafkaJSProtocolError' ? `${name} ${type}` : name;
  }
}
