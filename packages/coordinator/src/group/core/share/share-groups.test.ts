import { type TestSettings } from '@tidelog/config/testing';
import { must } from '@tidelog/base';
import { ErrorCode, errorName } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ClassicMembers, commitOffset } from '../../../testing/classic-members.ts';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { codeOf, GroupHarness, idOf } from '../../../testing/group-harness.ts';
import type { DescribedShareGroup } from './share-groups.ts';
import type { ShareHeartbeatResponse } from './share-heartbeat.ts';
import type { ShareStateChange } from './share-inputs.ts';
import type { ShareStatePlan } from './share-state-changes.ts';

const topicId = idOf('t');

/** Drives the share group `g`, whose members subscribe to the topic `t`. */
class TestGroup {
  readonly harness: GroupHarness;
  readonly #epochs = new Map<string, number>();

  constructor(settings: TestSettings = {}) {
    this.harness = new GroupHarness({ settings });
    this.harness.createTopic('t', 2);
  }

  heartbeat(
    memberId: string,
    memberEpoch = this.#epochs.get(memberId) ?? 0,
    topics = memberEpoch === 0 ? ['t'] : null,
  ): ShareHeartbeatResponse | undefined {
    const request = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames: topics };
    const client = { clientId: 'test', clientHost: '/127.0.0.1' };
    const { response } = this.harness.request<ShareHeartbeatResponse>((to) => ({
      type: 'shareHeartbeat',
      request,
      client,
      to,
    }));
    if (response?.errorCode === ErrorCode.NONE) this.#epochs.set(memberId, Math.max(0, response.memberEpoch));
    return response;
  }

  begin(change: ShareStateChange): ShareStatePlan {
    return must(
      this.harness.request<ShareStatePlan>((to) => ({ type: 'beginShareChange', groupId: 'g', change, to })).response,
    );
  }

  /** Runs a change as if the share coordinator had executed all of it. */
  change(change: ShareStateChange = { kind: 'initialize' }): ShareStatePlan {
    const plan = this.begin(change);
    const progress = { deleted: plan.toDelete, initialized: plan.toInitialize };
    this.harness.request((to) => ({ type: 'finishShareChange', groupId: 'g', progress, to }));
    return plan;
  }

  /** Joins a member and completes the initialization that it triggers. */
  start(memberId: string): void {
    if (this.heartbeat(memberId)?.needsInitialization === true) this.change();
    this.heartbeat(memberId);
  }

  describe(): DescribedShareGroup {
    return must(
      this.harness.request<DescribedShareGroup>((to) => ({ type: 'describeShare', groupId: 'g', to })).response,
    );
  }

  delete(): string {
    return errorName(
      must(this.harness.request<ErrorCode>((to) => ({ type: 'deleteGroup', groupId: 'g', to })).response),
    );
  }

  /** Returns the assigned partitions of each member. */
  get assigned(): Record<string, number[]> {
    return Object.fromEntries(
      this.describe().members.map(({ memberId, assignment }) => [
        memberId,
        assignment.topicPartitions.flatMap(({ partitions }) => partitions),
      ]),
    );
  }
}

function offsetsOf({ toInitialize }: ShareStatePlan): [number, number][] {
  return [...(toInitialize.get(topicId) ?? [])].sort(([a], [b]) => a - b);
}

test('heartbeats trigger a check for lost state every 30 seconds', () => {
  const group = new TestGroup();
  const checks = [0, 20_000, 10_000, 1000].map((ms) => {
    group.harness.now += ms;
    return group.heartbeat('a')?.needsVerification;
  });
  expect(checks).toEqual([true, false, true, false]);
});

test('a member gets its partitions one short heartbeat after they are initialized', () => {
  const group = new TestGroup();
  expect(group.heartbeat('a')).toMatchObject({
    assignment: { topicPartitions: [] },
    heartbeatIntervalMs: 20,
    needsInitialization: true,
  });
  expect(offsetsOf(group.change())).toEqual([
    [0, -1],
    [1, -1],
  ]);
  expect(group.heartbeat('a')).toMatchObject({
    assignment: { topicPartitions: [{ topicId, partitions: [0, 1] }] },
    heartbeatIntervalMs: 5000,
    needsInitialization: false,
  });
  const records = group.harness.log.length;
  expect(group.heartbeat('a')?.assignment).toBeNull();
  expect(group.harness.log).toHaveLength(records);
});

