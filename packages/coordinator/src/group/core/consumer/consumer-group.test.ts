import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Timeline } from '../../../runtime/core/timeline.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { newMember, subscriptionOf } from './consumer-member.ts';

const subscription = { ...subscriptionOf(newMember('')), instanceId: 'pod' };
const partition = (index: number) => new Map([['t', new Map([[index, 1]])]]);
const current = {
  memberEpoch: 1,
  previousMemberEpoch: 0,
  state: 0,
  assigned: partition(0),
  pendingRevocation: partition(1),
};

test('in a compacted log, a former owner releases only what no other member has taken over', () => {
  const group = new ConsumerGroup('g', new Timeline());
  for (const memberId of ['former', 'next']) group.replayMember(memberId, subscription);
  group.replayCurrent('former', current);
  group.replayCurrent('next', { ...current, pendingRevocation: partition(2) });
  expect(['former', 'next'].map((id) => group.isSoleOwner(must(group.members.get(id))))).toEqual([false, true]);
  group.replayMember('former', null);
  expect([0, 1, 2].map((index) => group.ownerOf('t', index))).toEqual(['next', undefined, 'next']);
  expect(group.staticMembers.get('pod')).toBe('next');
});

test("in a compacted log, a member's assignment can precede its subscription", () => {
  const group = new ConsumerGroup('g', new Timeline());
  group.replayCurrent('a', current);
  group.replayMember('a', subscription);
  expect([group.members.get('a')?.memberEpoch, group.ownerOf('t', 0)]).toEqual([1, 'a']);
  group.replayCurrent('a', null);
  expect([group.members.get('a')?.memberEpoch, group.ownerOf('t', 0)]).toEqual([0, undefined]);
});

test('in a compacted log, a member that changes its instance ID does not unmap its successor', () => {
  const group = new ConsumerGroup('g', new Timeline());
  for (const memberId of ['former', 'next']) group.replayMember(memberId, subscription);
  group.replayMember('former', { ...subscription, instanceId: null });
  expect([...group.staticMembers]).toEqual([['pod', 'next']]);
});

test("a member that shares one of a topic's partitions with another is not their sole owner", () => {
  const group = new ConsumerGroup('g', new Timeline());
  const both = new Map([['t', new Map([0, 2].map((index) => [index, 1]))]]);
  group.replayCurrent('former', { ...current, assigned: both, pendingRevocation: new Map() });
  group.replayCurrent('next', current);
  expect(group.isSoleOwner(must(group.members.get('former')))).toBe(false);
});

test('the tombstones of an unknown member do not create it', () => {
  const group = new ConsumerGroup('g', new Timeline());
  group.replayMember('a', null);
  group.replayCurrent('a', null);
  expect(group.state).toBe('Empty');
});
