import { expect, test } from 'vitest';
import { EventHistory } from './event-history.ts';

test('the history records one controller event per epoch, even if the leader is lost and found again', () => {
  const history = new EventHistory();
  for (const [leaderId, epoch] of [
    [1, 1],
    [-1, 1],
    [1, 1],
    [-1, 2],
    [2, 2],
    [1, 1],
  ] as const) {
    history.onController({ leaderId, epoch }, 0);
  }
  expect(history.events.map(({ title }) => title)).toEqual([
    'Node 1 is the active controller',
    'Node 2 is the active controller',
  ]);
});

test('the history drops the oldest events and advances its start time', () => {
  const history = new EventHistory();
  for (let time = 1; time <= 20_000; time++) history.onController({ leaderId: 1, epoch: time }, time);
  expect(history.events.length).toBeLessThanOrEqual(5000);
  expect(history.events.at(-1)?.time).toBe(20_000);
  expect(history.since).toBe(history.events[0]?.time);
});
