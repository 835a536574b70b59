import { buildBatch, ProtocolError } from '@tidelog/protocol';
import { CronExpressionParser } from 'cron-parser';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Decision, ScheduleValue } from './queue-records.ts';
import { scheduleBytesOf, Schedules, type Definition, type Schedule, type Wait } from './schedules.ts';

const template = buildBatch({ records: [{ key: Buffer.from('s'), value: Buffer.from('1'), timestamp: 0 }] });
const owner = { principal: 'User:a', clientId: '', remoteAddress: '', listenerName: '' };
const hourly: Definition = { id: 's', cron: '0 * * * *', timeZone: 'UTC', everyMs: 0, template, ...owner };
const hourMs = 3_600_000;
const at = (wall: number): Decision => new Decision(0, wall, wall);

function declared(...definitions: Partial<Definition>[]): Schedules {
  const schedules = new Schedules();
  for (const definition of definitions) schedules.declare({ ...hourly, ...definition }, at(0));
  return schedules;
}

/** Fires the due schedules. Returns the IDs of those that were attempted, and of those that added a job. */
function fireDue(schedules: Schedules, wall: number, isThrottled: (schedule: Schedule) => boolean) {
  const attempted: string[] = [];
  const fired: string[] = [];
  const throttle = (schedule: Schedule): Wait | undefined => {
    attempted.push(schedule.id);
    return isThrottled(schedule) ? { cause: schedule.principal, delayMs: 1000 } : undefined;
  };
  while (schedules.nextAt <= wall) {
    const result = schedules.fire(at(wall), throttle, () => false);
    if (result !== undefined) fired.push(...attempted.slice(-1));
  }
  return { attempted, fired: fired.sort() };
}

test.for(['Europe/Berlin', 'etc/gmt+5', 'UTC', '+01:00', '-0930', '+05:45', '+14'])('%s is a time zone', (timeZone) =>
  expect(declared({ timeZone }).size).toBe(1),
);

test.for(['+01:07', '+23:00', '\u221201:00', 'Europe/Atlantis'])('%s is not a time zone', (timeZone) => {
  expect(() => declared({ timeZone })).toThrow(/time ?zone/i);
});

test('the unused time zone of an interval is checked when the schedule gets a cron expression', () => {
  const timeZone = '+01:07';
  expect(() => declared({ cron: '', everyMs: 1000, timeZone }, { timeZone })).toThrow('invalid time zone');
});

test('a stored schedule with another offset still fires, and can be declared again', () => {
  const stored = { ...hourly, timeZone: '+01:07' };
  const schedules = new Schedules();
  schedules.replay('s', ScheduleValue.encode({ ...stored, nextAt: 0, computedAt: 0, addedAt: -1 }, 0).toBuffer());
  schedules.declare(stored, at(0));
  expect(fireDue(schedules, 0, () => false).fired).toEqual(['s']);
  expect(schedules.nextAt).toBe(53 * 60_000);
});

test("only the first of a quota's throttled schedules is retried, and all fire afterward", () => {
  const schedules = declared({ id: 'a1' }, { id: 'a2' }, { id: 'a3' }, { id: 'b', principal: 'User:b' });
  const isThrottled = ({ principal }: Schedule): boolean => principal === 'User:a';
  expect(fireDue(schedules, hourMs, isThrottled).fired).toEqual(['b']);
  const retried = [1, 2, 3].map((seconds) => fireDue(schedules, hourMs + 1000 * seconds, isThrottled).attempted);
  expect(retried).toEqual([['a1'], ['a1'], ['a1']]);
  expect(fireDue(schedules, hourMs + 3999, () => false).fired).toEqual([]);
  expect(fireDue(schedules, hourMs + 4000, () => false).fired).toEqual(['a1', 'a2', 'a3']);
  expect(schedules.nextAt).toBe(2 * hourMs);
});

test.for(['a1', 'a2', 'a3'])('the other throttled schedules still fire after %s is removed or declared', (id) => {
  const ids = ['a1', 'a2', 'a3'];
  const throttled = (): Schedules => {
    const schedules = declared(...ids.map((one) => ({ id: one })));
    fireDue(schedules, hourMs, () => true);
    return schedules;
  };
  const removed = throttled();
  removed.remove(id, at(hourMs));
  expect(fireDue(removed, hourMs + 1000, () => false).fired).toEqual(ids.filter((one) => one !== id));
  const redeclared = throttled();
  redeclared.declare({ ...hourly, id, principal: 'User:b' }, at(hourMs));
  expect(fireDue(redeclared, hourMs + 1000, () => false).fired).toEqual(ids);
});

