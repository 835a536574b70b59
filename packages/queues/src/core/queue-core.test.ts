import { AcknowledgeType, DeliveryPolicy } from '@tidelog/broker';
import { must, SeededRandom } from '@tidelog/base';
import { JobOutcome } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { jobOf, lockMs, Scenario } from '../testing/scenario.ts';
import type { AcquiredJob } from './queue-core.ts';

test('a new leader keeps the locks and the rate window, and restarts the lock duration', () => {
  const queue = new Scenario('a', 'b');
  queue.decide((decision) => queue.core.configure({ rateMax: 1, rateWindowMs: 100_000 }, decision));
  const { token } = must(queue.fetch()[0]);
  queue.now += 2 * lockMs;
  queue.failOver();
  queue.wait(lockMs - 1);
  expect(queue.fetch({ held: [token], outcomes: [{ token, outcome: JobOutcome.COMPLETE }] })).toEqual([]);
  queue.failOver();
  queue.wait(lockMs);
  expect(queue.fetch()).toMatchObject([{ offset: 1 }]);
});

test('a delayed request neither repeats its outcome nor releases a later delivery', () => {
  const queue = new Scenario('a');
  const { token } = must(queue.fetch()[0]);
  const retry = { nextToken: 20, held: [token], outcomes: [{ token, outcome: JobOutcome.RETRY }] };
  expect([queue.fetch(retry), queue.fetch(retry)]).toMatchObject([[{ attempt: 2 }], []]);
  expect(queue.core.get(Buffer.from('a'))).toMatchObject({ state: 'active', attempt: 2 });
});

test('interrupted jobs get different delays from their second interruption, and are dead at the fifth', () => {
  const queue = new Scenario('a', 'b');
  const fetchTwice = (): AcquiredJob[] => {
    const first = queue.fetch();
    return [...first, ...queue.fetch({ held: first.map(({ token }) => token) })];
  };
  for (const maxDelayMs of [0, lockMs, 3 * lockMs, 7 * lockMs]) {
    expect(fetchTwice()).toHaveLength(2);
    queue.wait(lockMs);
    const times = new Set(['a', 'b'].map((id) => queue.core.get(Buffer.from(id))?.time));
    expect(times.size).toBe(maxDelayMs === 0 ? 1 : 2);
    queue.wait(maxDelayMs);
    queue.failOver();
  }
  expect(fetchTwice()).toMatchObject([{ attempt: 1 }, { attempt: 1 }]);
  queue.wait(lockMs);
  expect(queue.status).toMatchObject({ dead: 2 });
});

test('rejects a log with a record of an unknown type', () => {
  const queue = new Scenario('a');
  queue.decide((decision) => decision.write(jobOf('\0ja')));
  expect(() => queue.failOver()).toThrow('the record at offset 1 has an unknown type');
});

test.for([0, 1])('a lock from the log counts as an interruption only after a renewal (%i)', (renewals) => {
  const queue = new Scenario('a');
  const held = queue.fetch().map(({ token }) => token);
  queue.failOver();
  if (renewals > 0) queue.fetch({ held });
  queue.wait(lockMs);
  expect(queue.core.get(Buffer.from('a'))).toMatchObject({ state: 'waiting', interruptions: renewals });
});

test('a late worker completes its finished job and keeps its running one', () => {
  const queue = new Scenario('a', 'b');
  const held = queue.fetch().map(({ token }) => token);
  queue.wait(lockMs);
  expect(queue.fetch({ held, outcomes: [{ token: must(held[0]), outcome: JobOutcome.COMPLETE }] })).toEqual([]);
  queue.failOver();
  expect(queue.status).toMatchObject({ waiting: 0, active: 1 });
  expect(queue.core.get(Buffer.from('b'))).toMatchObject({ interruptions: 0 });
});

