/**
 * A producer for one partition, with acks=all and unlimited retries. An idempotent producer has several batches in
 * flight and, after a failure, resends them in order with their original sequence numbers. A non-idempotent producer
 * has one batch in flight and may create duplicates. Occasionally an acknowledged batch is resent on another connection
 * to test deduplication.
 *
 *   idle ─▶ sending (up to maxInFlight) ─failure─▶ recovering (drain, refresh metadata) ─▶ sending
 */
import { Chunks, must, type Millis } from '@tidelog/core';
import {
  buildBatch,
  ErrorCode,
  errorName,
  InitProducerId,
  isRetriable,
  Produce,
  type Codec,
  type ResponseOf,
} from '@tidelog/protocol';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { Violation } from '../violation.ts';
import { onlyNetworkErrors, type SimClient } from './sim-client.ts';

export interface SimProducerOptions {
  readonly client: SimClient;
  readonly name: string;
  readonly topic: string;
  readonly partition: number;
  readonly history: PartitionHistory;
  readonly idempotent: boolean;
  readonly maxInFlight: number;
  /** The mean time between batches, in milliseconds. */
  readonly intervalMs: Millis;
  readonly codec: Codec;
  /** The number of records at the start of the run that are padded to a size of up to 32 KiB. */
  readonly largeRecords?: number;
}

interface Batch {
  /** The batch's position among the producer's batches. */
  readonly number: number;
  readonly baseSequence: number;
  readonly values: readonly string[];
  readonly timestamp: number;
  isInFlight: boolean;
  sentTo?: { readonly nodeId: number; readonly topicId: string };
}

type PartitionResponse = ResponseOf<typeof Produce>['responses'][number]['partitionResponses'][number];

const maxWaiting = 30;
/**
 * The broker remembers only a producer's last five batches for deduplication. The producer therefore keeps at most five
 * batches outstanding, counting from the oldest unacknowledged batch.
 */
const rememberedBatches = 5;
const retryMs: Millis = 40;
const replayChance = 0.01;
const produceTimeoutMs = 3000;

export class SimProducer {
  readonly #options: SimProducerOptions;
  acknowledgedBatches = 0;
  #queue: Batch[] = [];
  #nextNumber = 0;
  /** The number of the latest batch that was sent. */
  #highestSent = -1;
  #nextSequence = 0;
  #producerId = -1;
  #producerEpoch = -1;
  /** The `baseSequence` of the batch that is sent with sequence number 0 in the current producer epoch. */
  #epochStart = 0;
  #inFlight = 0;
  #recovering = false;
  #stopped = false;

  constructor(options: SimProducerOptions) {
    this.#options = options;
  }

  /** True if all batches are acknowledged. */
  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  start(): void {
    this.#options.client.spawn(() => this.#run());
  }

  /** Stops creating records. Queued batches are still sent until they are acknowledged. */
  stop(): void {
    this.#stopped = true;
  }

  async #run(): Promise<void> {
    const { client, idempotent, intervalMs } = this.#options;
    if (idempotent) await this.#initialize();
    while (!this.#stopped) {
      await client.sleep(intervalMs * 2 * client.random.next());
      if (this.#queue.length >= maxWaiting) continue;
      this.#queue.push(this.#createBatch());
      this.#pump();
    }
  }

