/**
 * Moves a topic's records from `send` into partition batches, usually synchronously. If a record must wait for
 * metadata, an asynchronous serializer or buffer space, later records of the topic queue after it to preserve order.
 */
import { AsyncResource } from 'node:async_hooks';
import { must, toError, type Millis, type World } from '@tidelog/base';
import type { Codec } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import type { Topic } from '../cluster/core/cluster-image.ts';
import { within } from '../cluster/retry-deadline.ts';
import { KafkaError } from '../kafka-error.ts';
import { blockedText } from '../problem-list.ts';
import type { Accumulator } from './core/accumulator.ts';
import type { Bytes, Receipt, RecordParts } from './core/batch.ts';
import { PartitionQueue } from './core/partition-queue.ts';
import { choosePartition, StickyPartition } from './core/partitioning.ts';
import type { Partitioner } from './options.ts';

type Later = Promise<Bytes>;

/** The approximate memory that a waiting record uses in addition to its key and value, in bytes. */
const recordOverhead = 100;

/**
 * A record that the producer has accepted but not yet appended to a batch. Its key and value may still be serializing.
 */
export interface Accepted {
  readonly key: Bytes | Later;
  readonly value: Bytes | Later;
  readonly headers: RecordParts['headers'];
  readonly timestamp: number;
  readonly partition: number | undefined;
  readonly atomic?: RecordParts['atomic'];
}

/** A receipt that is also notified of the record's partition and timestamp. */
export interface RecordReceipt extends Receipt {
  onPartitioned(partition: number, timestamp: number): void;
}

export interface TopicAppenderOptions {
  readonly cluster: Cluster;
  readonly accumulator: Accumulator;
  readonly partitioner: Partitioner | undefined;
  readonly allowAutoTopicCreation: boolean;
  readonly baseBatchBytes: number;
  readonly maxRecordBytes: number;
  readonly deliveryTimeoutMs: Millis;
  /** Aborts when the producer has closed. */
  readonly signal: AbortSignal;
  /** Resolves when buffer space is available. */
  readonly waitForSpace: () => Promise<void>;
  /** Called after a record is appended to a batch or fails. */
  readonly onChange: () => void;
  /** Called when the topic's metadata cannot be fetched. */
  readonly onLookupFailed: (error: Error, startedAt: Millis) => void;
  /**
   * Called when a record from `enqueue` fails before it reaches a batch. Such a record has no promise that could report
   * the failure.
   */
  readonly onLost: (error: Error) => void;
}

interface Waiting {
  readonly record: Accepted;
  readonly receipt: RecordReceipt | undefined;
  readonly size: number;
  readonly acceptedAt: Millis;
  /** The producer's codec at the time the record was accepted. */
  readonly codec: Codec;
  /** The async context of the call that sent the record, if a custom partitioner must run in it. */
  readonly context: AsyncResource | undefined;
  /** Resolves when the record leaves this queue. Set only if a flush is waiting for it. */
  passed?: PromiseWithResolvers<void>;
}

export class TopicAppender {
  readonly #name: string;
  readonly #options: TopicAppenderOptions;
  readonly #world: World;
  readonly #sticky: StickyPartition;
  /** The queues by partition. They are kept even if empty, because they hold the sequence numbers. */
  readonly #queues: PartitionQueue[] = [];
  #topic: Topic | undefined;
  #available: readonly number[] = [];
  #waiting: Waiting[] = [];
  #last: Waiting | undefined;
  #working: Promise<void> | undefined;
  /** When the first waiting record began to wait for metadata or its serializer. */
  #preparingSince: Millis = Infinity;
  readonly #now = (): Millis => this.#world.clock.monotonic();

  constructor(name: string, options: TopicAppenderOptions) {
    this.#name = name;
    this.#options = options;
    this.#world = options.cluster.world;
    this.#sticky = new StickyPartition(options.baseBatchBytes, () => this.#world.random.next());
    this.refresh();
  }

  /** Resolves when no record is waiting to enter a batch. Undefined if none is waiting now. */
  get working(): Promise<void> | undefined {
    return this.#working;
  }

