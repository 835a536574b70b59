/** The resources and settings that all logs of a store share. */
import type { Logger, StateLimit, World } from '@tidelog/base';
import type { VerificationLimit } from '../core/producers/pending-verifications.ts';
import type { ProducerBudget } from '../core/producers/producer-budget.ts';
import type { ProducerLimit } from '../core/producers/producer-limit.ts';
import type { ReadAhead } from '../memory/read-ahead.ts';
import type { ReadBufferPool } from '../memory/read-buffer-pool.ts';
import type { TailCacheBudget } from '../memory/tail-cache.ts';
import type { FileHandles } from '../segment/file-handles.ts';
import type { IndexCache } from '../segment/index-cache.ts';
import type { AgingClock } from './aging-clock.ts';
import type { DeferredTaskQueue } from './deferred-task-queue.ts';
import type { IterationBudget } from './iteration-budget.ts';

export interface LogStoreStats {
  fileReads: number;
  bytesFromFiles: number;
  memoryReads: number;
  bytesFromMemory: number;
  writes: number;
  bytesWritten: number;
  syncs: number;
  journalBytes: number;
  /** The number of segments whose indexes were rebuilt because they failed verification. */
  indexRebuilds: number;
}

export interface LogContext {
  readonly world: World;
  readonly logger: Logger;
  readonly handles: FileHandles;
  readonly cache: IndexCache;
  readonly tailCacheBudget: TailCacheBudget;
  readonly ahead: ReadAhead;
  readonly readBuffers: ReadBufferPool;
  /** Limits the bytes that are read synchronously from the page cache. */
  readonly cachedReads: IterationBudget;
  readonly stats: LogStoreStats;
  readonly deferred: DeferredTaskQueue;
  /** The clock for all time-based deletion. */
  readonly aging: AgingClock;
  /** See store/synced-epoch.ts. */
  readonly syncedEpoch: { readonly mayExist: boolean; update(): void };
  readonly limits: LogLimits;
  readonly producerRules: ProducerRules;
  readonly producerBudget: ProducerBudget;
  readonly verificationLimit: VerificationLimit;
  /** Enforces max.log.segments. */
  readonly segmentLimit: StateLimit;
  /** The bytes that all logs have accepted but not yet written. */
  pendingBytes: number;
}

/** The producer settings that can change while the logs are open. */
export interface ProducerRules {
  /** producer.id.expiration.ms */
  producerIdExpirationMs: number;
  /** transaction.partition.verification.enable */
  transactionVerification: boolean;
  /** Enforces max.producer.ids. If undefined, the number of producers is unlimited. */
  limit?: ProducerLimit;
}

interface LogLimits {
  /** The maximum accepted but unwritten bytes across all logs. Further appends are rejected. */
  readonly pendingBytesTotalMax: number;
  /** The accepted but unwritten bytes that each directory may have even if the total is exceeded. */
  readonly pendingBytesPerDirectory: number;
}
