/** Tests that a response buffer is released for reuse only after it has been completely written. */
import { Chunks } from '@tidelog/base';
import { Fetch } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { bind, handler } from '../handlers/handler.ts';
import type { KafkaListener } from './kafka-listener.ts';
import { requestFrame, sleep, startListener, until } from '../testing/wire.ts';

let listener: KafkaListener | undefined;
afterEach(() => listener?.stop({ graceMs: 0 }));

/** Larger than the kernel's socket buffers, so the write cannot complete while the client is not reading. */
const bytes = 24 << 20;

/** Responds with one large buffer and overwrites it as soon as `onSent` fires. */
const reusing = handler(Fetch, [4, 4], (events: string[], _request, context) => {
  const records = Buffer.alloc(bytes, 'r');
  context.onSent(() => {
    events.push('sent');
    records.fill('X');
  });
  const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 0, records: Chunks.of(records) };
  return { responses: [{ topic: 't', partitions: [{ ...partition, abortedTransactions: null }] }] };
});

const request = requestFrame(Fetch, 4, { maxWaitMs: 0, minBytes: 0, topics: [] });

async function start(events: string[]) {
  const started = await startListener({ handlers: [bind(reusing, events)] });
  listener = started.listener;
  return started;
}

test('onSent does not fire until a slow client has read the response', async () => {
  const events: string[] = [];
  const { connect } = await start(events);
  const client = connect();
  client.socket.pause();
  client.send(request);
  await sleep(100);
  expect(events).toEqual([]);
  client.socket.resume();
  await until(() => client.frames.length === 1);
  expect(client.frames[0]?.subarray(-bytes).equals(Buffer.alloc(bytes, 'r'))).toBe(true);
  await until(() => events.length === 1);
});

test('onSent does not fire if the connection closes before the response is written', async () => {
  const events: string[] = [];
  const { connect } = await start(events);
  const client = connect();
  client.socket.pause();
  client.send(request);
  await sleep(50);
  client.socket.destroy();
  await until(() => listener?.connectionCount === 0);
  expect(events).toEqual([]);
});
