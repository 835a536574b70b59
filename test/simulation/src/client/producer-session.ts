/**
 * The life of one producer with random options: bursts of records while batches fail, a proof that it has recovered,
 * and `close`. Checks each outcome that the producer reports.
 */
import { bytes, hasCode, murmur2, topic as typedTopic, type Producer, type ProducerOptions } from '@tidelog/client';
import { errorMessage, must, type Millis, type SeededRandom } from '@tidelog/base';
import { oneOf } from '../random-choice.ts';
import { clientTimeouts, type Application } from '../workload/application.ts';
import {
  narrowTopic,
  narrowTopicBytes,
  partitionCounts,
  wideTopic,
  type ClientRecord,
  type ClientTopics,
} from './client-topics.ts';

export interface ProducerSessionOptions {
  readonly application: Application;
  readonly topics: ClientTopics;
  readonly name: string;
  readonly idempotent: boolean;
}

/** The client compresses a batch above 16 KiB on the thread pool, which does not follow virtual time. */
const maxCompressedBatchBytes = 16_000;
/** Most batches of this size fit into the narrow topic, and some do not. */
const borderlineBatchBytes = narrowTopicBytes + 250;

export class ProducerSession {
  readonly #options: ProducerSessionOptions;
  readonly #application: Application;
  readonly #settings: ReturnType<typeof pickSettings>;
  readonly #producer: Producer;
  /** The records whose `send` has not settled. */
  readonly #pending = new Set<ClientRecord>();
  /** The records from `enqueue` since the last flush. */
  readonly #enqueued: ClientRecord[] = [];
  #created = 0;

  constructor(options: ProducerSessionOptions) {
    const { application, idempotent } = options;
    this.#options = options;
    this.#application = application;
    this.#settings = pickSettings(application.random);
    // The oracle accepts a failed record only after its delivery timeout.
    this.#producer = application.kafka.producer({ ...this.#settings, idempotent, closeTimeoutMs: Infinity });
  }

  get maxInFlight(): number {
    return this.#settings.maxInFlight;
  }

  describe(): string {
    return `${this.#options.name} ${JSON.stringify(this.#settings)}: ${this.#pending.size} pending`;
  }

  /** Sends enough records to fill the window, usually without waiting for their outcome. */
  async sendBurst(): Promise<void> {
    const { random } = this.#application;
    const { topic, maxBytes } = this.#pickBurst();
    const enqueues = random.next() < 0.15;
    const count = 1 + random.below(24);
    for (let i = 0; i < count; i++) {
      if (enqueues) await this.#producer.ready();
      const record = this.#createRecord(topic, random.below(maxBytes));
      if (enqueues) this.#enqueue(record);
      else void this.#send(record);
      if (random.next() < 0.15) await this.#application.sleep(3 * random.next());
    }
    if (enqueues || random.next() < 0.25) await this.#checkFlush(() => this.#producer.flush());
  }

  /** Resolves once every partition has acknowledged a new record. Timeouts alone could hide a stuck partition. */
  async reachEveryPartition(): Promise<void> {
    const reach = async (topic: string, partition: number): Promise<void> => {
      while (!(await this.#send(this.#createRecord(topic, 0, partition)))) await this.#application.sleep(100);
    };
    const partitions = this.#options.topics.partitions.values();
    await Promise.all(partitions.map(({ history }) => reach(history.topic, history.partition)));
  }

  async close(): Promise<void> {
    await this.#checkFlush(() => this.#producer.close());
  }

  /** Prefers the records that make the producer change its batch size while batches are in flight. */
  #pickBurst(): { readonly topic: string; readonly maxBytes: number } {
    const { random } = this.#application;
    const { batchBytes } = this.#settings;
    if (batchBytes === borderlineBatchBytes) return { topic: narrowTopic, maxBytes: 0.6 * narrowTopicBytes };
    // By default, the batch size adapts to the link, but only above 64 KiB.
    if (batchBytes === undefined && random.next() < 0.7) return { topic: wideTopic, maxBytes: 30_000 };
    const maxBytes = oneOf(random, [60, 60, 900, 900, 1.2 * narrowTopicBytes]);
    return { topic: oneOf(random, [narrowTopic, wideTopic]), maxBytes };
  }

  #createRecord(topic: string, paddingBytes: number, chosenPartition?: number): ClientRecord {
    const { name: producer, topics, idempotent } = this.#options;
    const { random, kafka } = this.#application;
    const index = this.#created++;
    const name = `${producer}.${index}`;
    const key = chosenPartition === undefined && random.next() < 0.6 ? `kéy-${random.below(5)}` : null;
    const hash = key === null ? random.below(1000) : murmur2(Buffer.from(key)) & 0x7fff_ffff;
    // Random padding keeps a compressed batch large enough to be split.
    const padding = this.#settings.compression === 'none' ? '' : random.bytes(paddingBytes >> 1).toString('base64');
    const record: ClientRecord = {
      name,
      topic,
      partition: chosenPartition ?? hash % must(partitionCounts[topic]),
      key,
      value: `${name} ${padding.padEnd(paddingBytes, '.')}`,
      headers: random.next() < 0.3 ? { name, empty: '' } : {},
      timestamp: Math.floor(kafka.cluster.world.clock.wall()) - random.below(200),
    };
    topics.get(record).onSent(record, { producer, index, idempotent });
    return record;
  }

