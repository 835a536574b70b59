import { expect, test } from 'vitest';
import { NodeClock, NodeTimers } from '../node/node-timers.ts';
import { Scheduler, type Priority } from './scheduler.ts';
import { VirtualTime } from '../testing/virtual-time.ts';

/** Runs tasks whose steps take 1 ms each, and logs the task's name for each step. */
class Tasks {
  readonly time = new VirtualTime();
  readonly scheduler = Scheduler.of(this.time);
  #log = '';

  *steps(name: string, count: number): Generator<void, string> {
    for (let i = 0; i < count; i++) {
      this.#log += name;
      this.time.work(1);
      yield;
    }
    return name;
  }

  /** Starts a task that waits for its turn before its first step. */
  async queue(name: string, count: number, priority: Priority = 'normal'): Promise<void> {
    await this.scheduler.yield(priority);
    for (const _ of this.steps(name, count)) if (this.scheduler.mustYield) await this.scheduler.yield(priority);
  }

  /** Returns the steps of each iteration, starting with the current one, until no timer is left. */
  async iterations(): Promise<string[]> {
    const logs = [this.#log];
    while (this.time.pendingTimers > 0) {
      this.#log = '';
      await this.time.iterate();
      logs.push(this.#log);
    }
    return logs.filter((log) => log !== '');
  }
}

test('worlds with the same timers share a scheduler', () => {
  const time = new VirtualTime();
  expect(Scheduler.of({ clock: time.clock, timers: time.timers })).toBe(Scheduler.of(time));
  expect(Scheduler.of(new VirtualTime())).not.toBe(Scheduler.of(time));
});

test('tasks share one budget per iteration and resume in turn', async () => {
  const tasks = new Tasks();
  for (const name of 'abc') void tasks.queue(name, 6);
  expect(await tasks.iterations()).toEqual(['aaaa', 'bbbb', 'cccc', 'aabb', 'cc']);
});

test.each([1, 2, 20])('a task keeps its turn while it awaits %i microtasks before each step', async (microtasks) => {
  const tasks = new Tasks();
  const { scheduler } = tasks;
  void (async () => {
    await scheduler.yield();
    const steps = tasks.steps('a', 8);
    for (let step = 0; step < 8; step++) {
      for (let i = 0; i < microtasks; i++) await Promise.resolve();
      steps.next();
      if (scheduler.mustYield) await scheduler.yield();
    }
  })();
  void tasks.queue('b', 12);
  expect(await tasks.iterations()).toEqual(['aaaa', 'bbbb', 'aaaa', 'bbbb', 'bbbb']);
});

test('high priority tasks resume first, but do not starve the others', async () => {
  const tasks = new Tasks();
  void tasks.queue('a', 3);
  void tasks.queue('b', 3);
  void tasks.queue('H', 13, 'high');
  expect(await tasks.iterations()).toEqual(['HHHHa', 'HHHHb', 'HHHHa', 'Hbba']);
});

test('a task that yields resumes in a later iteration even if no time has passed', async () => {
  const { time, scheduler } = new Tasks();
  let turns = 0;
  void (async () => {
    for (; turns < 100; turns++) await scheduler.yield();
  })();
  await time.iterate();
  await time.iterate();
  expect(turns).toBe(2);
});

test('short work completes synchronously even if long work has spent the budget', async () => {
  const tasks = new Tasks();
  const long = tasks.scheduler.run(tasks.steps('a', 8));
  expect(tasks.scheduler.mustYield).toBe(true);
  expect(tasks.scheduler.run([1, 2, 3].values())).toBeUndefined();
  const other = tasks.scheduler.run(tasks.steps('b', 4));
  expect(await tasks.iterations()).toEqual(['aaaaab', 'aaab', 'bb']);
  expect([await long, await other]).toEqual(['a', 'b']);
});

test('short work needs no timer, even if it waits for a promise', async () => {
  const { time, scheduler } = new Tasks();
  function* waiting(): Generator<Promise<void> | undefined, string> {
    yield Promise.resolve();
    yield undefined;
    return 'done';
  }
  expect(await scheduler.run(waiting())).toBe('done');
  expect(time.pendingTimers).toBe(0);
});

test('an error fails only the work that threw it', async () => {
  const tasks = new Tasks();
  function* failing(after: number): Generator<void, void> {
    yield* tasks.steps('x', after);
    throw new Error(`after ${after}`);
  }
  expect(() => tasks.scheduler.run(failing(0))).toThrow('after 0');
  const results = Promise.allSettled([tasks.scheduler.run(failing(9)), tasks.scheduler.run(tasks.steps('a', 9))]);
  await tasks.iterations();
  expect(await results).toMatchObject([{ reason: { message: 'after 9' } }, { value: 'a' }]);
});

test('the Node.js event loop completes an iteration between two slices', async () => {
  const world = { clock: new NodeClock(), timers: new NodeTimers() };
  const scheduler = Scheduler.of(world);
  await scheduler.yield();
  for (let slice = 0; slice < 10; slice++) {
    let hasIterated = false;
    world.timers.endOfTurn(() => (hasIterated = true));
    while (!scheduler.mustYield) {
      // Block the event loop.
    }
    await scheduler.yield();
    expect(hasIterated).toBe(true);
  }
});
