/**
 * Mutations that reintroduce past bugs in failover, truncation and log recovery. Each one is paired with a scripted
 * sequence of faults (see staged-fault.ts) that exposes the bug.
 */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/base';
import { Checkpoints, LogOfflineError, LogRecovery, type LogState, LogSyncer, Producers } from '@tidelog/log';
import { ErrorCode } from '@tidelog/protocol';
import type { ClusterSettings } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import {
  electionAfterTruncation,
  fullDiskOfNewLeader,
  powerLossAfterTruncation,
  minIsrIncreaseUnknownToLeader,
  shortenedSegment,
  syncErrorDuringTruncation,
} from '../faults/failover-faults.ts';
import { onceSeen, redefine, together, wrap, type Mutation } from './mutating.ts';

/**
 * Returns the cluster settings for a run with a scripted fault. These settings ensure that only the script causes
 * segment rolls, leader changes and ISR changes.
 */
function staged({ overrides, ...own }: Partial<ClusterSettings> = {}): Mutation['settings'] {
  return (picked) => ({
    ...picked,
    brokers: 3,
    partitions: 1,
    replicationFactor: 2,
    flushBeforeAck: false,
    separateMetadataVolume: true,
    segmentBytes: 1_073_741_824,
    segmentMs: 604_800_000,
    ...own,
    overrides: { 'log.flush.offset.checkpoint.interval.ms': '1000', ...overrides },
  });
}

const producersReadLate: Mutation = {
  name: 'a truncated log accepts batches while it reloads its producer state',
  breaks: ['duplicate'],
  faults: [electionAfterTruncation],
  settings: staged(),
  apply: () => {
    const emptied = new WeakSet<Producers>();
    return together(
      wrap(Producers.prototype, 'revertTo', () => {
        return function revertTo(this: Producers): void {
          if (this.size > 0) emptied.add(this);
          this.clear();
        };
      }),
      // Return true only to the first caller, the truncation code, which then starts reloading the producer state.
      // Appends get false, so they do not wait for the reload to finish.
      redefine(Producers.prototype, 'isLost', function isLost() {
        return emptied.delete(this);
      }),
    );
  },
};

const earlyIsrShrink: Mutation = {
  name: 'an AlterPartition response shrinks the ISR before the leader reads an increased min.insync.replicas',
  breaks: ['leader completeness'],
  faults: [minIsrIncreaseUnknownToLeader],
  settings: staged({ minInsyncReplicas: 1, overrides: { 'replica.lag.time.max.ms': '1500' } }),
  apply: (cluster) =>
    wrapStep(cluster, (original) => {
      return function step(this: PartitionCore, input, now, out): void {
        original.call(this, input, now, out);
        const { leader } = this;
        if (input.type !== 'alterIsrCompleted' || leader === undefined) return;
        const { error, proposal, partitionEpoch } = input.response;
        if (error !== ErrorCode.NONE || leader.inSync.pending !== proposal) return;
        const isr = proposal.isr.map(({ brokerId }) => brokerId);
        const assignment = { ...must(this.assignment), isr, partitionEpoch };
        leader.reassign({ assignment, minInsyncReplicas: leader.effectiveMinInsyncReplicas, log: leader }, now, out);
      };
    }),
};

/**
 * Makes a new leader's epoch start beyond its log end offset. The partition gets stuck, because followers must reach
 * that offset to join the ISR, and the leader accepts no appends until a follower has joined.
 */
const epochBeyondEnd: Mutation = {
  name: 'a leader epoch starts after appends that failed',
  breaks: ['liveness'],
  faults: [fullDiskOfNewLeader],
  settings: staged(),
  apply: (cluster) =>
    wrapStep(cluster, (original) => {
      return function step(this: PartitionCore, input, now, out): void {
        const { leader } = this;
        if (input.type !== 'appendsLost' || leader === undefined) original.call(this, input, now, out);
        else leader.releaseAll(input.error, out);
      };
    }),
};

const staleEpochs: Mutation = {
  name: 'a truncated leader epoch reappears after a power loss',
  breaks: ['epoch checkpoint differs from batches'],
  faults: [powerLossAfterTruncation],
  settings: staged(),
  apply: () =>
    wrapRecovery(async ({ epochs, epochFile }, recover) => {
      const noted = epochs.entries;
      const end = await recover();
      const found = epochs.entries;
      epochs.clear();
      for (const { epoch, startOffset } of [...noted, ...found]) {
        if (epoch > epochs.latest) epochs.assign(epoch, startOffset);
      }
      epochFile.write();
      return end;
    }),
};

const shortLogOpened: Mutation = {
  name: 'a log that ends below its recovery point opens without an error',
  breaks: ['leader completeness', 'committed record lost'],
  faults: [shortenedSegment],
  settings: staged({ replicationFactor: 1, minInsyncReplicas: 1, flushBeforeAck: true }),
  apply: () =>
    wrapRecovery((state, recover) =>
      recover().catch((error: unknown) => {
        if (!(error instanceof LogOfflineError && error.message.includes('the log ends at offset'))) throw error;
        return recover(new LogRecovery(state, state.segments.active.baseOffset, new Set()));
      }),
    ),
};

const truncationWithoutCheckpoint: Mutation = {
  name: 'a log is truncated although its lowered recovery point could not be written',
  // The truncated records reappear under the leader epochs of the records that replaced them.
  breaks: ['epoch checkpoint differs from batches', 'replicas differ'],
  faults: [syncErrorDuringTruncation],
  settings: staged(),
  apply: () =>
    together(
      wrap(Checkpoints.prototype, 'save', (original) => {
        return function save(this: Checkpoints, directory): Promise<void> {
          return original.call(this, directory).catch(() => undefined);
        };
      }),
      // Skip writing the producer snapshot. Otherwise the snapshot's fsync would fail too, which would take the log
      // offline before the injected bug has any effect.
      wrap(LogSyncer.prototype, 'saveProducers', () => () => undefined),
    ),
};

type PartitionCore = Replica['core'];
type Step = PartitionCore['step'];

function wrapStep(cluster: SimCluster, wrapped: (original: Step) => Step): () => void {
  return onceSeen(
    cluster,
    ({ core }) => Object.getPrototypeOf(core) as PartitionCore,
    (prototype) => wrap(prototype, 'step', wrapped),
  );
}

type Recover = (instead?: LogRecovery) => Promise<number>;

function wrapRecovery(around: (state: LogState, recover: Recover) => Promise<number>): () => void {
  return wrap(LogRecovery.prototype, 'run', (original) => {
    return function run(this: LogRecovery, options): Promise<number> {
      return around(this.state, (instead) => original.call(instead ?? this, options));
    };
  });
}

export const failoverMutations: readonly Mutation[] = [
  producersReadLate,
  earlyIsrShrink,
  epochBeyondEnd,
  staleEpochs,
  shortLogOpened,
  truncationWithoutCheckpoint,
];
