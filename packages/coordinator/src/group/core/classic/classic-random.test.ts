/**
 * Randomized test of the classic protocol with eager rebalancing. Dynamic and static consumers join, commit, stall,
 * crash and leave. A crashed consumer may return as a zombie or restart with its instance ID. Meanwhile partitions are
 * added, appends fail and the coordinator fails over. The invariants are:
 *
 *    after every step  committed offsets never decrease; a stable generation is never lost; fenced members cannot
 *                      commit; replaying the log reproduces the current state
 *    at the end        the group is stable, and exactly one consumer believes that it owns each partition
 */
import { modelSeeds } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ClassicMembers } from '../../../testing/classic-members.ts';
import { codeOf, GroupHarness } from '../../../testing/group-harness.ts';
import { offsetsOf, RandomGroupHistory } from '../../../testing/random-group-history.ts';
import type { GroupCore } from '../group-core.ts';

const groupId = 'g';
const weights = {
  join: 4,
  sendNext: 46,
  commit: 34,
  leave: 1,
  crash: 2,
  zombieCommit: 5,
  pause: 2,
  failOver: 2,
  failAppends: 3,
  grow: 1,
};
const limits = { partitions: 3, maxPartitions: 8, maxConsumers: 5, longestPauseMs: 12_000 };
const rejections = ['UNKNOWN_MEMBER_ID', 'FENCED_INSTANCE_ID', 'ILLEGAL_GENERATION'];

interface Consumer {
  readonly name: string;
  readonly instanceId: string | undefined;
  phase: 'joining' | 'syncing' | 'owning';
  /** The next offset to consume for each owned partition. */
  readonly positions: Map<number, number>;
}

class History extends RandomGroupHistory<Consumer> {
  readonly harness: GroupHarness;
  readonly members: ClassicMembers;
  readonly consumers = new Map<string, Consumer>();
  readonly #zombies: Consumer[] = [];
  #stableGeneration = 0;
  #names = 0;

  constructor(seed: number) {
    const harness = new GroupHarness();
    super({ harness, seed, groupId, weights, rejections, ...limits });
    this.harness = harness;
    this.members = new ClassicMembers(harness, groupId);
  }

  protected override all(): Consumer[] {
    return [...this.consumers.values()];
  }

  protected override join(): void {
    this.#enter(this.random.below(2) === 0 ? `i${this.random.below(2)}` : undefined);
  }

  /** Usually advances all consumers, and sometimes only the given one. */
  protected override sendNext(consumer: Consumer): void {
    if (this.random.below(46) < 36) this.#round(this.random.below(1000));
    else this.#advance(consumer);
  }

  protected override sendNextWhileBlocked(consumer: Consumer): void {
    this.#advance(consumer);
  }

