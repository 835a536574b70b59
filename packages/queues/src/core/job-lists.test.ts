import { expect, test } from 'vitest';
import { Scenario } from '../testing/scenario.ts';
import { List, pageOf, type JobView } from './job-lists.ts';
import { JobTable, rangeOf } from './job-table.ts';

test('a purge finds the jobs of one state that have not changed since its offset, and continues where it ended', () => {
  const queue = new Scenario(...'abcde');
  queue.decide((decision) => queue.core.reschedule(Buffer.from('b'), 0, decision));
  queue.fetch({ maxJobs: 1 });
  const find = (endOffset: number, limit: number): string =>
    String(queue.core.findUnchanged({ state: 'waiting', endOffset }, limit).next().value);
  expect([find(4, 9), find(5, 2), find(5, 9), find(99, 9)]).toEqual(['c,d', 'c,d', 'e,c,d', 'e,b,c,d']);
});

test('the pages of the waiting jobs merge all priorities', () => {
  const jobs = new JobTable(7);
  for (const offset of [0, 1, 2, 3, 4]) jobs.insert(rangeOf(Buffer.of(offset)), offset, 5 - (offset % 3), 1);
  const first = pageOf(jobs, 'waiting', 2);
  const pages = [first, pageOf(jobs, 'waiting', 9, first.at(-1))];
  expect(pages.map((page) => page.map(({ offset }) => offset).join())).toEqual(['0,1', '2,3,4']);
});

test('the pages of finished jobs start with the newest, and continue after a job that was removed', () => {
  const jobs = new JobTable(7);
  const rows = [3, 1, 3, 2].map((time, offset) => jobs.insert(rangeOf(Buffer.of(offset)), offset, List.DEAD, time));
  const first = pageOf(jobs, 'dead', 2);
  jobs.remove(rows[0] as number);
  const pages = [first, pageOf(jobs, 'dead', 9, first.at(-1))];
  expect(pages.map((page) => page.map(({ offset }) => offset).join())).toEqual(['2,0', '3,1']);
});

test('the pages of a list have each job of its state once, by time and then by offset', () => {
  const queue = new Scenario('waiting');
  for (const [id, delayMs] of Object.entries({ a: 5, b: 3, c: 9, d: 3, e: 1, f: 7, g: 2 })) queue.replace(id, delayMs);
  let last: JobView | undefined;
  for (const ids of ['e,g', 'b,d', 'a,f', 'c', '']) {
    const page = queue.core.list('delayed', 2, last);
    expect(page.map(({ id }) => id).join()).toBe(ids);
    last = page.at(-1);
  }
});