test('a request acquires one interrupted job, so that a late worker can still complete the others', () => {
  const queue = new Scenario(...'abcdef');
  const held = queue.fetch().map(({ token }) => token);
  queue.wait(lockMs);
  expect(queue.fetch({ workerId: 'other' })).toHaveLength(1);
  queue.fetch({ held, outcomes: held.map((token) => ({ token, outcome: JobOutcome.COMPLETE })) });
  expect(queue.status).toMatchObject({ waiting: 0, active: 1 });
});

test.for(['acquired', 'replaced', 'rescheduled'])('a late success does not remove a job that was %s', (change) => {
  const queue = new Scenario('a');
  const job = jobOf('a');
  const { token } = must(queue.fetch()[0]);
  queue.wait(lockMs);
  if (change === 'acquired') queue.fetch({ workerId: 'other', nextToken: token });
  else if (change === 'rescheduled') queue.decide((decision) => queue.core.reschedule(job.key, 0, decision));
  else queue.decide((decision) => queue.core.cancel(job.key, decision) && queue.core.add(job, decision));
  queue.fetch({ held: [token], outcomes: [{ token, outcome: JobOutcome.COMPLETE }] });
  expect(queue.core.isUnfinished(job.key)).toBe(true);
});

test('a late worker cannot release a job that a share consumer has acquired', () => {
  const queue = new Scenario('a');
  const { token } = must(queue.fetch()[0]);
  queue.wait(lockMs);
  const config = { 'share.record.lock.duration.ms': lockMs } as DeliveryPolicy['config'];
  const rules = { memberId: 'member', policy: new DeliveryPolicy(config, new SeededRandom(1)) };
  queue.decide((decision) => queue.core.acquireAsMember(rules, { maxJobs: 1, maxBytes: Infinity }, decision));
  expect(queue.fetch({ held: [token], outcomes: [{ token, outcome: JobOutcome.RELEASE }] })).toEqual([]);
});

test('idle workers get equal shares of a burst that fits into one of them', () => {
  const queue = new Scenario(...'abcdefgh');
  const workers = ['w', 'x', 'y', 'z'];
  for (const workerId of workers) queue.fetch({ workerId, maxJobs: 0 });
  expect(workers.map((workerId) => queue.fetch({ workerId }).length)).toEqual([2, 2, 2, 2]);
});

test('the memory of a burst is freed although some jobs stay, even during a scan', () => {
  const ids = Array.from({ length: 10_000 }, (_, index) => String(index));
  const queue = new Scenario(...ids);
  queue.decide((decision) => queue.core.reschedule(Buffer.from('9999'), 500, decision));
  const before = queue.core.get(Buffer.from('9999'));
  const scan = queue.core.findUnchanged({ state: 'delayed', endOffset: Infinity }, 10);
  scan.next();
  for (const id of ids.slice(1, -1)) queue.decide((decision) => queue.core.cancel(Buffer.from(id), decision));
  expect(queue.core.allocatedBytes).toBeLessThan(100_000);
  expect(scan.next().value).toEqual([before?.id]);
  expect([queue.core.list('delayed', 10), queue.fetch()]).toMatchObject([[before], [{ offset: 0 }]]);
});

/** Adds enough jobs that canceling them compacts the table. Call it first, so that later jobs get new rows. */
function addBurst(queue: Scenario): () => void {
  const ids = Array.from({ length: 4200 }, (_, index) => `burst ${index}`);
  queue.decide((decision) => {
    for (const id of ids) queue.core.add(jobOf(id), decision);
    for (const id of ids) queue.core.reschedule(Buffer.from(id), 2 ** 40, decision);
  });
  return () => queue.decide((decision) => ids.map((id) => queue.core.cancel(Buffer.from(id), decision)));
}

