import { Heartbeat } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import type { BoundHandler } from '../handlers/handler.ts';
import { ScriptedHandlers, sleep, startListener, until } from '../testing/wire.ts';

/** Starts a listener whose Heartbeat requests overlap with each other. */
async function start() {
  const bench = new ScriptedHandlers();
  const handlers = bench
    .handlers()
    .map((one): BoundHandler => (one.api === Heartbeat ? { ...one, pipelined: 'sameApi' } : one));
  const { listener, connect } = await startListener({ handlers, limits: { connectionMaxInFlightRequests: 10 } });
  onTestFinished(() => listener.stop({ graceMs: 0 }));
  const expectStarted = async (names: readonly string[]): Promise<void> => {
    await until(() => bench.started.length >= names.length);
    await sleep(10);
    expect(bench.started).toEqual(names);
  };
  return { bench, client: connect(), expectStarted };
}

test("'sameApi' requests overlap only with each other, and respond in order", async () => {
  const { bench, client, expectStarted } = await start();
  client.produce('wait a', 1);
  client.heartbeat('wait b', 2);
  client.heartbeat('now c', 3);
  client.produce('d', 4);
  await expectStarted(['wait a']);
  bench.finish('wait a');
  await expectStarted(['wait a', 'wait b', 'now c']);
  expect(client.correlationIds).not.toContain(3);
  bench.finish('wait b');
  await until(() => client.frames.length === 4);
  expect(client.correlationIds).toEqual([1, 2, 3, 4]);
});

test("the limit on a connection's requests in flight applies to 'sameApi' requests", async () => {
  const { client, expectStarted } = await start();
  const names = Array.from({ length: 50 }, (_, index) => `wait ${index}`);
  for (const name of names) client.heartbeat(name);
  await expectStarted(names.slice(0, 10));
});
