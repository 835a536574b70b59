/** Tests the time limit for clients on a real listener, whose handler spends virtual time. */
import { Chunks } from '@tidelog/base';
import { Heartbeat, Produce } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { bind, handler } from '../handlers/handler.ts';
import { requestFrame, startListener, until, world, type RawClient } from '../testing/wire.ts';
import type { NetworkLimits } from './limits.ts';
import { NetworkBudgets } from './network-budgets.ts';

/** Starts a listener on which each request of a client takes `costMs`. The group ID `node` identifies a node. */
async function start(costMs: number, limits: Partial<NetworkLimits> = {}) {
  let spentMs = 0;
  const clock = { ...world.clock, monotonic: () => world.clock.monotonic() + spentMs };
  const started: string[] = [];
  const heartbeat = handler(Heartbeat, [0, 4], (_: undefined, { groupId }, context) => {
    started.push(groupId);
    if (groupId === 'node') context.exemptFromQuotas();
    else spentMs += costMs;
    return { errorCode: 0 };
  });
  const produce = handler(
    Produce,
    [3, 9],
    () => {
      spentMs += costMs;
      return { responses: [] };
    },
    { pipelined: true },
  );
  const handlers = [bind(heartbeat, undefined), bind(produce, undefined)];
  const budgets = new NetworkBudgets({ ...world, clock }, limits);
  const { listener, log, connect } = await startListener({ budgets, limits, handlers });
  onTestFinished(() => listener.stop({ graceMs: 0 }));
  const connectAll = async (count: number): Promise<RawClient[]> => {
    const clients = Array.from({ length: count }, connect);
    await until(() => listener.connectionCount >= count);
    return clients;
  };
  return { started, log, connect, connectAll };
}

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

test("a node's request overtakes a backlog of clients, whose requests keep their order", async () => {
  const { started, connect, connectAll } = await start(10);
  const clients = await connectAll(50);
  const node = connect();
  node.heartbeat('node');
  await until(() => node.frames.length === 1);

  for (const client of clients) for (const id of range(4)) client.heartbeat('client', id);
  await until(() => started.length > 1);
  node.heartbeat('node');
  await until(() => clients.every(({ frames }) => frames.length === 4));
  expect(started.lastIndexOf('node')).toBeLessThan(50);
  for (const client of clients) expect(client.correlationIds).toEqual(range(4));
});

test('a connection with many requests does not delay the others by more than its turn', async () => {
  const { started, connectAll } = await start(10);
  const [heavy, light] = await connectAll(2);
  for (const id of range(100)) heavy?.heartbeat('heavy', id);
  await until(() => started.length > 0);
  light?.heartbeat('light');
  await until(() => started.length === 101);
  expect(started.indexOf('light')).toBeLessThan(50);
});

test('the waiting requests of a client that has closed its connection still take effect', async () => {
  const { started, connectAll } = await start(10);
  for (const client of await connectAll(20)) {
    client.heartbeat('last');
    client.socket.end();
  }
  await until(() => started.length === 20);
});

test('large requests wait in their sockets, so that an honest backlog closes no connection', async () => {
  const megabyte = 1024 * 1024;
  const limits = { unreadResponsesMaxBytes: 4 * megabyte, queuedMaxRequestBytes: 4 * megabyte };
  const { log, connectAll } = await start(100, limits);
  const partitionData = [{ index: 0, records: Chunks.of(Buffer.alloc(megabyte / 2)) }];
  const topicData = [{ name: 'orders', partitionData }];
  const large = requestFrame(Produce, 9, { transactionalId: null, acks: 1, timeoutMs: 1000, topicData });
  const clients = await connectAll(60);
  for (const client of clients) client.send(large, large);
  await until(() => clients.every(({ frames, closed }) => closed || frames.length === 2));
  expect(log.warnings).toEqual([]);
});
