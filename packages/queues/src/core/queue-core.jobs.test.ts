import { Chunks, must, SeededRandom } from '@tidelog/base';
import { buildBatch, JobOutcome, recordCursor, type RecordCursor } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { jobOf, lockMs, Scenario } from '../testing/scenario.ts';
import type { JobState } from './job-lists.ts';
import { reservationBytes, type AcquireRequest } from './queue-core.ts';
import { decodeValue, JobStateValue, type Decision } from './queue-records.ts';

const id = Buffer.from('a');
const states = ['missing', 'waiting', 'delayed', 'active', 'dead', 'completed'] as const;

/** Returns a queue that keeps completed jobs, and whose job `a` is in a state. */
function queueWith(state: JobState | 'missing'): Scenario {
  const queue = new Scenario();
  queue.decide((decision) => queue.core.retention.set('completed', { count: 9, ageMs: -1 }, decision));
  if (state !== 'missing') queue.replace('a', state === 'delayed' ? 500 : 0);
  if (state === 'active') queue.fetch();
  if (state === 'dead') queue.finish(JobOutcome.DEAD);
  if (state === 'completed') queue.finish(JobOutcome.COMPLETE);
  return queue;
}

function producedRecord(key: string, baseOffset: number): RecordCursor {
  const cursor = recordCursor(Chunks.of(buildBatch({ baseOffset, records: [jobOf(key)] })));
  cursor.next();
  return cursor;
}

/** Sends a worker's report without acquiring jobs, and returns its lost tokens. */
function report(queue: Scenario, fields: Partial<AcquireRequest>): number[] {
  const request = { workerId: 'w', lockMs, nextToken: 1000, maxJobs: 0, held: [], outcomes: [], ...fields };
  return queue.decide((decision) => queue.core.report(request, decision));
}

test.each<[string, string[], string, (queue: Scenario, decision: Decision) => boolean]>([
  ['add', ['missing', 'dead', 'completed'], 'waiting', ({ core }, decision) => core.add(jobOf('a'), decision)],
  ['cancel', states.slice(1), 'missing', ({ core }, decision) => core.cancel(id, decision)],
  ['reschedule', ['waiting', 'delayed'], 'delayed', ({ core }, decision) => core.reschedule(id, 900, decision)],
  ['redrive', ['dead'], 'waiting', ({ core }, decision) => core.redrive(id, decision)],
  [
    'a purge of dead jobs',
    ['dead'],
    'missing',
    ({ core }, decision) => core.purge(id, { state: 'dead', endOffset: 99 }, decision),
  ],
])('%s changes only a job that is %j, durably to %s', (_, from, to, change) => {
  for (const state of states) {
    const queue = queueWith(state);
    const isChanged = queue.decide((decision) => change(queue, decision));
    expect(isChanged, state).toBe(from.includes(state));
    const job = queue.get('a');
    expect(job?.state ?? 'missing').toBe(isChanged ? to : state);
    for (const isCompacted of [false, true]) {
      queue.failOver({ isCompacted });
      expect([queue.get('a')?.state, queue.get('a')?.offset]).toEqual([job?.state, job?.offset]);
    }
  }
});

test.each([
  ['COMPLETE', { state: 'completed', time: 100, attempt: 1 }],
  ['RETRY', { state: 'delayed', time: 600, attempt: 2 }],
  ['POSTPONE', { state: 'delayed', time: 600, attempt: 1 }],
  ['DEAD', { state: 'dead', time: 100, attempt: 1 }],
  ['RELEASE', { state: 'waiting', time: 0, attempt: 1 }],
] as const)('the outcome %s leaves the job %j', (outcome, job) => {
  const queue = queueWith('waiting');
  queue.wait(100);
  queue.finish(JobOutcome[outcome], { delayMs: 500 });
  queue.failOver();
  expect(queue.get('a')).toMatchObject(job);
  expect(queue.core.oldestDeadId()).toEqual(outcome === 'DEAD' ? id : undefined);
});