  /**
   * Resolves when all records that are waiting now have been appended to a batch or have failed. Returns undefined if
   * none is waiting.
   */
  passed(): Promise<void> | undefined {
    return this.#last === undefined ? undefined : (this.#last.passed ??= Promise.withResolvers()).promise;
  }

  /** Describes a record that has waited since `time` for metadata or its serializer. */
  problemSince(time: Millis): string | undefined {
    if (this.#preparingSince > time) return undefined;
    const reason =
      this.#topic === undefined ? "no broker has returned the topic's metadata" : 'a serializer is pending';
    return blockedText(`Sending to ${this.#name}`, reason);
  }

  /** Reloads the topic's partitions from the metadata cache. */
  refresh(): void {
    const topic = this.#options.cluster.metadata.topic(this.#name);
    // If the topic was deleted, keep its partition queues, because the topic may be recreated. Until then, its
    // partitions count as having no leader.
    if (topic === undefined || topic === this.#topic) return;
    const update = { partitionCount: topic.partitions.length, isRecreated: topic.topicId !== this.#topic?.topicId };
    // The array is sparse, and `forEach` skips its holes.
    this.#queues.forEach((queue) => queue.onTopicUpdated(update));
    this.#topic = topic;
    const led = topic.partitions.filter(({ leaderId }) => leaderId >= 0);
    this.#available = (led.length > 0 ? led : topic.partitions).map(({ partition }) => partition);
  }

  /**
   * Accepts a record. If the record does not have to wait, it is appended immediately, and this method throws if it is
   * invalid.
   */
  accept(record: Accepted, receipt: RecordReceipt | undefined): void {
    const { key, value } = record;
    const isKnown = this.#topic !== undefined && !this.#isBeyond(record);
    const isReady = this.#working === undefined && isKnown && !this.#options.accumulator.isFull;
    if (isReady && !(key instanceof Promise) && !(value instanceof Promise)) {
      this.#append({ ...record, key, value }, record.partition, receipt);
      return;
    }
    const size = recordOverhead + sizeOf(key) + sizeOf(value);
    this.#options.accumulator.waitingBytes += size;
    this.#last = {
      record: copyOf(record),
      receipt,
      size,
      acceptedAt: this.#now(),
      codec: this.#options.accumulator.codec,
      context: this.#options.partitioner && new AsyncResource('tidelog.record'),
    };
    this.#waiting.push(this.#last);
    this.#working ??= this.#work();
  }

  /** Returns true if the record specifies a partition that the cached metadata does not contain. */
  #isBeyond({ partition }: Accepted): boolean {
    return partition !== undefined && partition >= (this.#topic?.partitions.length ?? Infinity);
  }

  async #work(): Promise<void> {
    while (this.#waiting.length > 0) {
      const round = this.#waiting;
      this.#waiting = [];
      // If a record names a partition that is not in the cached metadata, refresh the metadata. If the refresh fails,
      // validate the record against the cached metadata.
      if (round.some(({ record }) => this.#isBeyond(record))) {
        await this.#options.cluster.metadata.refresh([this.#name]).catch(() => undefined);
      }
      for (const [index, next] of round.entries()) {
        try {
          await this.#forward(next);
        } catch (error) {
          this.#preparingSince = Infinity;
          const failure = toError(error);
          this.#fail([next], failure);
          if (this.#topic !== undefined) continue;
          this.#options.onLookupFailed(failure, next.acceptedAt);
          // The topic lookup failed. Fail all waiting records now instead of repeating the lookup for each.
          this.#fail([...round.slice(index + 1), ...this.#waiting.splice(0)], failure);
          break;
        }
      }
    }
    // Clear `#working` synchronously. Code that awaits the last record may send another one, which would otherwise be
    // queued with no loop running to append it.
    this.#working = undefined;
  }

  async #forward(waiting: Waiting): Promise<void> {
    const { record, receipt } = waiting;
    const { cluster, accumulator, signal } = this.#options;
    this.#preparingSince = this.#now();
    if (this.#topic === undefined) {
      await cluster.topicMetadata(this.#name, { create: this.#options.allowAutoTopicCreation, signal });
      this.refresh();
    }
    const key = record.key instanceof Promise ? await record.key : record.key;
    const value = record.value instanceof Promise ? await record.value : record.value;
    this.#preparingSince = Infinity;
    if (accumulator.isFullOfBatches) await this.#untilSpaceFor(waiting);
    const append = (): void => this.#append({ ...record, key, value }, record.partition, receipt, waiting.codec);
    if (waiting.context === undefined) append();
    else waiting.context.runInAsyncScope(append);
    this.#pass(waiting);
  }

  /**
   * Waits for buffer space. The timeout is measured from when the record was accepted, so that time spent behind
   * earlier records in the queue counts toward it.
   */
  async #untilSpaceFor({ acceptedAt }: Waiting): Promise<void> {
    const { waitForSpace, deliveryTimeoutMs } = this.#options;
    const leftMs = acceptedAt + deliveryTimeoutMs - this.#now();
    const hasSpace = leftMs > 0 && (await within(this.#world, leftMs, waitForSpace()).catch(() => false)) !== false;
    if (hasSpace) return;
    const text = `No buffer space for a record to ${this.#name} within ${deliveryTimeoutMs} ms; it was not sent`;
    throw new KafkaError(
      'TIMED_OUT',
      `${text}. Undelivered records already use all of maxBufferedBytes: check the brokers or lower the send rate`,
    );
  }

  #pass(waiting: Waiting): void {
    this.#options.accumulator.waitingBytes -= waiting.size;
    if (this.#last === waiting) this.#last = undefined;
    waiting.passed?.resolve();
  }

  #fail(waiting: readonly Waiting[], error: Error): void {
    const { onLost, onChange } = this.#options;
    for (const one of waiting) {
      this.#pass(one);
      if (one.receipt === undefined) onLost(error);
      else one.receipt.onFailed(error);
    }
    onChange();
  }

  #append(record: RecordParts, partition: number | undefined, receipt: RecordReceipt | undefined, codec?: Codec): void {
    const { accumulator, onChange, maxRecordBytes } = this.#options;
    const size = sizeOf(record.key) + sizeOf(record.value);
    if (size > maxRecordBytes) {
      const text = `A record of ${size} bytes for ${this.#name} exceeds maxRequestBytes (${maxRecordBytes})`;
      throw new KafkaError(
        'MESSAGE_TOO_LARGE',
        `${text}. Raise maxRequestBytes together with the topic's max.message.bytes`,
      );
    }
    const number = this.#partitionFor(record, partition, size);
    const queue = (this.#queues[number] ??= new PartitionQueue(this.#name, number));
    receipt?.onPartitioned(number, record.timestamp);
    accumulator.append(queue, record, this.#now, receipt, codec);
    onChange();
  }

  #partitionFor({ key, value }: RecordParts, partition: number | undefined, size: number): number {
    const { partitioner } = this.#options;
    const { length } = must(this.#topic).partitions;
    if (partition === undefined && partitioner === undefined) {
      return key === null ? this.#sticky.next(this.#available, size) : choosePartition(key, length);
    }
    const callPartitioner = (): number | undefined =>
      partitioner?.({ topic: this.#name, partitionCount: length, key: toBuffer(key), value: toBuffer(value) });
    const number = partition ?? callPartitioner() ?? -1;
    if (Number.isInteger(number) && number >= 0 && number < length) return number;
    const text = `Invalid partition ${number}: topic ${this.#name} has partitions 0 to ${length - 1}`;
    throw new KafkaError('INVALID_ARGUMENT', text);
  }
}

/** Copies a waiting record's buffers, because the caller may reuse them after `send` returns. */
function copyOf(record: Accepted): Accepted {
  const own = <Part>(part: Part): Part | Buffer => (part instanceof Uint8Array ? Buffer.from(part) : part);
  const headers = record.headers.map(([name, value]) => [own(name), own(value)] as const);
  return { ...record, key: own(record.key), value: own(record.value), headers };
}

/** Returns the length of a key or value, or 0 if it is null or still serializing. */
function sizeOf(bytes: Bytes | Later): number {
  return bytes === null || bytes instanceof Promise ? 0 : bytes.length;
}

function toBuffer(bytes: Bytes): Buffer | null {
  if (bytes === null || Buffer.isBuffer(bytes)) return bytes;
  return typeof bytes === 'string' ? Buffer.from(bytes) : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
