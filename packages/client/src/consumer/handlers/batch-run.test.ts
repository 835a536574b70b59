import { expect, test } from 'vitest';
import { ScriptedBroker, settle } from '../../testing/scripted-broker.ts';
import type { Message } from '../message.ts';

async function start(letters: string) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', letters);
  return { broker, consumer: broker.kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true }) };
}

const lettersOf = (batch: Iterable<Message>): string => Array.from(batch, ({ value }) => String(value)).join('');

test("a partition's batches are handled one at a time", async () => {
  const { consumer } = await start('abc');
  const finished: string[] = [];
  const handle = async (batch: Iterable<Message>): Promise<void> => {
    if (lettersOf(batch) === 'ab') await settle();
    finished.push(lettersOf(batch));
  };
  await consumer.runBatches(handle, { maxMessages: 2, concurrency: 2 });
  expect(finished).toEqual(['ab', 'c']);
});

test('redeliverUnprocessed repeats the messages after the marked one', async () => {
  const { consumer } = await start('abc');
  const handled: string[] = [];
  await consumer.runBatches((batch) => {
    handled.push(lettersOf(batch));
    batch.markProcessed(handled.length - 1);
    batch.redeliverUnprocessed();
  });
  expect(handled).toEqual(['abc', 'bc', 'c']);
});

test('of a failed batch, only the messages that also fail on their own are dead letters', async () => {
  const { broker, consumer } = await start('abc');
  const handled: string[] = [];
  const handle = (batch: Iterable<Message>): void => {
    handled.push(lettersOf(batch));
    if (lettersOf(batch).includes('b')) throw new Error('no price');
  };
  await consumer.runBatches(handle, { deadLetter: 'dead' });
  await consumer.close();
  expect(handled).toEqual(['abc', 'a', 'b', 'c']);
  expect(broker.writes).toEqual([expect.stringMatching(/^Produce dead-. b$/), 'OffsetCommit orders-0@3']);
});

test('closing during the search for the failed message commits only those that were handled', async () => {
  const { broker, consumer } = await start('abc');
  const handle = (batch: Iterable<Message>): void => {
    if (lettersOf(batch) !== 'a') throw new Error('no price');
    consumer.stop();
  };
  await consumer.runBatches(handle, { deadLetter: 'dead' });
  await consumer.close();
  expect(broker.writes).toEqual(['OffsetCommit orders-0@1']);
});
