import assert from 'node:assert/strict';
import type { Queue } from '@tidelog/client';
import { expect } from 'vitest';
import { pollOptions } from '../support/timeouts.ts';
import { occasional, perRecord, range, type Calls, type Row, type Setting, type Table } from './scenario.ts';

const dayMs = 86_400_000;
const idOf = (index: number): string => `job-${index}`;

type Prepare = (queue: Queue<number>, setting: Setting) => Calls | Promise<Calls>;

/** If the queue exists, `fill` provides its contents. */
function onQueue(prepare: Prepare, fill?: (queue: Queue<number>, callers: number) => Promise<unknown>): Row['prepare'] {
  return async (setting) => {
    const queue = setting.kafka.queue<number>(setting.name, { attempts: 1 });
    if (setting.exists) await queue.setUp().then(() => fill?.(queue, setting.callers));
    return await prepare(queue, setting);
  };
}

const addJobs = (queue: Queue<number>, count: number) =>
  queue.addBulk(range(count).map((value) => ({ value, id: idOf(value) })));

async function addDeadJobs(queue: Queue<number>, count: number): Promise<void> {
  await addJobs(queue, count);
  await using _worker = queue.work(() => Promise.reject(new Error('deliberate')), { concurrency: 1000 });
  await expect.poll(async () => (await queue.describe())?.dead, pollOptions).toBe(count);
}

const addSchedules = (queue: Queue<number>, count: number) =>
  Promise.all(range(count).map((index) => queue.schedule(idOf(index), index, { everyMs: 365 * dayMs })));

const hasJobs = (queue: Queue<number>, state: 'waiting' | 'delayed', count: number) => async (): Promise<void> =>
  assert.equal((await queue.describe())?.[state] ?? 0, count);

