/**
 * A deterministic model of one replicated partition, in which the seed is the only source of randomness. It runs real
 * PartitionCores over in-memory logs. The simulated controller checks epochs and tracks eligible leader replicas
 * (KIP-966), and its metadata reaches each replica with a delay.
 */
import { must, SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { PartitionCore } from '../replication/core/partition-core.ts';
import type {
  IsrProposal,
  PartitionAssignment,
  PartitionEffect,
  PartitionInput,
} from '../replication/core/partition-events.ts';
import { planTruncation, type EpochEnd } from '../replication/core/truncation.ts';

interface Entry {
  readonly epoch: number;
  readonly value: number;
}

/** An in-memory log that follows the epoch rules of Kafka's LeaderEpochFileCache. */
class ModelLog {
  entries: Entry[] = [];
  highWatermark = 0;

  get logEndOffset(): number {
    return this.entries.length;
  }

  get latestEpoch(): number {
    return this.entries[this.entries.length - 1]?.epoch ?? -1;
  }

  endOffsetForEpoch(epoch: number): EpochEnd {
    if (epoch === this.latestEpoch) return { epoch, endOffset: this.logEndOffset };
    const newer = this.entries.findIndex((entry) => entry.epoch > epoch);
    // A leader starts its epoch at its log end offset, even if no record has been appended in that epoch.
    const endOffset = newer === -1 ? this.logEndOffset : newer;
    return { epoch: this.entries[endOffset - 1]?.epoch ?? epoch, endOffset };
  }
}

/** A snapshot of the controller's state for the partition. */
interface ControllerState extends PartitionAssignment {
  readonly minInsyncReplicas: number;
  /**
   * The eligible leader replicas (ELR): replicas that left the ISR while it was below min.insync.replicas. They can be
   * elected if the ISR becomes empty.
   */
  readonly eligible: readonly number[];
}

export class ModelReplica {
  readonly id: number;
  readonly log = new ModelLog();
  readonly core: PartitionCore;
  /** Metadata updates that this replica has not applied yet. */
  readonly inbox: ControllerState[] = [];
  readonly #model: PartitionModel;

  constructor(id: number, model: PartitionModel) {
    this.id = id;
    this.#model = model;
    const brokers = { isEligible: () => true, isAlive: () => true, epochOf: () => -1, rackOf: () => undefined };
    const identity = { localId: id, localEpoch: () => -1, mayLead: () => true, brokers };
    this.core = new PartitionCore({ ...identity, replicaLagTimeMaxMs: 100 });
  }

  step(input: PartitionInput): void {
    const out: PartitionEffect[] = [];
    this.core.step(input, this.#model.now, out);
    for (const effect of out) {
      if (effect.type === 'release') effect.waiter.onAcknowledged(effect.error);
      else if (effect.type === 'alterIsr') this.#model.proposals.push({ replica: this, proposal: effect.proposal });
      else if (effect.type === 'advanceHighWatermark') this.log.highWatermark = effect.highWatermark;
    }
  }

  learn(): void {
    const assignment = this.inbox.shift();
    if (assignment === undefined) return;
    const { logEndOffset, highWatermark } = this.log;
    const { minInsyncReplicas } = assignment;
    const isKnown = assignment.partitionEpoch === this.core.assignment?.partitionEpoch;
    if (isKnown) return this.step({ type: 'configured', minInsyncReplicas });
    const log = { logEndOffset, highWatermark };
    this.step({ type: 'assigned', assignment, minInsyncReplicas, log });
  }

  append(value: number): void {
    if (this.core.checkAppend(-1) !== ErrorCode.NONE) return;
    const offset = this.log.entries.push({ epoch: this.core.leaderEpoch, value }) - 1;
    const waiter = {
      settled: false,
      onAcknowledged: (error: ErrorCode) => {
        if (error === ErrorCode.NONE) this.#model.acknowledged.set(offset, value);
      },
    };
    this.step({ type: 'parked', requiredOffset: offset + 1, acks: -1, waiter });
    this.step({ type: 'appended', logEndOffset: this.log.logEndOffset });
  }

  checkProgress(): void {
    const check = {
      now: this.#model.now,
      timeoutMs: 20,
      isEnabled: true,
      isBusy: false,
      hasSlowDisk: false,
      standingOf: () => 'trusted' as const,
    };
    this.step({ type: 'progressChecked', check });
  }

  /** Performs one fetch from the leader in this replica's current metadata. */
  fetch(): void {
    const assignment = this.core.assignment;
    if (this.core.role !== 'follower' || assignment === undefined) return;
    const leader = this.#model.replica(assignment.leader);
    if (leader.core.role !== 'leader' || leader.core.checkEpoch(assignment.leaderEpoch) !== ErrorCode.NONE) return;
    const { log } = this;
    if (log.latestEpoch >= 0) {
      const end = leader.log.endOffsetForEpoch(log.latestEpoch);
      if (end.epoch < log.latestEpoch || end.endOffset < log.logEndOffset) {
        log.entries.length = planTruncation(end, log);
        log.highWatermark = Math.min(log.highWatermark, log.entries.length);
        return;
      }
    }
    const offset = log.logEndOffset;
    leader.step({ type: 'fetched', fetch: { replicaId: this.id, replicaEpoch: -1, offset, logStartOffset: 0 } });
    log.entries.push(...leader.log.entries.slice(offset, offset + 1 + this.#model.random.below(3)));
    log.highWatermark = Math.max(log.highWatermark, Math.min(leader.log.highWatermark, log.logEndOffset));
  }
}

export interface ModelOptions {
  readonly replicas: number;
  readonly minInsyncReplicas: number;
  /** If true, min.insync.replicas changes at random points. */
  readonly isReconfigured?: boolean;
}

export class PartitionModel {
  readonly random: SeededRandom;
  readonly replicas: readonly ModelReplica[];
  /** The values that were acknowledged to producers, by offset. */
  readonly acknowledged = new Map<number, number>();
  readonly proposals: { readonly replica: ModelReplica; readonly proposal: IsrProposal }[] = [];
  now = 0;
  /** The controller's current state. */
  decided: ControllerState;
  readonly #isReconfigured: boolean;
  #nextValue = 1;

  constructor(seed: number, { replicas, minInsyncReplicas, isReconfigured = false }: ModelOptions) {
    this.#isReconfigured = isReconfigured;
    this.random = new SeededRandom(seed);
    const ids = Array.from({ length: replicas }, (_, index) => index + 1);
    this.replicas = ids.map((id) => new ModelReplica(id, this));
    const isr = { isr: ids, eligible: [], minInsyncReplicas };
    this.decided = { leader: 1, leaderEpoch: 0, partitionEpoch: 0, replicas: ids, recovering: false, ...isr };
    this.#publish(this.decided);
  }

  replica(id: number): ModelReplica {
    return must(this.replicas[id - 1]);
  }

  step(): void {
    const replica = this.replica(1 + this.random.below(this.replicas.length));
    const roll = this.random.below(100);
    this.now += this.random.below(4);
    if (roll < 30) replica.fetch();
    else if (roll < 55) replica.append(this.#nextValue++);
    else if (roll < 75) replica.learn();
    else if (roll < 90) this.#respondToProposal();
    else if (roll < 94) replica.step({ type: 'tick' });
    else if (roll < 97) replica.checkProgress();
    else if (roll < 98) this.now += 150;
    else if (this.#isReconfigured && this.random.below(2) === 0) this.#reconfigure();
    else this.#elect();
  }

  /** Delivers metadata, controller responses and fetches for enough rounds to reach a steady state. */
  settle(): void {
    for (let round = 0; round < 60; round++) {
      this.now += 10;
      for (const replica of this.replicas) {
        while (replica.inbox.length > 0) replica.learn();
        replica.fetch();
        replica.step({ type: 'tick' });
        replica.checkProgress();
      }
      while (this.proposals.length > 0) this.#respondToProposal();
    }
  }

  /** Replaces the leader with another ISR member, or with an eligible leader replica if there is none. */
  #elect(): void {
    const { isr, eligible, leader, leaderEpoch, partitionEpoch } = this.decided;
    const others = isr.filter((id) => id !== leader);
    const candidates = others.length > 0 ? others : eligible;
    const next = candidates[this.random.below(Math.max(1, candidates.length))];
    if (next === undefined) return;
    const epochs = { leaderEpoch: leaderEpoch + 1, partitionEpoch: partitionEpoch + 1 };
    const remaining = others.length > 0 ? others : [next];
    this.#publish({ ...this.decided, ...epochs, leader: next, ...this.#changeIsr(remaining) });
  }

  #reconfigure(): void {
    const minInsyncReplicas = 1 + this.random.below(this.replicas.length);
    const eligible = this.decided.isr.length >= minInsyncReplicas ? [] : this.decided.eligible;
    this.#publish({ ...this.decided, minInsyncReplicas, eligible });
  }

  /**
   * Computes the ELR for a new ISR. No records can be committed while the ISR is below min.insync.replicas, so the
   * replicas removed in that state still have all committed records and stay eligible.
   */
  #changeIsr(isr: readonly number[]): Pick<ControllerState, 'isr' | 'eligible'> {
    if (isr.length >= this.decided.minInsyncReplicas) return { isr, eligible: [] };
    const before = new Set([...this.decided.eligible, ...this.decided.isr]);
    return { isr, eligible: [...before].filter((id) => !isr.includes(id)) };
  }

  #respondToProposal(): void {
    const pending = this.proposals.shift();
    if (pending === undefined) return;
    const { replica, proposal } = pending;
    let error: number = ErrorCode.NONE;
    if (proposal.leaderEpoch !== this.decided.leaderEpoch) error = ErrorCode.FENCED_LEADER_EPOCH;
    else if (proposal.partitionEpoch !== this.decided.partitionEpoch) error = ErrorCode.INVALID_UPDATE_VERSION;
    else if (this.random.below(4) === 0) error = ErrorCode.INELIGIBLE_REPLICA;
    else {
      const isr = proposal.isr.map((member) => member.brokerId);
      this.#publish({ ...this.decided, ...this.#changeIsr(isr), partitionEpoch: this.decided.partitionEpoch + 1 });
    }
    const { partitionEpoch } = this.decided;
    // Drop a third of the successful responses, so that the leader has to rely on the metadata log.
    if (this.random.below(3) === 0 && error === ErrorCode.NONE) return;
    replica.step({ type: 'alterIsrCompleted', response: { proposal, error, partitionEpoch } });
  }

  #publish(assignment: ControllerState): void {
    this.decided = assignment;
    for (const replica of this.replicas) replica.inbox.push(assignment);
  }
}
