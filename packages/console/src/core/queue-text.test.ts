import { expect, test } from 'vitest';
import { queueState, verdictOnQueues } from './queue-text.ts';

const counts = { waiting: 0, active: 0, delayed: 0, dead: 0, completed: 0, workers: 2 };
const finished = { completedPerMinute: 0, failedPerMinute: 0, retention: { completed: {}, dead: {} } };
const status = { ...counts, ...finished, oldestDueAgeMs: 0, isPaused: false, limits: {}, schedules: 0 };
const idle = { name: 'emails', status };

test.each([
  [{}, 'good', 'idle'],
  [{ active: 1 }, 'good', 'working'],
  [{ completedPerMinute: 9, failedPerMinute: 1 }, 'good', 'working'],
  [{ failedPerMinute: 1 }, 'warn', 'failing'],
  [{ workers: 0 }, 'quiet', 'no workers'],
  [{ workers: 0, waiting: 3, dead: 1 }, 'warn', 'no workers'],
  [{ dead: 1 }, 'warn', 'dead jobs'],
  [{ waiting: 500, active: 1, oldestDueAgeMs: 600_000 }, 'warn', 'overdue'],
  [{ isPaused: true, oldestDueAgeMs: 600_000 }, 'warn', 'paused'],
])('the state of an idle queue with %o', (change, tone, label) => {
  expect(queueState({ ...idle, status: { ...status, ...change } })).toMatchObject({ tone, label });
});

test('the verdict names a queue with a problem before one whose state is unknown', () => {
  expect(verdictOnQueues([idle, { name: 'lost' }]).tone).toBe('quiet');
  const { text } = verdictOnQueues([idle, { name: 'lost' }, { name: 'videos', status: { ...status, dead: 2 } }]);
  expect(text).toBe('videos has 2 dead jobs. 1 other queue may need attention too.');
});
