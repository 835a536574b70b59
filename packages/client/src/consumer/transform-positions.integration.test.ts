/** A batch that the handler has received is committed exactly once, wherever its partition started. */
import { setTimeout } from 'node:timers/promises';
import { silentLogger } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { Kafka, KafkaError, topic, type Transaction } from '../index.ts';
import { eventually } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const settings = {
  'group.consumer.min.heartbeat.interval.ms': 50,
  'group.consumer.heartbeat.interval.ms': 50,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};
const shared = shareCluster({ brokers: 1, settings });

/** The group's offset at the start, when the log is empty and ends at offset 2. */
const offsets = { absent: undefined, 'in range': 2, 'below the log': 0, 'beyond the log': 9 };

type Case = readonly [
  from: 'earliest' | 'latest',
  offset: keyof typeof offsets,
  outcome: 'committed' | 'aborted' | 'unknown and committed' | 'unknown and aborted',
  event: 'nothing' | 'rebalance' | 'restart' | 'seek',
];

const cases: Case[] = [
  ['latest', 'absent', 'aborted', 'rebalance'],
  ['latest', 'absent', 'aborted', 'restart'],
  ['latest', 'absent', 'unknown and committed', 'rebalance'],
  ['latest', 'below the log', 'unknown and aborted', 'restart'],
  ['latest', 'beyond the log', 'unknown and aborted', 'rebalance'],
  ['earliest', 'in range', 'unknown and committed', 'seek'],
];

/** Makes the next heartbeat report that the member was fenced. */
function fence({ cluster }: Kafka): void {
  const send = cluster.requestOnce.bind(cluster);
  const spy = vi.spyOn(cluster, 'requestOnce').mockImplementation(async (target, api, body, options) => {
    const response = await send(target, api, body, options);
    if (api.name !== 'ConsumerGroupHeartbeat') return response;
    spy.mockRestore();
    return Object.assign({}, response, { errorCode: ErrorCode.FENCED_MEMBER_EPOCH });
  });
}

function beforeNextCommit({ cluster }: Kafka, outcome: Case[2], act: () => Promise<void>): void {
  const request = cluster.request.bind(cluster);
  const spy = vi.spyOn(cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name !== 'EndTxn') return await request(target, api, body, options);
    spy.mockRestore();
    await act();
    if (outcome === 'committed') return await request(target, api, body, options);
    if (outcome === 'unknown and committed') await request(target, api, body, options);
    throw new KafkaError('TIMED_OUT', 'EndTxn timed out');
  });
}

test.for(cases)('from %s, offset %s: a batch that is %s with %s in between', { timeout: 30_000 }, async (parts) => {
  const [from, offset, outcome, event] = parts;
  const name = parts.join('-').replaceAll(' ', '_');
  const output = `${name}-output`;
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 });
  const { admin } = kafka;
  const source = kafka.producer();
  const write = () => source.send(name, [{ value: 'a' }, { value: 'b' }]);
  await admin.createTopics({ [name]: { partitions: 1 }, [output]: { partitions: 1 } });
  await write();
  await admin.deleteRecords({ [name]: { 0: 2 } });
  if (offsets[offset] !== undefined) await admin.alterConsumerGroupOffsets(name, { [name]: { 0: offsets[offset] } });
  const reassigned = Promise.withResolvers<void>();
  let assignments = 0;
  const onAssigned = (): void => void (++assignments === 2 && reassigned.resolve());
  const options = { group: name, topics: [name], from, protocol: 'consumer', maxFetchWaitMs: 20 } as const;
  const consumer = kafka.consumer({ ...options, onAssigned });
  const producer = kafka.producer({ transactionalId: name });
  const act = async (): Promise<void> => {
    if (event === 'seek') consumer.seek(name, 0, 2);
    if (event === 'restart') consumer.stop();
    if (event !== 'rebalance') return;
    fence(kafka);
    await reassigned.promise;
  };
  let calls = 0;
  const copy = async (batch: Iterable<{ value: Buffer | null }>, transaction: Transaction): Promise<void> => {
    for (const { value } of batch) void transaction.send(output, { value });
    if (++calls > 1) return;
    if (outcome !== 'aborted') return beforeNextCommit(kafka, outcome, act);
    await act();
    throw new KafkaError('TRANSACTION_ABORTABLE', 'abort');
  };
  const run = async (): Promise<void> => {
    await consumer.transform(producer, copy, { maxMessages: 1 });
    if (event !== 'restart') return;
    await consumer.close();
    await kafka.consumer(options).transform(producer, copy);
  };
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 2, lag: 0 }]));
  await write();
  const expected = event === 'seek' && outcome.endsWith('committed') ? ['a', 'a', 'b'] : ['a', 'b'];
  const copied: string[] = [];
  for await (const { value } of kafka.consumer({ topics: [output], maxFetchWaitMs: 20 }))
    if (copied.push(String(value)) && String(value) === 'b') break;
  expect(copied).toEqual(expected);
  await kafka.close();
  await running;
});

test.for(['without', 'with'])('%s state, a restart skips no record of a partition that was idle', async (mode) => {
  const name = `idle-${mode}-state`;
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 });
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const producer = kafka.producer({ transactionalId: name });
  const handled: string[] = [];
  const handle = (batch: Iterable<{ value: unknown }>): void => {
    for (const { value } of batch) handled.push(String(value));
  };
  const run = (): Promise<void> => {
    const consumer = kafka.consumer({ group: name, topics: [name], from: 'latest', stopAtEnd: true });
    const state = topic(`${name}-changelog`);
    const running =
      mode === 'with' ? consumer.transform(producer, handle, { state }) : consumer.transform(producer, handle);
    return running.then(() => consumer.close());
  };
  await kafka.producer().send(name, { value: 'before the first start' });
  await run();
  await kafka.producer().send(name, { value: 'during the restart' });
  await run();
  expect(handled).toEqual(['during the restart']);
});

test('health reports a starting offset that cannot be committed, until it is', async () => {
  const name = 'uncommitted-start';
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 });
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const consumer = kafka.consumer({ group: name, topics: [name], from: 'latest', maxFetchWaitMs: 20 });
  const request = kafka.cluster.request.bind(kafka.cluster);
  const failing = vi.spyOn(kafka.cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name === 'TxnOffsetCommit') throw new KafkaError('TIMED_OUT', 'no coordinator');
    return await request(target, api, body, options);
  });
  const running = consumer.transform(kafka.producer({ transactionalId: name }), () => undefined);
  await eventually(() => expect(consumer.health().problems.join()).toContain('Cannot commit the starting offsets'));
  failing.mockRestore();
  await eventually(() => expect([consumer.health().problems, consumer.lag()[0]?.committed]).toEqual([[], 0]));
  await consumer.close();
  await running;
});

test('closing the client waits for the commit of a starting offset', async () => {
  const name = 'closed-at-start';
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const consumer = kafka.consumer({ group: name, topics: [name], from: 'latest', maxFetchWaitMs: 20 });
  beforeNextCommit(kafka, 'committed', () => Promise.race([kafka.close(), setTimeout(100)]));
  await consumer.transform(kafka.producer({ transactionalId: name }), () => undefined);
  expect(await shared.kafka.admin.listConsumerGroupOffsets([name])).toMatchObject({
    [name]: { [name]: { 0: { offset: 0 } } },
  });
});
