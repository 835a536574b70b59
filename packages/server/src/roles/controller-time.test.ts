import { expect, test } from 'vitest';
import { controllerTime, type ControllerTimeDeps } from './controller-time.ts';

const loader = { lastLoadedEpoch: 4, lastLoadedTimestamp: 1_700_000_000_000, earlierTimestamp: 1_600_000_000_000 };

function timeIn(leaderEpoch: number, leaderId: number): ReturnType<typeof controllerTime> {
  const raft = { state: () => ({ leaderEpoch, leaderId }) } as ControllerTimeDeps['raft'];
  return controllerTime({ nodeId: 1, raft, loader });
}

test('another node has the time that it has written', () => {
  expect(timeIn(4, 2)).toEqual({ saidBy: 'another node', nodeId: 2, time: loader.lastLoadedTimestamp });
});

test('a controller does not take its own word for another one, but goes by what was there before it', () => {
  expect(timeIn(4, 1)).toEqual({ saidBy: 'earlier controller', time: loader.earlierTimestamp });
});

test('what the controller before it wrote is not its word: that may have been this node, with a wrong clock', () => {
  expect(timeIn(5, 2)).toBeUndefined();
  expect(timeIn(4, -1)).toBeUndefined();
});
