/**
 * Connects a leader's state machine to the controller's partition changes, through a metadata log that the leader reads
 * late. Reassignments change the effective min.insync.replicas, on which both must agree.
 */
import { must, SeededRandom, zeroUuid } from '@tidelog/base';
import { LeaderState } from '@tidelog/broker/testing';
import { planPartitionChange, type PartitionTarget } from '@tidelog/controller';
import type { PartitionImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';

const followers = [2, 3, 4];
const replicaLagTimeMaxMs = 10;
const brokers = { isEligible: () => true, isAlive: () => true, epochOf: () => 1, rackOf: () => undefined };
const options = { localId: 1, localEpoch: () => 1, mayLead: () => true, brokers, replicaLagTimeMaxMs };
const without = (ids: readonly number[], removed: readonly number[]) => ids.filter((id) => !removed.includes(id));

class Partition {
  decided: PartitionImage = {
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 0,
    replicas: [1],
    directories: [zeroUuid],
    isr: [1],
    elr: [],
    lastKnownElr: [],
    addingReplicas: [],
    removingReplicas: [],
  };
  leader: LeaderState;
  readonly unread: PartitionImage[] = [];
  readonly #endOffsets = new Map<number, number>();
  readonly #minimum: number;
  #now = 0;

  constructor(minimum: number) {
    this.#minimum = minimum;
    const log = { logEndOffset: 0, highWatermark: 0 };
    const assigned = { assignment: { ...this.decided, recovering: false }, minInsyncReplicas: minimum, log };
    this.leader = new LeaderState(assigned, { options, now: 0, previous: undefined });
  }

  /** The replicas that the controller could elect although they lack committed records. */
  get incomplete(): number[] {
    const electable = without([...this.decided.isr, ...this.decided.elr], [1]);
    return electable.filter((id) => (this.#endOffsets.get(id) ?? 0) < this.leader.highWatermark);
  }

  append(): void {
    this.leader.onAppended(this.leader.logEndOffset + 1, this.#now, []);
  }

  fetch(replicaId: number): void {
    const offset = this.leader.logEndOffset;
    this.#endOffsets.set(replicaId, offset);
    this.leader.onFetched({ replicaId, replicaEpoch: 1, offset, logStartOffset: 0 }, this.#now, []);
  }

  wait(): void {
    this.#now += replicaLagTimeMaxMs + 1;
    this.leader.checkIsr(this.#now, []);
  }

  acceptProposal(): void {
    const { pending } = this.leader.inSync;
    if (pending?.partitionEpoch === this.decided.partitionEpoch)
      this.#decide({ isr: pending.isr.map(({ brokerId }) => brokerId) });
  }

  fence(id: number): void {
    this.#decide({ isr: without(this.decided.isr, [id]) });
  }

  reassign(target: readonly number[]): void {
    const { replicas, addingReplicas } = this.decided;
    const removingReplicas = without(replicas, target);
    const adding = without(target, without(replicas, addingReplicas));
    this.#decide({ replicas: [...target, ...removingReplicas], addingReplicas: adding, removingReplicas });
  }

  cancel(): void {
    const { replicas, isr, addingReplicas: adding } = this.decided;
    this.#decide({
      replicas: without(replicas, adding),
      isr: without(isr, adding),
      addingReplicas: [],
      removingReplicas: [],
    });
  }

  readMetadata(): void {
    const next = this.unread.shift();
    if (next === undefined) return;
    const { leader: previous } = this;
    const assigned = { assignment: { ...next, recovering: false }, minInsyncReplicas: this.#minimum, log: previous };
    if (next.leaderEpoch === previous.leaderEpoch) previous.reassign(assigned, this.#now, []);
    else this.leader = new LeaderState(assigned, { options, now: this.#now, previous });
  }

  #decide(target: PartitionTarget): void {
    const partition = this.decided;
    const change = planPartitionChange({
      topicId: zeroUuid,
      partitionId: 0,
      partition,
      target,
      election: 'online',
      isAcceptableLeader: () => true,
      rankOf: () => 0,
      minInSyncReplicas: this.#minimum,
      elrEnabled: true,
      defaultDirectory: () => zeroUuid,
    });
    if (change === undefined) return;
    const { eligibleLeaderReplicas: elr = partition.elr } = change;
    const leaderEpoch = partition.leaderEpoch + (change.leader === undefined ? 0 : 1);
    this.decided = Object.assign({}, partition, change, {
      elr,
      leaderEpoch,
      partitionEpoch: partition.partitionEpoch + 1,
    });
    this.unread.push(this.decided);
  }
}

test('a sole replica commits while it gains replicas, and the configured minimum applies afterward', () => {
  const partition = new Partition(2);
  partition.reassign([1, 2]);
  partition.readMetadata();
  partition.append();
  expect(partition.leader.highWatermark).toBe(1);

  partition.fetch(2);
  partition.acceptProposal();
  partition.fence(2);
  expect(partition.decided).toMatchObject({ isr: [1], elr: [2], addingReplicas: [] });
  for (let read = 0; read <= 2; read++) {
    partition.append();
    expect(partition.leader.highWatermark).toBe(1);
    partition.readMetadata();
  }
});

test.each([2, 3])('every electable replica has all committed records, with min.insync.replicas=%i', (minimum) => {
  const random = new SeededRandom(minimum);
  const partition = new Partition(minimum);
  const follower = (): number => must(followers[random.below(followers.length)]);
  const frequent = [
    () => partition.append(),
    () => partition.fetch(follower()),
    () => partition.acceptProposal(),
    () => partition.readMetadata(),
  ];
  const rare = [
    () => partition.wait(),
    () => partition.fence(follower()),
    () => partition.reassign([1, ...followers.filter(() => random.next() < 0.4)]),
    () => partition.cancel(),
  ];
  let staleWithElr = 0;
  for (let step = 0; step < 50_000 && partition.incomplete.length === 0; step++) {
    const actions = random.next() < 0.15 ? rare : frequent;
    must(actions[random.below(actions.length)])();
    if (partition.decided.elr.length > 0 && partition.unread.length > 0) staleWithElr++;
  }
  expect(partition.incomplete).toEqual([]);
  expect(staleWithElr).toBeGreaterThan(100);
});