  #enqueue(record: ClientRecord): void {
    this.#producer.enqueue(record.topic, record);
    this.#enqueued.push(record);
  }

  /** Returns true if the record is acknowledged. */
  async #send(record: ClientRecord): Promise<boolean> {
    const { now: sentAt, random } = this.#application;
    const value = Buffer.from(record.value);
    const topic = random.next() < 0.03 ? this.#withSlowSerializer(record.topic) : record.topic;
    const partition = record.key === null ? record.partition : undefined;
    const sending = this.#producer.send(topic, { ...record, value, partition });
    // The caller may reuse its buffer as soon as `send` returns.
    value.fill(0);
    this.#pending.add(record);
    const metadata = await sending.catch((error: unknown) => this.#onFailed(record, error, sentAt));
    this.#pending.delete(record);
    this.#checkDeadline(record, sentAt);
    if (metadata === undefined) return false;
    if (metadata.partition !== record.partition || metadata.timestamp !== record.timestamp) {
      this.#application.fail('record changed', `${record.name} was acknowledged with ${JSON.stringify(metadata)}`);
    }
    this.#options.topics.get(record).history.onAcknowledged(record.name, metadata.offset);
    return true;
  }

  #withSlowSerializer(topic: string) {
    const serialize = async (value: Buffer): Promise<Buffer> => {
      const copy = Buffer.from(value);
      await this.#application.sleep(5);
      return copy;
    };
    return typedTopic(topic, { value: { ...bytes, serialize } });
  }

  #onFailed(record: ClientRecord, error: unknown, sentAt: Millis): undefined {
    const elapsedMs = this.#application.now - sentAt;
    // A record shares the deadline of its batch, which can be slightly older.
    if (hasCode(error, 'TIMED_OUT') && elapsedMs > 0.8 * this.#settings.deliveryTimeoutMs) return;
    if (!hasCode(error, 'MESSAGE_TOO_LARGE') || !mayBeTooLarge(record)) {
      const detail = `${record.name} failed after ${Math.round(elapsedMs)} ms: ${errorMessage(error)}`;
      this.#application.fail('unexpected client error', detail);
    }
    this.#options.topics.get(record).onRejected(record);
  }

  /** A record may wait for buffer space, for its batch's deadline, and for a last connection and request. */
  #checkDeadline({ name }: ClientRecord, sentAt: Millis): void {
    const elapsedMs = Math.round(this.#application.now - sentAt);
    if (elapsedMs <= 2 * this.#settings.deliveryTimeoutMs + clientTimeouts.timeoutMs) return;
    this.#application.fail('delivery timeout exceeded', `${name} was settled after ${elapsedMs} ms`);
  }

  async #checkFlush(flush: () => Promise<void>): Promise<void> {
    const enqueued = this.#enqueued.splice(0);
    try {
      await flush();
      for (const record of enqueued) this.#options.topics.get(record).onFlushed(record);
    } catch (error) {
      const isTooLarge = hasCode(error, 'MESSAGE_TOO_LARGE') && enqueued.some(mayBeTooLarge);
      if (enqueued.length === 0 || !(isTooLarge || hasCode(error, 'TIMED_OUT'))) throw error;
    }
    // Let the callbacks of the settled sends run.
    await this.#application.sleep(0);
    const [pending] = this.#pending;
    if (pending) this.#application.fail('flush incomplete', `${pending.name} is still pending after a flush`);
  }
}

function pickSettings(random: SeededRandom) {
  const compression = random.next() < 0.6 ? 'none' : oneOf(random, ['gzip', 'snappy', 'lz4', 'zstd']);
  const largestBatch = compression === 'none' ? undefined : maxCompressedBatchBytes;
  return {
    compression,
    batchBytes: oneOf(random, [150, 150, 1000, borderlineBatchBytes, borderlineBatchBytes, largestBatch, largestBatch]),
    maxInFlight: oneOf(random, [1, 2, 5, 5, 5, 5]),
    lingerMs: oneOf(random, [0, 0, 20]),
    maxBufferedBytes: oneOf(random, [5000, undefined, undefined]),
    deliveryTimeoutMs: oneOf(random, [300, 1000, 15_000]),
  } as const satisfies ProducerOptions;
}

/** Allows for the batch header, the key and the headers. */
function mayBeTooLarge({ topic, value }: ClientRecord): boolean {
  return topic === narrowTopic && value.length > narrowTopicBytes - 150;
}
