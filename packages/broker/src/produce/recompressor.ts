/**
 * Converts a producer's records to the topic's codec (compression.type) before they are appended.
 *
 * The time that compression takes depends on the level and the content: gzip needs a millisecond for 64 KiB of typical
 * records, but 230 ms for crafted ones at level 9. Only a batch that is cheap even in the worst case is therefore
 * compressed on the event loop. Any other batch waits for a thread of the pool, which also bounds the memory.
 */
import { must, runSteps, Scheduler, type Chunks, type Steps, type World } from '@tidelog/base';
import { Semaphore, type LogConfig, type RecompressedRecords } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';
import {
  batchHeaderLength,
  compress,
  compressAsync,
  decompressInSteps,
  isGapBatch,
  type BatchHeader,
  type Codec,
} from '@tidelog/protocol';
import type { ClientQuotas } from '@tidelog/security';
import type { Replicas } from '../replication/replicas.ts';
import { KeyedQueues } from './keyed-queues.ts';
import { waitForQuota } from './quota-wait.ts';

export interface Recompression {
  /** A batch whose records have been validated. */
  readonly records: Chunks;
  readonly from: Codec;
  readonly to: Codec;
  /** Undefined stands for the codec's default. */
  readonly level: number | undefined;
  /** The size of the records after decompression. */
  readonly payloadBytes: number;
}

interface RecompressorDeps {
  readonly world: Pick<World, 'clock' | 'timers' | 'threadPool'>;
  readonly quotas: ClientQuotas;
  readonly replicas: Pick<Replicas, 'deadlines'>;
}

type RecompressionSteps<Result> = Steps<Result, Promise<void>>;

/** The largest size and level at which each codec needs at most about 5 ms, whatever the content. */
const cheapLimits: Record<Codec, { readonly bytes: number; readonly level: number }> = {
  none: { bytes: 256 * 1024, level: Infinity },
  gzip: { bytes: 16 * 1024, level: 6 },
  snappy: { bytes: 256 * 1024, level: Infinity },
  lz4: { bytes: 256 * 1024, level: Infinity },
  zstd: { bytes: 256 * 1024, level: 3 },
};
/** Disk operations need the other threads of the pool. */
const maxThreads = 2;

/** Returns the codec to which the topic converts the batch, or undefined if the batch is stored as it is. */
export function targetCodecOf(header: BatchHeader, { compressionType }: LogConfig): Codec | undefined {
  if (compressionType === 'producer' || isGapBatch(header)) return undefined;
  const codec = compressionType === 'uncompressed' ? 'none' : compressionType;
  return codec === header.codec ? undefined : codec;
}

export class Recompressor {
  readonly #deps: RecompressorDeps;
  readonly #scheduler: Scheduler;
  readonly #threads = new Semaphore(maxThreads);
  /** Each principal uses one thread at a time, so its slow batches do not delay those of other principals. */
  readonly #principals = new KeyedQueues();
  /** The batches that wait for each quota. Only the first checks it, so that they do not all retry at once. */
  readonly #throttled = new KeyedQueues();

  constructor(deps: RecompressorDeps) {
    this.#deps = deps;
    this.#scheduler = Scheduler.of(deps.world);
  }

  /** Returns undefined if the connection closes while the batch waits. */
  *recompress(batch: Recompression, context: RequestContext): RecompressionSteps<RecompressedRecords | undefined> {
    const payload = isCheap(batch) ? compressAtOnce(batch) : yield* this.#afterWaiting(batch, context);
    return payload && { codec: batch.to, payload };
  }

  /** The quota is checked when the batch's turn has come, because the batches before it may have used it up. */
  *#afterWaiting(batch: Recompression, context: RequestContext): RecompressionSteps<Buffer | undefined> {
    const result = yield* this.#withThread(this.#unlessThrottled(batch, context), context);
    if (result !== 'throttled') return result;
    // The writes of other clients must not wait for the memory of a throttled request.
    context.releaseWrite();
    const quotaId = this.#deps.quotas.idOf('request_percentage', context);
    return yield* this.#throttled.run(quotaId, this.#afterQuota(batch, context), context);
  }

  *#unlessThrottled(batch: Recompression, context: RequestContext): RecompressionSteps<Buffer | 'throttled'> {
    return this.#deps.quotas.taskDelayMs(context) > 0 ? 'throttled' : yield* this.#inThreadPool(batch, context);
  }

  *#afterQuota(batch: Recompression, context: RequestContext): RecompressionSteps<Buffer | undefined> {
    const { quotas, replicas } = this.#deps;
    if (!(yield* waitForQuota(replicas.deadlines, context, () => quotas.taskDelayMs(context)))) return undefined;
    context.chargeWrite();
    return yield* this.#withThread(this.#inThreadPool(batch, context), context);
  }

  /** Runs the steps when the principal's earlier batches are done and a thread is free. */
  #withThread<Result>(
    steps: RecompressionSteps<Result>,
    context: RequestContext,
  ): RecompressionSteps<Result | undefined> {
    const withThread = this.#threads.runSteps(steps, (cancel) => context.onClose(cancel));
    return this.#principals.run(context.principal, withThread, context);
  }

  *#inThreadPool(batch: Recompression, context: RequestContext): RecompressionSteps<Buffer> {
    const { world, quotas } = this.#deps;
    const { to, level } = batch;
    // Decompression, and a codec without its native library, still use the event loop.
    if (this.#scheduler.mustYield) yield this.#scheduler.yield();
    const payload = yield* payloadOf(batch);
    const startedAt = world.clock.monotonic();
    const compressing = world.threadPool?.run(() => compress(to, payload, level)) ?? compressAsync(to, payload, level);
    const compressed = yield* resultOf(compressing);
    context.throttle(quotas.recordTaskTime(context, world.clock.monotonic() - startedAt));
    return compressed;
  }
}

function isCheap({ records, to, level = 0, payloadBytes }: Recompression): boolean {
  const limit = cheapLimits[to];
  return level <= limit.level && Math.max(payloadBytes, records.byteLength - batchHeaderLength) <= limit.bytes;
}

/** It does not yield, so that no waiting request holds decompressed records. */
function compressAtOnce(batch: Recompression): Buffer {
  return compress(batch.to, runSteps(payloadOf(batch)), batch.level);
}

/** Returns the records as bytes, because as objects they could take a hundred times as much memory. */
function payloadOf({ records, from, payloadBytes }: Recompression): Steps<Buffer> {
  return decompressInSteps(from, records.slice(batchHeaderLength), payloadBytes);
}

/** Waits for the promise. A rejection is thrown inside the steps, so that they release their semaphores. */
function* resultOf<T>(promise: Promise<T>): RecompressionSteps<T> {
  let outcome: PromiseSettledResult<T> | undefined;
  yield Promise.allSettled([promise]).then(([settled]) => void (outcome = settled));
  const settled = must(outcome);
  if (settled.status === 'rejected') throw settled.reason;
  return settled.value;
}
