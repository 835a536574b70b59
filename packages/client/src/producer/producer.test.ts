import { must } from '@tidelog/base';
import { ErrorCode, Produce, readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { ScriptedBroker, settle } from '../testing/scripted-broker.ts';
import type { ProducerOptions } from './options.ts';

async function start(options?: ProducerOptions) {
  const broker = await ScriptedBroker.start();
  return { broker, producer: broker.kafka.producer(options) };
}

const record = (value: string | Buffer, partition = 0) => ({ value, partition });

test('each record gets the offset of its own partition', async () => {
  const { broker, producer } = await start();
  broker.append('orders-1', 'xyz');
  expect(await producer.send('orders', [record('a', 1), record('b', 0), record('c', 1)])).toMatchObject([
    { partition: 1, offset: 3 },
    { partition: 0, offset: 0 },
    { partition: 1, offset: 4 },
  ]);
});

test('a retry has the producer ID and sequence number of its first attempt', async () => {
  const { broker, producer } = await start();
  await producer.send('orders', record('a'));
  broker.failNext(Produce, ErrorCode.REQUEST_TIMED_OUT);
  await producer.send('orders', record('b'));
  const batches = broker.requestsOf(Produce).map(({ topicData }) => topicData[0]?.partitionData[0]?.records);
  expect(batches.map((batch) => readBatchHeader(must(batch)))).toMatchObject(
    [0, 1, 1].map((baseSequence) => ({ producerId: 1, producerEpoch: 1, baseSequence })),
  );
  expect(broker.requestsOf(Produce)).toMatchObject([{ acks: -1 }, { acks: -1 }, { acks: -1 }]);
});

test('a rejected record fails its send, or the next flush if it has no promise', async () => {
  const { broker, producer } = await start();
  broker.failNext(Produce, ErrorCode.INVALID_RECORD, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await expect(producer.send('orders', [record('a')])).rejects.toMatchObject({ code: 'INVALID_RECORD' });
  await producer.flush();
  producer.enqueue('orders', record('b'));
  await expect(producer.flush()).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  await producer.flush();
});

test.each([-1, 2])('a record for partition %i of 2 is reported, and goes nowhere else', async (partition) => {
  const { broker, producer } = await start({ partitioner: () => partition });
  producer.enqueue('orders', { value: 'a' });
  await expect(producer.flush()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  expect(broker.writes).toEqual([]);
});

test('a record does not overtake one that waits for its serializer, and a flush waits for both', async () => {
  const { broker, producer } = await start();
  const serialize = (value: string) => settle().then(() => Buffer.from(value));
  await producer.send('orders', record('a'));
  producer.enqueue(topic('orders', { value: { ...string, serialize } }), { value: 'b', partition: 0 });
  producer.enqueue('orders', record('c'));
  await producer.flush();
  expect(broker.writes).toEqual(['Produce orders-0 a', 'Produce orders-0 b c']);
});

test('the caller may reuse the buffer of a record that waits for metadata', async () => {
  const { broker, producer } = await start();
  const value = Buffer.from('a');
  const sent = producer.send('orders', record(value));
  value.write('b');
  await sent;
  expect(broker.writes).toEqual(['Produce orders-0 a']);
});

test('closing delivers the buffered records, and rejects later ones', async () => {
  const { broker, producer } = await start({ lingerMs: 60_000 });
  producer.enqueue('orders', record('a'));
  const closed = producer.close();
  await expect(producer.send('orders', record('b'))).rejects.toMatchObject({ code: 'CLOSED' });
  await closed;
  expect(broker.writes).toEqual(['Produce orders-0 a']);
});

test('a record that is in flight when closing times out is not reported as delivered', async () => {
  const { broker, producer } = await start({ closeTimeoutMs: 1 });
  let closeError: unknown;
  const closed = broker.delayNext(Produce, () => producer.close().catch((error: unknown) => (closeError = error)));
  await expect(producer.send('orders', record('a'))).rejects.toMatchObject({ code: 'CLOSED' });
  await closed;
  expect(closeError).toMatchObject({ code: 'TIMED_OUT' });
});
