import { expect, test } from 'vitest';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { GroupHarness, idOf } from '../../../testing/group-harness.ts';
import type { ConsumerGroup } from './consumer-group.ts';

const refreshIntervalMs = 10_000;

/** The member `a` subscribes to a pattern, which matches the topics `t1` and `t2`. */
function setUp() {
  const harness = new GroupHarness({ settings: { 'group.consumer.regex.refresh.interval.ms': refreshIntervalMs } });
  for (const name of ['t1', 't2']) harness.createTopic(name, 1);
  const members = new ConsumerMembers(harness);
  members.join('a', { regex: 't.' });
  const stored = () => harness.replayed().groups.get('g') as ConsumerGroup;
  const targetOfA = () => ['t1', 't2', 't3'].filter((name) => stored().targetOf('a').has(idOf(name)));
  harness.events.length = 0;
  return { harness, members, stored, targetOfA };
}

test('a pattern stops matching a denied topic at its next refresh', () => {
  const { harness, members, targetOfA } = setUp();
  members.canDescribe = (topic) => topic !== 't2';
  harness.wait(refreshIntervalMs - 1);
  members.heartbeat('a');
  expect(targetOfA()).toEqual(['t1', 't2']);
  harness.wait(1);
  members.heartbeat('a');
  expect(targetOfA()).toEqual(['t1']);
  expect(harness.events).toMatchObject([{ event: 'rebalance-triggered' }, { event: 'rebalance-completed' }]);
});

test('a refresh that finds the same topics starts no rebalance', () => {
  const { harness, members } = setUp();
  harness.wait(refreshIntervalMs);
  expect([members.heartbeat('a'), harness.events]).toEqual(['epoch 2', []]);
});

test('a new topic that does not match writes nothing', () => {
  const { harness, members } = setUp();
  const { length } = harness.log;
  harness.createTopic('other', 1);
  members.settle(2);
  expect(harness.log).toHaveLength(length);
});

test('a pattern finds a new topic even if the number of its topics stays the same', () => {
  const { harness, members, targetOfA } = setUp();
  harness.deleteTopic(idOf('t2'));
  harness.createTopic('t3', 1);
  members.settle(1);
  expect(targetOfA()).toEqual(['t1', 't3']);
});

test("any member's heartbeat refreshes the patterns of the others", () => {
  const { harness, members, targetOfA } = setUp();
  members.join('b', { topics: ['other'] });
  harness.createTopic('t3', 1);
  harness.wait(1000);
  members.heartbeat('b');
  expect(targetOfA()).toEqual(['t1', 't2', 't3']);
});

test('a rebalance without a heartbeat does not hide a new topic from a pattern', () => {
  const { harness, members, targetOfA } = setUp();
  members.join('b', { topics: ['other'] });
  harness.createTopic('t3', 1);
  members.leave('b');
  members.settle(1);
  expect(targetOfA()).toEqual(['t1', 't2', 't3']);
});

test.each([
  [['uniform', 'range', 'range'], 'range'],
  [['range', 'uniform', 'uniform'], 'uniform'],
  [['', '', 'range'], 'range'],
])('members that request the assignors %j get %s', (requested, assignorName) => {
  const { harness, members } = setUp();
  for (const [at, assignor] of requested.entries()) members.join(`m${at}`, { topics: ['t1'], assignor });
  const { response } = harness.request((to) => ({ type: 'describeConsumer', groupId: 'g', to }));
  expect(response).toMatchObject({ assignorName });
});

test.each<[string, (fixture: ReturnType<typeof setUp>) => unknown]>([
  ['the group has become empty', ({ members }) => members.leave('a')],
  ['the clock has moved back', ({ harness }) => (harness.now -= 500)],
])('if %s, the assignment interval does not delay a new member', (_, change) => {
  const fixture = setUp();
  fixture.harness.createTopic('other', 1);
  change(fixture);
  expect(fixture.members.join('b', { topics: ['other'] })).toMatch(/has 1$/);
});

test('a member keeps a partition that returns to it while it is being revoked', () => {
  const { harness, members } = setUp();
  harness.wait(1000);
  members.join('b', { regex: 't.' });
  expect(members.heartbeat('a')).toBe('epoch 2, has 1');
  members.leave('b');
  harness.wait(1000);
  expect(members.heartbeat('a')).toBe('epoch 4, has 2');
});
