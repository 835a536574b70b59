import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { RealTime } from './node-real-time.ts';

const fakeNow = 1000;

test('the clocks and timers stay real if the module is loaded under fake timers', async () => {
  const toFake = ['setTimeout', 'setImmediate', 'Date', 'performance', 'hrtime', 'queueMicrotask'] as const;
  vi.useFakeTimers({ now: fakeNow, toFake: [...toFake] });
  onTestFinished(() => void vi.useRealTimers());
  // The query string makes this a new instance of the module.
  const specifier = './node-real-time.ts?under-fake-timers';
  const { realTime } = (await import(specifier)) as { realTime: RealTime };
  const before = realTime.monotonic();
  await new Promise<void>((resolve) => void realTime.after(1, resolve));
  await new Promise<void>((resolve) => realTime.setImmediate(resolve));
  await new Promise<void>((resolve) => realTime.queueMicrotask(resolve));
  expect(realTime.monotonic()).toBeGreaterThan(before);
  expect(realTime.wall()).toBeGreaterThan(fakeNow);
  expect(vi.getTimerCount()).toBe(0);
});

test('timers fire, cancel and keep the process alive if node:timers was patched before the module loaded', async () => {
  const program = `
    require('node:test').mock.timers.enable({ now: ${fakeNow} });
    process.nextTick = Object.assign(() => undefined, { clock: { _nextTick: process.nextTick } });
    const { realTime } = require(${JSON.stringify(`${import.meta.dirname}/node-real-time.ts`)});
    const print = (text) => require('node:fs').writeSync(1, text + ' ');
    realTime.after(1, () => print('canceled')).cancel();
    realTime.after(1e9, () => print('unreferenced')).unref();
    realTime.after(20, () => realTime.setImmediate(() => realTime.nextTick(() => print(realTime.wall() > Date.now()))));
  `;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=commonjs', '--eval', program]);
  expect(stdout).toBe('true ');
});