test('the heartbeat interval backs off while a subscribed topic does not exist', () => {
  const group = new TestGroup();
  expect(group.heartbeat('a', 0, ['absent'])?.heartbeatIntervalMs).toBe(20);
  group.harness.wait(30_000);
  expect(group.heartbeat('a')).toMatchObject({ heartbeatIntervalMs: 5000, needsInitialization: false });
  group.harness.createTopic('absent', 1);
  expect(group.heartbeat('a')).toMatchObject({ heartbeatIntervalMs: 20, needsInitialization: true });
});

test('a partition that is added to a consumed topic starts at offset 0', () => {
  const group = new TestGroup();
  group.start('a');
  group.harness.growTopic('t', 3);
  expect(group.heartbeat('a')?.needsInitialization).toBe(true);
  expect(offsetsOf(group.change())).toEqual([[2, 0]]);
  group.harness.wait(1000);
  group.heartbeat('a');
  expect(group.assigned).toEqual({ a: [0, 1, 2] });
});

test('a fenced member may rejoin with epoch 0 (KAFKA-19233)', () => {
  const group = new TestGroup({ 'group.share.max.size': 1 });
  group.start('a');
  expect(codeOf(group.heartbeat('a', 99))).toBe('FENCED_MEMBER_EPOCH');
  expect(group.heartbeat('a', 0)?.assignment?.topicPartitions).toEqual([{ topicId, partitions: [0, 1] }]);
  expect(codeOf(group.heartbeat('b'))).toBe('GROUP_MAX_SIZE_REACHED');
});

test('a member that missed a response gets its assignment again', () => {
  const group = new TestGroup();
  const { memberEpoch } = must(group.heartbeat('a'));
  group.change();
  const lost = group.heartbeat('a', memberEpoch);
  expect(group.heartbeat('a', memberEpoch)).toEqual(lost);
});

test('invalid heartbeats are rejected and create no group', () => {
  const group = new TestGroup();
  const responses = [
    group.heartbeat(''),
    group.heartbeat('a', 0, []),
    group.heartbeat('a', -2),
    group.heartbeat('a', 3),
  ];
  expect(responses.map(codeOf)).toEqual([
    'INVALID_REQUEST',
    'INVALID_REQUEST',
    'INVALID_REQUEST',
    'GROUP_ID_NOT_FOUND',
  ]);
  expect(group.harness.log).toEqual([]);
});

test('after a failover, a member without heartbeats expires and another takes its partitions', () => {
  const group = new TestGroup();
  for (const memberId of ['a', 'b', 'a']) group.start(memberId);
  expect(group.assigned).toEqual({ a: [0], b: [1] });
  group.harness.failOver();
  for (let step = 0; step < 2; step++) {
    group.harness.wait(30_000);
    group.heartbeat('b');
  }
  expect(group.assigned).toEqual({ b: [0, 1] });
  expect(codeOf(group.heartbeat('a'))).toBe('UNKNOWN_MEMBER_ID');
});

test('a member whose departure was rolled back still expires', () => {
  const group = new TestGroup();
  group.start('a');
  group.harness.holds = true;
  group.heartbeat('a', -1);
  group.harness.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  group.harness.holds = false;
  expect(group.assigned).toEqual({ a: [0, 1] });
  group.harness.wait(45_000);
  expect(group.describe().groupState).toBe('Empty');
});

test('a compacted log restores the same group', () => {
  const group = new TestGroup();
  for (const memberId of ['a', 'b', 'c']) group.start(memberId);
  group.heartbeat('b', -1);
  // This puts the member's metadata after its assignment in the log.
  group.heartbeat('a', undefined, ['t', 'u']);
  const members = (): unknown => group.describe().members.toSorted((x, y) => x.memberId.localeCompare(y.memberId));
  const before = { ...group.describe(), members: members() };
  const { log } = group.harness;
  const compacted = log.filter(
    (record) => record.value !== null && record === log.findLast(({ key }) => key.equals(record.key)),
  );
  log.splice(0, log.length, ...compacted);
  group.harness.failOver();
  expect({ ...group.describe(), members: members() }).toEqual(before);
  expect(group.heartbeat('c')).toMatchObject({ errorCode: ErrorCode.NONE, needsInitialization: false });
});

test('a new coordinator repeats an unfinished initialization with the same start offsets', () => {
  const group = new TestGroup();
  group.heartbeat('a');
  const first = group.begin({ kind: 'initialize' });
  group.harness.failOver();
  expect(group.heartbeat('a')).toMatchObject({ needsInitialization: true });
  expect(group.change()).toEqual(first);
});

