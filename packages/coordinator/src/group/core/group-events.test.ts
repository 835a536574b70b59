import { expect, test } from 'vitest';
import { ClassicMembers } from '../../testing/classic-members.ts';
import { ConsumerMembers } from '../../testing/consumer-members.ts';
import { GroupHarness } from '../../testing/group-harness.ts';

function shareMembers(harness: GroupHarness) {
  const heartbeat = (memberEpoch: number) => (memberId: string) => {
    const request = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames: ['t'] };
    harness.request((to) => ({ type: 'shareHeartbeat', request, client: { clientId: 'c', clientHost: '/h' }, to }));
  };
  return { join: heartbeat(0), leave: heartbeat(-1) };
}

test.each([
  ['classic', (harness: GroupHarness) => new ClassicMembers(harness)],
  ['consumer', (harness: GroupHarness) => new ConsumerMembers(harness)],
  ['share', shareMembers],
])('a %s group reports each member that joins, leaves or times out', (_, membersOf) => {
  const harness = new GroupHarness();
  harness.createTopic('t', 2);
  const group = membersOf(harness);
  group.join('a');
  group.join('b');
  harness.wait(7000);
  if (group instanceof ClassicMembers) group.joinResult('a');
  group.leave('a');
  harness.wait(60_000);
  const events = harness.events.filter(({ host }) => host === 'h');
  expect(events.map(({ memberId, message }) => String(memberId)[0] + message.replace(/.*: \w/, ''))).toEqual([
    'a joined',
    'b joined',
    'a left',
    'b timed out',
  ]);
  expect(events.at(-1)).toMatchObject({ event: 'member-removed', reason: expect.stringContaining('session timeout') });
});

test('a classic group reports the first cause and the end of each rebalance', () => {
  const harness = new GroupHarness();
  const group = new ClassicMembers(harness);
  const takeEvents = () => harness.events.splice(0).map(({ event }) => event);
  for (const name of ['a', 'b']) group.join(name, { instanceId: name, sessionTimeoutMs: 100_000 });
  harness.wait(6000);
  for (const name of ['a', 'b']) group.joinResult(name);
  group.sync('a');
  expect(takeEvents()).toEqual(['rebalance-triggered', 'rebalance-triggered', 'rebalance-completed']);
  group.join('b', { instanceId: 'b', memberId: '', sessionTimeoutMs: 100_000 });
  expect(takeEvents()).toEqual(['member-replaced']);
  group.join('a', { sessionTimeoutMs: 100_000 });
  expect(takeEvents()).toEqual(['rebalance-triggered']);
  group.join('b', { sessionTimeoutMs: 100_000 });
  expect(takeEvents()).toEqual([]);
  harness.wait(60_000);
  expect(takeEvents()).toEqual(['member-removed', 'member-removed', 'rebalance-completed']);
});

test('a stable group reports nothing until its topic changes', () => {
  const harness = new GroupHarness();
  harness.createTopic('t', 2);
  const group = new ConsumerMembers(harness);
  group.join('a');
  harness.events.length = 0;
  group.settle();
  harness.growTopic('t', 3);
  group.settle();
  expect(harness.events.map(({ message }) => message)).toEqual([
    'group g is rebalancing: its topics or their partitions changed',
    'group g rebalanced with 1 member',
  ]);
});
