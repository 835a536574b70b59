import type { Millis, Timers } from '@tidelog/base';
import { Metadata, Produce, SyncGroup } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { bind, handler } from '../handlers/handler.ts';
import { LargeRequests, smallRequestBytes, smallRequestElements, type LargeRequest } from './large-requests.ts';
import { requestFrame, startListener, until } from '../testing/wire.ts';

/** Returns a queue with a limit of 100 elements, and timers that fire only when the test says so. */
function manualQueue() {
  const pending = new Set<{ readonly delayMs: Millis; readonly callback: () => void }>();
  const timers: Timers = {
    after(delayMs, callback) {
      const timer = { delayMs, callback };
      pending.add(timer);
      return { cancel: () => void pending.delete(timer) };
    },
    endOfTurn: (callback) => callback(),
  };
  const queue = new LargeRequests({ timers }, () => 100);
  const started: string[] = [];
  const aborted: string[] = [];
  const add = (name: string, elements: number): LargeRequest => {
    const request = {
      isBusy: false,
      decodeLarge: () => ({ elements, handle: () => void started.push(name), abort: () => void aborted.push(name) }),
    };
    queue.add(request);
    return request;
  };
  const fire = (maxDelayMs: Millis): void => {
    for (const timer of Array.from(pending)) if (timer.delayMs <= maxDelayMs && pending.delete(timer)) timer.callback();
  };
  return { queue, started, aborted, add, fire };
}

test('large requests are decoded and handled in separate event loop iterations, and a removed one never starts', () => {
  const { queue, started, add, fire } = manualQueue();
  add('a', 10);
  queue.remove(add('b', 10));
  add('c', 10);
  add('d', 10);
  const afterEachIteration = Array.from({ length: 5 }, () => {
    fire(0);
    return started.join('');
  });
  expect(afterEachIteration).toEqual(['a', 'a', 'ac', 'ac', 'acd']);
});

test('a request waits while the running ones have too many elements, until they complete or have run for long', () => {
  const { queue, started, add, fire } = manualQueue();
  const [first] = ['a', 'b', 'c'].map((name) => add(name, 100));
  const settle = (): string => {
    for (let i = 0; i < 10; i++) fire(0);
    return started.join('');
  };
  expect(settle()).toBe('a');
  if (first !== undefined) queue.remove(first);
  expect(settle()).toBe('ab');
  fire(1000);
  expect(settle()).toBe('abc');
});

test('a busy request keeps the next one waiting, however long it runs', () => {
  const { started, add, fire } = manualQueue();
  const first = Object.assign(add('a', 100), { isBusy: true });
  add('b', 100);
  for (let i = 0; i < 10; i++) fire(1000);
  expect(started).toEqual(['a']);
  Object.assign(first, { isBusy: false });
  for (let i = 0; i < 3; i++) fire(1000);
  expect(started).toEqual(['a', 'b']);
});

test('the oldest parked request is aborted when the parked requests have too many elements', () => {
  const { queue, aborted, add, fire } = manualQueue();
  const park = (name: string): LargeRequest => {
    const request = add(name, 100);
    for (let i = 0; i < 5; i++) fire(1000);
    return request;
  };
  queue.remove(park('completed'));
  for (const name of ['a', 'b', 'c']) park(name);
  expect(aborted).toEqual([]);
  park('d');
  expect(aborted).toEqual(['a']);
});

test('queued large requests and small ones on the same connection get their responses in order', async () => {
  const { listener, connect } = await startListener();
  const client = connect();
  const frames = [smallRequestElements + 1, smallRequestElements + 1, 1, smallRequestElements + 1].map((length, id) => {
    return requestFrame(Metadata, 1, { topics: Array.from({ length }, () => ({ name: '0' })) }, id);
  });
  client.send(...frames);
  await until(() => client.frames.length === 4);
  expect(client.correlationIds).toEqual([0, 1, 2, 3]);
  await listener.stop({ graceMs: 0 });
});

test('a request with few elements but large opaque fields is queued too', async () => {
  using add = vi.spyOn(LargeRequests.prototype, 'add');
  const syncGroup = handler(SyncGroup, [0, 0], () => ({ errorCode: 0, assignment: Buffer.alloc(0) }));
  const { listener, connect } = await startListener({ handlers: [bind(syncGroup, undefined)] });
  const client = connect();
  for (const [id, bytes] of [1000, smallRequestBytes].entries()) {
    const assignments = [{ memberId: 'm', assignment: Buffer.alloc(bytes) }];
    client.send(requestFrame(SyncGroup, 0, { groupId: 'g', generationId: 1, memberId: 'm', assignments }, id));
  }
  await until(() => client.frames.length === 2);
  expect(add).toHaveBeenCalledOnce();
  await listener.stop({ graceMs: 0 });
});

test('a queued Produce request with acks=0 is handled although the client closes right after sending', async () => {
  const { bench, log, listener, connect } = await startListener();
  const partitionData = Array.from({ length: smallRequestElements }, (_, index) => ({ index, records: null }));
  const frame = requestFrame(Produce, 9, { acks: 0, timeoutMs: 0, topicData: [{ name: 'events', partitionData }] }, 1);
  for (const client of [connect(), connect(), connect()]) {
    client.send(frame);
    client.socket.end();
  }
  await until(() => bench.started.length === 3 && listener.connectionCount === 0, 'all requests to be handled');
  expect(log.warnings).toEqual([]);
  await listener.stop({ graceMs: 0 });
});
