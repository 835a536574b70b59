import { Chunks, must, schemaRegistryTopic, StateLimit } from '@tidelog/base';
import { ProducerLimit } from '@tidelog/log';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { buildBatch, ErrorCode, InitProducerId, Produce, DeleteRecords } from '@tidelog/protocol';
import { fetch, listOffset, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import type { TestBroker } from '../testing/test-broker.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const unknownId = 'UUUUUUUUUUUUUUUUUUUUUQ';
let cluster: ScriptedCluster;
let broker: TestBroker;

beforeAll(async () => {
  cluster = await ScriptedCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1], [1]] });
  cluster.controller.createTopic({ name: '__consumer_offsets', topicId: 'OOOOOOOOOOOOOOOOOOOOOQ', replicas: [[1]] });
  broker = cluster.broker(1);
});

afterAll(() => cluster.stop());

test('produced records can be fetched at the offsets in the produce response', async () => {
  const first = await produce(broker, { topicId, values: ['a', 'b'] });
  const second = await produce(broker, { topicId, values: ['c'], acks: 1 });
  expect([first.errorCode, first.baseOffset, first.logStartOffset]).toEqual([ErrorCode.NONE, 0, 0]);
  expect(second.baseOffset).toBe(2);
  const result = await fetch(broker, { topicId, offset: 0 });
  expect(valuesIn(result.records)).toEqual(['0:a', '1:b', '2:c']);
  expect(result.highWatermark).toBe(3);
  expect(await listOffset(broker, 'events', -1)).toBe(3);
  expect(await listOffset(broker, 'events', -2)).toBe(0);
});

test('pipelined produce requests are appended in request order', async () => {
  const responses = await Promise.all(
    ['p', 'q', 'r'].map((value) => produce(broker, { topicId, partition: 1, values: [value] })),
  );
  expect(responses.map((result) => result.baseOffset)).toEqual([0, 1, 2]);
  const { records } = await fetch(broker, { topicId, partition: 1, offset: 0 });
  expect(valuesIn(records)).toEqual(['0:p', '1:q', '2:r']);
});