  async #initialize(): Promise<void> {
    const { client } = this.#options;
    while (this.#producerId < 0) {
      const response = await client.call(InitProducerId, { transactionalId: null, transactionTimeoutMs: 60_000 });
      if (response?.errorCode === ErrorCode.NONE) {
        this.#producerId = response.producerId;
        this.#producerEpoch = response.producerEpoch;
      } else {
        await client.sleep(retryMs);
      }
    }
  }

  #createBatch(): Batch {
    const { client, name, idempotent, history } = this.#options;
    const { random } = client;
    const baseSequence = this.#nextSequence;
    const count = 1 + random.below(4);
    const values = Array.from({ length: count }, (_, i) => `${name}.${baseSequence + i}`);
    for (const [i, value] of values.entries()) {
      history.onSent(value, { producer: name, index: baseSequence + i, idempotent });
    }
    this.#nextSequence += count;
    return {
      number: this.#nextNumber++,
      baseSequence,
      values,
      timestamp: client.world.clock.wall(),
      isInFlight: false,
    };
  }

  #pump(): void {
    const { maxInFlight, idempotent } = this.#options;
    // Keep only one batch in flight until the first batch is acknowledged. As in Kafka, a partition accepts any
    // sequence number from an unknown producer. If the first batch failed and the second succeeded, the broker would
    // reject every retry of the first as out of order.
    const max = idempotent && this.acknowledgedBatches > 0 ? maxInFlight : 1;
    if (this.#recovering) return;
    const first = this.#queue[0]?.number ?? 0;
    for (const batch of this.#queue) {
      if (this.#inFlight >= max || this.#recovering || batch.number >= first + rememberedBatches) return;
      if (!batch.isInFlight) this.#send(batch);
    }
  }

  #send(batch: Batch): void {
    batch.isInFlight = true;
    this.#highestSent = Math.max(this.#highestSent, batch.number);
    this.#inFlight++;
    void this.#await(batch);
  }

  async #await(batch: Batch): Promise<void> {
    const reply = await this.#produce(batch, 'produce');
    batch.isInFlight = false;
    this.#inFlight--;
    if (reply?.errorCode === ErrorCode.NONE) this.#acknowledge(batch, reply);
    else if (reply === undefined || this.#mustRetry(batch, reply)) this.#recover();
    else this.#queue.splice(this.#queue.indexOf(batch), 1);
    this.#afterResponse();
  }

  async #produce(batch: Batch, channel: string): Promise<PartitionResponse | undefined> {
    const { client, topic, partition, codec, idempotent } = this.#options;
    const leader = client.leaderOf(topic, partition);
    const topicId = client.topicId(topic);
    if (leader === undefined || topicId === undefined) return undefined;
    batch.sentTo = { nodeId: leader.nodeId, topicId };
    const { timestamp } = batch;
    const records = Chunks.of(
      buildBatch({
        codec,
        records: batch.values.map((value) => ({ key: null, value: this.#contentOf(value), timestamp })),
        ...(idempotent && {
          producerId: this.#producerId,
          producerEpoch: this.#producerEpoch,
          baseSequence: batch.baseSequence - this.#epochStart,
        }),
      }),
    );
    const topicData = [{ name: topic, topicId, partitionData: [{ index: partition, records }] }];
    const to = { nodeId: leader.nodeId, channel: `${channel}-${partition}` };
    const request = { acks: -1, timeoutMs: produceTimeoutMs, topicData };
    const response = await client.send(to, Produce, request).catch(onlyNetworkErrors);
    return response?.responses[0]?.partitionResponses[0];
  }

  #contentOf(value: string): Buffer {
    const { name, largeRecords = 0 } = this.#options;
    return Buffer.from(padded(value, Number(value.slice(name.length + 1)) < largeRecords));
  }

  /** Returns true to retry a failed batch, or false to drop it unacknowledged. Throws if the error is a violation. */
  #mustRetry(batch: Batch, { errorCode, errorMessage }: PartitionResponse): boolean {
    const isOutOfOrder = errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    // A sequence error is expected for a batch that follows a failed one.
    if (isOutOfOrder ? batch !== this.#queue[0] : isRetriable(errorCode)) return true;
    const { name, topic, partition, history } = this.#options;
    // Retry if the error came from a former leader, because it lacks the batches that the new leader acknowledged (seed
    // 25002770). This cannot hide a real loss of records, since the retry would then fail too.
    const { nodeId, topicId } = must(batch.sentTo);
    if (isOutOfOrder && history.isDeposed(nodeId, topicId)) {
      history.exempt('sequence error from a deposed leader');
      return true;
    }
    // Recover as Kafka's producer does (KIP-360): bump the epoch and restart the sequence numbers.
    if (isOutOfOrder && history.followsRewoundSequence(must(batch.values[0]))) {
      history.exempt('rewound sequence');
      this.#producerEpoch++;
      this.#epochStart = batch.baseSequence;
      return true;
    }
    // Tolerate the error if the batch may have been written and then deleted. As in Kafka, a replica created after the
    // deletion cannot recognize the retry as a duplicate, so it rejects the retry if it has a later batch of this
    // producer.
    const isOvertaken = batch.number < this.#highestSent;
    if (isOutOfOrder && isOvertaken && batch.values.some((value) => history.mayBeDeleted(value))) {
      history.exempt('retry of a deleted batch');
      return false;
    }
    throw new Violation(
      isOutOfOrder ? 'acknowledged record lost' : 'unexpected error code',
      `${topic}-${partition}: node ${nodeId} rejected the batch of ${name} at sequence ${batch.baseSequence} ` +
        `with ${errorName(errorCode)} (${errorMessage ?? 'no detail'}), although all earlier batches are ` +
        'acknowledged',
    );
  }

  #acknowledge(batch: Batch, reply: PartitionResponse): void {
    const { history, client, idempotent } = this.#options;
    this.#queue.splice(this.#queue.indexOf(batch), 1);
    this.acknowledgedBatches++;

    for (const [i, value] of batch.values.entries()) history.onAcknowledged(value, reply.baseOffset + i);
    if (idempotent && client.random.next() < replayChance) void this.#produce(batch, 'replay');
  }

  #recover(): void {
    this.#recovering = true;
  }

  #afterResponse(): void {
    if (!this.#recovering) return this.#pump();
    if (this.#inFlight > 0) return;
    void this.#resume();
  }

  async #resume(): Promise<void> {
    const { client } = this.#options;
    await client.sleep(retryMs * (1 + client.random.next()));
    await client.refresh();
    this.#recovering = false;
    this.#pump();
  }
}

/** Pads a value to a size that is derived from the value, so that retries are identical. */
function padded(value: string, isLarge: boolean): string {
  let hash = 7;
  for (let i = 0; i < value.length; i++) hash = (hash * 31 + value.charCodeAt(i)) & 0xffff;
  if (isLarge) return `${value} ${'.'.repeat(hash & 0x7fff)}`;
  return `${value} ${'.'.repeat(hash % 97 === 0 ? 3000 : hash % 160)}`;
}
