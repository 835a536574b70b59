import { Chunks, must, schemaRegistryTopic, zeroUuid } from '@tidelog/base';
import { addHole } from '@tidelog/log/testing';
import { ConditionalAppend, errorName, type RequestInputOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batchOf } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

type Fields = Partial<RequestInputOf<typeof ConditionalAppend>>;

/** The log has one record from leader epoch 0, and one from epoch 1. */
async function setUp() {
  const virtual = await VirtualBroker.start();
  const replica = await virtual.createTopic(schemaRegistryTopic);
  await virtual.append(replica, 'a');
  await virtual.elect(replica, 1);
  await virtual.append(replica, 'b');
  const append = async (fields: Fields = {}): Promise<string> => {
    const condition = { topicId: replica.topicId, expectedOffset: 2, lastEpoch: 1, schemaIdFloor: 0 };
    const response = virtual.standalone.request(ConditionalAppend, {
      ...condition,
      timeoutMs: 20,
      records: batchOf(['c']),
      ...fields,
    });
    await virtual.time.advance(50);
    const { errorCode, isConflict } = await response;
    return isConflict ? 'a conflict' : errorName(errorCode);
  };
  return { virtual, replica, append };
}

test.each<[string, string, Fields]>([
  ['has read the whole log', 'NONE', {}],
  ['knows no epoch', 'NONE', { lastEpoch: -1 }],
  ['has missed a record', 'a conflict', { expectedOffset: 1 }],
  ['has read a truncated record', 'a conflict', { lastEpoch: 0 }],
  ['has read another topic', 'a conflict', { topicId: zeroUuid }],
  ['has an outdated schema ID floor', 'a conflict', { schemaIdFloor: -1 }],
  ['sends no batch', 'INVALID_RECORD', { records: Chunks.empty }],
  ['sends two batches', 'INVALID_RECORD', { records: Chunks.join([batchOf(['c']), batchOf(['d'])]) }],
  ['compresses', 'INVALID_RECORD', { records: batchOf(['c'], { codec: 'gzip' }) }],
  [
    'has a producer ID',
    'INVALID_RECORD',
    { records: batchOf(['c'], { producerId: 0, producerEpoch: 0, baseSequence: 0 }) },
  ],
])('a writer that %s gets %s', async (_, expected, fields) => {
  const { replica, append } = await setUp();
  expect([await append(fields), replica.logEndOffset]).toEqual([expected, expected === 'NONE' ? 3 : 2]);
});

test('only one of two concurrent writers succeeds', async () => {
  const { append } = await setUp();
  expect(await Promise.all([append(), append()])).toEqual(['NONE', 'a conflict']);
});

test.each<[string, string, (fixture: Awaited<ReturnType<typeof setUp>>) => unknown]>([
  [
    'a follower does not replicate it',
    'REQUEST_TIMED_OUT',
    ({ virtual, replica }) => virtual.elect(replica, 1, [1, 2]),
  ],
  ['another broker leads', 'NOT_LEADER_OR_FOLLOWER', ({ virtual, replica }) => virtual.elect(replica, 2)],
  ['the topic is missing', 'UNKNOWN_TOPIC_OR_PARTITION', ({ virtual, replica }) => virtual.deleteTopic(replica)],
  ['the log has a hole', 'KAFKA_STORAGE_ERROR', ({ replica }) => addHole(must(replica.log), { from: 0, to: 1 })],
])('if %s, an append fails with %s', async (_, expected, change) => {
  const fixture = await setUp();
  await change(fixture);
  expect(await fixture.append()).toBe(expected);
});
