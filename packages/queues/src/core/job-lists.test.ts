import { expect, test } from 'vitest';
import { Scenario } from '../testing/scenario.ts';
import type { JobView } from './job-lists.ts';

test('a purge finds the jobs of one state that have not changed since its offset, and continues where it ended', () => {
  const queue = new Scenario(...'abcde');
  queue.decide((decision) => queue.core.reschedule(Buffer.from('b'), 0, decision));
  queue.fetch({ maxJobs: 1 });
  const find = (endOffset: number, limit: number): string =>
    String(queue.core.findUnchanged({ state: 'waiting', endOffset }, limit).next().value);
  expect([find(4, 9), find(5, 2), find(5, 9), find(99, 9)]).toEqual(['c,d', 'c,d', 'e,c,d', 'e,b,c,d']);
});

test('the pages of a list have each job of its state once, by time and then by offset', () => {
  const queue = new Scenario('waiting');
  for (const [id, delayMs] of Object.entries({ a: 5, b: 3, c: 9, d: 3, e: 1, f: 7, g: 2 })) queue.replace(id, delayMs);
  let last: JobView | undefined;
  for (const ids of ['e,g', 'b,d', 'a,f', 'c', '']) {
    const page = queue.core.list('delayed', 2, last).next().value as JobView[];
    expect(page.map(({ id }) => id).join()).toBe(ids);
    last = page.at(-1);
  }
});
