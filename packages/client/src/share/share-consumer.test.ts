import { Chunks } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { buildBatch, ErrorCode, ShareAcknowledge, ShareFetch, type RequestOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { KafkaError } from '../kafka-error.ts';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { ScriptedBroker, settle } from '../testing/scripted-broker.ts';
import type { ShareConsumerOptions } from './options.ts';

type Topics = RequestOf<typeof ShareAcknowledge>['topics'];

const typeNames = ['gap', 'accept', 'release', 'reject', 'renew'];
const success = { errorCode: ErrorCode.NONE, acquisitionLockTimeoutMs: 30_000, nodeEndpoints: [] };
const led = { partitionIndex: 0, errorCode: ErrorCode.NONE, currentLeader: { leaderId: 1, leaderEpoch: 0 } };

/** Rejects `x` as an invalid record. */
function deserialize(bytes: Buffer | null): string {
  if (String(bytes) === 'x') throw new Error('malformed');
  return String(bytes);
}

/** The leader delivers each letter once. `outcomes` has the acknowledgement of each offset. */
async function start(letters: string, options: Pick<ShareConsumerOptions, 'acknowledgement' | 'onInvalid'> = {}) {
  const outcomes: string[] = [];
  const waiting = Array.from(letters, (letter) => ({ key: null, value: Buffer.from(letter), timestamp: 0 }));
  const acknowledge = (topics: Topics): void => {
    for (const batch of topics[0]?.partitions[0]?.acknowledgementBatches ?? []) {
      const name = batch.isUndelivered ? 'return' : typeNames[batch.acknowledgeTypes[0] ?? 0];
      for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++) outcomes[offset] = String(name);
    }
  };
  const acquire = (maxRecords: number) => {
    const firstOffset = letters.length - waiting.length;
    const records = waiting.splice(0, maxRecords);
    if (records.length === 0) return { records: Chunks.empty, acquiredRecords: [] };
    const acquiredRecords = [{ firstOffset, lastOffset: firstOffset + records.length - 1, deliveryCount: 1 }];
    return { records: Chunks.of(buildBatch({ baseOffset: firstOffset, records })), acquiredRecords };
  };
  const broker = await ScriptedBroker.start({
    handlers: (scripted) => [
      scripted.serve(ShareFetch, 2, async ({ topics, maxRecords }) => {
        acknowledge(topics);
        await pause(1);
        const partitions = [{ ...led, acknowledgeErrorCode: ErrorCode.NONE, ...acquire(maxRecords) }];
        return { ...success, responses: [{ topicId: scripted.topicIdOf('orders'), partitions }] };
      }),
      scripted.serve(ShareAcknowledge, 2, ({ topics }) => {
        acknowledge(topics);
        return { ...success, responses: [{ topicId: scripted.topicIdOf('orders'), partitions: [led] }] };
      }),
    ],
  });
  const topics = [topic('orders', { value: { ...string, deserialize } })];
  return { consumer: broker.kafka.shareConsumer({ group: 'mailer', topics, ...options }), outcomes };
}

test('a message is accepted only once its handler has succeeded, and closing waits for that', async () => {
  const { consumer, outcomes } = await start('abc');
  await consumer.run(
    async ({ value }) => {
      if (value === 'c') consumer.stop();
      await settle();
      if (value === 'b') throw new Error('no address');
    },
    { concurrency: 3 },
  );
  expect(outcomes).toEqual(['accept', 'release', 'accept']);
});

test('a loop accepts the messages that it has passed, and does not use up a delivery of the unread ones', async () => {
  const { consumer, outcomes } = await start('abc');
  for await (const { value } of consumer) if (value === 'b') break;
  await consumer.close();
  expect(outcomes).toEqual(['accept', 'release', 'return']);
});

test('with explicit acknowledgement, a loop accepts nothing by itself', async () => {
  const { consumer, outcomes } = await start('ab', { acknowledgement: 'explicit' });
  for await (const { value } of consumer) if (value === 'b') break;
  await consumer.close();
  expect(outcomes).not.toContain('accept');
});

test('a handler that uses a closed producer ends the run, and does not use up a delivery', async () => {
  const { consumer, outcomes } = await start('a');
  const closed = new KafkaError('CLOSED', 'The producer is closed');
  await expect(consumer.run(() => Promise.reject(closed))).rejects.toBe(closed);
  expect(outcomes).toEqual(['return']);
});

test('an invalid record is rejected only if onInvalid has received it', async () => {
  const unhandled = await start('x');
  await expect(unhandled.consumer.run(settle)).rejects.toMatchObject({ code: 'INVALID_RECORD' });
  const handled = await start('xb', { onInvalid: settle });
  await handled.consumer.run(() => handled.consumer.stop());
  expect([unhandled.outcomes, handled.outcomes]).toEqual([['release'], ['reject', 'accept']]);
});