test('the schedules of one quota do not wait behind those of another, also after their cause has changed', () => {
  const schedules = declared({ id: 'a1' }, { id: 'a2' }, { id: 'b1' }, { id: 'b2' });
  const fire = (wall: number, causeOf: (id: string) => string | undefined): void => {
    const throttle = ({ id }: Schedule): Wait | undefined => {
      const cause = causeOf(id);
      return cause === undefined ? undefined : { cause, delayMs: 1000 };
    };
    while (schedules.nextAt <= wall) schedules.fire(at(wall), throttle, () => false);
  };
  fire(hourMs, () => 'shared');
  fire(hourMs + 1000, (id) => id[0]);
  expect(fireDue(schedules, hourMs + 2000, ({ id }) => id.startsWith('a')).fired).toEqual(['b1', 'b2']);
  expect(fireDue(schedules, hourMs + 3000, () => false).fired).toEqual(['a1', 'a2']);
});

test.each<[string, Partial<Definition>]>([
  ['no ID', { id: '' }],
  ['an ID that starts with NUL', { id: '\0t' }],
  ['a long ID', { id: 'x'.repeat(201) }],
  ['a short interval', { cron: '', everyMs: 999 }],
  ['both kinds of times', { everyMs: 1000 }],
  ['no job', { template: buildBatch({ records: [], lastOffset: 0 }) }],
  [
    'a large job',
    { template: buildBatch({ records: [{ key: Buffer.from('s'), value: Buffer.alloc(16_384), timestamp: 0 }] }) },
  ],
])('a schedule with %s is rejected', (_, definition) => {
  expect(() => declared(definition)).toThrow(ProtocolError);
});

test.each<[Partial<Definition>, Partial<Definition>, number]>([
  [{}, {}, hourMs],
  [{}, { cron: '30 * * * *' }, 2.5 * hourMs],
  [{}, { timeZone: '+00:30' }, 2.5 * hourMs],
  [{ cron: '', everyMs: 1000 }, { cron: '', everyMs: 2000 }, 2 * hourMs + 2000],
])(
  'a declaration keeps an overdue occurrence only if the times are unchanged: %j, then %j',
  (before, after, nextAt) => {
    const schedules = declared(before);
    schedules.declare({ ...hourly, ...after }, at(2 * hourMs));
    expect([schedules.nextAt, schedules.earliestOccurrence]).toEqual([nextAt, nextAt]);
  },
);

test('a late interval adds one job, and keeps its phase', () => {
  const schedules = declared({ cron: '', everyMs: 1000 });
  const fired = schedules.fire(
    at(3500),
    () => undefined,
    () => false,
  );
  expect([String(fired?.job.key), schedules.nextAt]).toEqual(['s:1000', 4000]);
});

test('a removal writes one tombstone, which removes the schedule on a new leader', () => {
  const schedules = declared({});
  const decision = at(0);
  expect([schedules.remove('s', decision), schedules.remove('s', decision), decision.batches]).toMatchObject([
    true,
    false,
    [[{ value: null }]],
  ]);
  const replayed = declared({});
  replayed.replay('s', null);
  expect(replayed).toMatchObject({ size: 0, bytes: 0, nextAt: Infinity });
});

test('a corrected clock recomputes only the occurrences from its future, and adds no job', () => {
  const schedules = new Schedules();
  schedules.declare({ ...hourly, id: 'far' }, at(9 * hourMs));
  schedules.declare({ ...hourly, id: 'near' }, at(hourMs));
  schedules.onClockChecked(0);
  expect(fireDue(schedules, 0, () => false)).toEqual({ attempted: ['far'], fired: [] });
});

test.each([
  ['', 'ab'],
  ['b', 'cd'],
  ['f', 'g'],
])('the page of schedules after %j has the IDs %s', (after, ids) => {
  const schedules = declared(...Array.from('dgbfeac', (id) => ({ id, cron: '', everyMs: 1000 })));
  expect(schedules.list(2, after).next().value).toMatchObject(Array.from(ids, (id) => ({ id })));
});

