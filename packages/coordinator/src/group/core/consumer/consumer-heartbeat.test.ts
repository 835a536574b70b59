import { expect, test } from 'vitest';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { codeOf, GroupHarness, idOf } from '../../../testing/group-harness.ts';
import type { ConsumerHeartbeatRequest } from '../group-inputs.ts';
import type { ConsumerHeartbeatResponse } from '../modern/heartbeat-responses.ts';
import type { ConsumerGroup } from './consumer-group.ts';

type Fields = Partial<ConsumerHeartbeatRequest>;
const steady = {
  groupId: 'g',
  memberId: 'a',
  memberEpoch: 4,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: -1,
  subscribedTopicNames: null,
  subscribedTopicRegex: null,
  serverAssignor: null,
  readsFinishedRanges: false,
  topicPartitions: null,
};
const full = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t'], topicPartitions: [] };
const join = { ...full, memberId: 'b', memberEpoch: 0 };
const owning = (...partitions: number[]) => ({ topicPartitions: [{ topicId: idOf('t'), partitions }] });

/** The static member `a` has passed the epochs 2 and 3, and owns the three partitions of `t` in epoch 4. */
function setUp() {
  const harness = new GroupHarness();
  harness.createTopic('t', 1);
  const members = new ConsumerMembers(harness);
  members.join('a', { topics: ['t'], instanceId: 'pod' });
  for (const partitions of [2, 3]) {
    harness.growTopic('t', partitions);
    members.settle(2);
  }
  const send = (fields: Fields, apiVersion = 1, from = {}) => {
    const client = { clientId: 'c', clientHost: '/h', ...from };
    const sender = { client, canDescribe: () => true, uuid: 'generated' };
    const request = { ...steady, ...fields };
    return harness.request<ConsumerHeartbeatResponse>((to) => ({
      type: 'consumerHeartbeat',
      ...sender,
      request,
      apiVersion,
      to,
    })).response;
  };
  return { harness, send, stored: () => harness.replayed().groups.get('g') as ConsumerGroup };
}

test.each<[string, string, Fields]>([
  ['the previous epoch', 'NONE', { memberEpoch: 3, ...owning(0, 1) }],
  ['the previous epoch and a foreign partition', 'FENCED_MEMBER_EPOCH', { memberEpoch: 3, ...owning(0, 9) }],
  ['an older epoch', 'FENCED_MEMBER_EPOCH', { memberEpoch: 2 }],
  ['an older epoch and its instance ID', 'FENCED_MEMBER_EPOCH', { memberEpoch: 2, instanceId: 'pod' }],
  ['an unknown member ID', 'UNKNOWN_MEMBER_ID', { memberId: 'b' }],
  ['an unknown instance ID', 'UNKNOWN_MEMBER_ID', { instanceId: 'other' }],
  ["another member's instance ID", 'FENCED_INSTANCE_ID', { memberId: 'b', instanceId: 'pod' }],
  ['the leave of a replaced member', 'FENCED_INSTANCE_ID', { memberId: 'b', instanceId: 'pod', memberEpoch: -2 }],
  ['the leave of an unknown member', 'UNKNOWN_MEMBER_ID', { memberId: 'b', instanceId: 'other', memberEpoch: -1 }],
  ['a repeated static join', 'NONE', { ...join, memberId: 'a', instanceId: 'pod' }],
  ['a cleared assignor and regex', 'NONE', { serverAssignor: '', subscribedTopicRegex: '' }],
  ['an empty instance ID', 'INVALID_REQUEST', { instanceId: '' }],
  ['epoch -3', 'INVALID_REQUEST', { memberEpoch: -3 }],
  ['a static leave without an instance ID', 'INVALID_REQUEST', { memberEpoch: -2 }],
  ['a join without a member ID', 'INVALID_REQUEST', { ...join, memberId: '' }],
  ['a join without a timeout', 'INVALID_REQUEST', { ...join, rebalanceTimeoutMs: -1 }],
  ['a join that owns partitions', 'INVALID_REQUEST', { ...join, ...owning(0) }],
  ['a join that may own partitions', 'INVALID_REQUEST', { ...join, topicPartitions: null }],
  ['a join without a subscription', 'INVALID_REQUEST', { ...join, subscribedTopicNames: null }],
])('a heartbeat with %s returns %s and writes nothing', (_, expected, fields) => {
  const { harness, send } = setUp();
  const { length } = harness.log;
  expect([codeOf(send(fields)), harness.log.length]).toEqual([expected, length]);
});

