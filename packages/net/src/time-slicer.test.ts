import { lazyList, Metadata, Produce } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { bind, handler, type BoundHandler } from './handler.ts';
import type { KafkaListener } from './kafka-listener.ts';
import { NetworkBudgets } from './network-budgets.ts';
import { requestFrame, startListener, until, world } from './testing/wire.ts';
import { TimeSlicer } from './time-slicer.ts';

const running: KafkaListener[] = [];
afterEach(async () => {
  for (const listener of running.splice(0)) await listener.stop({ graceMs: 0 });
});

/**
 * A manual clock. Each step of work advances it by 2 ms, which is half of the time allowed per event loop iteration.
 */
let now = 0;
const manual = { ...world, clock: { monotonic: () => now, wall: () => now } };

function* steps(name: string, count: number, log: string[]): Generator<void, string> {
  for (let i = 1; i <= count; i++) {
    log.push(`${name}${i}`);
    now += 2;
    yield;
  }
  return name;
}

test('short work completes synchronously, and long work is interleaved with other long work', async () => {
  const slices = new TimeSlicer(manual);
  const log: string[] = [];
  expect(slices.run(steps('s', 1, log))).toBe('s');
  const a = slices.run(steps('a', 5, log));
  const b = slices.run(steps('b', 4, log));
  expect(log).toEqual(['s1', 'a1', 'a2', 'b1', 'b2']);
  expect([await a, await b]).toEqual(['a', 'b']);
  expect(log).toEqual(['s1', 'a1', 'a2', 'b1', 'b2', 'a3', 'a4', 'b3', 'b4', 'a5']);
});

test('an error in any time slice rejects only the work that threw it', async () => {
  const slices = new TimeSlicer(manual);
  function* failing(after: number): Generator<void, void> {
    yield* steps('x', after, []);
    throw new Error(`after ${after}`);
  }
  expect(() => slices.run(failing(0))).toThrow('after 0');
  const late = slices.run(failing(5));
  const other = slices.run(steps('other', 5, []));
  await expect(late).rejects.toThrow('after 5');
  expect(await other).toBe('other');
});

test('work resumes as soon as its promise resolves, without waiting for a timer', async () => {
  const after = (): never => {
    throw new Error('unexpected timer: it would add a millisecond of latency');
  };
  const slices = new TimeSlicer({ ...manual, timers: { ...world.timers, after } });
  function* waiting(): Generator<Promise<void> | undefined, string> {
    yield Promise.resolve();
    yield undefined;
    yield Promise.resolve();
    return 'done';
  }
  expect(await slices.run(waiting())).toBe('done');
});

/** Busy-waits for longer than the time allowed per event loop iteration. */
function takeTime(): void {
  const end = world.clock.monotonic() + 5;
  while (world.clock.monotonic() < end);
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
  return started;
}

test('other clients are served while a large response is built lazily', async () => {
  const { connect } = await serving([bind(large, undefined)]);
  const [requester, neighbor] = [connect(), connect()];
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
      function* decide(): Generator<void, void> {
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