test.each([
  [{ cron: '', everyMs: 59_999 }, 64],
  [{ cron: '', everyMs: 60_000 }, 4],
  [{ cron: '@secondly' }, 64],
  [{ cron: ' 0  * * * * * ' }, 4],
])('the schedule %j counts %i KiB, its job and its owner toward the budget', (times, kibibytes) => {
  expect(scheduleBytesOf({ ...hourly, ...times, clientId: 'app' })).toBe(
    kibibytes * 1024 + template.length + 2 * 'User:aapp'.length,
  );
});

/** Returns a schedule's occurrences after `from`, up to `to`. */
function occurrences(cron: string, timeZone: string, from: number, to: number): number[] {
  const schedules = new Schedules();
  schedules.declare({ ...hourly, cron, timeZone }, at(from));
  const times: number[] = [];
  while (schedules.nextAt <= to) {
    times.push(schedules.nextAt);
    fireDue(schedules, schedules.nextAt, () => false);
  }
  return times;
}

test.for([
  ['30 1,13 * * *', 'America/New_York', '2027-11-07', ['05:30', '18:30']],
  ['30 2,14 * * *', 'Europe/Berlin', '2027-03-28', ['01:00', '12:30']],
  ['*/30 1 * * *', 'America/New_York', '2027-11-07', ['05:00', '05:30']],
  ['30 23 * * *', 'America/Nuuk', '2027-03-28', ['01:00']],
] as const)('"%s" in %s runs once for each of its times on %s', ([cron, timeZone, day, times]) => {
  const from = Date.parse(day);
  const expected = times.map((time) => Date.parse(`${day}T${time}Z`));
  expect(occurrences(cron, timeZone, from, from + 23 * hourMs)).toEqual(expected);
});

test("around a change of the clocks, generated schedules have cron-parser's occurrences", async () => {
  const changes = fc.constantFrom(
    ['America/New_York', '2027-03-14T07:00Z'],
    ['America/New_York', '2027-11-07T06:00Z'],
    ['Europe/Berlin', '2027-03-28T01:00Z'],
    ['Europe/Berlin', '2027-10-31T01:00Z'],
    ['Europe/London', '2027-10-31T01:00Z'],
    ['Australia/Sydney', '2027-04-03T16:00Z'],
    ['Australia/Sydney', '2027-10-02T16:00Z'],
    ['America/Santiago', '2027-04-04T03:00Z'],
    ['America/Santiago', '2027-09-05T04:00Z'],
    ['Asia/Kolkata', '2027-03-28T01:00Z'],
  );
  const list = (values: readonly number[]): fc.Arbitrary<string> =>
    fc.subarray([...values], { minLength: 1 }).map(String);
  const minutes = fc.oneof(list([0, 15, 59]), fc.constant('*/30'));
  const hours = fc.oneof(list([0, 1, 2, 3, 13, 23]), fc.constantFrom('*', '0-23', '*/2', '1-3'));
  const property = fc.property(changes, minutes, hours, ([tz, change], minute, hour) => {
    const cron = `${minute} ${hour} * * *`;
    const changeAt = Date.parse(change);
    const from = changeAt - 5 * hourMs;
    const to = changeAt + 5 * hourMs;
    const parsed = CronExpressionParser.parse(cron, { tz, currentDate: from, endDate: to });
    const expected = Array.from(parsed, (date) => date.getTime());
    const actual = occurrences(cron, tz, from, to);
    // cron-parser moves each skipped time by an hour. We run once for them, when the clocks change.
    const isAfterGap = (time: number): boolean => time >= changeAt && time < changeAt + hourMs;
    const format = new Intl.DateTimeFormat('en', { timeZone: tz, hour: 'numeric', hourCycle: 'h23' });
    const skipped = (Number(format.format(changeAt - 1)) + 1) % 24;
    const hasGap = Number(format.format(changeAt)) === (skipped + 1) % 24;
    const { values } = parsed.fields.hour;
    const isMoved = hasGap && values.length < 24 && values.some((one) => one === skipped);
    const compared = (times: number[]): number[] => times.filter((time) => !isMoved || !isAfterGap(time));
    expect(compared(actual)).toEqual(compared(expected));
    expect(!isMoved || actual.includes(changeAt)).toBe(true);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
