import { must, type Network, type Socket, type SocketHandlers } from '@tidelog/base';
import { Produce } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClientThrottle } from './client-throttle.ts';
import { ConnectionBudget, type EvictableConnection } from './connection-budget.ts';
import { bind, handler, noResponse } from '../handlers/handler.ts';
import { defaultNetworkLimits, type NetworkLimits } from './limits.ts';
import { NetworkBudgets } from './network-budgets.ts';
import { framed, requestFrame, sleep, startListener, until, world } from '../testing/wire.ts';

const kibibyte = 1024;
const { connectionMaxInFlightRequests } = defaultNetworkLimits;

const small = requestFrame(Produce, 9, { acks: 0, timeoutMs: 0, topicData: [] });
const longPoll = requestFrame(Produce, 9, { acks: 1, timeoutMs: 1, topicData: [] });
const immediate = requestFrame(Produce, 9, { acks: 1, timeoutMs: 0, topicData: [] });
const writeMs = -1;
const write = requestFrame(Produce, 9, { acks: 0, timeoutMs: writeMs, topicData: [] });
const fromNodeMs = 2;
const fromNode = requestFrame(Produce, 9, { acks: 1, timeoutMs: fromNodeMs, topicData: [] });
const topicData = Array.from({ length: 950 }, () => ({ name: '', partitionData: [] }));
/** 3 KB on the wire and 475 KiB when decoded. */
const wideLongPoll = requestFrame(Produce, 9, { acks: 1, timeoutMs: 1, topicData });
const forLargeResponse = requestFrame(Produce, 9, { acks: -1, timeoutMs: 0, topicData: [] });
const largeResponses = Array.from({ length: 30 }, () => ({ name: 'x'.repeat(30_000), partitionResponses: [] }));
const padded = (bytes: number, request = small): Buffer => framed(Buffer.concat([request.subarray(4)], bytes));
/** Enough requests to pause a connection. */
const fullPipeline = Array.from({ length: connectionMaxInFlightRequests }, () => small);

