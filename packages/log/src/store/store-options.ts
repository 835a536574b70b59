/** What a store is opened with, and what it makes a log with. */
import type { Logger, Metrics, Uuid, World } from '@tidelog/core';
import type { CleanerConfig } from '../compaction/cleaner-config.ts';
import type { LogConfig } from '../core/log-config.ts';
import type { LogDirectory } from '../shared/directory-health.ts';

export interface LogStoreConfig {
  /** What a log is opened with at start, until its owner calls reconfigure. */
  readonly logDefaults: LogConfig;
  /** Bytes of recently appended batches kept in memory, over all logs. Default 64 MiB. */
  readonly tailBytes?: number;
  /** The same for one log. Default a quarter of it all. */
  readonly tailBytesPerLog?: number;
  /** Bytes that are read ahead of readers and wait for them, over all logs. Default 32 MiB. */
  readonly readAheadBytes?: number;
  /** Files held open at a time. Default 4096. */
  readonly maxOpenFiles?: number;
  /** producer.id.expiration.ms. Default a day. */
  readonly producerIdExpirationMs?: number;
  /** num.recovery.threads.per.data.dir: logs recovered at a time in one directory. Default 2. */
  readonly recoveryConcurrency?: number;
  /** Accepted bytes of all logs that may wait for the disk; beyond, appends are rejected. Default 512 MiB. */
  readonly pendingBytesTotalMax?: number;
  /** transaction.partition.verification.enable. Default true. */
  readonly transactionVerification?: boolean;
  /** log.min.free.space: what is to stay free of each disk; nothing where it is left out. */
  readonly minFreeSpace?: readonly string[];
  /** How compacted logs are cleaned; `defaultCleanerConfig` where nothing is said. */
  readonly cleaner?: Partial<CleanerConfig>;
}

export interface LogStoreOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly logDirs: readonly LogDirectory[];
  /** Configured directories that could not even be identified; they are listed as offline, with a zero id. */
  readonly unreadableDirs?: readonly { readonly path: string; readonly error: string }[];
  readonly config: LogStoreConfig;
  readonly metrics?: Metrics;
}

export interface CreateLog {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly config: LogConfig;
  /** A directory id; the online directory with the fewest logs when absent. */
  readonly directory?: Uuid;
}