test.each([
  ['an unknown topic ID', { topicId: unknownId }, ErrorCode.UNKNOWN_TOPIC_ID],
  ['an unknown partition', { topicId, partition: 9 }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ['an invalid acks value', { topicId, acks: 2 }, ErrorCode.INVALID_REQUIRED_ACKS],
  ['null records', { topicId, records: null }, ErrorCode.INVALID_RECORD],
  ['an internal topic as its target', { topicId: 'OOOOOOOOOOOOOOOOOOOOOQ' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
  [
    'a transactional batch but no transactional ID',
    { topicId, records: batchOf(['t'], { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }) },
    ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ],
])('a produce request with %s is rejected', async (_, options, error) => {
  const result = await produce(broker, options);
  expect(result.errorCode).toBe(error);
  expect(result.baseOffset).toBe(-1);
});

test("Kafka's admin client may write to Kafka's internal topics, but not to the schema registry's", async () => {
  const errorOf = async (id: string) => (await produce(broker, { topicId: id, clientId: '__admin_client' })).errorCode;
  const schemasId = 'RRRRRRRRRRRRRRRRRRRRRQ';
  cluster.controller.createTopic({ name: schemaRegistryTopic, topicId: schemasId, replicas: [[1]] });
  expect(await errorOf('OOOOOOOOOOOOOOOOOOOOOQ')).toBe(ErrorCode.NONE);
  expect(await errorOf(schemasId)).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
});

test('Produce rejects zstd before v7 and rejects two batches for one partition', async () => {
  const topicData = (records: ReturnType<typeof batchOf>) => [
    { name: 'events', partitionData: [{ index: 0, records }] },
  ];
  const errorOf = async (records: ReturnType<typeof batchOf>, version: number): Promise<number | undefined> => {
    const response = await broker.request(
      Produce,
      { acks: 1, timeoutMs: 1000, topicData: topicData(records) },
      { version },
    );
    return response.responses[0]?.partitionResponses[0]?.errorCode;
  };
  expect(await errorOf(batchOf(['z'], { codec: 'zstd' }), 6)).toBe(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
  expect(await errorOf(batchOf(['z'], { codec: 'zstd' }), 7)).toBe(ErrorCode.NONE);
  const { Chunks } = await import('@tidelog/base');
  expect(await errorOf(Chunks.join([batchOf(['1']), batchOf(['2'])]), 9)).toBe(ErrorCode.INVALID_RECORD);
});

test('an acks=0 produce gets no response, and a failure closes the connection', async () => {
  const before = await listOffset(broker, 'events', -1);
  const send = (partition: number): Promise<unknown> =>
    broker.request(Produce, {
      acks: 0,
      timeoutMs: 1000,
      topicData: [{ topicId, partitionData: [{ index: partition, records: batchOf(['0']) }] }],
    });
  expect(await send(0)).toBeUndefined();
  await until(() => (broker.replicas.get('events', 0)?.logEndOffset ?? 0) > before, 'the write');
  await expect(send(9)).rejects.toThrow('UNKNOWN_TOPIC_OR_PARTITION');
});

test('a retried idempotent batch gets its original offset, and a sequence gap is rejected', async () => {
  const ids = await broker.request(InitProducerId, { transactionalId: null, transactionTimeoutMs: 0 });
  expect(ids.producerEpoch).toBe(0);
  const batch = (baseSequence: number): ReturnType<typeof batchOf> =>
    batchOf(['i'], { producerId: ids.producerId, producerEpoch: 0, baseSequence });
  const first = await produce(broker, { topicId, records: batch(0) });
  const again = await produce(broker, { topicId, records: batch(0) });
  expect([again.errorCode, again.baseOffset]).toEqual([ErrorCode.NONE, first.baseOffset]);
  const gap = await produce(broker, { topicId, records: batch(5) });
  expect(gap.errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
});

test('a rejection by max.producer.ids does not mask the sequence gap of another producer', async () => {
  const errorOf = async (producerId: number, baseSequence: number): Promise<number> => {
    const records = batchOf(['i'], { producerId, producerEpoch: 0, baseSequence });
    return (await produce(broker, { topicId, records })).errorCode;
  };
  expect(await errorOf(9001, 0)).toBe(ErrorCode.NONE);
  const { producerRules } = broker.store;
  producerRules.limit = new ProducerLimit(new StateLimit({ max: () => 1, measure: () => 1 }));
  onTestFinished(() => void delete producerRules.limit);
  expect(await errorOf(9002, 0)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect(await errorOf(9001, 5)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
});

describe('after a batch of a new producer is rejected with a retriable error (KAFKA-15591)', () => {
  const { NONE, NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

  function newTopic(letter: string, version: number) {
    const { producerRules } = broker.store;
    producerRules.limit = new ProducerLimit(new StateLimit({ max: () => Infinity, measure: () => 0 }));
    onTestFinished(() => void delete producerRules.limit);
    const topic = { name: `new-${letter}`, topicId: `${letter.repeat(21)}Q` };
    const send = async (baseSequence: number, connectionId = 1): Promise<number | undefined> => {
      const records = batchOf(['i'], { producerId: 9003, producerEpoch: 0, baseSequence });
      const topicData = [{ ...topic, partitionData: [{ index: 0, records }] }];
      const request = { acks: -1, timeoutMs: 5000, topicData };
      const { responses } = await broker.request(Produce, request, { version, connectionId });
      return responses[0]?.partitionResponses[0]?.errorCode;
    };
    return { ...topic, send, create: () => cluster.controller.createTopic({ ...topic, replicas: [[1]] }) };
  }

  test.each([
    { letter: 'a', version: 12, error: UNKNOWN_TOPIC_OR_PARTITION },
    { letter: 'b', version: 13, error: UNKNOWN_TOPIC_ID },
  ])(
    'the next batch does not overtake it in a new topic with Produce v$version',
    async ({ letter, version, error }) => {
      const { send, create } = newTopic(letter, version);
      expect(await send(0)).toBe(error);
      create();
      expect([await send(1), await send(0), await send(1)]).toEqual([NOT_ENOUGH_REPLICAS, NONE, NONE]);
    },
  );

  test('the next batch does not overtake it on a new leader', async () => {
    const { send, create, topicId: id } = newTopic('c', 13);
    create();
    cluster.controller.elect(id, 0, { leader: -1 });
    expect(await send(0)).toBe(NOT_LEADER_OR_FOLLOWER);
    cluster.controller.elect(id, 0, { leader: 1 });
    expect([await send(1), await send(0), await send(1)]).toEqual([NOT_ENOUGH_REPLICAS, NONE, NONE]);
  });

  test('an unknown topic ID, which cannot be authorized, does not block another connection', async () => {
    const { send, create } = newTopic('d', 13);
    expect(await send(0, 2)).toBe(UNKNOWN_TOPIC_ID);
    create();
    expect(await send(7)).toBe(NONE);
  });

  test('partition -1 of the topic "g" does not block partition 1 of the topic "g-"', async () => {
    const { topicId: id } = newTopic('g', 12);
    cluster.controller.createTopic({ name: 'g-', topicId: id, replicas: [[1], [1]] });
    const send = async (name: string, index: number, baseSequence: number): Promise<number | undefined> => {
      const records = batchOf(['i'], { producerId: 9003, producerEpoch: 0, baseSequence });
      const request = { acks: -1, timeoutMs: 5000, topicData: [{ name, partitionData: [{ index, records }] }] };
      const { responses } = await broker.request(Produce, request, { version: 12 });
      return responses[0]?.partitionResponses[0]?.errorCode;
    };
    expect([await send('g', -1, -1), await send('g-', 1, 0)]).toEqual([UNKNOWN_TOPIC_OR_PARTITION, NONE]);
  });

  test('a producer that has retried it continues in a recreated topic', async () => {
    const { send, create, name, topicId: id } = newTopic('e', 12);
    const errors = [await send(0)];
    create();
    errors.push(await send(0));
    cluster.controller.elect(id, 0, { leader: -1 });
    errors.push(await send(1));
    cluster.controller.elect(id, 0, { leader: 1 });
    errors.push(await send(1));
    cluster.controller.commit({ type: 'removeTopic', topicId: id });
    cluster.controller.createTopic({ name, topicId: `${'f'.repeat(21)}Q`, replicas: [[1]] });
    errors.push(await send(2));
    expect(errors).toEqual([UNKNOWN_TOPIC_OR_PARTITION, NONE, NOT_LEADER_OR_FOLLOWER, NONE, NONE]);
  });
});

test('producer IDs are unique across ID blocks', async () => {
  const seen = new Set<number>();
  for (let i = 0; i < 35; i++) {
    const { producerId } = await broker.request(InitProducerId, { transactionalId: null, transactionTimeoutMs: 0 });
    expect(seen.has(producerId)).toBe(false);
    seen.add(producerId);
  }
});

test('DeleteRecords advances the log start offset, but not beyond the high watermark', async () => {
  const highWatermark = await listOffset(broker, 'events', -1);
  const remove = async (offset: number): Promise<readonly [number | undefined, number | undefined]> => {
    const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset }] }];
    const result = (await broker.request(DeleteRecords, { topics, timeoutMs: 1000 })).topics[0]?.partitions[0];
    return [result?.errorCode, result?.lowWatermark];
  };
  expect(await remove(highWatermark + 1)).toEqual([ErrorCode.OFFSET_OUT_OF_RANGE, -1]);
  expect(await remove(2)).toEqual([ErrorCode.NONE, 2]);
  expect((await fetch(broker, { topicId, offset: 0 })).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  expect(await remove(-1)).toEqual([ErrorCode.NONE, highWatermark]);
  expect(await listOffset(broker, 'events', -2)).toBe(highWatermark);
});

test('DeleteRecords rejects internal topics regardless of their cleanup policy', async () => {
  const partitions = [{ partitionIndex: 0, offset: -1 }];
  const request = { topics: [{ name: '__consumer_offsets', partitions }], timeoutMs: 1000 };
  const { topics } = await broker.request(DeleteRecords, request);
  expect(topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
});

test('the decompressed size is limited per request, and excess batches get a retriable error', async () => {
  const bomb = (): Chunks => batchOf(['\0'.repeat(20 << 20)], { codec: 'zstd' });
  const produceAll = async (batches: readonly Chunks[]): Promise<number[]> => {
    const partitionData = batches.map((records) => ({ index: 0, records }));
    const topicData = [{ topicId, partitionData }];
    const { responses } = await broker.request(Produce, { acks: 1, timeoutMs: 5000, topicData });
    return responses[0]?.partitionResponses.map(({ errorCode }) => errorCode) ?? [];
  };
  const { KAFKA_STORAGE_ERROR } = ErrorCode;
  expect(await produceAll(Array.from({ length: 7 }, bomb))).toEqual([
    0,
    0,
    0,
    0,
    0,
    KAFKA_STORAGE_ERROR,
    KAFKA_STORAGE_ERROR,
  ]);
  expect(await produceAll([bomb()])).toEqual([0]);
  const honest = Array.from({ length: 200 }, (_, i) => batchOf([`${i}`.repeat(4000)], { codec: 'zstd' }));
  expect(await produceAll(honest)).toEqual(honest.map(() => 0));
});

test('a request counts once toward queued.max.request.bytes', async () => {
  const before = broker.chargedWrites;
  await produce(broker, { topicId, records: batchOf(['a']) });
  expect(broker.chargedWrites).toBe(before + 1);
});

test('a batch above the decompression limit gets the error after which producers split it', async () => {
  const value = '\0'.repeat(17 << 20);
  const errorOf = async (values: string[]) =>
    (await produce(broker, { topicId, records: batchOf(values, { codec: 'zstd' }) })).errorCode;
  expect(await errorOf([value, value])).toBe(ErrorCode.MESSAGE_TOO_LARGE);
  expect(await errorOf([value + value])).toBe(ErrorCode.INVALID_RECORD);
});

test('a batch that follows a failed transaction verification gets the same retriable error', async () => {
  const stateId = 'SSSSSSSSSSSSSSSSSSSSSQ';
  cluster.controller.createTopic({ name: '__transaction_state', topicId: stateId, replicas: [[1]] });
  const transactionalId = 'late';
  const init = () => broker.request(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
  let ids = await init();
  while (ids.errorCode !== ErrorCode.NONE) {
    await new Promise((resolve) => void setImmediate(resolve));
    ids = await init();
  }
  let message: string | null | undefined;
  const send = async (baseSequence: number): Promise<number | undefined> => {
    const { producerId, producerEpoch } = ids;
    const records = batchOf(['t'], { producerId, producerEpoch, baseSequence, isTransactional: true });
    const topicData = [{ topicId, partitionData: [{ index: 1, records }] }];
    const result = await broker.request(Produce, { transactionalId, acks: -1, timeoutMs: 5000, topicData });
    const response = result.responses[0]?.partitionResponses[0];
    message = response?.errorMessage;
    return response?.errorCode;
  };
  cluster.controller.elect(stateId, 0, { leader: -1 });
  expect(await send(0)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect(message).toMatch(/the coordinator is unavailable/);
  cluster.controller.elect(stateId, 0, { leader: 1 });
  expect(await send(1)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect([await send(0), await send(1)]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
});

test('a produce response limits the number of record errors but reports at least one per batch', async () => {
  const late = Array.from({ length: 1000 }, () => ({ key: null, value: null, timestamp: 9_000_000_000_000 }));
  const records = Chunks.of(buildBatch({ baseOffset: 0, partitionLeaderEpoch: -1, records: late }));
  const topicData = [{ topicId, partitionData: Array.from({ length: 12 }, () => ({ index: 0, records })) }];
  const { responses } = await broker.request(Produce, { acks: 1, timeoutMs: 5000, topicData });
  const named = responses[0]?.partitionResponses.map(({ recordErrors }) => recordErrors.length);
  expect(named).toEqual([...Array.from({ length: 10 }, () => 1000), 1, 1]);
});

test('a produce request appends no batch after its connection has closed', async () => {
  const id = 'CCCCCCCCCCCCCCCCCCCCCQ';
  cluster.controller.createTopic({ name: 'closed', topicId: id, replicas: [[1]] });
  const topicData = [{ topicId: id, partitionData: [{ index: 0, records: batchOf(['x']) }] }];
  await broker.request(Produce, { acks: 1, timeoutMs: 5000, topicData }, { closed: AbortSignal.abort() });
  expect(await produce(broker, { topicId: id })).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
});

test('a replica does not notify watchers that unregister during the notification, however many there are', async () => {
  const id = 'WWWWWWWWWWWWWWWWWWWWWQ';
  cluster.controller.createTopic({ name: 'watched', topicId: id, replicas: [[1]] });
  const replica = must(broker.replicas.get('watched', 0));
  let notified = 0;
  const onReplicaChanged = (): void => {
    if (notified++ === 0) for (const unwatch of unwatches) unwatch();
  };
  const unwatches = Array.from({ length: 20_000 }, () => replica.watch({ onReplicaChanged }));
  await produce(broker, { topicId: id });
  expect(notified).toBe(1);
});
