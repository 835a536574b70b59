/** Tests that `commit(message)` and `commit(batch)` never pass an unprocessed message. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { json, topic, type Consumer, type Message } from '../../index.ts';
import { committedOffset, filledTopic } from '../../testing/filled-topic.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1 });
const manual = { commit: 'manual', stopAtEnd: true } as const;
const invalidArgument = { code: 'INVALID_ARGUMENT' };

async function open(name: string, count: number): Promise<Consumer> {
  return shared.kafka.consumer({ ...(await filledTopic(shared.kafka, name, count)), ...manual });
}

const committed = (name: string): Promise<number | undefined> => committedOffset(shared.kafka, name);

async function drain(consumer: Consumer, handle: (message: Message) => Promise<unknown>): Promise<void> {
  for await (const message of consumer) await handle(message);
}

test('commit() leaves out the message of another consumer that is read by the same function', async () => {
  await using orders = await open('orders', 1);
  await using payments = await open('payments', 1);
  const working = Promise.withResolvers<void>();
  const checkpointed = Promise.withResolvers<void>();
  await Promise.all([
    drain(payments, () => (working.resolve(), checkpointed.promise)),
    drain(orders, () => working.promise.then(() => payments.commit()).finally(checkpointed.resolve)),
  ]);
  expect(await committed('payments')).toBe(0);
});

test('commit(message) stops at a message that another handler is processing', async () => {
  await using consumer = await open('concurrent', 2);
  const secondCommitted = Promise.withResolvers<void>();
  const offsets: unknown[] = [];
  const handle = async (message: Message): Promise<void> => {
    if (message.offset === 0) await secondCommitted.promise;
    await consumer.commit(message);
    offsets.push(await committed('concurrent'));
    secondCommitted.resolve();
  };
  await consumer.run(handle, { orderBy: 'none', concurrency: 2 });
  expect(offsets).toEqual([0, 2]);
});

test('commit(message) stops at an unfinished message of its batch, and commit(batch) covers all', async () => {
  await using consumer = await open('batched', 4);
  const offsets: unknown[] = [];
  await consumer.runBatches(async (batch) => {
    for (const target of [batch.messages[1], batch.messages[0], batch]) {
      await consumer.commit(must(target));
      offsets.push(await committed('batched'));
    }
  });
  expect(offsets).toEqual([0, 2, 4]);
});

test('commit(batch) covers skipped records, also after the loop was left', async () => {
  const { kafka } = shared;
  await filledTopic(kafka, 'skipped', 0);
  await kafka.producer().send(
    'skipped',
    ['{', '1', '{', '3'].map((value) => ({ value })),
  );
  const topics = [topic('skipped', { value: json() })];
  await using consumer = kafka.consumer({ group: 'skipped', topics, ...manual, onInvalid: () => undefined });
  const batches = consumer.batches();
  const { value: batch } = await batches.next();
  await batches.return();
  await consumer.commit(batch ?? undefined);
  expect(await committed('skipped')).toBe(4);
});

test('commit rejects a copy of a batch, which could leave out an unprocessed message', async () => {
  await using consumer = await open('filtered', 3);
  const batches = consumer.batches();
  const batch = must((await batches.next()).value ?? undefined);
  await batches.return();
  const copy = Object.assign({}, batch, { messages: batch.messages.filter(({ offset }) => offset !== 1) });
  await expect(consumer.commit(copy)).rejects.toMatchObject(invalidArgument);
  await consumer.commit();
  expect(await committed('filtered')).toBe(0);
});

test('commit(message) ignores a message that was delivered before a seek', async () => {
  await using consumer = await open('sought', 1);
  let before: Message | undefined;
  await drain(consumer, async (message) => {
    if (before === undefined) consumer.seek('sought', 0, 0);
    await consumer.commit((before ??= message));
  });
  expect(await committed('sought')).toBe(0);
});

test('commit rejects a message of another consumer, a copy and a list of messages', async () => {
  await using consumer = await open('foreign', 1);
  let foreign: Message | undefined;
  for await (foreign of shared.kafka.consumer({ topics: ['foreign'] })) break;
  await drain(consumer, async (message) => {
    for (const target of [must(foreign), { ...message }, [message]])
      await expect(consumer.commit(target)).rejects.toMatchObject(invalidArgument);
    await consumer.commit();
  });
  expect(await committed('foreign')).toBe(0);
});

test('commit() rejects if the consumer has stopped without committing its processed offsets', async () => {
  const consumer = await open('late', 2);
  await consumer.run(() => consumer.stop());
  await consumer.close();
  await expect(consumer.commit()).rejects.toMatchObject({ code: 'CLOSED' });
  expect(await committed('late')).toBeUndefined();
});

test('a commit in onRevoked covers the message that stopped the consumer', async () => {
  const options = { ...(await filledTopic(shared.kafka, 'revoked', 2)), ...manual };
  const consumer: Consumer = shared.kafka.consumer({ ...options, onRevoked: () => consumer.commit() });
  await consumer.run(() => consumer.stop());
  await consumer.close();
  await consumer.commit();
  expect(await committed('revoked')).toBe(1);
});