  protected override commit(consumer: Consumer): void {
    const { positions, name, instanceId = null } = consumer;
    const partition = this.pick([...positions.keys()]);
    if (partition === undefined) return;
    const offset = this.offsetAfter(positions.get(partition));
    const spec = { groupId, ...this.members.idOf(name), instanceId, offset, partition };
    if (this.tryToCommit(spec, { expectRejection: this.#isFenced(consumer) })) positions.set(partition, offset);
  }

  protected override leave({ name }: Consumer): void {
    this.members.leave(name);
    this.consumers.delete(name);
  }

  /** Crashes a consumer. A static member restarts immediately with the same instance ID half of the time. */
  protected override crash(consumer: Consumer): void {
    const { name, instanceId } = consumer;
    this.consumers.delete(name);
    this.#zombies.push(consumer);
    if (instanceId !== undefined && this.random.below(2) === 0) this.#enter(instanceId);
  }

  /** Commits as a crashed consumer, preferably one whose session has not expired yet. */
  protected override zombieCommit(): void {
    const group = this.harness.core.groups.get(groupId);
    const isIn = ({ name }: Consumer): boolean => {
      return group?.kind === 'classic' && group.members.has(this.members.idOf(name).memberId);
    };
    const unexpired = this.#zombies.filter(isIn);
    const zombie = this.pick(unexpired.length > 0 ? unexpired : this.#zombies);
    if (zombie !== undefined) this.commit(zombie);
  }

  /** Makes one consumer detect the new partition and trigger a rebalance. */
  protected override onGrown(): void {
    const [consumer] = this.consumers.values();
    if (consumer?.phase === 'owning') this.#rejoin(consumer);
  }

  check(): void {
    const { core } = this.harness;
    const follower = this.replayed();
    expect(offsetsOf(follower, groupId)).toEqual(offsetsOf(core, groupId));
    const group = core.groups.get(groupId);
    // An empty group without offsets is eventually deleted, which resets its generation.
    if (group === undefined) this.#stableGeneration = 0;
    if (group?.kind === 'classic' && group.state === 'Stable') {
      expect(group.generationId).toBeGreaterThanOrEqual(this.#stableGeneration);
      this.#stableGeneration = group.generationId;
      expect(generationOf(follower)).toEqual(generationOf(core));
    }
    this.checkOffsets();
  }

  /** Runs all consumers without faults until the group is stable. */
  stabilize(): void {
    if (this.consumers.size === 0) this.#enter(undefined);
    const settle = (): void => {
      for (let i = 0; i < 300; i++) this.#round(500);
    };
    settle();
    // Force a rebalance, because the leader may have missed the last added partition.
    for (const consumer of this.consumers.values()) if (consumer.phase === 'owning') this.#rejoin(consumer);
    settle();
  }

  #round(ms: number): void {
    this.harness.wait(ms);
    for (const consumer of this.all()) this.#advance(consumer);
  }

  #enter(instanceId: string | undefined): void {
    const consumer: Consumer = { name: `m${++this.#names}`, instanceId, phase: 'joining', positions: new Map() };
    this.consumers.set(consumer.name, consumer);
    this.#sendJoin(consumer);
  }

  /** Processes the consumer's last response and sends its next request. */
  #advance(consumer: Consumer): void {
    const { members } = this;
    const { name, phase, instanceId } = consumer;
    if (phase === 'joining') this.#onJoined(consumer, members.joinResult(name));
    else if (phase === 'syncing') this.#onSynced(consumer);
    else this.#onResult(consumer, members.heartbeat(name, instanceId ?? null));
  }

  #onJoined(consumer: Consumer, result: string): void {
    const { members, harness } = this;
    const { name } = consumer;
    const response = members.joining.get(name)?.response;
    if (result === 'pending' || response === undefined) return;
    if (result === 'FENCED_INSTANCE_ID') return void this.consumers.delete(name);
    if (result === 'UNKNOWN_MEMBER_ID') members.ids.delete(name);
    if (response.errorCode !== ErrorCode.NONE) return this.#sendJoin(consumer);
    const { generationId = -1, memberId, leader } = response;
    const ids = leader === memberId ? response.members.map((member) => member.memberId) : [];
    const partitions = Array.from({ length: harness.image.topics.get('t')?.partitions.size ?? 0 }, (_, i) => i);
    const assignments = ids.map((id, at) => {
      const share = partitions.filter((partition) => partition % ids.length === at);
      return { memberId: id, assignment: Buffer.from(share.join()) };
    });
    const identity = { groupId, generationId, memberId, groupInstanceId: consumer.instanceId ?? null };
    const request = { ...identity, protocolType: null, protocolName: null, assignments, readsFinishedRanges: false };
    members.syncing.set(
      name,
      harness.request((to) => ({ type: 'sync', request, to })),
    );
    consumer.phase = 'syncing';
  }

  #onSynced(consumer: Consumer): void {
    const response = this.members.syncing.get(consumer.name)?.response;
    if (response === undefined) return;
    if (response.errorCode !== ErrorCode.NONE) return this.#onResult(consumer, codeOf(response));
    const text = response.assignment.toString();
    for (const partition of text === '' ? [] : text.split(',').map(Number)) {
      consumer.positions.set(partition, this.committedOffset(partition));
    }
    consumer.phase = 'owning';
  }

  #onResult(consumer: Consumer, result: string): void {
    if (result === 'NONE') return;
    if (result === 'FENCED_INSTANCE_ID') return void this.consumers.delete(consumer.name);
    if (result === 'UNKNOWN_MEMBER_ID') this.members.ids.delete(consumer.name);
    this.#rejoin(consumer);
  }

  #rejoin(consumer: Consumer): void {
    consumer.positions.clear();
    consumer.phase = 'joining';
    this.#sendJoin(consumer);
  }

  #sendJoin({ name, instanceId }: Consumer): void {
    const memberId = this.members.ids.get(name)?.memberId ?? '';
    const identity = { memberId, ...(instanceId !== undefined && { instanceId }) };
    // With these timeouts, an unresponsive static member survives rebalances and keeps a stale generation.
    const timeouts = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 4000 };
    this.members.join(name, { ...identity, ...timeouts, apiVersion: 5 });
  }

  /** Returns true if the consumer is not a member, or if its generation is older than the last stable one. */
  #isFenced({ name }: Consumer): boolean {
    const group = this.harness.core.groups.get(groupId);
    if (group?.kind !== 'classic' || group.isEmpty) return false;
    const { memberId, generationId } = this.members.idOf(name);
    return !group.members.has(memberId) || generationId < this.#stableGeneration;
  }
}

/** Returns the persisted fields of the group's current generation. */
function generationOf(core: GroupCore): unknown {
  const group = core.groups.get(groupId);
  if (group?.kind !== 'classic') return undefined;
  const { generationId, protocolName, leaderId, staticMembers } = group;
  const assignments = new Map(Array.from(group.members, ([id, { assignment }]) => [id, assignment.toString()]));
  return { generationId, protocolName, leaderId, staticMembers, assignments };
}

test.each(modelSeeds(6))('classic group invariants hold under random operations (seed %i)', (seed) => {
  const history = new History(seed);
  for (let i = 0; i < 600; i++) {
    history.step();
    history.check();
  }
  history.stabilize();
  history.check();
  expect(history.members.state).toBe('Stable');
  const owners = new Array<number>(history.partitions).fill(0);
  for (const { positions } of history.consumers.values()) {
    for (const partition of positions.keys()) owners[partition] = (owners[partition] ?? 0) + 1;
  }
  expect(owners).toEqual(new Array<number>(history.partitions).fill(1));
});
