/**
 * The fetching part of a ShareFetch, like Kafka's DelayedShareFetch. It acquires records from its share-partitions and
 * is parked on them until it has some, one of them fails, the max wait time expires or the session's next request
 * arrives.
 */
import type { Deadline, Deadlines, Millis } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import { lengthOf } from './core/range-list.ts';
import { appendAcquired, type AcquiredRecords } from './core/share-partition-core.ts';
import type { ShareBatch } from './share-log.ts';
import type { FetchStepResult } from './share-partition-reader.ts';
import type { SharePartition } from './share-partition.ts';

/** A share-partition of the fetch, and what the fetch has obtained from it. */
export interface FetchedPartition {
  readonly source: SharePartition;
  readonly acquired: AcquiredRecords[];
  readonly batches: ShareBatch[];
  error: ErrorCode;
}

export interface DelayedShareFetchOptions {
  readonly deadlines: Deadlines;
  readonly memberId: string;
  /** In the order in which they are served. */
  readonly partitions: readonly FetchedPartition[];
  readonly maxRecords: number;
  readonly isRecordLimit: boolean;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly maxWaitMs: Millis;
  readonly context: RequestContext;
}

/** Limits the work of one attempt if the deliverable records are scattered or many records must be skipped. */
const maxReadsPerAttempt = 64;
/** After a read in which all records were invisible, the next read is larger by this factor. */
const skipGrowth = 8;

export class DelayedShareFetch {
  readonly #options: DelayedShareFetchOptions;
  readonly #done = Promise.withResolvers<void>();
  readonly #isAbortedNow = (): boolean => this.#isAborted;
  #deadline: Deadline | undefined;
  #isRunning = false;
  #isWoken = false;
  #isFinal: boolean;
  #isAborted = false;
  #isFinished = false;
  #records = 0;
  #bytes = 0;
  #readsLeft = 0;
  #isExclusive = false;

  constructor(options: DelayedShareFetchOptions) {
    this.#options = options;
    this.#isFinal = options.maxWaitMs <= 0;
  }

  /** Resolves when the results are in `partitions`. */
  start(): Promise<void> {
    const { partitions, deadlines, maxWaitMs } = this.#options;
    for (const { source } of partitions) source.park(this);
    this.wake();
    if (!this.#isFinished && !this.#isFinal) this.#deadline = deadlines.after(maxWaitMs, () => this.#complete());
    return this.#done.promise;
  }

  wake(): void {
    this.#isWoken = true;
    if (this.#isRunning || this.#isFinished) return;
    this.#run().catch((error: unknown) => this.#finish(() => this.#done.reject(error)));
  }

  /** Completes the fetch with the records that it has already acquired. A read that is in flight acquires none. */
  abort(): void {
    this.#isAborted = true;
    this.#complete();
  }

  /** Completes the fetch with the records that are available, without waiting for more. */
  #complete(): void {
    this.#isFinal = true;
    this.wake();
  }

  /** Runs synchronously unless it reads from disk, indexes a large batch or skips records. */
  async #run(): Promise<void> {
    const { partitions, maxBytes, context } = this.#options;
    this.#isRunning = true;
    while (this.#isWoken && this.#records === 0) {
      this.#isWoken = false;
      const ready = this.#readyPartitions();
      const granted = ready.length === 0 ? 0 : context.reserveResponse(maxBytes);
      this.#readsLeft = maxReadsPerAttempt + ready.length;
      for (const [index, partition] of ready.entries()) {
        // Each partition gets an equal share of the remaining bytes. The first batch is exempt (KAFKA-19823).
        const byteLimit = this.#bytes + Math.ceil((granted - this.#bytes) / (ready.length - index));
        const steps = this.#fetchFrom(partition, { byteLimit, granted });
        for (let step = steps.next(); step.done !== true;) step = steps.next(await step.value);
      }
      if (this.#isFinal) break;
    }
    this.#isRunning = false;
    let hasFailed = false;
    for (const partition of partitions) {
      if (partition.error === ErrorCode.NONE && partition.acquired.length === 0)
        partition.error = partition.source.error;
      hasFailed ||= partition.error !== ErrorCode.NONE;
    }
    context.reserveResponse(this.#bytes);
    if (this.#records > 0 || hasFailed || this.#isFinal) this.#finish(() => this.#done.resolve());
  }

  #readyPartitions(): FetchedPartition[] {
    const { partitions, minBytes } = this.#options;
    const ready = partitions.filter(({ source }) => source.reader.nextOffset(0) !== undefined);
    if (this.#isFinal || minBytes <= 1) return ready;
    return ready.reduce((sum, { source }) => sum + source.reader.deliverableBytes(), 0) >= minBytes ? ready : [];
  }

  /** Acquires records from one partition, in as many reads as it takes. Yields what it must wait for. */
  *#fetchFrom(
    partition: FetchedPartition,
    { byteLimit, granted }: { readonly byteLimit: number; readonly granted: number },
  ): Generator<Promise<unknown>, void, unknown> {
    const { memberId, maxRecords, isRecordLimit, deadlines, context } = this.#options;
    const { reader } = partition.source;
    let growth = 1;
    // A response must not contain a batch twice, so each read continues after the previous one.
    const nextOffset = (): number | undefined => reader.nextOffset((partition.batches.at(-1)?.lastOffset ?? -1) + 1);
    while (!this.#isAborted && !this.#isExclusive && this.#records < maxRecords && this.#readsLeft > 0) {
      const offset = nextOffset();
      if (offset === undefined || (this.#records > 0 && this.#bytes >= byteLimit)) return;
      this.#readsLeft--;
      const step = reader.fetch({
        memberId,
        offset,
        growth,
        maxRecords: maxRecords - this.#records,
        isRecordLimit,
        hasOtherRecords: this.#records > 0,
        preferredBytes: byteLimit - this.#bytes,
        maxBytes: granted - this.#bytes,
        isAborted: this.#isAbortedNow,
        context,
      });
      const result = step instanceof Promise ? ((yield step) as FetchStepResult) : step;
      if (result.release !== undefined) context.onSent(result.release);
      this.#add(partition, result);
      if (result.isFull || result.error !== ErrorCode.NONE) return;
      if (result.acquired.length > 0) continue;
      if (this.#records > 0 || nextOffset() === undefined) return;
      growth *= skipGrowth;
      yield deadlines.wait(1);
    }
  }

  #add(partition: FetchedPartition, { acquired, batches, error, isExclusive }: FetchStepResult): void {
    for (const range of acquired) {
      appendAcquired(partition.acquired, range);
      this.#records += lengthOf(range);
    }
    for (const batch of batches) {
      partition.batches.push(batch);
      this.#bytes += batch.bytes.byteLength;
    }
    // The member must receive the records that it has acquired. Its next fetch reports the error.
    if (partition.acquired.length === 0) partition.error = error;
    this.#isExclusive = isExclusive;
  }

  #finish(settle: () => void): void {
    this.#isFinished = true;
    this.#options.deadlines.cancel(this.#deadline);
    for (const { source } of this.#options.partitions) source.unpark(this);
    settle();
  }
}
