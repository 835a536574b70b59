/**
 * Writes a steady load with `@tidelog/client`, with acks=all and unlimited retries.
 *
 * The client recovers from a sequence error by bumping its epoch (KIP-360), which could hide a broker's bug. This class
 * therefore checks each Produce response before the client receives it. It also resends some acknowledged requests on
 * another connection, to test deduplication.
 */
import { hasCode, routeTo, type Producer, type ProducerOptions } from '@tidelog/client';
import { must, type Millis, type TopicPartition } from '@tidelog/base';
import { ErrorCode, errorName, isRetriable, Produce, recordsOf } from '@tidelog/protocol';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { onlyTransientErrors, type Application } from './application.ts';
import { nameOf } from './record-name.ts';

export interface LoadProducerOptions extends Pick<ProducerOptions, 'compression' | 'maxInFlight'> {
  readonly application: Application;
  readonly idempotent: boolean;
  /** The mean time between two sends to a partition, in milliseconds. */
  readonly intervalMs: Millis;
  /** The number of records at the start of the run that are padded to a size of up to 32 KiB. */
  readonly largeRecords?: number;
}

interface PartitionLoad {
  readonly history: PartitionHistory;
  /** The records without a successful response, oldest first. */
  readonly pending: Set<string>;
  created: number;
  /** The index of the latest record that has been part of a request. */
  highestSent: number;
  acknowledgedBatches: number;
}

interface SentBatch {
  readonly load: PartitionLoad;
  readonly names: readonly string[];
  readonly nodeId: number;
  readonly topicId: string;
}

const maxPendingRecords = 75;
const replayChance = 0.01;
/** Shorter than the client's request timeout, so that the broker's timeout is tested too. */
const produceTimeoutMs: Millis = 3000;
/** Longer than any run. */
const deliveryTimeoutMs: Millis = 86_400_000;
/** The error that makes the client drop a batch. No broker returns it for a Produce request. */
const dropped = 'POLICY_VIOLATION';

export class LoadProducer {
  readonly #options: LoadProducerOptions;
  readonly #producer: Producer;
  readonly #loads = new Map<number, PartitionLoad>();
  #isStopped = false;

