import { expect, test } from 'vitest';
import { PeriodicTask, type PeriodicTaskOptions } from './periodic-task.ts';
import { sleep } from './sleep.ts';
import { VirtualTime } from '../testing/virtual-time.ts';

/** Creates a task with an interval of 100 ms that records when each run starts. */
function recorded(run: (time: VirtualTime) => ReturnType<PeriodicTaskOptions['run']>, onError?: () => void) {
  const time = new VirtualTime();
  const starts: number[] = [];
  const task = new PeriodicTask(time, {
    intervalMs: 100,
    run: () => {
      starts.push(time.clock.monotonic());
      return run(time);
    },
    ...(onError === undefined ? {} : { onError }),
  });
  return { time, starts, task };
}

function fail(): never {
  throw new Error('failed');
}

test('the first run waits for its own delay, and the interval starts when a run ends', async () => {
  const { time, starts, task } = recorded((world) => sleep(world, 150));
  task.start(7);
  await time.advance(600);
  expect(starts).toEqual([7, 257, 507]);
});

test('a run can choose the next delay, or wait for a wake-up', async () => {
  const delays = [20, Infinity, Infinity];
  const { time, starts, task } = recorded(() => ({ delayMs: delays.shift()! }));
  task.start(10);
  await time.advance(1000);
  expect(time.pendingTimers).toBe(0);
  task.wake();
  await time.advance(1000);
  expect(starts).toEqual([10, 30, 1001]);
});

test('wake-ups during a run cause one more run after it', async () => {
  const { time, starts, task } = recorded((world) => sleep(world, 50));
  task.start(10);
  await time.advance(20);
  task.wake();
  task.wake();
  await time.advance(200);
  expect(starts).toEqual([10, 61, 211]);
});

test.each([5, 20, 80])('a task that is stopped at %i ms leaves no timer and cannot be restarted', async (stopAt) => {
  const { time, starts, task } = recorded((world) => sleep(world, 50));
  task.start(10);
  await time.advance(stopAt);
  task.stop();
  task.wake();
  await time.advance(50);
  expect(time.pendingTimers).toBe(0);
  expect(starts).toEqual(stopAt < 10 ? [] : [10]);
});

test.each([
  ['throws', fail],
  ['rejects', () => Promise.resolve().then(fail)],
])('a run that %s is reported and retried after the interval', async (_, run) => {
  let errors = 0;
  const { time, starts, task } = recorded(run, () => errors++);
  task.start(10);
  await time.advance(150);
  expect(starts).toEqual([10, 110]);
  expect(errors).toBe(2);
});

test('without an error handler, the error is uncaught and the task ends', async () => {
  const { time, task } = recorded(fail);
  task.start(10);
  await expect(time.advance(10)).rejects.toThrow('failed');
  expect(time.pendingTimers).toBe(0);
});

test('startIfIdle restarts an idle task, and does not affect a run that is scheduled or in progress', async () => {
  const { time, starts, task } = recorded((world) => sleep(world, 10).then(() => ({ delayMs: Infinity })));
  for (const stepMs of [30, 25, 145, 100]) {
    task.startIfIdle(50);
    await time.advance(stepMs);
  }
  expect(starts).toEqual([50, 250]);
});