test('a compaction of the table keeps the state, attempts and interruptions of each job', () => {
  const queue = new Scenario();
  const cancelBurst = addBurst(queue);
  queue.decide((decision) => queue.core.retention.set('completed', { count: 9, ageMs: -1 }, decision));
  const outcomes = { dead: JobOutcome.DEAD, completed: JobOutcome.COMPLETE, retried: JobOutcome.RETRY };
  for (const [id, outcome] of Object.entries(outcomes)) {
    queue.replace(id);
    queue.finish(outcome, { delayMs: 3_600_000 });
  }
  queue.replace('interrupted');
  queue.fetch();
  queue.wait(lockMs);
  const jobs = () => [...Object.keys(outcomes), 'interrupted'].map((id) => queue.get(id));
  const before = jobs();
  expect(before).toMatchObject([{ state: 'dead' }, { state: 'completed' }, { attempt: 2 }, { interruptions: 1 }]);
  cancelBurst();
  expect(queue.core.allocatedBytes).toBeLessThan(100_000);
  expect(jobs()).toEqual(before);
});

test('the outcome of a run reaches its job although a burst was removed meanwhile', () => {
  const queue = new Scenario();
  const cancelBurst = addBurst(queue);
  for (const id of ['running', 'next']) queue.replace(id);
  const { token } = must(queue.fetch({ maxJobs: 1 })[0]);
  cancelBurst();
  queue.fetch({ maxJobs: 0, held: [token], outcomes: [{ token, outcome: JobOutcome.DEAD }] });
  expect([queue.get('running')?.state, queue.get('next')?.state]).toEqual(['dead', 'waiting']);
});

test('an expired lock does not pass to the job that gets its row after a compaction', () => {
  const queue = new Scenario('expired');
  const { token } = must(queue.fetch()[0]);
  queue.wait(lockMs);
  queue.decide((decision) => queue.core.add(jobOf('other'), decision));
  queue.decide((decision) => queue.core.reschedule(Buffer.from('other'), -1, decision));
  addBurst(queue)();
  queue.fetch({ maxJobs: 0, held: [token], outcomes: [{ token, outcome: JobOutcome.DEAD }] });
  expect(queue.get('other')?.state).toBe('waiting');
});

test('locks and workers stay within their limit, and idle workers do not use it up', () => {
  const queue = new Scenario(...Array.from({ length: 100 }, (_, index) => String(index)));
  queue.maxLocks = 32;
  for (let worker = 0; worker < 100; worker++) queue.fetch({ workerId: `idle ${worker}`, maxJobs: 0 });
  for (let worker = 0; worker < 100; worker++) queue.fetch({ workerId: `busy ${worker}`, maxJobs: 1 });
  expect([queue.core.lockCount, queue.status]).toMatchObject([32, { active: 12 }]);
});

test.for([
  { aheadMs: 600_000, nextAt: 660_000 },
  { aheadMs: 86_400_000, nextAt: 180_000 },
])('a schedule continues at $nextAt after a clock was $aheadMs ms ahead', ({ aheadMs, nextAt }) => {
  const queue = new Scenario();
  queue.schedule('* * * * *', 'UTC');
  queue.wait(aheadMs);
  queue.now = 120_000;
  queue.schedule('* * * * *', 'UTC');
  queue.failOver();
  queue.core.schedules.onClockChecked(queue.now);
  queue.wait(0);
  expect([queue.status, queue.core.schedules.nextAt]).toMatchObject([{ waiting: 1 }, nextAt]);
});

test('only a schedule that can fire more than once a minute counts much toward the budget', () => {
  const queue = new Scenario();
  queue.schedule('* * * * * *', 'UTC');
  expect(queue.core.usedBytes).toBeGreaterThan(64 * 1024);
  queue.schedule('0 9 * * *', 'UTC');
  expect(queue.core.usedBytes).toBeLessThan(5 * 1024);
});

test('a schedule adds no job while its previous job waits, even after a failover and a new declaration', () => {
  const queue = new Scenario();
  for (let second = 0; second < 3; second++) {
    queue.schedule('* * * * * *', 'UTC');
    queue.wait(1000);
    queue.failOver();
  }
  expect(queue.fetch()).toHaveLength(1);
  queue.wait(1000);
  expect(queue.status).toMatchObject({ active: 1, waiting: 1 });
});

