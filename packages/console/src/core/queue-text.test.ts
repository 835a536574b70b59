import { expect, test } from 'vitest';
import { queueState, verdictOnQueues } from './queue-text.ts';

const idle = { name: 'emails', pending: 0, running: 0, delayed: 0, dead: 0, workers: 2 };

test.each([
  [{}, 'good', 'idle'],
  [{ running: 1 }, 'good', 'working'],
  [{ workers: 0 }, 'quiet', 'no workers'],
  [{ workers: 0, pending: 3, dead: 1 }, 'warn', 'no workers'],
  [{ dead: 1, pending: undefined }, 'warn', 'dead jobs'],
  [{ pending: undefined }, 'quiet', 'unknown'],
  [{ dead: undefined }, 'quiet', 'unknown'],
  [{ workers: undefined }, 'quiet', 'unknown'],
])('the state of an idle queue with %o', (change, tone, label) => {
  expect(queueState({ ...idle, ...change })).toMatchObject({ tone, label });
});

test('the verdict names a queue with a problem before one whose state is unknown', () => {
  expect(verdictOnQueues([idle, { name: 'lost' }]).tone).toBe('quiet');
  const { text } = verdictOnQueues([idle, { name: 'lost' }, { ...idle, name: 'videos', dead: 2 }]);
  expect(text).toBe('videos has 2 dead jobs. 1 other queue may need attention too.');
});