/** A client on a simulated socket. */
class Client {
  isClosed = false;
  #handlers: SocketHandlers | undefined;
  /** Like a client that never reads, the socket keeps everything that is written. */
  readonly socket: Socket & { bufferedBytes: number } = {
    remoteAddress: '10.0.0.7',
    remotePort: 1,
    bufferedBytes: 0,
    handle: (handlers) => void (this.#handlers = handlers),
    write: (pieces) => void (this.socket.bufferedBytes += Buffer.concat(pieces).length),
    pause: () => undefined,
    resume: () => undefined,
    end: () => void (this.isClosed = true),
    destroy: () => void (this.isClosed = true),
  };

  send(...frames: Buffer[]): this {
    must(this.#handlers).onData(Buffer.concat(frames));
    return this;
  }

  reset(): void {
    must(this.#handlers).onClose(undefined);
  }

  end(): this {
    must(this.#handlers).onEnd?.();
    return this;
  }
}

/** A produce quota for the client ID `hog`. */
const produceThrottle = (quota: { readonly delayMs: number }): ClientThrottle => ({
  hasRequestQuota: false,
  admissionDelayMs: (_kind, { clientId }) => (clientId === 'hog' ? quota.delayMs : 0),
  recordRequestTime: () => 0,
  requestThrottleMs: () => 0,
  recordExemptTime: () => undefined,
  recordConnection: () => 0,
});

/**
 * Starts a listener whose Produce requests wait in their ordered work, as they do for a quota, unless they are
 * `longPoll` or `immediate`. Only a `write` counts toward queued.max.request.bytes, which is 1 MiB. All connections
 * may hold 3 MiB.
 */
async function setUp(overrides: Partial<NetworkLimits> = {}, { isForNodes = false, large = false } = {}) {
  const limits = { ...overrides, queuedMaxRequestBytes: 1024 * kibibyte, unreadResponsesMaxBytes: 1024 * kibibyte };
  const budgets = new NetworkBudgets(world, limits);
  const waiting: (() => void)[] = [];
  let appended = 0;
  let started = 0;
  const produce = handler(
    Produce,
    [9, 9],
    async (_deps: undefined, { acks, timeoutMs }, context) => {
      started++;
      if (timeoutMs === fromNodeMs) context.exemptFromQuotas();
      if (timeoutMs === writeMs) context.chargeWrite();
      if (timeoutMs > 0) await new Promise<void>((resolve) => context.onClose(resolve));
      if (acks === 1) return { responses: [] };
      if (acks === -1) return { responses: largeResponses };
      function* append(): Generator<Promise<void>, void> {
        yield new Promise<void>((resolve) => waiting.push(resolve));
        if (!context.closed) appended++;
      }
      await context.inSteps(append());
      return noResponse;
    },
    { pipelined: true, large },
  );
  let accept: ((socket: Socket) => void) | undefined;
  const listen: Network['listen'] = (_options, onConnection) => {
    accept = onConnection;
    return Promise.resolve({ port: 1, close: () => Promise.resolve() });
  };
  const quota = { delayMs: 0 };
  const { listener, log } = await startListener({
    clientThrottle: produceThrottle(quota),
    world: { ...world, network: { listen, connect: () => new Client().socket } },
    handlers: [bind(produce, undefined)],
    isForNodes,
    limits,
    budgets,
  });
  onTestFinished(() => listener.stop({ graceMs: 0 }));
  const connect = (): Client => {
    const client = new Client();
    must(accept)(client.socket);
    return client;
  };
  /** Completes the request that has waited longest. */
  const completeNext = async (): Promise<void> => {
    await until(() => waiting.length > 0, 'a waiting request');
    const before = appended;
    must(waiting.shift())();
    await until(() => appended > before, 'the append');
    await sleep(0);
  };
  const resumeAll = (): void => waiting.splice(0).forEach((resume) => resume());
  return { log, quota, budgets, connect, completeNext, resumeAll, started: () => started };
}

const openAmong = (clients: readonly Client[]): number[] =>
  clients.flatMap((client, index) => (client.isClosed ? [] : [index]));

test('a waiting request with acks=0 completes after its client has half-closed', async () => {
  const { connect, completeNext } = await setUp();
  const client = connect().send(small).end();
  expect(client.isClosed).toBe(false);
  await completeNext();
  expect(client.isClosed).toBe(true);
});

test('above the memory limit, half-closed connections are closed', async () => {
  const { connect, log } = await setUp();
  const connected = connect().send(small, small);
  const request = padded(900 * kibibyte);
  const clients = Array.from({ length: 6 }, () => connect().send(request, small).end());
  expect(openAmong(clients)).toHaveLength(3);
  expect(connected.isClosed).toBe(false);
  expect(log.warnings[0]).toContain('exceed 3145728 bytes');
});

test('half-closed connections with tiny requests are limited in number', async () => {
  const { connect } = await setUp();
  const clients = Array.from({ length: 100 }, () => connect().send(small).end());
  expect(openAmong(clients).length).toBeLessThanOrEqual(3072 / 64);
});

test('a single half-closed connection may exceed the memory limit', async () => {
  const { connect } = await setUp();
  const request = padded(4096 * kibibyte);
  expect(connect().send(request).end().isClosed).toBe(false);
});

test.for([
  { now: 1, minWaitMs: 1, expected: 'large' },
  { now: 100, minWaitMs: 1, expected: 'old' },
  { now: 100, minWaitMs: 5000, expected: 'large' },
])('the connection with the highest product of size and waiting time is closed: %o', ({ now, minWaitMs, expected }) => {
  const budget = new ConnectionBudget({ clock: { ...world.clock, monotonic: () => now }, maxBytes: 1000, minWaitMs });
  const evicted: string[] = [];
  budget.update({ evict: () => evicted.push('old') }, 300, 0);
  budget.update({ evict: () => evicted.push('large') }, 400, now);
  budget.update({ evict: () => evicted.push('new') }, 350, now);
  expect(evicted).toEqual([expected]);
});

test('in an overload, new connections do not displace those that are about to finish', () => {
  const budget = new ConnectionBudget({ clock: { ...world.clock, monotonic: () => 9 }, maxBytes: 1000, minWaitMs: 10 });
  const evicted: number[] = [];
  for (let since = 0; since < 6; since++) budget.update({ evict: () => evicted.push(since) }, 300, since);
  expect(evicted).toEqual([3, 4, 5]);
});

test('a connection that is reset no longer counts', async () => {
  const { connect } = await setUp();
  connect()
    .send(padded(400 * kibibyte))
    .end()
    .reset();
  const clients = [1400, 1400].map((size) =>
    connect()
      .send(padded(size * kibibyte))
      .end(),
  );
  expect(openAmong(clients)).toEqual([0, 1]);
});

test('paused connections, whose half-close is not visible, are limited in memory', async () => {
  const { connect } = await setUp();
  const request = padded(900 * kibibyte);
  const clients = Array.from({ length: 6 }, () => connect().send(request, ...fullPipeline));
  expect(openAmong(clients)).toHaveLength(3);
});

test('paused connections whose requests are all running are limited too', async () => {
  const { connect } = await setUp();
  const clients = Array.from({ length: 40 }, () => connect().send(...fullPipeline.map(() => longPoll)));
  await until(() => openAmong(clients).length < 32, 'closed connections');
});

test('a response counts as unread while it waits for an earlier one', async () => {
  const { connect, budgets } = await setUp();
  const client = connect().send(longPoll, immediate);
  await until(() => budgets.responseBytes.used > 0, 'the second response');
  client.reset();
  expect(budgets.responseBytes.used).toBe(0);
});

test('the idle timeout applies to a waiting request only if its connection is paused or half-closed', async () => {
  const { connect } = await setUp({ connectionsMaxIdleMs: 50 });
  const clients = [connect().send(small), connect().send(...fullPipeline), connect().send(small).end()];
  await until(() => openAmong(clients).length < 2, 'the idle timeout');
  expect(openAmong(clients)).toEqual([0]);
});

test('a connection that reports its size while it closes does not cause others to close', () => {
  const budget = new ConnectionBudget({ clock: world.clock, maxBytes: 1050, minWaitMs: 1 });
  const evicted = new Set<EvictableConnection>();
  for (let count = 0; count < 11; count++) {
    const connection: EvictableConnection = {
      evict: () => {
        evicted.add(connection);
        budget.update(connection, 100, 0);
      },
    };
    budget.update(connection, 100, 0);
  }
  expect([evicted.size, budget.used]).toEqual([1, 1000]);
});

test.for(['stay connected', 'half-close'])('a burst of writes completes if the producers %s', async (behavior) => {
  const { connect, completeNext, started, log, budgets } = await setUp();
  const producers = Array.from({ length: 12 }, () => connect().send(padded(600 * kibibyte, write)));
  if (behavior === 'half-close') for (const producer of producers) producer.end();
  expect(started()).toBe(2);
  for (const _ of producers) await completeNext();
  expect([log.warnings, budgets.writeBytes.used]).toEqual([[], 0]);
});

test('under backpressure, a connection starts small requests until it holds 32 KiB', async () => {
  const { connect, started } = await setUp();
  const producer = connect().send(padded(1100 * kibibyte, write));
  connect().send(...Array.from({ length: 5 }, () => padded(30 * kibibyte, longPoll)));
  expect(started()).toBe(2);
  producer.reset();
});

test('throttled producers that pipeline tiny requests stay connected', async () => {
  const { connect } = await setUp();
  const producers = Array.from({ length: 20 }, () => connect().send(...fullPipeline));
  expect(openAmong(producers)).toHaveLength(20);
});

test('under backpressure, producers with five tiny requests in flight stay connected', async () => {
  const { connect } = await setUp();
  const large = connect().send(padded(1100 * kibibyte, write));
  const producers = Array.from({ length: 60 }, () => connect().send(write, write, write, write, write));
  expect(openAmong([large, ...producers])).toHaveLength(61);
});

test('waiting producers are closed before consumers and producers whose writes have started', async () => {
  const { connect, started } = await setUp();
  const consumer = connect().send(longPoll);
  const request = padded(600 * kibibyte, write);
  const writing = [connect().send(request), connect().send(request, request)];
  const waiting = Array.from({ length: 40 }, () => connect().send(request));
  expect(openAmong(waiting).length).toBeLessThan(40);
  expect(openAmong([consumer, ...writing])).toHaveLength(3);
  expect(started()).toBe(3);
});

test('a write counts with its decoded elements', async () => {
  const { connect, completeNext, log } = await setUp();
  const wide = padded(70 * kibibyte, requestFrame(Produce, 9, { acks: 0, timeoutMs: writeMs, topicData }));
  const producers = Array.from({ length: 12 }, () => connect().send(wide));
  expect(log.warnings).toEqual([]);
  for (const _ of producers) await completeNext();
});

test('a burst of throttled producers waits without delaying other clients', async () => {
  const { connect, completeNext, started, log, quota } = await setUp();
  const sendInPieces = (request: Buffer): Client =>
    connect().send(request.subarray(0, 100)).send(request.subarray(100));
  const throttled = padded(300 * kibibyte, write);
  throttled.write('hog', throttled.indexOf('raw'));
  connect().send(padded(1100 * kibibyte, longPoll));
  quota.delayMs = 5;
  const producers = Array.from({ length: 6 }, () => sendInPieces(throttled));
  expect(started()).toBe(1);
  sendInPieces(padded(600 * kibibyte, write));
  await completeNext();
  quota.delayMs = 0;
  for (const _ of producers) await completeNext();
  expect(log.warnings).toEqual([]);
});

test('a write whose connection has closed no longer counts toward queued.max.request.bytes', async () => {
  const { connect, budgets, resumeAll } = await setUp();
  connect().send(write).reset();
  expect(budgets.writeBytes.used).toBe(0);
  resumeAll();
  await until(() => budgets.abandonedRequests('Produce', false).used === 0, 'the end of the handler');
  expect(budgets.writeBytes.used).toBe(0);
});

test.for([
  { kind: 'a long poll', request: longPoll },
  { kind: 'a throttled request', request: small },
])('a client that holds memory in $kind does not delay the writes of others', async ({ request }) => {
  const { connect, started } = await setUp();
  connect().send(padded(1500 * kibibyte, request));
  connect().send(padded(600 * kibibyte, write));
  expect(started()).toBe(2);
});

test('a throttled producer holds one large request at a time', async () => {
  const { connect, budgets, completeNext } = await setUp();
  const requests = Array.from({ length: 5 }, () => padded(200 * kibibyte));
  connect().send(...requests);
  expect(budgets.clientConnections.used).toBeLessThan(400 * kibibyte);
  for (const _ of requests) await completeNext();
});

test.for([
  { kind: 'one large request', frames: [padded(900 * kibibyte, longPoll)], open: 3 },
  { kind: 'many decoded elements', frames: [wideLongPoll, wideLongPoll], open: 3 },
  { kind: 'many small requests', frames: Array.from({ length: 99 }, () => longPoll), open: 7 },
])('connections that stay open are limited in memory: $kind', async ({ frames, open }) => {
  const { connect, budgets } = await setUp();
  const consumer = connect().send(longPoll);
  const clients: Client[] = [];
  // The handlers of a closed connection end before the next client connects.
  for (; clients.length < 12; await sleep(0)) clients.push(connect().send(...frames));
  expect(openAmong(clients)).toHaveLength(open);
  expect(consumer.isClosed).toBe(false);
  for (const client of [consumer, ...clients]) client.reset();
  expect(budgets.clientConnections.used).toBe(0);
});

test('connections that do not read their response are limited in memory', async () => {
  const { connect } = await setUp();
  const clients = Array.from({ length: 12 }, () => connect().send(forLargeResponse));
  await until(() => openAmong(clients).length <= 3, 'closed connections');
  expect(openAmong(clients)).toHaveLength(3);
});

test('a large response counts while it is being encoded', async () => {
  const { connect, budgets } = await setUp({}, { large: true });
  const update = vi.spyOn(budgets.clientConnections, 'update');
  const { socket } = connect().send(forLargeResponse);
  await until(() => socket.bufferedBytes > 0, 'the response');
  expect(update.mock.calls.some(([, bytes]) => bytes > 100 * kibibyte && bytes < 800 * kibibyte)).toBe(true);
});

test('a request that is larger than the limit is served beside other clients', async () => {
  const { connect } = await setUp();
  const clients = [connect().send(longPoll), connect().send(padded(4096 * kibibyte, longPoll))];
  expect(openAmong(clients)).toEqual([0, 1]);
});

test('a connection starts no further request while its decoded elements exceed the limit', async () => {
  const { connect, started } = await setUp({ connectionMaxDecodedBytes: 900 * kibibyte });
  connect().send(wideLongPoll, wideLongPoll, wideLongPoll);
  expect(started()).toBe(2);
});

test('a client waits while the handlers of closed connections hold too much memory, but a node does not', async () => {
  const { connect, started, resumeAll } = await setUp();
  const follower = connect().send(fromNode);
  for (let count = 0; count < 5; count++)
    connect()
      .send(padded(300 * kibibyte))
      .reset();
  connect().send(immediate);
  expect(started()).toBe(3);
  follower.send(immediate);
  expect(started()).toBe(4);
  resumeAll();
  await until(() => started() === 5, 'the waiting request');
});

test('a handler that does not end counts only in part after 30 seconds', async () => {
  const after = vi.spyOn(world.timers, 'after');
  let now = world.clock.monotonic();
  const clock = vi.spyOn(world.clock, 'monotonic').mockImplementation(() => now);
  onTestFinished(() => {
    clock.mockRestore();
    after.mockRestore();
  });
  const { connect, budgets, resumeAll } = await setUp();
  connect()
    .send(padded(600 * kibibyte))
    .reset();
  const abandoned = budgets.abandonedRequests('Produce', false);
  expect(abandoned.hasCapacity).toBe(false);
  now += 30_000;
  for (const [, callback] of after.mock.calls.slice()) callback();
  expect([abandoned.hasCapacity, abandoned.used]).toEqual([true, 151 * kibibyte]);
  resumeAll();
  await expect.poll(() => abandoned.used).toBe(0);
});

test('an overload by clients does not close the connection of another node', async () => {
  const { connect } = await setUp();
  const follower = connect().send(padded(1200 * kibibyte, fromNode));
  const clients = Array.from({ length: 6 }, () => connect().send(padded(900 * kibibyte, longPoll)));
  expect([follower.isClosed, openAmong(clients).length]).toEqual([false, 3]);
});

test('an overload of the controller listener does not close the small requests of the quorum', async () => {
  const { connect } = await setUp({}, { isForNodes: true });
  const voter = connect().send(longPoll);
  const clients = Array.from({ length: 6 }, () => connect().send(padded(900 * kibibyte, longPoll)));
  expect([voter.isClosed, openAmong(clients).length]).toEqual([false, 3]);
});
