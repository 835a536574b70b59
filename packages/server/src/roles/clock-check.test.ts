import { expect, test } from 'vitest';
import { controllerTime, type ControllerTimeDeps } from './clock-check.ts';

const loader = { lastLoadedEpoch: 4, lastLoadedTimestamp: 1_700_000_000_000, earlierTimestamp: 1_600_000_000_000 };

function timeIn(leaderEpoch: number, leaderId: number): ReturnType<typeof controllerTime> {
  const raft = { state: () => ({ leaderEpoch, leaderId }) } as ControllerTimeDeps['raft'];
  return controllerTime({ nodeId: 1, raft, loader });
}

test('a broker checks its clock against a timestamp written by an active controller on another node', () => {
  expect(timeIn(4, 2)).toEqual({ source: 'otherNode', nodeId: 2, time: loader.lastLoadedTimestamp });
});

test('the active controller checks its clock against the last timestamp from before its election', () => {
  expect(timeIn(4, 1)).toEqual({ source: 'previousController', time: loader.earlierTimestamp });
});

test('no reference time is available until a record from the current controller epoch has arrived', () => {
  expect(timeIn(5, 2)).toBeUndefined();
  expect(timeIn(4, -1)).toBeUndefined();
});

test('no reference time is available before Raft has been started', () => {
  const state = (): never => {
    throw new Error('the Raft node has not been started');
  };
  expect(controllerTime({ nodeId: 1, raft: { state }, loader: { ...loader, lastLoadedEpoch: -1 } })).toBeUndefined();
});