export const queueCalls: Table<Queue, 'scheduleFor'> & Record<`add ${string}`, Row> = {
  add: perRecord(
    onQueue((queue, { options, callers }) => ({
      call: async (index) => assert.equal((await queue.add(index, options)).isDuplicate, false),
      verify: hasJobs(queue, 'waiting', callers),
    })),
  ),
  'add with repeated IDs': perRecord(
    onQueue((queue, { options, callers }) => ({
      async call(index) {
        const id = idOf(index % (callers / 2));
        assert.deepEqual(await queue.add(index, { id, ...options }), { id, isDuplicate: index >= callers / 2 });
      },
      verify: hasJobs(queue, 'waiting', callers / 2),
    })),
  ),
  'add with replace': perRecord(
    onQueue((queue, { options, callers }) => ({
      call: (index) => queue.add(index, { id: idOf(index), replace: true, ...options }),
      verify: hasJobs(queue, 'waiting', callers),
    })),
  ),
  'add with replace of one job': perRecord(
    onQueue((queue, { options, callers }) => ({
      call: (index) => queue.add(index, { id: 'job', replace: true, ...options }),
      verify: async () => assert.equal((await queue.get('job'))?.value, callers - 1),
    })),
  ),
  addBulk: perRecord(
    onQueue((queue, { options, callers }) => ({
      call: async (value) => assert.equal((await queue.addBulk([{ value }, { value }], options)).length, 2),
      verify: hasJobs(queue, 'waiting', 2 * callers),
    })),
  ),
  get: perRecord(
    onQueue(
      (queue, { options, exists }) => ({
        call: async (index) => assert.equal((await queue.get(idOf(index), options))?.value, exists ? index : undefined),
      }),
      addJobs,
    ),
  ),
  finished: perRecord(
    onQueue(async (queue, { options, exists }) => {
      if (exists) await queue.setRetention('completed', {});
      const worker = exists ? queue.work(({ value }) => value, { concurrency: 1000 }) : undefined;
      return {
        call: async (index) => assert.equal((await queue.finished(idOf(index), options)).returnValue, index),
        errors: exists ? [] : ['RESOURCE_NOT_FOUND'],
        verify: async () => await worker?.close(),
      };
    }, addJobs),
  ),
  cancel: perRecord(
    onQueue(
      (queue, { options, exists }) => ({
        call: async (index) => assert.equal(await queue.cancel(idOf(index), options), exists ? 'waiting' : undefined),
        verify: hasJobs(queue, 'waiting', 0),
      }),
      addJobs,
    ),
  ),
  reschedule: perRecord(
    onQueue(
      (queue, { options, exists, callers }) => ({
        call: async (index) =>
          assert.equal(await queue.reschedule(idOf(index), { delayMs: dayMs, ...options }), exists),
        verify: hasJobs(queue, 'delayed', exists ? callers : 0),
      }),
      addJobs,
    ),
  ),
  redrive: perRecord(
    onQueue(
      (queue, { options, exists }) => ({
        call: async (index) => assert.equal(await queue.redrive({ ids: [idOf(index)], ...options }), Number(exists)),
      }),
      addDeadJobs,
    ),
  ),
  schedule: perRecord(
    onQueue((queue, { options, callers }) => ({
      call: (index) => queue.schedule(idOf(index), index, { everyMs: 365 * dayMs, ...options }),
      verify: async () => assert.equal((await queue.describe())?.schedules, callers),
    })),
  ),
  unschedule: perRecord(
    onQueue(
      (queue, { options, exists }) => ({
        call: async (index) => assert.equal(await queue.unschedule(idOf(index), options), exists),
      }),
      addSchedules,
    ),
  ),
  work: occasional(
    onQueue((queue) => ({
      async call() {
        await using worker = queue.work(() => undefined);
        await worker.ready();
      },
    })),
  ),
  setUp: occasional(onQueue((queue, { options }) => ({ call: () => queue.setUp(options) }))),
  describe: occasional(
    onQueue(
      (queue, { options, exists, callers }) => ({
        call: async () => assert.equal((await queue.describe(options))?.waiting, exists ? callers : undefined),
      }),
      addJobs,
    ),
  ),
  list: occasional(
    onQueue(
      (queue, { options, exists }) => ({
        async call(index) {
          const { jobs } = await queue.list({ state: 'waiting', limit: index + 1, ...options });
          assert.equal(jobs.length, exists ? index + 1 : 0);
        },
      }),
      addJobs,
    ),
  ),
  dead: occasional(
    onQueue(
      (queue, { options, exists, callers }) => ({
        call: async () => assert.equal((await Array.fromAsync(queue.dead(options))).length, exists ? callers : 0),
      }),
      addDeadJobs,
    ),
  ),
  listSchedules: occasional(
    onQueue(
      (queue, { options, exists }) => ({
        async call(index) {
          const { schedules } = await queue.listSchedules({ limit: index + 1, ...options });
          assert.equal(schedules.length, exists ? index + 1 : 0);
        },
      }),
      addSchedules,
    ),
  ),
  purge: occasional(
    onQueue((queue, { options, exists, callers }) => {
      const counts: number[] = [];
      return {
        call: async () => counts.push(await queue.purge(options)),
        async verify() {
          assert.equal(
            counts.reduce((sum, count) => sum + count),
            exists ? callers : 0,
          );
          await hasJobs(queue, 'waiting', 0)();
        },
      };
    }, addJobs),
  ),
  pause: occasional(
    onQueue((queue, { options }) => ({
      call: () => queue.pause(options),
      verify: async () => assert.equal((await queue.describe())?.isPaused, true),
    })),
  ),
  resume: occasional(
    onQueue(
      (queue, { options }) => ({
        call: () => queue.resume(options),
        verify: async () => assert.notEqual((await queue.describe())?.isPaused, true),
      }),
      (queue) => queue.pause(),
    ),
  ),
  setLimits: occasional(
    onQueue((queue, { options }) => ({
      call: () => queue.setLimits({ concurrency: 7 }, options),
      verify: async () => assert.equal((await queue.describe())?.limits.concurrency, 7),
    })),
  ),
  setRetention: occasional(
    onQueue((queue, { options }) => ({
      call: () => queue.setRetention('dead', { count: 7 }, options),
      verify: async () => assert.equal((await queue.describe())?.retention.dead.count, 7),
    })),
  ),
  delete: occasional(
    onQueue((queue, { options }) => ({
      call: () => queue.delete(options),
      async verify() {
        await expect.poll(() => queue.describe(), pollOptions).toBeUndefined();
      },
    })),
  ),
};
