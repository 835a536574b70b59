import { ErrorCode } from '@tidelog/client';
import { Metadata, ScriptedBroker } from '@tidelog/client/testing/scripted-broker';
import { expect, test } from 'vitest';
import { SendQueue } from './send-queue.ts';

/** The client has only the metadata of the topic `known`. No appended send is ever acknowledged. */
async function setUp() {
  const broker = await ScriptedBroker.start();
  const { cluster } = broker.kafka;
  await cluster.topicMetadata('known');
  const queue = new SendQueue({ create: false });
  const appended: string[] = [];
  const send = (name: string, topics: readonly string[]): Promise<void> =>
    queue.run(cluster, new Map(topics.map((topic) => [topic, 1])), () => {
      appended.push(name);
      return Promise.withResolvers<void>().promise;
    });
  return { broker, queue, appended, send };
}

test('a send does not overtake an earlier one to its topic that waits for metadata', async () => {
  const { queue, appended, send } = await setUp();
  void send('a', ['known']);
  void send('b', ['new', 'known']);
  void send('c', ['known']);
  expect(appended).toEqual(['a']);
  await queue.drained();
  expect(appended).toEqual(['a', 'b', 'c']);
});

test('a send does not overtake a waiting one when an even earlier one has left the queue', async () => {
  const { broker, queue, appended, send } = await setUp();
  void send('a', ['new', 'known']);
  const firstLeft = queue.drained();
  await broker.delayNext(Metadata, () => {
    void broker.delayNext(Metadata, () => firstLeft.then(() => void send('c', ['known'])));
    void send('b', ['newer', 'known']);
  });
  await expect.poll(() => appended, { interval: 1 }).toEqual(['a', 'b', 'c']);
});

test('a send whose metadata lookup fails appends nothing, and does not fail the next send', async () => {
  const { broker, queue, appended, send } = await setUp();
  broker.failNext(Metadata, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const denied = send('a', ['known', 'new']);
  void send('b', ['known']);
  await expect(denied).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  await queue.drained();
  expect(appended).toEqual(['b']);
});