test('only a join of version 0 gets a generated member ID', () => {
  const { send } = setUp();
  expect(send({ ...join, memberId: '', subscribedTopicNames: null, subscribedTopicRegex: 't' }, 0)?.memberId).toBe(
    'generated',
  );
  expect(codeOf(send({ memberId: '' }, 0))).toBe('INVALID_REQUEST');
});

test.each<[Fields, boolean]>([
  [full, true],
  [{ ...full, subscribedTopicNames: null, subscribedTopicRegex: '' }, true],
  [{ memberEpoch: 3 }, true],
  [{ ...full, rebalanceTimeoutMs: -1 }, false],
  [{ ...full, subscribedTopicNames: null }, false],
  [{ ...full, topicPartitions: null }, false],
])('a member that sends %j may have lost a response, and receives its assignment: %s', (fields, expected) => {
  expect(Boolean(setUp().send(fields)?.assignment)).toBe(expected);
});

test.each<[Fields, number]>([
  [{ rackId: 'east' }, 4],
  [{ rebalanceTimeoutMs: 5 }, 4],
  [{ serverAssignor: 'uniform' }, 4],
  [{ serverAssignor: 'range' }, 5],
  [{ subscribedTopicNames: ['t', 'u'] }, 5],
  [{ subscribedTopicRegex: 'u.*' }, 5],
])('a change of only %j is stored, and leads to group epoch %i', (fields, groupEpoch) => {
  const { send, stored } = setUp();
  send(fields);
  send({ instanceId: 'pod' });
  expect(stored().members.get('a')).toMatchObject({ instanceId: 'pod', rebalanceTimeoutMs: 30_000, ...fields });
  expect(stored().groupEpoch).toBe(groupEpoch);
});

test('a subscription in another order starts no rebalance', () => {
  const { send, stored } = setUp();
  send({ subscribedTopicNames: ['t', 'u'] });
  send({ memberEpoch: 5, subscribedTopicNames: ['u', 't'] });
  expect(stored().groupEpoch).toBe(5);
});

test('a static member can return with the same member ID after it has left', () => {
  const { send } = setUp();
  send({ memberEpoch: -2, instanceId: 'pod' });
  expect(send({ ...join, memberId: 'a', instanceId: 'pod' })).toMatchObject({
    memberEpoch: 4,
    assignment: owning(0, 1, 2),
  });
});

test.each([{ clientId: 'other' }, { clientHost: '/other' }])('a heartbeat from %j updates the member', (client) => {
  const { send, stored } = setUp();
  send({}, 1, client);
  expect(stored().members.get('a')).toMatchObject(client);
});

test('a member revokes the topics of a regex that it no longer subscribes to', () => {
  const { harness, send, stored } = setUp();
  send({ subscribedTopicNames: [], subscribedTopicRegex: 't' });
  harness.wait(1000);
  expect(send({ memberEpoch: 5, subscribedTopicRegex: '' })?.assignment).toEqual({ topicPartitions: [] });
  expect(stored().regexes.size).toBe(0);
});

test.each([
  [-2, 'a'],
  [-1, undefined],
])('after a static member leaves with epoch %i, its partitions and instance ID belong to %s', (memberEpoch, owner) => {
  const { send, stored } = setUp();
  send({ memberEpoch, instanceId: 'pod' });
  expect([stored().ownerOf(idOf('t'), 0), stored().staticMembers.get('pod')]).toEqual([owner, owner]);
});

test('members send heartbeats more often until the assignment has been stable for two intervals', () => {
  const { harness, send } = setUp();
  expect(send({})?.heartbeatIntervalMs).toBe(100);
  harness.wait(9000);
  expect(send({})?.heartbeatIntervalMs).toBe(5000);
  send(join);
  harness.wait(10_000);
  expect(send({})?.heartbeatIntervalMs).toBe(100);
});