test("a job's two tombstones are in one batch, so that a crash cannot revive it without its state", () => {
  const ids = Array.from({ length: 100 }, (_, index) => String(index).padEnd(100 + index, '-'));
  const queue = new Scenario(...ids);
  const batches = queue.decide((decision) => {
    for (const one of ids) queue.core.cancel(Buffer.from(one), decision);
    return decision.batches;
  });
  expect(batches.length).toBeGreaterThan(1);
  expect(batches.flat()).toHaveLength(200);
  expect(batches.filter(({ length }) => length % 2 === 1)).toEqual([]);
});

test.each([
  [Infinity, { returnValue: '42' }, { returnValue: '42', error: '', durationMs: -1 }],
  [1, { returnValue: '42' }, { returnValue: '', error: expect.stringContaining('not stored') }],
  [1, { error: 'failed', stack: 'at x' }, { error: 'failed', stack: '' }],
  [
    Infinity,
    { error: 'e'.repeat(2000), stack: 's'.repeat(5000) },
    { error: 'e'.repeat(1200), stack: 's'.repeat(4000) },
  ],
])('with %d free bytes, the details of a run are stored within their limits (%#)', (freeBytes, details, stored) => {
  const queue = queueWith('waiting');
  queue.unreservedDiskBytes = freeBytes;
  queue.finish(JobOutcome.COMPLETE, details);
  expect(decodeValue(JobStateValue, queue.log.at(-1)?.value as Buffer)).toMatchObject(stored);
});

test('a delayed job starts at its time, and not earlier', () => {
  const queue = queueWith('delayed');
  queue.core.promote(499);
  expect([queue.fetch(), queue.core.nextReleaseAt(0)]).toEqual([[], 500]);
  queue.core.promote(500);
  expect([queue.fetch().length, queue.core.nextReleaseAt(0)]).toEqual([1, Infinity]);
});

test('on a leader whose clock is behind, due jobs stay due and delayed jobs keep their time', () => {
  const queue = new Scenario();
  queue.now = 1000;
  queue.replace('retried');
  queue.finish(JobOutcome.RETRY);
  queue.replace('due');
  queue.replace('delayed', 500);
  queue.now = 0;
  queue.failOver();
  expect([queue.status.waiting, queue.get('delayed')?.time]).toEqual([2, 1500]);
});

test.each([true, false])(
  "a transaction's jobs are reserved until its marker, and added only by a commit (%s)",
  (isCommit) => {
    const queue = new Scenario();
    const { core } = queue;
    core.replayTransactional(producedRecord('a', 0), 7);
    core.replayTransactional(producedRecord('other', 1), 8);
    core.replayTransactional(producedRecord('b', 2), 7);
    expect([core.isReserved(id), queue.fetch()]).toEqual([true, []]);
    core.endTransaction(7, { isCommit, wall: 0 }).next();
    expect([core.isReserved(id), core.hasReservations]).toEqual([false, true]);
    expect(queue.fetch().map(({ offset }) => offset)).toEqual(isCommit ? [0, 2] : []);
    // The producer's next transaction has no jobs.
    core.endTransaction(7, { isCommit: true, wall: 0 }).next();
    expect(queue.status.waiting).toBe(0);
  },
);

test("the ID of a producer's record is reserved until it is indexed", () => {
  const { core } = new Scenario();
  core.reserve(id);
  expect([core.isReserved(id), core.usedBytes, core.allocatedBytes]).toEqual([
    true,
    reservationBytes,
    reservationBytes,
  ]);
  core.replay(producedRecord('a', 0), 0);
  expect([core.hasReservations, core.isUnfinished(id)]).toEqual([false, true]);
});

test('a job with an empty value is not a tombstone', () => {
  const queue = new Scenario();
  queue.decide((decision) => queue.core.add({ ...jobOf('a'), value: Buffer.alloc(0) }, decision));
  queue.failOver();
  expect(queue.status.waiting).toBe(1);
});

test.each(['unfinished', 'reserved'])('a schedule durably skips an occurrence whose ID is %s', (kind) => {
  const queue = new Scenario();
  queue.schedule('* * * * * *', 'UTC');
  if (kind === 'reserved') queue.core.reserve(Buffer.from('s:1000'));
  else queue.replace('s:1000', 5000);
  queue.wait(1000);
  queue.failOver();
  expect([queue.status.waiting, queue.core.schedules.nextAt]).toEqual([0, 2000]);
});

