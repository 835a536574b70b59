/**
 * Randomized test of the consumer protocol. Dynamic and static consumers join, stall, crash, return as zombies, commit
 * and leave. Meanwhile partitions are added, appends fail and the coordinator fails over. The invariants are:
 *
 *    after every step  the coordinator records at most one owner per partition; committed offsets never decrease;
 *                      fenced members cannot commit; replaying the log reproduces the current state
 *    at the end        the group is stable, and exactly one consumer believes that it owns each partition
 */
import { modelSeeds } from '@tidelog/base';
import { expect, test } from 'vitest';
import { commitOffset, type CommitSpec } from '../../testing/classic-members.ts';
import { ConsumerMembers, type TestConsumer } from '../../testing/consumer-members.ts';
import { GroupHarness } from '../../testing/group-harness.ts';
import { offsetsOf, RandomGroupHistory } from '../../testing/random-group-history.ts';
import type { GroupCore } from './group-core.ts';

const groupId = 'g';
const weights = {
  join: 10,
  sendNext: 50,
  commit: 17,
  leave: 3,
  crash: 4,
  zombieCommit: 5,
  pause: 4,
  failOver: 2,
  failAppends: 2,
  grow: 1,
};
const limits = { partitions: 6, maxPartitions: 12, maxConsumers: 6, longestPauseMs: 20_000 };
const rejections = ['UNKNOWN_MEMBER_ID', 'FENCED_INSTANCE_ID', 'STALE_MEMBER_EPOCH'];
const rejoins = ['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH', 'GROUP_ID_NOT_FOUND'];

class History extends RandomGroupHistory<TestConsumer> {
  readonly harness: GroupHarness;
  readonly group: ConsumerMembers;
  readonly zombies: TestConsumer[] = [];
  /** Offset commits that are delayed in the network. */
  readonly late: CommitSpec[] = [];
  /** Each consumer's next offset to consume, by owned partition. */
  readonly #positions = new Map<TestConsumer, Map<string, number>>();
  /** The consumers that lost the response to their last heartbeat. */
  readonly #lostResponses = new Set<string>();
  #names = 0;

  constructor(seed: number) {
    const harness = new GroupHarness({ settings: { 'group.consumer.assignment.interval.ms': 500 } });
    super({ harness, seed, groupId, weights, rejections, ...limits });
    this.harness = harness;
    this.group = new ConsumerMembers(harness, groupId);
  }

  override step(): void {
    super.step();
    this.#deliverLate();
  }

  protected override all(): TestConsumer[] {
    return [...this.group.consumers.values()];
  }

  /** Adds a consumer. A third of them use one of two instance IDs, which may already be in use. */
  protected override join(): void {
    const { group, random } = this;
    const name = `m${++this.#names}`;
    const instanceId = random.below(3) === 0 ? `i${random.below(2)}` : undefined;
    group.join(name, { topics: ['t'], ...(instanceId !== undefined && { instanceId }) });
    this.#seek(name);
  }

