import { expect, test } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';

async function open() {
  const fixture = await LogFixture.open();
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, ['opens the file']);
  await world.settle();
  /** Appends a batch whose write takes `tookMs`, and returns how it was written. */
  const write = async (tookMs: number): Promise<'sync' | 'async'> => {
    world.disk.fault = (operation) => void (operation === 'write' && world.time.work(tookMs));
    fixture.append(log, batch(['x']));
    world.turn();
    const mode = log.logEndOffset === log.nextOffset ? 'sync' : 'async';
    await world.settle();
    world.disk.fault = undefined;
    return mode;
  };
  return { fixture, world, write };
}

test.each([
  { pauseMs: 200, mode: 'sync' },
  { pauseMs: 50, mode: 'async' },
])('writes that stall for 50 ms with pauses of $pauseMs ms end up $mode', async ({ pauseMs, mode }) => {
  const { world, write } = await open();
  for (let i = 0; i < 8; i++) {
    await write(50);
    world.time.work(pauseMs);
  }
  expect(await write(0)).toBe(mode);
});

test('a slow disk is written asynchronously until its latency recovers', async () => {
  const { fixture, world, write } = await open();
  await write(300);
  for (let i = 0; i < 10; i++) expect(await write(300)).toBe('async');
  world.time.work(300);
  expect([await write(0), await write(0)]).toEqual(['async', 'sync']);
  expect((await fixture.kill()).logEndOffset).toBe(14);
});

test.each([30, 150])('a disk that needs %i ms for every write stays asynchronous until it recovers', async (tookMs) => {
  const { world, write } = await open();
  for (let i = 0; i < 8; i++) await write(tookMs);
  world.time.work(60_000);
  expect([await write(tookMs), await write(0), await write(0)]).toEqual(['async', 'async', 'sync']);
});

test('after one stall, writes become synchronous again although the event loop delays their completion', async () => {
  const { world, write } = await open();
  await write(300);
  world.time.work(1000);
  expect([await write(100), await write(0)]).toEqual(['async', 'sync']);
});

test('waiting for a thread or the event loop does not prolong asynchronous writes', async () => {
  const { world, write } = await open();
  Object.assign(world.disk, { maxStallMs: () => 0 });
  expect([await write(300), await write(2000), await write(0)]).toEqual(['sync', 'async', 'sync']);
});

test('a process that was suspended during a write returns to synchronous writes after 30 seconds', async () => {
  const { world, write } = await open();
  await write(3_600_000);
  world.time.work(30_000);
  expect([await write(0), await write(0)]).toEqual(['async', 'sync']);
});
