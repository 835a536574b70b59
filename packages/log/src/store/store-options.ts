/** The options for opening a store and for creating a log. */
import type { Logger, Metrics, Uuid, World } from '@tidelog/base';
import { defaultSettings, type OptionalSettings } from '@tidelog/config';
import type { CleanerConfig } from '../compaction/cleaner-config.ts';
import type { LogConfig } from '../core/log-config.ts';
import type { LogDirectory } from '../shared/directory-health.ts';

/** Half of the 8,192 files that a process can open on Windows. macOS allows at least 10,240 by default. */
export const defaultMaxOpenFiles = 4096;
export const defaultRecoveryConcurrency = defaultSettings['num.recovery.threads.per.data.dir'];

export interface LogStoreConfig {
  /** The config of each log loaded at startup, until its owner calls `reconfigure`. */
  readonly logDefaults: LogConfig;
  /** The factor that applies to the default sizes of all caches and buffers of the store. Default 1. */
  readonly memoryScale?: number;
  /** The size of the tail cache, which keeps recently appended batches of all logs in memory. Default 64 MiB. */
  readonly tailBytes?: number;
  /** The tail cache limit for one log. Defaults to a quarter of `tailBytes`. */
  readonly tailBytesPerLog?: number;
  /** The memory limit for prefetched data across all logs. Default 32 MiB. */
  readonly readAheadBytes?: number;
  /** The maximum number of cached file handles. Default 4096. */
  readonly maxOpenFiles?: number;
  /** max.log.segments: the number of segments of all logs above which rolls are postponed. Unlimited by default. */
  readonly maxSegments?: () => number;
  /** The number of producers of all logs, until the owner calls `producerBudget.setLimit`. Unlimited by default. */
  readonly maxProducerIds?: number;
  /** producer.id.eviction.idle.ms. Unlimited by default. */
  readonly producerIdEvictionIdleMs?: number;
  /** producer.id.expiration.ms */
  readonly producerIdExpirationMs?: number;
  /** num.recovery.threads.per.data.dir: the number of logs recovered concurrently per directory. */
  readonly recoveryConcurrency?: number;
  /** The maximum accepted but unwritten bytes across all logs. Further appends are rejected. Default 512 MiB. */
  readonly pendingBytesTotalMax?: number;
  /** transaction.partition.verification.enable */
  readonly transactionVerification?: boolean;
  /** log.min.free.space: the space to keep free on each disk. By default no space is reserved. */
  readonly minFreeSpace?: readonly string[];
  /** Overrides for `defaultCleanerConfig`. */
  readonly cleaner?: Partial<CleanerConfig>;
}

/** Returns the dynamic settings of `LogStore.producerRules`. */
export function producerRulesOf(settings: OptionalSettings) {
  return {
    producerIdExpirationMs: settings['producer.id.expiration.ms'],
    transactionVerification: settings['transaction.partition.verification.enable'],
  };
}

export interface LogStoreOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly logDirs: readonly LogDirectory[];
  /** Configured directories whose ID could not be read. They are reported as offline with the zero UUID. */
  readonly unreadableDirs?: readonly { readonly path: string; readonly error: string }[];
  readonly config: LogStoreConfig;
  readonly metrics?: Metrics;
  /** Called when a directory is too full to replay its journal. Resolves to true if it has freed some space. */
  readonly releaseSpace?: (directory: string) => Promise<boolean>;
}

export interface CreateLog {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly config: LogConfig;
  /** The ID of the log directory. Defaults to the online directory with the fewest logs. */
  readonly directory?: Uuid;
}
