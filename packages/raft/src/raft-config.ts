/**
 * The quorum configuration: `controller.quorum.*` and the snapshot and retention settings of `metadata.*`. Times are in
 * milliseconds, and the defaults match Kafka's QuorumConfig and MetadataLogConfig.
 *
 * `controller.quorum.append.linger.ms` is not used, because appends are already batched per event loop iteration.
 * Lingering would not improve batching under load, and would add 25 ms to each of the sequential commits of a cold
 * start.
 */
import type { CoreConfig } from './core/member.ts';

export interface RaftConfig extends CoreConfig {
  /** internal.metadata.max.batch.size.in.bytes */
  readonly maxBatchSizeInBytes: number;
  /** metadata.log.max.record.bytes.between.snapshots */
  readonly maxBytesBetweenSnapshots: number;
  /** metadata.log.max.snapshot.interval.ms; 0 disables time-based snapshots */
  readonly maxSnapshotIntervalMs: number;
  /** metadata.max.retention.bytes; -1 for no limit */
  readonly retentionBytes: number;
  /** metadata.max.retention.ms; -1 for no limit */
  readonly retentionMs: number;
}

export const defaultRaftConfig: RaftConfig = {
  electionTimeoutMs: 1000,
  electionBackoffMaxMs: 1000,
  fetchTimeoutMs: 2000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxBytes: 1_048_576,
  fetchSnapshotMaxBytes: 1_048_576,
  fetchMaxWaitMs: 500,
  autoJoin: false,
  majorityBootstrap: false,
  maxBatchSizeInBytes: 8_388_608,
  maxBytesBetweenSnapshots: 20_971_520,
  maxSnapshotIntervalMs: 3_600_000,
  retentionBytes: 104_857_600,
  retentionMs: 604_800_000,
};
