/** What all logs of a store share. */
import type { Logger, World } from '@tidelog/core';
import type { ReadAhead } from '../memory/read-ahead.ts';
import type { ReadBufferPool } from '../memory/read-buffers.ts';
import type { TailBudget } from '../memory/tail.ts';
import type { FileHandles } from '../segment/file-handles.ts';
import type { IndexCache } from '../segment/index-cache.ts';
import type { AgingClock } from './aging-clock.ts';
import type { Semaphore } from './semaphore.ts';
import type { DeferredTaskQueue } from './turn-end.ts';

export interface LogStoreStats {
  fileReads: number;
  bytesFromFiles: number;
  memoryReads: number;
  bytesFromMemory: number;
  writes: number;
  bytesWritten: number;
  syncs: number;
}

export interface LogContext {
  readonly world: World;
  readonly logger: Logger;
  readonly handles: FileHandles;
  readonly cache: IndexCache;
  readonly tails: TailBudget;
  readonly ahead: ReadAhead;
  readonly readBuffers: ReadBufferPool;
  readonly stats: LogStoreStats;
  readonly deferred: DeferredTaskQueue;
  /** Whatever is deleted for its age asks this clock. */
  readonly aging: AgingClock;
  /** Each lookup by time reads a mebibyte at a time: one request may ask for every partition. */
  readonly lookups: Semaphore;
  /** Files that are removed, over all logs: one at a time, so that requests find threads of the pool. */
  readonly removals: Semaphore;
  readonly limits: LogLimits;
  readonly producerRules: ProducerRules;
  /** Accepted bytes of all logs that wait to be written. */
  pendingBytes: number;
}

/** What the owner of the logs may change while they are open. */
export interface ProducerRules {
  /** producer.id.expiration.ms */
  producerIdExpirationMs: number;
  /** transaction.partition.verification.enable */
  transactionVerification: boolean;
}

export interface LogLimits {
  /** Accepted bytes of one log that may wait to be written; beyond, appends are rejected. */
  readonly pendingBytesMax: number;
  /** The same for all logs together. */
  readonly pendingBytesTotalMax: number;
}
