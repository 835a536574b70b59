/** Creates the caches, budgets and limits that all logs of a store share. */
import { monitoredLimit, noMetrics, Scheduler, type StateLimit, type Steps } from '@tidelog/base';
import { defaultSettings } from '@tidelog/config';
import { VerificationLimit } from '../core/producers/pending-verifications.ts';
import { ProducerBudget } from '../core/producers/producer-budget.ts';
import { ReadAhead } from '../memory/read-ahead.ts';
import { ReadBufferPool } from '../memory/read-buffer-pool.ts';
import { TailCacheBudget } from '../memory/tail-cache.ts';
import type { PartitionLog } from '../partition/partition-log.ts';
import { FileHandles } from '../segment/file-handles.ts';
import { IndexCache } from '../segment/index-cache.ts';
import { DeferredTaskQueue } from '../shared/deferred-task-queue.ts';
import { IterationBudget } from '../shared/iteration-budget.ts';
import type { LogContext } from '../shared/log-context.ts';
import { defaultMaxOpenFiles, type LogStoreOptions } from './store-options.ts';

const mebibyte = 1024 * 1024;

export function createContext(
  options: LogStoreOptions,
  { aging, syncedEpoch }: Pick<LogContext, 'aging' | 'syncedEpoch'>,
  logs: () => Iterable<PartitionLog>,
): LogContext {
  const { world, logger, config } = options;
  const scaled = (mebibytes: number): number => Math.floor(mebibytes * mebibyte * (config.memoryScale ?? 1));
  const total = config.tailBytes ?? scaled(64);
  const pendingBytesTotalMax = config.pendingBytesTotalMax ?? scaled(512);
  return {
    world,
    logger,
    handles: new FileHandles(world.disk, config.maxOpenFiles ?? defaultMaxOpenFiles),
    cache: new IndexCache(scaled(32)),
    tailCacheBudget: new TailCacheBudget(world, { total, perLog: config.tailBytesPerLog ?? total / 4 }),
    ahead: new ReadAhead(world, config.readAheadBytes ?? scaled(32)),
    readBuffers: new ReadBufferPool(world, scaled(32)),
    cachedReads: new IterationBudget(world, 2 * mebibyte),
    stats: {
      fileReads: 0,
      bytesFromFiles: 0,
      memoryReads: 0,
      bytesFromMemory: 0,
      writes: 0,
      bytesWritten: 0,
      syncs: 0,
      journalBytes: 0,
      indexRebuilds: 0,
    },
    deferred: new DeferredTaskQueue(world),
    aging,
    syncedEpoch,
    pendingBytes: 0,
    segmentLimit: segmentLimitOf(options, logs),
    producerBudget: new ProducerBudget({
      max: config.maxProducerIds ?? Infinity,
      idleMs: config.producerIdEvictionIdleMs ?? Infinity,
      clock: () => aging.read(),
      runInBackground: (steps) => void runSteps(Scheduler.of(world), steps),
    }),
    verificationLimit: new VerificationLimit(),
    producerRules: {
      producerIdExpirationMs: config.producerIdExpirationMs ?? defaultSettings['producer.id.expiration.ms'],
      transactionVerification:
        config.transactionVerification ?? defaultSettings['transaction.partition.verification.enable'],
    },
    limits: {
      pendingBytesTotalMax,
      pendingBytesPerDirectory: pendingBytesTotalMax / options.logDirs.length,
    },
  };
}

async function runSteps(scheduler: Scheduler, steps: Steps): Promise<void> {
  await scheduler.yield();
  await scheduler.run(steps);
}

/** The limit on the segments of all logs, each of which takes about 2.5 KiB of heap. */
function segmentLimitOf(
  { world, logger, metrics = noMetrics, config }: LogStoreOptions,
  logs: () => Iterable<{ readonly segmentCount: number }>,
): StateLimit {
  const measure = (): number => {
    let count = 0;
    for (const { segmentCount } of logs()) count += segmentCount;
    return count;
  };
  return monitoredLimit(
    { world, logger, metrics },
    {
      kind: 'log_segments',
      unit: 'entries',
      setting: 'max.log.segments',
      action: 'postponed a segment roll',
      max: config.maxSegments ?? (() => Infinity),
      measure,
    },
  );
}
