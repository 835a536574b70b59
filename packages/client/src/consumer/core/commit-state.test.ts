import { expect, test } from 'vitest';
import { CommitState } from './commit-state.ts';

const newState = (): CommitState => new CommitState(() => undefined);

test('an explicit commit bounds later commits only from its confirmation until a seek', () => {
  const state = newState();
  state.onCommitted(4);
  expect(state.next(0)).toBe(0);
  state.onRequested(9);
  expect(state.next(5)).toBe(5);
  state.onCommitted(9);
  expect([state.next(5), state.next(12)]).toEqual([9, 12]);
  state.onRepositioned();
  expect(state.next(0)).toBe(0);
});

test.each([
  ['changelog:7', 'changelog:7'],
  ['a note', undefined],
])('a commit without metadata turns %j into %j', (before, after) => {
  const state = newState();
  state.onCommitted(1, before);
  state.onCommitted(2);
  expect(state.metadata).toBe(after);
});

test.each([
  [4, { offset: 5, metadata: 'old' }],
  [5, { offset: 5, metadata: 'new' }],
  [6, { offset: 6, metadata: 'new' }],
])('a transaction that commits offset %i never lowers the known offset', (offset, expected) => {
  const state = newState();
  state.onCommitted(5, 'old');
  state.onCommittedInTransaction(offset, 'new');
  expect(state).toMatchObject(expected);
});

test('a seek and a required commit stay pending until the position is committed', () => {
  const state = newState();
  expect(state).toMatchObject({ offset: -1, hasUncommittedSeek: false, isCommitRequired: false });
  state.onApplicationSeek();
  state.requireCommit();
  state.onCommitted(3);
  expect(state).toMatchObject({ hasUncommittedSeek: true, isCommitRequired: true });
  state.onPositionCommitted(0);
  expect(state).toMatchObject({ offset: 0, hasUncommittedSeek: false, isCommitRequired: false });
});

test('a recreated topic has no committed offset or changelog', () => {
  const state = newState();
  state.onCommitted(3, 'changelog:7');
  state.onTopicRecreated();
  expect(state).toMatchObject({ offset: -1, metadata: undefined });
});

test.each(['onRequested', 'onCommitted', 'requireCommit'] as const)('%s notifies the committer', (input) => {
  let changes = 0;
  new CommitState(() => changes++)[input](0);
  expect(changes).toBe(1);
});