  constructor(options: LoadProducerOptions) {
    const { application, idempotent, compression, maxInFlight, largeRecords } = options;
    this.#options = options;
    // Small batches fill the window after an outage, and fit into the smallest segments.
    const batchBytes = largeRecords === undefined ? 600 : 100_000;
    this.#producer = application.kafka.producer({
      idempotent,
      compression,
      maxInFlight,
      batchBytes,
      deliveryTimeoutMs,
    });
    this.#watchResponses();
  }

  /** True if all records are acknowledged. */
  get isIdle(): boolean {
    return this.#loads.values().every(({ pending }) => pending.size === 0);
  }

  /** Starts writing to a partition. All partitions must belong to one topic. */
  start(history: PartitionHistory): void {
    const load = { history, pending: new Set<string>(), created: 0, highestSent: -1, acknowledgedBatches: 0 };
    this.#loads.set(history.partition, load);
    this.#options.application.spawn(() => this.#write(load));
  }

  /** Stops creating records. Pending records are still sent until they are acknowledged. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Returns a function that reports whether every served partition has acknowledged two batches since this call. */
  progress(isServed: (partition: TopicPartition) => boolean = () => true): () => boolean {
    const loads = this.#loads.values().filter(({ history }) => isServed(history));
    const targets = Array.from(loads, (load) => ({ load, batches: load.acknowledgedBatches + 2 }));
    return () => targets.every(({ load, batches }) => load.acknowledgedBatches >= batches);
  }

  async #write(load: PartitionLoad): Promise<void> {
    const { application, intervalMs } = this.#options;
    const { random } = application;
    const { topic, partition } = load.history;
    while (!this.#isStopped) {
      // A record that waits for metadata could time out, which would leave a gap in the record indexes.
      await application.awaitTopic(topic, partition);
      if (!this.#isStopped && load.pending.size < maxPendingRecords) {
        const count = 1 + random.below(4);
        for (let i = 0; i < count; i++) void this.#send(load);
      }
      await application.sleep(2 * intervalMs * random.next());
    }
  }

  async #send(load: PartitionLoad): Promise<void> {
    const { application, idempotent, largeRecords = 0 } = this.#options;
    const { random } = application;
    const { history } = load;
    const { topic, partition } = history;
    const index = load.created++;
    const name = `${application.name}-${partition}.${index}`;
    const usualPadding = random.next() < 0.01 ? 3000 : random.below(160);
    const value = `${name} ${'.'.repeat(index < largeRecords ? random.below(32_768) : usualPadding)}`;
    history.onSent(name, { producer: application.name, index, idempotent });
    load.pending.add(name);
    try {
      const { offset } = await this.#producer.send(topic, { partition, value });
      history.onAcknowledged(name, offset);
    } catch (error) {
      if (!hasCode(error, dropped)) throw error;
    }
  }

  #watchResponses(): void {
    const { application, idempotent } = this.#options;
    const { cluster } = application.kafka;
    const sendUnwatched = cluster.requestOnce.bind(cluster);
    application.intercept(Produce, async ({ request, nodeId, send }) => {
      const { topicId, partitionData } = must(request.topicData[0]);
      const batches = new Map<number, SentBatch>();
      for (const { index, records } of partitionData) {
        const load = must(this.#loads.get(index));
        const names = Array.from(recordsOf(must(records)), ({ value }) => nameOf(value));
        load.highestSent = Math.max(load.highestSent, lastIndexOf(names));
        batches.set(index, { load, names, nodeId, topicId: must(topicId) });
      }
      const response = await send({ ...request, timeoutMs: produceTimeoutMs });
      const results = response.responses.flatMap(({ partitionResponses }) => partitionResponses);
      for (const result of results) {
        const batch = must(batches.get(result.index));
        if (result.errorCode === ErrorCode.NONE) batch.load.acknowledgedBatches++;
        else if (this.#mustRetry(batch, result.errorCode)) continue;
        else Object.assign(result, { errorCode: ErrorCode[dropped] });
        for (const name of batch.names) batch.load.pending.delete(name);
      }
      const isAcknowledged = results.every(({ errorCode }) => errorCode === ErrorCode.NONE);
      if (idempotent && isAcknowledged && application.random.next() < replayChance) {
        sendUnwatched(routeTo.broker(nodeId), Produce, request, { purpose: 'replay' }).catch(onlyTransientErrors);
      }
      return response;
    });
  }

  /** Returns true to let the client retry a failed batch, or false to drop it. Fails if the error is a violation. */
  #mustRetry({ load, names, nodeId, topicId }: SentBatch, errorCode: number): boolean {
    const { application } = this.#options;
    const { history } = load;
    const first = must(names[0]);
    if (isRetriable(errorCode)) return true;
    const rejection = `${history.name}: node ${nodeId} rejected the batch of ${first} with ${errorName(errorCode)}`;
    if (errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) application.fail('unexpected error code', rejection);
    // A sequence error is expected for a batch that follows a failed one.
    const [oldest] = load.pending;
    if (first !== oldest) return true;
    // A former leader lacks the batches that its successor has acknowledged.
    if (history.isDeposed(nodeId, topicId)) {
      history.exempt('sequence error from a deposed leader');
      return true;
    }
    if (history.followsRewoundSequence(first)) {
      history.exempt('rewound sequence');
      return true;
    }
    // Tolerate the error if the batch may have been written and then deleted. As in Kafka, a replica created after the
    // deletion cannot recognize the retry as a duplicate, so it rejects the retry if it has a later batch of this
    // producer.
    if (lastIndexOf(names) < load.highestSent && names.some((name) => history.mayBeDeleted(name))) {
      history.exempt('retry of a deleted batch');
      return false;
    }
    return application.fail('acknowledged record lost', `${rejection}, although all earlier batches are acknowledged`);
  }
}

function lastIndexOf(names: readonly string[]): number {
  return Number(names.at(-1)?.split('.').at(-1));
}