test('a new leader keeps the two kinds of receipts apart, and finds none for request ID 0', () => {
  const queue = new Scenario();
  for (const requestId of [7, 0])
    queue.decide((decision) => queue.core.addReceipts.write({ requestId, duplicates: [] }, decision));
  queue.failOver();
  const { addReceipts, alterReceipts } = queue.core;
  expect([addReceipts.find(7), addReceipts.find(0), alterReceipts.find(7)]).toEqual([0, undefined, undefined]);
});

test('a paused queue starts no job, and neither does a worker that is leaving', () => {
  const queue = new Scenario('a');
  expect([queue.fetch({ lockMs: 0 }), queue.status.workers]).toEqual([[], 0]);
  queue.decide((decision) => queue.core.configure({ isPaused: true }, decision));
  expect(queue.fetch()).toEqual([]);
});

test('a rate window begins with its first job, and counts all its jobs', () => {
  const queue = new Scenario(...'abcd');
  queue.decide((decision) => queue.core.configure({ rateMax: 2, rateWindowMs: 1000 }, decision));
  for (const ms of [100, 200]) {
    queue.wait(ms);
    queue.finish(JobOutcome.COMPLETE);
  }
  expect([queue.core.available(1099), queue.core.available(1100), queue.core.nextReleaseAt(300)]).toEqual([0, 2, 1100]);
});

test('a delayed request acquires nothing under a token that is in use', () => {
  const queue = new Scenario(...'abc');
  queue.fetch({ nextToken: 0, maxJobs: 1 });
  const request = { nextToken: 1, maxJobs: 1, held: [0] };
  expect([queue.fetch(request).length, queue.fetch(request).length]).toEqual([1, 0]);
});

test.each(['renewal', 'restart'])("a worker's locks last for their full duration after a %s", (event) => {
  const queue = new Scenario('a');
  const held = queue.fetch().map(({ token }) => token);
  queue.wait(100);
  if (event === 'renewal') report(queue, { held });
  else queue.core.restartLocksOf('w', queue.now);
  queue.wait(lockMs - 1);
  queue.now++;
  expect(queue.decide((decision) => queue.core.expireLocks(decision, new SeededRandom(1)))).toEqual({
    jobs: 1,
    dead: 0,
  });
  expect([queue.get('a')?.time, queue.status.workers]).toEqual([0, 0]);
});

test('an expired lock is restored only for its own worker and token', () => {
  const queue = new Scenario('a');
  const { token } = must(queue.fetch()[0]);
  queue.wait(lockMs);
  expect([report(queue, { workerId: 'other', held: [token] }), report(queue, { held: [99] })]).toEqual([[token], [99]]);
  expect([report(queue, { held: [token] }), report(queue, { held: [token] })]).toEqual([[], []]);
});

test('in a paused queue, a late worker can finish a job but not continue one', () => {
  const queue = new Scenario('a', 'b');
  queue.fetch({ nextToken: 0 });
  queue.wait(lockMs);
  queue.decide((decision) => queue.core.configure({ isPaused: true }, decision));
  expect(report(queue, { held: [0, 1], outcomes: [{ token: 0, outcome: JobOutcome.COMPLETE }] })).toEqual([1]);
  expect(queue.status).toMatchObject({ waiting: 1, active: 0 });
});

test("a run's progress and delivery do not apply to the job that replaces it", () => {
  const queue = new Scenario('a');
  const job = must(queue.fetch()[0]);
  const request = { held: [job.token], progress: [job.token, 99].map((token) => ({ token, json: '50' })) };
  report(queue, request);
  expect([queue.core.progressOf(id), queue.core.isActive(job)]).toEqual(['50', true]);
  queue.replace('a');
  report(queue, request);
  expect([queue.core.progressOf(id), queue.core.isActive(job)]).toEqual(['', false]);
});

