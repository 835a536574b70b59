import { expect, test } from 'vitest';
import { FetchState } from './fetch-state.ts';

test('the stop offset stays until the topic is recreated', () => {
  const state = new FetchState(0);
  state.onStopOffset(0);
  state.onStopOffset(9);
  state.onEndOffset(9, 12);
  expect(state).toMatchObject({ stopOffset: 0, endOffset: 9, highWatermark: 12 });
  state.onTopicRecreated();
  expect(state).toMatchObject({ stopOffset: undefined, endOffset: undefined });
});

test('a new partition is neither validated nor served', () => {
  const state = new FetchState(0);
  expect(state).toMatchObject({ validatedEpoch: -1, lastServed: 0 });
  state.onValidated(3);
  state.onServed(7);
  expect(state).toMatchObject({ validatedEpoch: 3, lastServed: 7 });
});

test('after an error, the next fetch waits and goes to the leader', () => {
  const state = new FetchState(0);
  state.useReplica(0);
  expect(state.preferredReplica).toBe(0);
  state.backOff(50);
  expect([state.preferredReplica, state.isBackingOff(49), state.isBackingOff(50)]).toEqual([undefined, true, false]);
});

test('only a response that serves the partition ends a failure', () => {
  const state = new FetchState(0);
  state.onProgress(5);
  state.onFailure(10, 'first');
  state.onResponse(15);
  state.onEndOffset(3);
  state.onFailure(20, 'second');
  state.backOff(50);
  state.onProgress(25);
  state.onResponse(30);
  expect(state).toMatchObject({ failure: { since: 10, reason: 'second' }, lastResponseAt: 0, lastProgressAt: 5 });
  state.onResponse(50);
  expect(state).toMatchObject({ failure: undefined, lastResponseAt: 50, lastProgressAt: 50 });
});

test('a partition is blocked while its last stable offset stays below the high watermark', () => {
  const state = new FetchState(0);
  for (const [now, stable, highWatermark, blockedMs] of [
    [10, 5, 5, 0],
    [20, 5, 8, 0],
    [30, 5, 9, 10],
    [40, 6, 9, 0],
    [50, 6, 6, 0],
  ] as const) {
    state.onEndOffset(stable, highWatermark);
    state.onResponse(now);
    expect(state.blockedMs).toBe(blockedMs);
  }
});
