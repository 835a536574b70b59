import { must, type Network, type Socket, type SocketHandlers } from '@tidelog/core';
import { VirtualTime } from '@tidelog/core/testing';
import { Produce } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { bind, handler, noResponse, type NoResponse } from './handler.ts';
import { defaultNetworkLimits } from './limits.ts';
import { NetworkBudgets } from './network-budgets.ts';
import { framed, requestFrame, sleep, startListener, until, world } from './testing/wire.ts';

const kibibyte = 1024;
const { partialFrameTimeoutMs, connectionsMaxIdleMs, connectionMaxInFlightRequests } = defaultNetworkLimits;

const small = requestFrame(Produce, 9, { acks: 0, timeoutMs: 0, topicData: [] });
const padded = (bytes: number): Buffer => framed(Buffer.concat([small.subarray(4)], bytes));
/** Enough requests to pause a connection. */
const fullPipeline = Array.from({ length: connectionMaxInFlightRequests }, () => small);

/** A client on a simulated socket. */
class Client {
  isClosed = false;
  #handlers: SocketHandlers | undefined;
  readonly socket: Socket = {
    remoteAddress: '10.0.0.7',
    remotePort: 1,
    bufferedBytes: 0,
    handle: (handlers) => void (this.#handlers = handlers),
    write: () => undefined,
    pause: () => undefined,
    resume: () => undefined,
    end: () => void (this.isClosed = true),
    destroy: () => void (this.isClosed = true),
  };

  send(...frames: Buffer[]): this {
    must(this.#handlers).onData(Buffer.concat(frames));
    return this;
  }

  end(): this {
    must(this.#handlers).onEnd?.();
    return this;
  }
}

/**
 * Starts a listener whose Produce requests wait in their ordered work, as they do for a quota. Half-closed connections
 * may hold 512 KiB and paused ones 2 MiB.
 */
async function setUp({ isNode = false } = {}) {
  const time = new VirtualTime();
  const limits = { pipelinedRequestsMaxBytes: 1024 * kibibyte };
  const budgets = new NetworkBudgets({ ...world, clock: time.clock, timers: time.timers }, limits);
  const waiting: (() => void)[] = [];
  let appended = 0;
  const produce = handler(
    Produce,
    [9, 9],
    async (_deps: undefined, _request, context): Promise<NoResponse> => {
      function* append(): Generator<Promise<void>, void> {
        yield new Promise<void>((resolve) => waiting.push(resolve));
        if (!context.closed) appended++;
      }
      await context.inSteps(append());
      return noResponse;
    },
    { pipelined: true },
  );
  let accept: ((socket: Socket) => void) | undefined;
  const listen: Network['listen'] = (_options, onConnection) => {
    accept = onConnection;
    return Promise.resolve({ port: 1, close: () => Promise.resolve() });
  };
  const { listener, log } = await startListener({
    world: { ...world, network: { listen, connect: () => new Client().socket } },
    handlers: [bind(produce, undefined)],
    isForNodes: isNode,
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
  return { time, log, connect, completeNext };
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

test('above the memory limit, the oldest half-closed connections are closed', async () => {
  const { connect, log } = await setUp();
  const connected = connect().send(small, small);
  const request = padded(100 * kibibyte);
  const clients = Array.from({ length: 6 }, () => connect().send(request, small).end());
  expect(openAmong(clients)).toEqual([3, 4, 5]);
  expect(connected.isClosed).toBe(false);
  expect(log.warnings[0]).toContain('queued requests exceed 524288 bytes');
});

test('half-closed connections with tiny requests are limited in number', async () => {
  const { connect } = await setUp();
  const clients = Array.from({ length: 100 }, () => connect().send(small, small).end());
  expect(openAmong(clients)).toHaveLength(7);
});

test('a single half-closed connection may exceed the memory limit', async () => {
  const { connect } = await setUp();
  const request = padded(900 * kibibyte);
  expect(connect().send(request).end().isClosed).toBe(false);
});

test('a half-closed connection stays open only while its requests keep completing', async () => {
  const { time, connect, completeNext } = await setUp();
  const client = connect().send(small, small).end();
  await time.advance(partialFrameTimeoutMs - 1);
  await completeNext();
  await time.advance(partialFrameTimeoutMs - 1);
  expect(client.isClosed).toBe(false);
  await time.advance(1);
  expect(client.isClosed).toBe(true);
});

test('paused connections, whose half-close is not visible, are limited in memory and time', async () => {
  const { time, connect } = await setUp();
  const request = padded(600 * kibibyte);
  const clients = Array.from({ length: 6 }, () => connect().send(request, ...fullPipeline));
  expect(openAmong(clients)).toEqual([3, 4, 5]);
  await time.advance(connectionsMaxIdleMs - 1);
  expect(openAmong(clients)).toEqual([3, 4, 5]);
  await time.advance(1);
  expect(openAmong(clients)).toEqual([]);
});

test('a paused connection has no deadline once it resumes', async () => {
  const { time, connect, completeNext } = await setUp();
  const client = connect().send(...fullPipeline);
  await completeNext();
  await time.advance(connectionsMaxIdleMs);
  expect(client.isClosed).toBe(false);
});

test('paused connections of other nodes are not limited', async () => {
  const { connect } = await setUp({ isNode: true });
  const request = padded(600 * kibibyte);
  const clients = Array.from({ length: 6 }, () => connect().send(request, ...fullPipeline));
  expect(openAmong(clients)).toHaveLength(6);
});
