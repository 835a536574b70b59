/** Bugs that are injected on purpose (mutations) into the client's producer and consumer. */
import { Batch, decodeFinishedRanges, FetchSession, PartitionBuffer, PartitionQueue } from '@tidelog/client/testing';
import type { ClusterSettings } from '../cluster/settings.ts';
import { redefine, together, wrap, type Mutation } from '../mutations/mutating.ts';

/** Settings that spend most of a run's time in the client: one broker, frequent bursts and no other load. */
export const clientFocus = {
  brokers: 1,
  replicationFactor: 1,
  minInsyncReplicas: 1,
  partitions: 1,
  loadClients: 0,
  flushBeforeAck: false,
  segmentMs: 604_800_000,
  clientBurstIntervalMs: 150,
} satisfies Partial<ClusterSettings>;

/** The client workload's own faults expose these bugs. */
function clientMutation(mutation: Pick<Mutation, 'name' | 'breaks' | 'apply'>): Mutation {
  return { ...mutation, faults: [], settings: (settings) => ({ ...settings, ...clientFocus }) };
}

const windowExceeded = clientMutation({
  name: 'the producer sends more than four batches after one that it still retries',
  breaks: ['duplicate'],
  apply: () =>
    wrap(PartitionQueue.prototype, 'settled', (original) => {
      return function settled(this: PartitionQueue, batch, outcome): void {
        // No batch now seems to have been overtaken by this one.
        batch.ordinal = -1;
        original.call(this, batch, outcome);
      };
    }),
});

const epochBumpedEarly = clientMutation({
  name: 'the producer bumps its epoch while an earlier batch is unsettled',
  breaks: ['duplicate'],
  apply: () =>
    wrap(PartitionQueue.prototype, 'failed', (original) => {
      return function failed(this: PartitionQueue, ...args): void {
        const undo = wrap(this, 'isNext', () => () => true);
        original.apply(this, args);
        undo();
      };
    }),
});

const sequenceReused = clientMutation({
  name: 'the producer reuses the sequence numbers of an expired batch',
  breaks: ['inconsistent offset', 'acknowledged record lost'],
  apply: () => {
    const expired = new WeakMap<PartitionQueue, Batch>();
    return together(
      wrap(PartitionQueue.prototype, 'expire', (original) => {
        return function expire(this: PartitionQueue, isDue): Batch[] {
          const due = original.call(this, isDue);
          const sent = due.find(({ sequence }) => sequence >= 0);
          if (sent !== undefined && this.batches.every(({ sequence }) => sequence < 0)) expired.set(this, sent);
          return due;
        };
      }),
      wrap(PartitionQueue.prototype, 'send', (original) => {
        return function send(this: PartitionQueue, ...args): Batch {
          const batch = original.apply(this, args);
          batch.sequence = expired.get(this)?.sequence ?? batch.sequence;
          expired.delete(this);
          return batch;
        };
      }),
    );
  },
});

const sentBatchSplit = clientMutation({
  name: 'the producer splits a batch that a broker may have appended',
  breaks: ['duplicate'],
  apply: () =>
    redefine(Batch.prototype, 'isDivisible', function isDivisible() {
      return !this.isCompressing && this.count > 1;
    }),
});

const staleFetchAccepted = clientMutation({
  name: 'the consumer accepts a fetch response for its position before a seek',
  breaks: ['offset skipped', 'offset committed before processing'],
  apply: () => wrap(FetchSession.prototype, 'isAt', () => (buffer: PartitionBuffer) => buffer.position !== undefined),
});

const fetchPositionCommitted = clientMutation({
  name: 'the consumer commits the fetch position of a revoked partition',
  breaks: ['offset committed before processing'],
  apply: () =>
    redefine(PartitionBuffer.prototype, 'nextCommit', function nextCommit() {
      return this.isRevoked ? this.position : this.committable;
    }),
});

const rangesKeptAfterSeek = clientMutation({
  name: 'the consumer trusts its finished ranges after a seek',
  breaks: ['offset skipped', 'offset committed before processing'],
  apply: () =>
    wrap(PartitionBuffer.prototype, 'seek', (original) => {
      return function seek(this: PartitionBuffer, target, epoch, restored): void {
        const { topicId, committable: offset = 0 } = this;
        const commit = { topicId, offset, leaderEpoch: this.leaderEpochFor(offset) };
        const stale = decodeFinishedRanges(commit, this.finishedRangesFor(offset));
        if (stale.length === 0) return original.call(this, target, epoch, restored);
        const repeated = Array.from({ length: offset - target }, (_, index) => target + index);
        original.call(this, target, commit.leaderEpoch, [...repeated, ...stale]);
      };
    }),
});

export const clientMutations: readonly Mutation[] = [
  windowExceeded,
  epochBumpedEarly,
  sequenceReused,
  sentBatchSplit,
  staleFetchAccepted,
  fetchPositionCommitted,
  rangesKeptAfterSeek,
];