test.for([
  ['@daily', '01-02T00:00'],
  ['@weekends', '01-03T00:00'],
  ['5/15 * * * *', '01-01T00:05'],
  ['0 0 9 ? * MON', '01-05T09:00'],
  ['0 0 L * *', '01-31T00:00'],
  ['9 * * *', '01-01T09:00'],
  ['*/90 * * * *', '01-01T01:00'],
  ['0 0 * 2 1/2', '02-01T00:00'],
  ['0 0 * * MON#2', '01-12T00:00'],
  ['0 0 * * 5L', '01-30T00:00'],
] as const)('the schedule "%s" first fires at %s', ([cron, time]) => {
  const queue = new Scenario();
  queue.schedule(cron, 'UTC');
  expect(queue.core.schedules.nextAt).toBe(Date.parse(`1970-${time}Z`));
});

test('a schedule with H keeps its time of day, even on a new leader', () => {
  const queue = new Scenario();
  queue.schedule('H H * * *', 'UTC');
  const first = queue.core.schedules.nextAt;
  queue.failOver();
  queue.wait(first);
  expect(queue.core.schedules.nextAt).toBe(first + 86_400_000);
});

test('a throttled schedule waits, and then adds one job', () => {
  const queue = new Scenario();
  queue.schedule('* * * * * *', 'UTC');
  queue.throttleMs = 5000;
  queue.wait(1000);
  queue.throttleMs = 0;
  queue.wait(4999);
  expect(queue.status).toMatchObject({ waiting: 0, oldestDueAgeMs: 4999 });
  queue.wait(1);
  expect([queue.status, queue.core.schedules.nextAt]).toMatchObject([{ waiting: 1 }, 7000]);
});

test.for([16_384, 256])('a new leader knows up to which time a ring of %i receipts was overwritten', (size) => {
  const queue = new Scenario();
  queue.hasFreeMemory = size > 256;
  const write = (requestId: number): void => {
    queue.now = requestId;
    queue.decide((decision) => queue.core.alterReceipts.write({ requestId, duplicates: [] }, decision));
  };
  write(1);
  expect(queue.core.alterReceipts.forgottenUpTo).toBe(-1);
  for (let requestId = 2; requestId <= size + 1; requestId++) write(requestId);
  queue.failOver();
  const receipts = queue.core.alterReceipts;
  expect([receipts.find(1), receipts.find(2), receipts.forgottenUpTo]).toEqual([undefined, 1, 1]);
});

test('a job whose record is unreadable is dead', () => {
  const queue = new Scenario('a', 'b');
  const [job] = queue.fetch();
  queue.decide((decision) => queue.core.onUnreadable(must(job), decision));
  expect(queue.status).toMatchObject({ active: 1, dead: 1 });
});

test.for([
  ['30 2 * * *', '2027-03-27T00:00Z', ['03-27T01:30', '03-28T01:00', '03-29T00:30']],
  ['30 2 * * *', '2027-10-30T00:00Z', ['10-30T00:30', '10-31T00:30', '11-01T01:30']],
  ['*/30 * * * *', '2027-10-31T00:10Z', ['10-31T00:30', '10-31T01:00', '10-31T01:30']],
  ['*/30 * * * *', '2027-10-31T01:10Z', ['10-31T01:30', '10-31T02:00', '10-31T02:30']],
] as const)(
  '"%s" from %s fires once per occurrence across daylight saving time and failovers',
  ([cron, from, times]) => {
    const queue = new Scenario();
    queue.now = Date.parse(from);
    const fired = times.map(() => {
      queue.schedule(cron, 'Europe/Berlin');
      queue.wait(queue.core.schedules.nextAt - queue.now);
      queue.failOver();
      queue.wait(0);
      expect(queue.status).toMatchObject({ waiting: 1 });
      queue.decide((decision) => queue.core.cancel(Buffer.from(`s:${queue.now}`), decision));
      return new Date(queue.now).toISOString().slice(5, 16);
    });
    expect([fired, queue.status]).toMatchObject([times, { waiting: 0 }]);
  },
);

