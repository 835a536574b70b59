/**
 * The way of records from `send` into the batches of a topic's partitions. Mostly that is one step. Where something has
 * to be waited for (the topic's partitions, a serde that looks up a schema, memory), all later records of the topic
 * wait behind, so that their order is kept.
 */
import { must, type Millis, type World } from '@tidelog/core';
import type { Codec } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import type { Topic } from '../cluster/core/cluster-image.ts';
import { within } from '../cluster/retry-deadline.ts';
import { KafkaError } from '../kafka-error.ts';
import type { Accumulator } from './core/accumulator.ts';
import type { Bytes, Receipt, RecordParts } from './core/batch.ts';
import { choosePartition } from './core/choose-partition.ts';
import { PartitionQueue } from './core/partition-queue.ts';
import { StickyPartition } from './core/sticky-partition.ts';
import type { Partitioner } from './options.ts';

type Later = Promise<Bytes>;

/** An object in a list takes about so much memory besides its key and value. */
const recordOverhead = 100;

/** A record whose key and value may not be bytes yet. */
export interface Accepted {
  readonly key: Bytes | Later;
  readonly value: Bytes | Later;
  readonly headers: RecordParts['headers'];
  readonly timestamp: number;
  readonly partition: number | undefined;
}

/** Learns where the record went, too. */
export interface PlacedReceipt extends Receipt {
  onPlaced(partition: number, timestamp: number): void;
}

export interface TopicLaneOptions {
  readonly cluster: Cluster;
  readonly accumulator: Accumulator;
  readonly partitioner: Partitioner | undefined;
  readonly batchBytes: number;
  readonly maxRecordBytes: number;
  readonly deliveryTimeoutMs: Millis;
  /** Resolves when there is memory again. */
  readonly room: () => Promise<void>;
  /** Something is in a batch that was not there before, or waits no more. */
  readonly onChange: () => void;
  /** A record that nobody holds a receipt for was rejected before it came into a batch. */
  readonly onLost: (error: Error) => void;
}

interface Waiting {
  readonly record: Accepted;
  readonly receipt: PlacedReceipt | undefined;
  readonly size: number;
  readonly acceptedAt: Millis;
  /** The producer's when the record was accepted. */
  readonly codec: Codec;
  /** Only where a flush waits for this record. */
  passed?: PromiseWithResolvers<void>;
}

export class TopicLane {
  readonly #name: string;
  readonly #options: TopicLaneOptions;
  readonly #world: World;
  readonly #sticky: StickyPartition;
  /** Kept as long as the producer: the sequence numbers in them must go on where they were. */
  readonly #queues: PartitionQueue[] = [];
  #topic: Topic | undefined;
  #available: readonly number[] = [];
  #waiting: Waiting[] = [];
  #last: Waiting | undefined;
  #working: Promise<void> | undefined;
  readonly #now = (): Millis => this.#world.clock.monotonic();

  constructor(name: string, options: TopicLaneOptions) {
    this.#name = name;
    this.#options = options;
    this.#world = options.cluster.world;
    this.#sticky = new StickyPartition(options.batchBytes, () => this.#world.random.next());
    this.refresh();
  }

  /** Resolves when nothing waits on the way into a batch; undefined when nothing does. */
  get working(): Promise<void> | undefined {
    return this.#working;
  }

  /** Resolves when all that waits now is in a batch or has failed; undefined when nothing waits. */
  passed(): Promise<void> | undefined {
    return this.#last === undefined ? undefined : (this.#last.passed ??= Promise.withResolvers()).promise;
  }

  /** Looks again at what is known of the topic. */
  refresh(): void {
    const topic = this.#options.cluster.metadata.topic(this.#name);
    // One that was deleted may come back; until then its records wait like others without a leader.
    if (topic === undefined || topic === this.#topic) return;
    this.#topic = topic;
    const led = topic.partitions.filter(({ leaderId }) => leaderId >= 0);
    this.#available = (led.length > 0 ? led : topic.partitions).map(({ partition }) => partition);
  }

  /** Throws what is wrong with the record itself, where that is known at once. */
  accept(record: Accepted, receipt: PlacedReceipt | undefined): void {
    const { key, value } = record;
    const isKnown = this.#topic !== undefined && !this.#isBeyond(record);
    const isReady = this.#working === undefined && isKnown && !this.#options.accumulator.isFull;
    if (isReady && !(key instanceof Promise) && !(value instanceof Promise)) {
      this.#append({ ...record, key, value }, record.partition, receipt);
      return;
    }
    // A serde that rejects is heard when it is its record's turn; until then nobody listens.
    for (const part of [key, value]) if (part instanceof Promise) part.catch(() => undefined);
    const size = recordOverhead + sizeOf(key) + sizeOf(value);
    this.#options.accumulator.waitingBytes += size;
    this.#last = {
      record: copyOf(record),
      receipt,
      size,
      acceptedAt: this.#now(),
      codec: this.#options.accumulator.codec,
    };
    this.#waiting.push(this.#last);
    this.#working ??= this.#work();
  }

