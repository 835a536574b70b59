import { expect, test } from 'vitest';
import { emptyAssignment } from '../assignment.ts';
import { AssignmentBuilder, inOrder, topicsOf, type MemberSubscription } from './assignor.ts';

function member(memberId: string, instanceId: string | null): MemberSubscription {
  return {
    memberId,
    instanceId,
    topics: ['b', 'missing', 'a'],
    owned: emptyAssignment,
    generationId: -1,
    rackId: null,
  };
}

test('static members come first by instance ID, so that a restart does not move their partitions', () => {
  const members = [member('m4', 'a'), member('m3', 'b'), member('m1', null), member('m2', null)];
  expect([inOrder(members), inOrder(members.toReversed())]).toEqual([members, members]);
});

test('existing topics and their partitions are assigned in ascending order', () => {
  const members = [member('m1', null)];
  expect(topicsOf(members, new Map(Object.entries({ a: 1, b: 1 })))).toEqual(['a', 'b']);
  const builder = new AssignmentBuilder(members);
  for (const partition of [10, 2]) builder.add('m1', 'a', partition);
  expect(builder.result.get('m1')?.get('a')).toEqual([2, 10]);
});