test.for([
  ['0 0 30 2 *', 'UTC'],
  ['0 0 1 * +5L', 'UTC'],
  ['often', 'UTC'],
  [' ', 'UTC'],
  ['* * * * *', 'Mars/Olympus'],
] as const)('rejects the schedule "%s" in %s', ([cron, timeZone]) => {
  expect(() => new Scenario().schedule(cron, timeZone)).toThrow('invalid schedule');
});

test('the spellings of a time zone share one cached formatter', () => {
  const queue = new Scenario();
  queue.schedule('0 9 * * *', 'Asia/Tokyo');
  using formatter = vi.spyOn(Intl, 'DateTimeFormat');
  queue.schedule('0 9 * * *', 'ASIA/tokyo');
  expect(formatter).not.toHaveBeenCalled();
});

test('adding the ID of a dead job replaces that job', () => {
  const queue = new Scenario('a');
  const { token } = must(queue.fetch()[0]);
  queue.fetch({ held: [token], outcomes: [{ token, outcome: JobOutcome.DEAD }] });
  expect(queue.status).toMatchObject({ dead: 1, waiting: 0 });
  queue.decide((decision) => queue.core.add(jobOf('a'), decision));
  expect(queue.status).toMatchObject({ dead: 0, waiting: 1 });
  expect(queue.core.get(Buffer.from('a'))).toMatchObject({ state: 'waiting', offset: 3, stateOffset: 0 });
});

test.for([0, 20_000])('errors and stack traces use only the reserve and %i unreserved bytes', (unreserved) => {
  const scenario = new Scenario(...'abcdefghij');
  const held = scenario.fetch().map(({ token }) => token);
  scenario.unreservedDiskBytes = unreserved;
  const before = scenario.logBytes;
  const failure = { outcome: JobOutcome.DEAD, error: '€'.repeat(1000), stack: 's'.repeat(4000) };
  scenario.fetch({ held, outcomes: held.map((token) => ({ token, ...failure })) });
  expect(scenario.logBytes - before).toBeGreaterThan(unreserved / 2);
  expect(scenario.logBytes - before).toBeLessThan(unreserved + scenario.core.reservedDiskBytes);
});

test("no job starts while the leader's disk is full, but active jobs can finish", () => {
  const scenario = new Scenario('a', 'b');
  const { token } = must(scenario.fetch({ maxJobs: 1 })[0]);
  scenario.isDiskFull = true;
  expect(scenario.fetch({ held: [token], outcomes: [{ token, outcome: JobOutcome.COMPLETE }] })).toEqual([]);
  expect(scenario.core.status(0)).toMatchObject({ waiting: 1, active: 0 });
});

test('by default, dead jobs stay and completed jobs are only counted', () => {
  const queue = new Scenario('a', 'b');
  for (const outcome of ['RELEASE', 'POSTPONE', 'RETRY', 'DEAD', 'COMPLETE'] as const)
    queue.finish(JobOutcome[outcome]);
  const { completed, failed } = queue.core.runs;
  expect([completed.perMinute(59_000), failed.perMinute(59_000)]).toEqual([1, 2]);
  queue.wait(1e12);
  expect([completed.perMinute(queue.now), completed.total]).toEqual([0, 1]);
  expect(queue.status).toMatchObject({ completed: 0, dead: 1 });
});