test('a topic whose deletion was interrupted is deleted before it is initialized again', () => {
  const group = new TestGroup();
  group.start('a');
  group.heartbeat('a', -1);
  const { stateEpoch } = group.begin({ kind: 'delete', topicIds: [topicId] });
  group.harness.failOver();
  expect(group.delete()).toBe('NON_EMPTY_GROUP');
  expect(group.heartbeat('a')?.assignment?.topicPartitions).toEqual([]);
  const plan = group.change();
  expect([plan.toDelete, offsetsOf(plan)]).toEqual([
    [topicId],
    [
      [0, -1],
      [1, -1],
    ],
  ]);
  expect(plan.stateEpoch).toBeGreaterThan(stateEpoch);
});

test('a recreated group does not reuse a state epoch, even after a failover', () => {
  const group = new TestGroup();
  const alter = { kind: 'alter', offsets: new Map([[topicId, new Map([[0, 0]])]]) } as const;
  const { stateEpoch } = group.change(alter);
  group.change({ kind: 'delete', topicIds: null });
  expect(group.delete()).toBe('NONE');
  group.harness.failOver();
  expect(group.change(alter).stateEpoch).toBeGreaterThan(stateEpoch);
});

test("altering one partition of a new topic leaves the others to the group's reset policy", () => {
  const group = new TestGroup();
  const plan = group.change({ kind: 'alter', offsets: new Map([[topicId, new Map([[1, 7]])]]) });
  expect(offsetsOf(plan)).toEqual([
    [0, -1],
    [1, 7],
  ]);
  expect(group.heartbeat('a')?.needsInitialization).toBe(false);
});

test('an empty group expires only once it has no state, and leaves no records', () => {
  const group = new TestGroup();
  group.start('a');
  group.heartbeat('a', -1);
  group.harness.wait(3_600_000);
  expect(group.describe().groupState).toBe('Empty');
  group.harness.deleteTopic(topicId);
  group.harness.wait(3_600_000);
  expect(codeOf(group.describe())).toBe('GROUP_ID_NOT_FOUND');
  const latest = new Map(group.harness.log.map(({ key, value }) => [key.toString('hex'), value]));
  expect([...latest.values()].filter((value) => value !== null)).toEqual([]);
});

test("a share group's ID cannot be used by consumers, even while the group is empty", () => {
  const group = new TestGroup();
  const { harness } = group;
  group.start('a');
  group.heartbeat('a', -1);
  expect(new ClassicMembers(harness).join('x')).toBe('INCONSISTENT_GROUP_PROTOCOL');
  expect(new ConsumerMembers(harness).join('x')).toContain('GROUP_ID_NOT_FOUND');
  expect(commitOffset(harness, { groupId: 'g', memberId: '', generationId: -1, offset: 1 })).toBe('GROUP_ID_NOT_FOUND');
  expect(harness.request((to) => ({ type: 'list', to })).response).toEqual([
    { groupId: 'g', groupState: 'Empty', groupType: 'share', protocolType: 'share' },
  ]);
});

test("a consumer group's ID cannot be used by share consumers", () => {
  const group = new TestGroup();
  commitOffset(group.harness, { groupId: 'g', memberId: '', generationId: -1, offset: 1 });
  expect(group.heartbeat('a')).toMatchObject({
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
    errorMessage: 'Group g is not a share group.',
  });
  expect(group.begin({ kind: 'alter', offsets: new Map() }).error).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
});

test('the state limits apply to share groups, their members and their partitions', () => {
  expect(codeOf(new TestGroup({ 'max.state.bytes': ['groups:100'] }).heartbeat('a'))).toBe('COORDINATOR_NOT_AVAILABLE');
  expect(codeOf(new TestGroup({ 'max.state.bytes': ['group_members:100'] }).heartbeat('a'))).toBe(
    'COORDINATOR_NOT_AVAILABLE',
  );
  const group = new TestGroup({ 'max.state.bytes': ['groups:2000'] });
  group.heartbeat('a');
  expect(group.begin({ kind: 'initialize' }).error).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
});

test('a member that the new assignment omits loses its partitions', () => {
  const group = new TestGroup();
  group.start('a');
  group.harness.wait(5000);
  expect(group.heartbeat('a', 0)?.assignment?.topicPartitions).toHaveLength(1);
  group.harness.wait(5000);
  expect(group.heartbeat('a', undefined, ['missing'])?.assignment?.topicPartitions).toEqual([]);
});
