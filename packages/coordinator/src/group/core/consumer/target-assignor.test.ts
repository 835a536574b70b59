import { expect, test } from 'vitest';
import type { AssignorMember } from './assignor-types.ts';
import { assign } from './target-assignor.ts';

type MemberFields = Partial<Pick<AssignorMember, 'instanceId' | 'rackId'>> & { readonly previous?: string };

/** Each letter of `topics` is a topic, and each word of `previous` a partition, such as `t0`. */
function member(memberId: string, topics: string, { previous = '', ...identity }: MemberFields = {}): AssignorMember {
  const byTopic = Map.groupBy(previous.match(/\w+/g) ?? [], (partition) => partition.charAt(0));
  const indexes = Array.from(byTopic, ([topic, all]) => [topic, new Set(all.map((one) => Number(one[1])))] as const);
  return { memberId, instanceId: null, rackId: null, topics: new Set(topics), previous: new Map(indexes), ...identity };
}

/** Returns the partitions of each member. The topic `t` has five and `u` two. The even ones are in the rack `east`. */
function partitionsOf(assignor: string, members: readonly AssignorMember[]): string[] {
  const racksOf = (partition: number) => new Set([partition % 2 === 0 ? 'east' : 'west']);
  const topics = new Map([
    ['t', { topicId: 't', partitionCount: 5, racksOf }],
    ['u', { topicId: 'u', partitionCount: 2, racksOf }],
  ]);
  const targets = assign(assignor, { members, topics });
  return members.map(({ memberId }) => {
    const names = [...(targets.get(memberId) ?? [])].flatMap(([topic, all]) => [...all].map((index) => topic + index));
    return names.sort().join(' ');
  });
}

test.each<[string, AssignorMember[], string[]]>([
  ['splits each topic among its subscribers', [member('b', 't'), member('a', 'tu')], ['t3 t4', 't0 t1 t2 u0 u1']],
  ['leaves surplus members idle', [member('a', 'u'), member('b', 'u'), member('c', 'u')], ['u0', 'u1', '']],
  [
    'orders static members by instance ID',
    [member('a', 'u', { instanceId: 'y' }), member('b', 'u', { instanceId: 'x' })],
    ['u1', 'u0'],
  ],
])('the range assignor %s', (_, members, expected) => {
  expect(partitionsOf('range', members)).toEqual(expected);
});

test.each<[string, AssignorMember[], string[]]>([
  ['assigns only subscribed topics', [member('b', 'u'), member('a', 'u')], ['u1', 'u0']],
  [
    'moves only the partitions above the fair shares',
    [member('a', 't', { previous: 't4 t3 t2' }), member('b', 't', { previous: 't1 t0' }), member('c', 't')],
    ['t3 t4', 't0 t1', 't2'],
  ],
  [
    'lets only as many members keep an extra partition as there are extra ones',
    [member('a', 'tu', { previous: 't0 t1 t2 t3' }), member('b', 'tu', { previous: 't4 u0 u1' }), member('c', 'tu')],
    ['t0 t1 t2', 't4 u0', 't3 u1'],
  ],
  [
    'drops previous partitions that are deleted, unsubscribed or taken',
    [member('a', 'u', { previous: 'x0 t0 u5 u1' }), member('b', 'u', { previous: 'u1' })],
    ['u1', 'u0'],
  ],
  [
    'prefers a member in the rack of a replica',
    [member('a', 'u', { rackId: 'west' }), member('b', 'u', { rackId: 'east' })],
    ['u1', 'u0'],
  ],
  [
    'puts balance before racks',
    [member('a', 't', { previous: 't1' }), member('b', 't', { rackId: 'east', previous: 't0 t2 t3' })],
    ['t1 t4', 't0 t2 t3'],
  ],
  ['balances different subscriptions', [member('a', 'tu'), member('b', 't')], ['t2 t4 u0 u1', 't0 t1 t3']],
  [
    'moves partitions to a new member with another subscription',
    [member('a', 'tu', { previous: 't0 t1 t2 t3 t4 u0 u1' }), member('b', 'u')],
    ['t0 t1 t2 t3 t4', 'u0 u1'],
  ],
  ['keeps disjoint subscriptions apart', [member('a', 't'), member('b', 'u')], ['t0 t1 t2 t3 t4', 'u0 u1']],
])('the uniform assignor %s', (_, members, expected) => {
  expect(partitionsOf('uniform', members)).toEqual(expected);
});