test.for([
  ['completed', JobOutcome.COMPLETE],
  ['dead', JobOutcome.DEAD],
] as const)('%s jobs are bounded by count and age across failovers', ([state, outcome]) => {
  const queue = new Scenario(...'abcd');
  queue.decide((decision) => queue.core.retention.set(state, { count: 2, ageMs: 1000 }, decision));
  for (let job = 0; job < 3; job++) {
    queue.wait(100);
    queue.finish(outcome);
    queue.failOver();
  }
  expect(queue.core.list(state, 10)).toMatchObject([{ offset: 2 }, { offset: 1 }]);
  queue.wait(900);
  expect(queue.status).toMatchObject({ [state]: 1, waiting: 1 });
  // The retention of the finished job must not remove the job that replaces it.
  queue.decide((decision) => queue.core.add(jobOf('c'), decision));
  queue.failOver();
  queue.wait(1000);
  expect(queue.status).toMatchObject({ [state]: 0, waiting: 2 });
});

const fresh = { attempt: 1, interruptions: 0 };

test.for(Object.entries(JobOutcome))('the outcome %s of a replaced run only releases its successor', ([, outcome]) => {
  const queue = new Scenario('a');
  queue.finish(JobOutcome.RETRY);
  const { token } = must(queue.fetch()[0]);
  queue.replace('a');
  queue.replace('a', 5000);
  queue.failOver();
  queue.fetch({ held: [token], outcomes: [{ token, outcome, delayMs: 60_000 }] });
  queue.failOver();
  expect(queue.core.get(Buffer.from('a'))).toMatchObject({ ...fresh, state: 'delayed', time: 5000 });
});

test('a successor starts only after the replaced run, even on a new leader', () => {
  const queue = new Scenario('a');
  const held = queue.fetch().map(({ token }) => token);
  queue.replace('a');
  expect(queue.fetch({ workerId: 'other' })).toEqual([]);
  queue.failOver();
  expect([queue.fetch({ workerId: 'other' }), queue.fetch({ held })]).toEqual([[], []]);
  queue.fetch();
  expect(queue.core.get(Buffer.from('a'))).toMatchObject({ ...fresh, state: 'active' });
});

test.for(['before', 'after'])('a worker whose lock expired %s a replacement cannot complete the new job', (when) => {
  const queue = new Scenario('a');
  const { token } = must(queue.fetch()[0]);
  if (when === 'after') queue.replace('a');
  queue.wait(lockMs);
  if (when === 'before') queue.replace('a');
  queue.fetch({ maxJobs: 0, held: [token], outcomes: [{ token, outcome: JobOutcome.COMPLETE }] });
  expect(queue.core.get(Buffer.from('a'))).toMatchObject({ ...fresh, state: 'waiting' });
});

test.for(['ACCEPT', 'RELEASE', 'REJECT', 'expiry'] as const)("a successor waits for a share consumer's %s", (end) => {
  const queue = new Scenario('a');
  const config = {
    'share.record.lock.duration.ms': lockMs,
    'share.delivery.count.limit': 5,
    'share.retry.backoff.ms': 0,
  };
  const policy = new DeliveryPolicy(config as DeliveryPolicy['config'], new SeededRandom(1));
  const rules = { memberId: 'member', policy };
  queue.decide((decision) => queue.core.acquireAsMember(rules, { maxJobs: 1, maxBytes: Infinity }, decision));
  queue.replace('a');
  queue.replace('a');
  expect(queue.fetch()).toEqual([]);
  if (end === 'expiry') queue.wait(lockMs);
  else {
    const ranges = [{ firstOffset: 0, lastOffset: 0, type: AcknowledgeType[end] }];
    expect(queue.decide((decision) => queue.core.acknowledge(rules, ranges, decision))).toBe(true);
  }
  expect(queue.fetch()).toMatchObject([{ ...fresh, offset: 3 }]);
});

test('large replacements, their locks and their receipt are one batch', () => {
  const queue = new Scenario('a', 'b');
  queue.fetch();
  const batches = queue.decide((decision) => {
    for (const id of 'ab') queue.core.replace({ ...jobOf(id), value: Buffer.alloc(100_000) }, decision);
    queue.core.addReceipts.write({ requestId: 1, duplicates: [] }, decision);
    return decision.batches;
  });
  expect(batches.map(({ length }) => length)).toEqual([5]);
});
