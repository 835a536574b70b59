import { expect, test } from 'vitest';
import { Timeline } from './timeline.ts';

test.each([
  {
    recording: true,
    expected: { map: new Map(Object.entries({ changed: 1, deleted: 1 })), count: 0, undone: ['yes'] },
  },
  { recording: false, expected: { map: new Map(Object.entries({ changed: 3, added: 2 })), count: 1, undone: [] } },
])('a rollback undoes every kind of change if recording is on: $recording', ({ recording, expected }) => {
  const timeline = new Timeline();
  if (!recording) timeline.recording = false;
  const state = { map: new Map(Object.entries({ changed: 1, deleted: 1 })), count: 0, undone: [] as string[] };
  timeline.set(state.map, 'changed', 2);
  timeline.set(state.map, 'changed', 3);
  timeline.set(state.map, 'added', 2);
  timeline.delete(state.map, 'deleted');
  timeline.delete(state.map, 'absent');
  timeline.assign(state, 'count', 1);
  timeline.onRevert(() => void state.undone.push('yes'));
  timeline.revertTo(0);
  expect(state).toEqual(expected);
});

test('only the changes after the highest commit can be rolled back', () => {
  const timeline = new Timeline();
  const state = { count: 0 };
  for (const count of [1, 2, 3, 4]) timeline.assign(state, 'count', count);
  for (const position of [1, 2, 1]) timeline.commitTo(position);
  expect([timeline.position, timeline.isClean]).toEqual([4, false]);
  expect(() => timeline.revertTo(1)).toThrow('committed');
  timeline.revertTo(2);
  expect([state.count, timeline.isClean]).toEqual([2, true]);
});