  /** Sends a heartbeat, or retries a rejected join. A fenced consumer rejoins under a new name. */
  protected override sendNext({ name, epoch, subscription }: TestConsumer): void {
    const { group } = this;
    const result =
      epoch === 0
        ? group.join(name, subscription)
        : group.heartbeat(name, { isFull: this.#lostResponses.delete(name) });
    if (rejoins.includes(result) || result === 'FENCED_INSTANCE_ID') {
      this.#forget(name);
      this.join();
    } else {
      this.#seek(name);
    }
  }

  /**
   * Sends a heartbeat while appends are blocked. If the response depends on a blocked append, the consumer never
   * receives it, even if the append later succeeds.
   */
  protected override sendNextWhileBlocked({ name }: TestConsumer): void {
    if (this.group.heartbeat(name) === 'pending') this.#lostResponses.add(name);
    // The heartbeat needed no append, so its response arrived and may contain an assignment.
    else this.#seek(name);
  }

  protected override leave({ name, subscription }: TestConsumer): void {
    const isStatic = subscription.instanceId !== undefined;
    this.group.leave(name, isStatic && this.random.below(2) === 0 ? -2 : -1);
    this.#forget(name);
  }

  protected override crash(consumer: TestConsumer): void {
    this.zombies.push(consumer);
    this.group.consumers.delete(consumer.name);
  }

  protected override commit(consumer: TestConsumer): void {
    const entry = this.pick([...consumer.owned]);
    if (entry === undefined) return;
    const { memberId, epoch: generationId, subscription } = consumer;
    const partition = Number(entry.split('/')[1]);
    const positions = this.#positions.get(consumer);
    const offset = this.offsetAfter(positions?.get(entry));
    const instanceId = subscription.instanceId ?? null;
    const expectRejection = this.#isFenced(consumer);
    const spec = { groupId, memberId, generationId, instanceId, offset, partition };
    if (this.random.below(4) === 0) return void this.late.push(spec);
    if (this.tryToCommit(spec, { expectRejection })) positions?.set(entry, offset);
  }

  protected override zombieCommit(): void {
    const zombie = this.pick(this.zombies);
    if (zombie !== undefined) this.commit(zombie);
  }

  protected override onGrown(): void {
    // Nothing to do: the coordinator detects new partitions from the metadata.
  }

  /**
   * Delivers a delayed commit and expects it to be rejected. Delivery waits until the member no longer owns the
   * partition and has a newer epoch. The newer epoch is required because, as in Kafka, a member may commit any
   * partition at its current epoch, and its epoch does not change while it still has partitions to revoke.
   */
  #deliverLate(): void {
    const group = this.harness.core.groups.get(groupId);
    const topic = this.harness.image.topics.get('t');
    if (group?.kind !== 'consumer' || group.isEmpty || topic === undefined) return;
    const isOver = ({ memberId, generationId, partition = 0 }: CommitSpec): boolean => {
      const epoch = group.members.get(memberId)?.memberEpoch ?? generationId;
      return epoch !== generationId && group.ownerOf(topic.id, partition) !== memberId;
    };
    const at = this.late.findIndex(isOver);
    const [spec] = at < 0 ? [] : this.late.splice(at, 1);
    if (spec !== undefined) this.mustBeRejected(spec, commitOffset(this.harness, spec));
  }

  check(): void {
    const { core } = this.harness;
    checkOwnership(core);
    expect(stateOf(this.replayed())).toEqual(stateOf(core));
    this.checkOffsets();
  }

  /** Runs all consumers without faults until the group is stable. */
  stabilize(): void {
    const { group, harness } = this;
    if (group.consumers.size === 0) this.join();
    for (let round = 0; round < 80; round++) {
      harness.wait(1000);
      for (const consumer of this.all()) this.sendNext(consumer);
    }
  }

  /** Initializes the position of each newly assigned partition to the group's committed offset. */
  #seek(name: string): void {
    const consumer = this.group.consumers.get(name);
    if (consumer === undefined) return;
    const before = this.#positions.get(consumer);
    const positions = Array.from(consumer.owned, (entry): [string, number] => {
      const partition = Number(entry.split('/')[1]);
      return [entry, before?.get(entry) ?? this.committedOffset(partition)];
    });
    this.#positions.set(consumer, new Map(positions));
  }

  #forget(name: string): void {
    this.group.consumers.delete(name);
    this.#lostResponses.delete(name);
  }

  #isFenced({ memberId }: TestConsumer): boolean {
    const group = this.harness.core.groups.get(groupId);
    return group?.kind === 'consumer' && !group.isEmpty && !group.members.has(memberId);
  }
}

/** Asserts that no partition has two owners and that the owner index matches the members' assignments. */
function checkOwnership(core: GroupCore): void {
  const group = core.groups.get(groupId);
  if (group?.kind !== 'consumer') return;
  const owners = new Map<string, string>();
  for (const { memberId, assigned, pendingRevocation } of group.members.values()) {
    for (const held of [assigned, pendingRevocation]) {
      for (const [topicId, topic] of held) {
        for (const partition of topic.keys()) {
          const key = `${topicId}/${partition}`;
          expect(owners.get(key) ?? memberId).toBe(memberId);
          owners.set(key, memberId);
          expect(group.ownerOf(topicId, partition)).toBe(memberId);
        }
      }
    }
  }
  const indexed = [...group.owners.values()].reduce((sum, topic) => sum + topic.size, 0);
  expect(indexed).toBe(owners.size);
}

/** Returns the part of the group state that replaying the log must reproduce. */
function stateOf(core: GroupCore): unknown {
  const group = core.groups.get(groupId);
  if (group?.kind !== 'consumer') return undefined;
  const { groupEpoch, assignmentEpoch, assignmentTimestamp, metadataHash, members, staticMembers, targets } = group;
  const offsets = offsetsOf(core, groupId);
  const epochs = [groupEpoch, assignmentEpoch, assignmentTimestamp, metadataHash];
  return { epochs, members, staticMembers, targets, offsets };
}

test.each(modelSeeds(6))('consumer group invariants hold under random operations (seed %i)', (seed) => {
  const history = new History(seed);
  for (let i = 0; i < 300; i++) {
    history.step();
    history.check();
  }
  history.stabilize();
  const { group, partitions } = history;
  expect(group.state).toBe('Stable');
  const owners = group.owners();
  expect(owners.size).toBe(partitions);
  for (const names of owners.values()) expect(names.length).toBe(1);
  // Ignore consumers that could not join because their instance ID is in use.
  const members = [...group.consumers.values()].filter(({ epoch }) => epoch > 0);
  const counts = members.map(({ owned }) => owned.size);
  expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
});
