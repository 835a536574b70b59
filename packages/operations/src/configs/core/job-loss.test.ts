import { expect, test } from 'vitest';
import { jobLossWarnings } from './job-loss.ts';

const dayMs = 86_400_000;
const ageWarning = 'A retention of 3 days can delete existing dead jobs.';

test.each([
  [5, {}, { count: 2 }, ['A limit of 2 deletes 3 of the 5 dead jobs.']],
  [1, {}, { count: 0 }, ['A limit of 0 deletes the only dead job.']],
  [5, {}, { count: 5 }, []],
  [5, {}, { ageMs: 3 * dayMs }, [ageWarning]],
  [5, { ageMs: 4 * dayMs }, { ageMs: 3 * dayMs }, [ageWarning]],
  [5, { ageMs: dayMs }, { ageMs: dayMs }, []],
  [5, { count: 5, ageMs: dayMs }, {}, []],
  [0, {}, { count: 0, ageMs: 1 }, []],
])('with %i dead jobs, a change from %o to %o has the warnings %j', (dead, current, next, expected) => {
  const status = { dead, completed: 9, retention: { dead: current, completed: {} } };
  expect(jobLossWarnings(status, 'dead', next)).toEqual(expected);
});