test.each([
  { state: 'waiting', isDiskFull: true, isStopped: true },
  { state: 'waiting', isStopped: false },
  { state: 'delayed', isDiskFull: true, isStopped: false },
  { state: 'waiting', isDiskFull: true, isPaused: true, isStopped: false },
  { state: 'missing', canSchedule: false, isStopped: true },
  { state: 'missing', canSchedule: false, wall: 999, isStopped: false },
] as const)('a limit stops a queue only if work is due: %j', ({ state, isStopped, ...changes }) => {
  const { isDiskFull, isPaused, canSchedule, wall } = {
    isDiskFull: false,
    isPaused: false,
    canSchedule: true,
    wall: 1000,
    ...changes,
  };
  const queue = queueWith(state);
  queue.schedule('* * * * * *', 'UTC');
  queue.isDiskFull = isDiskFull;
  queue.decide((decision) => queue.core.configure({ isPaused }, decision));
  expect(queue.core.isStoppedByLimit(wall, { canSchedule })).toBe(isStopped);
});

test.each([
  { count: 0, ageMs: -1 },
  { count: -1, ageMs: 0 },
])('a retention of %j keeps no dead job', (bounds) => {
  const queue = new Scenario('a');
  queue.decide((decision) => queue.core.retention.set('completed', { count: -1, ageMs: 0 }, decision));
  queue.decide((decision) => queue.core.retention.set('dead', bounds, decision));
  queue.finish(JobOutcome.DEAD);
  expect([queue.get('a'), queue.core.retention.bounds.dead]).toEqual([undefined, bounds]);
});

test('a request releases the jobs that it omits, which counts as no interruption', () => {
  const queue = new Scenario('a', 'b');
  queue.fetch({ nextToken: 0 });
  report(queue, { held: [1] });
  expect([queue.get('a'), queue.get('b')]).toMatchObject([{ state: 'waiting', interruptions: 0 }, { state: 'active' }]);
});

test('a job that a leaving worker still holds does not stay locked', () => {
  const queue = new Scenario('a');
  report(queue, { held: queue.fetch().map(({ token }) => token), lockMs: 0 });
  queue.wait(0);
  expect(queue.get('a')?.state).toBe('waiting');
});

test('a new leader starts no job again before its lock has lasted for the full duration', () => {
  const queue = new Scenario('a');
  queue.fetch();
  queue.now += 2 * lockMs;
  queue.failOver();
  queue.wait(lockMs - 1);
  expect(queue.get('a')?.state).toBe('active');
  queue.wait(1);
  expect(queue.get('a')?.state).toBe('waiting');
});

test('a lock that is restarted outlasts its former end, and an idle worker is forgotten at its own', () => {
  const queue = new Scenario('a');
  queue.fetch();
  report(queue, { workerId: 'idle' });
  const workersAfter = (ms: number): number => {
    queue.now += ms;
    queue.core.restartLocks(queue.now);
    return queue.status.workers;
  };
  expect([workersAfter(lockMs - 1), workersAfter(1)]).toEqual([2, 1]);
  queue.wait(lockMs - 1);
  expect(queue.get('a')?.state).toBe('active');
});

test("a replaced run's end does not apply to the next run of its successor", () => {
  const queue = new Scenario('a');
  queue.fetch();
  queue.replace('a');
  queue.finish(JobOutcome.COMPLETE);
  expect([queue.get('a'), queue.core.lockCount]).toEqual([undefined, 1]);
});

test('a job is delayed after its second interruption', () => {
  const queue = new Scenario('a');
  for (let run = 0; run < 2; run++) {
    queue.fetch();
    queue.wait(lockMs);
  }
  expect(queue.get('a')).toMatchObject({ state: 'delayed', interruptions: 2 });
});

test.each(['held', 'expired'])('a lock that is %s never applies to another job after a burst', (lock) => {
  const burst = Array.from({ length: 4200 }, (_, index) => String(index));
  const queue = new Scenario('first', 'second', ...burst);
  queue.fetch({ nextToken: 0, maxJobs: 2 });
  report(queue, { held: [0, 1], outcomes: [{ token: 0, outcome: JobOutcome.COMPLETE }] });
  if (lock === 'expired') queue.wait(lockMs);
  queue.replace('last');
  for (const job of burst) queue.decide((decision) => queue.core.cancel(Buffer.from(job), decision));
  report(queue, { held: [1], outcomes: [{ token: 1, outcome: JobOutcome.COMPLETE }] });
  expect(queue.get('last')?.state).toBe('waiting');
});