  /** The record names a partition that the topic did not have when it was last asked for. */
  #isBeyond({ partition }: Accepted): boolean {
    return partition !== undefined && partition >= (this.#topic?.partitions.length ?? Infinity);
  }

  async #work(): Promise<void> {
    while (this.#waiting.length > 0) {
      const round = this.#waiting;
      this.#waiting = [];
      // Without an answer what is known decides.
      if (round.some(({ record }) => this.#isBeyond(record))) {
        await this.#options.cluster.metadata.refresh([this.#name]).catch(() => undefined);
      }
      for (const [index, next] of round.entries()) {
        try {
          await this.#forward(next);
        } catch (error) {
          const failure = error instanceof Error ? error : new Error(String(error));
          this.#fail([next], failure);
          if (this.#topic !== undefined) continue;
          // Without a topic they have all waited in vain, and need not do so one after the other.
          this.#fail([...round.slice(index + 1), ...this.#waiting.splice(0)], failure);
          break;
        }
      }
    }
    // Not a moment later: whoever hears of the last record's end may have the next one already, which would wait here.
    this.#working = undefined;
  }

  async #forward(waiting: Waiting): Promise<void> {
    const { record, receipt } = waiting;
    const { cluster, accumulator } = this.#options;
    if (this.#topic === undefined) {
      await cluster.topicMetadata(this.#name, { create: true });
      this.refresh();
    }
    const key = record.key instanceof Promise ? await record.key : record.key;
    const value = record.value instanceof Promise ? await record.value : record.value;
    if (accumulator.isCrowded) await this.#untilRoomFor(waiting);
    this.#append({ ...record, key, value }, record.partition, receipt, waiting.codec);
    this.#pass(waiting);
  }

  /** The time counts from when the record was accepted: else each bufferful before it would add its own. */
  async #untilRoomFor({ acceptedAt }: Waiting): Promise<void> {
    const { room, deliveryTimeoutMs } = this.#options;
    const leftMs = acceptedAt + deliveryTimeoutMs - this.#now();
    const hasRoom = leftMs > 0 && (await within(this.#world, leftMs, room()).catch(() => false)) !== false;
    if (hasRoom) return;
    const text = `A record for ${this.#name} got no memory within ${deliveryTimeoutMs} ms and was not written`;
    throw new KafkaError('TIMED_OUT', `${text}: those before it, which fill maxBufferedBytes, leave too slowly`);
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

  #append(record: RecordParts, partition: number | undefined, receipt: PlacedReceipt | undefined, codec?: Codec): void {
    const { accumulator, onChange, maxRecordBytes } = this.#options;
    const size = sizeOf(record.key) + sizeOf(record.value);
    if (size > maxRecordBytes) {
      const text = `A record of ${size} bytes for ${this.#name}, where maxRequestBytes is ${maxRecordBytes}`;
      throw new KafkaError('MESSAGE_TOO_LARGE', `${text}. Raise it, and max.message.bytes of the topic`);
    }
    const number = this.#place(record, partition, size);
    const queue = (this.#queues[number] ??= new PartitionQueue(this.#name, number));
    receipt?.onPlaced(number, record.timestamp);
    accumulator.append(queue, record, this.#now, receipt, codec);
    onChange();
  }

  #place({ key, value }: RecordParts, partition: number | undefined, size: number): number {
    const { partitioner } = this.#options;
    const { length } = must(this.#topic).partitions;
    if (partition === undefined && partitioner === undefined) {
      return key === null ? this.#sticky.next(this.#available, size) : choosePartition(key, length);
    }
    const ask = (): number | undefined =>
      partitioner?.({ topic: this.#name, partitionCount: length, key: toBuffer(key), value: toBuffer(value) });
    const number = partition ?? ask() ?? -1;
    if (Number.isInteger(number) && number >= 0 && number < length) return number;
    const text = `Topic ${this.#name} has the partitions 0 to ${length - 1}, not ${number}`;
    throw new KafkaError('INVALID_ARGUMENT', text);
  }
}

/** A batch copies what it takes. A record that waits is copied too: its caller may use the buffers again. */
function copyOf(record: Accepted): Accepted {
  const own = <Part>(part: Part): Part | Buffer => (part instanceof Uint8Array ? Buffer.from(part) : part);
  const headers = record.headers.map(([name, value]) => [own(name), own(value)] as const);
  return { ...record, key: own(record.key), value: own(record.value), headers };
}

/** What is not here yet counts as nothing. */
function sizeOf(bytes: Bytes | Later): number {
  return bytes === null || bytes instanceof Promise ? 0 : bytes.length;
}

function toBuffer(bytes: Bytes): Buffer | null {
  if (bytes === null || Buffer.isBuffer(bytes)) return bytes;
  return typeof bytes === 'string' ? Buffer.from(bytes) : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
