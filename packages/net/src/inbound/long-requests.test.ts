import type { Steps } from '@tidelog/base';
import { lazyList, Metadata, Produce } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { bind, handler, type BoundHandler } from '../handlers/handler.ts';
import type { KafkaListener } from './kafka-listener.ts';
import { NetworkBudgets } from '../limits/network-budgets.ts';
import { requestFrame, startListener, until, world } from '../testing/wire.ts';

const running: KafkaListener[] = [];
afterEach(async () => {
  for (const listener of running.splice(0)) await listener.stop({ graceMs: 0 });
});

/** Busy-waits for longer than the time allowed per event loop iteration. */
function takeTime(): void {
  const end = world.clock.monotonic() + 6;
  while (world.clock.monotonic() < end) {
    // Block the event loop.
  }
}

const brokerCount = 60;
const built: number[] = [];

/**
 * A handler with a large response. Each broker entry is 30 KB, and building it uses up the time allowed for one event
 * loop iteration.
 */
const large = handler(
  Metadata,
  [12, 12],
  () => {
    const ids = Array.from({ length: brokerCount }, (_, i) => i);
    const brokers = lazyList(ids, (nodeId) => {
      built.push(nodeId);
      takeTime();
      return { nodeId, host: 'h'.repeat(30_000), port: 1, rack: null };
    });
    return { brokers, topics: [] };
  },
  { large: true },
);

async function serving(handlers: readonly BoundHandler[], unreadResponsesMaxBytes = 1 << 30) {
  const budgets = new NetworkBudgets(world, { unreadResponsesMaxBytes });
  const started = await startListener({ handlers, budgets });
  running.push(started.listener);
  built.length = 0;
  return { ...started, budgets };
}

test('other clients are served while a large response is built lazily', async () => {
  const { connect } = await serving([bind(large, undefined)]);
  const requester = connect();
  const neighbor = connect();
  requester.send(requestFrame(Metadata, 12, { topics: [] }));
  await until(() => built.length > 0);
  expect(built.length).toBeLessThan(brokerCount);
  neighbor.apiVersions(0);
  await until(() => neighbor.frames.length === 1);
  expect(built.length).toBeLessThan(brokerCount);
  await until(() => requester.frames.length === 1);
  expect(built.length).toBe(brokerCount);
});

test('a response larger than the response memory budget closes the connection with a warning', async () => {
  const { connect, log } = await serving([bind(large, undefined)], 1 << 20);
  const client = connect();
  client.send(requestFrame(Metadata, 12, { topics: [] }));
  await until(() => client.closed);
  expect(log.warnings.at(-1)).toContain('request less data at a time');
  expect(built.length).toBeLessThan(brokerCount);
});

test('a pipelined request waits while an earlier request on its connection is spread over time slices', async () => {
  const log: string[] = [];
  const inSteps = handler(
    Produce,
    [9, 9],
    (_, { transactionalId }, context) => {
      function* decide(): Steps {
        for (let i = 1; i <= 3; i++) {
          takeTime();
          log.push(`${transactionalId}${i}`);
          yield;
        }
      }
      const done = context.inSteps(decide());
      return Promise.resolve(done).then(() => ({ responses: [] }));
    },
    { pipelined: true },
  );
  const { connect } = await serving([bind(inSteps, undefined)]);
  const client = connect();
  client.produce('a', 1);
  client.produce('b', 2);
  await until(() => client.frames.length === 2);
  expect(log).toEqual(['a1', 'a2', 'a3', 'b1', 'b2', 'b3']);
  expect(client.correlationIds).toEqual([1, 2]);
});

test('a request counts toward the request memory until its steps end, even if its client disconnects', async () => {
  const { promise: resumed, resolve: resume } = Promise.withResolvers<void>();
  let isClosed: (() => boolean) | undefined;
  const waiting = handler(Produce, [9, 9], (_: undefined, _request, context) => {
    isClosed = () => context.closed;
    return Promise.resolve(context.inSteps([resumed].values())).then(() => ({ responses: [] }));
  });
  const { connect, budgets } = await serving([bind(waiting, undefined)]);
  const client = connect();
  client.produce('a', 1);
  await until(() => isClosed !== undefined);
  client.socket.destroy();
  await until(() => isClosed?.() === true);
  expect(budgets.abandonedRequests('Produce', false).used).toBeGreaterThan(0);
  resume();
  await until(() => budgets.abandonedRequests('Produce', false).used === 0);
});

test('clients that exhaust the response memory budget leave that of other nodes intact', async () => {
  const granted: number[] = [];
  const reserving = handler(Metadata, [12, 12], (_: undefined, _request, context) => {
    if (granted.length === 2) context.exemptFromQuotas();
    granted.push(context.reserveResponse(1000));
    return new Promise<never>(() => {});
  });
  const { connect } = await serving([bind(reserving, undefined)], 1000);
  for (let count = 1; count <= 3; count++) {
    connect().send(requestFrame(Metadata, 12, { topics: [] }));
    await until(() => granted.length === count);
  }
  expect(granted).toEqual([1000, 0, 1000]);
});
