/**
 * A transactional producer that uses the protocol from before KIP-890. It sends AddPartitionsToTxn itself and keeps one
 * producer epoch for many transactions. After a failure it bumps the epoch, so that late requests cannot affect the
 * next transaction (KIP-360).
 */
import { Chunks } from '@tidelog/base';
import { throwIfError, KafkaError, brokerError, routeTo, type Cluster } from '@tidelog/client';
import {
  AddPartitionsToTxn,
  buildBatch,
  EndTxn,
  ErrorCode,
  InitProducerId,
  Produce,
  type RequestInputOf,
} from '@tidelog/protocol';
import type { OutgoingRecord, TransactionalProducer, Writing } from './writing.ts';

interface OldProducerOptions {
  readonly transactionalId: string;
  readonly transactionTimeoutMs: number;
}

const retryMs = 50;
const attempts = 60;

export class OldProducer implements TransactionalProducer {
  readonly #cluster: Cluster;
  readonly #options: OldProducerOptions;
  #producer = { producerId: -1, producerEpoch: -1 };
  #needsEpoch = true;
  /** The next sequence number of each partition. */
  #sequences = new Map<string, number>();

  constructor(cluster: Cluster, options: OldProducerOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /**
   * Runs a transaction. Records are buffered until `work` returns, so the promises from `send` are not acknowledgments.
   */
  async transaction(work: (writing: Writing) => Promise<void>): Promise<void> {
    if (this.#needsEpoch) await this.#init();
    const records = new Map<string, Map<number, OutgoingRecord[]>>();
    const send = (topic: string, record: OutgoingRecord): Promise<void> => {
      const { partition } = record;
      const partitions = records.get(topic) ?? new Map<number, OutgoingRecord[]>();
      records.set(topic, partitions.set(partition, [...(partitions.get(partition) ?? []), record]));
      return Promise.resolve();
    };
    // Once all records are written, a failure must not trigger an abort, because the commit may have succeeded.
    let isWritten = false;
    try {
      await work({ send });
      this.#needsEpoch = true;
      await this.#add(records);
      await this.#write(records);
      isWritten = true;
      await this.#commit();
      this.#needsEpoch = false;
    } catch (error) {
      if (this.#needsEpoch && !isWritten) await this.#end(false).catch(() => undefined);
      throw isOutdated(error)
        ? new KafkaError('TRANSACTION_ABORTABLE', 'The producer epoch is stale', { cause: error })
        : error;
    }
  }

  async #init(): Promise<void> {
    const request = { ...this.#options, ...this.#producer };
    const target = routeTo.transactionCoordinator(this.#options.transactionalId);
    const reply = await this.#cluster.request(target, InitProducerId, request, { maxVersion: 4 });
    throwIfError('InitProducerId failed', reply.errorCode);
    this.#producer = { producerId: reply.producerId, producerEpoch: reply.producerEpoch };
    this.#sequences = new Map();
    this.#needsEpoch = false;
  }

  async #add(records: ReadonlyMap<string, ReadonlyMap<number, unknown>>): Promise<void> {
    const { transactionalId } = this.#options;
    const topics = Array.from(records, ([name, partitions]) => ({ name, partitions: [...partitions.keys()] }));
    const request: RequestInputOf<typeof AddPartitionsToTxn> = {
      transactions: [],
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: this.#producer.producerId,
      v3AndBelowProducerEpoch: this.#producer.producerEpoch,
      v3AndBelowTopics: topics,
    };
    const target = routeTo.transactionCoordinator(transactionalId);
    for (let attempt = 0; ; attempt++) {
      const reply = await this.#cluster.request(target, AddPartitionsToTxn, request, { maxVersion: 3 });
      const results = reply.resultsByTopicV3AndBelow?.flatMap(({ resultsByPartition }) => resultsByPartition) ?? [];
      const code = results.find(({ partitionErrorCode }) => partitionErrorCode !== ErrorCode.NONE)?.partitionErrorCode;
      if (code === undefined) return;
      const error = brokerError('Cannot add partitions', code);
      if (!error.retriable || attempt === attempts) throw error;
      this.#cluster.invalidate(target);
      await this.#sleep();
    }
  }

  async #write(records: ReadonlyMap<string, ReadonlyMap<number, readonly OutgoingRecord[]>>): Promise<void> {
    for (const [name, partitions] of records) {
      for (const [index, batch] of partitions) await this.#writeTo(name, index, batch);
    }
  }

  async #writeTo(name: string, index: number, batch: readonly OutgoingRecord[]): Promise<void> {
    const key = `${name}-${index}`;
    const baseSequence = this.#sequences.get(key) ?? 0;
    const timestamp = this.#cluster.world.clock.wall();
    const records = buildBatch({
      ...this.#producer,
      baseSequence,
      isTransactional: true,
      records: batch.map((record) => ({ key: bytesOf(record.key), value: bytesOf(record.value), timestamp })),
    });
    const { transactionalId } = this.#options;
    const topicData = [{ name, partitionData: [{ index, records: Chunks.of(records) }] }];
    const request = { transactionalId, acks: -1, timeoutMs: 5000, topicData };
    const options = { maxVersion: 11, purpose: 'produce' };
    const target = routeTo.leader(name, index);
    const reply = await this.#cluster.request(target, Produce, request, { ...options, retryOn: isRetriableCode });
    const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, baseOffset = -1 } =
      reply.responses[0]?.partitionResponses[0] ?? {};
    throwIfError(`Cannot write to ${key}`, errorCode);
    for (const [i, { onAcknowledged }] of batch.entries()) onAcknowledged?.(baseOffset + i);
    this.#sequences.set(key, baseSequence + batch.length);
  }

  /**
   * Commits the transaction. Only a non-retriable error on the first attempt proves that the commit failed, so any
   * other Kafka error is reported as COMMIT_UNKNOWN.
   */
  async #commit(): Promise<void> {
    let isRetried = false;
    await this.#end(true, () => (isRetried = true)).catch((error: unknown) => {
      if (!(error instanceof KafkaError) || !(isRetried || error.retriable)) throw error;
      throw new KafkaError('COMMIT_UNKNOWN', `The outcome of the commit is unknown: ${error.message}`);
    });
  }

  async #end(committed: boolean, onRetry?: () => void): Promise<void> {
    const { transactionalId } = this.#options;
    const request = { transactionalId, ...this.#producer, committed };
    const reply = await this.#cluster.request(routeTo.transactionCoordinator(transactionalId), EndTxn, request, {
      maxVersion: 4,
      onRetry,
    });
    throwIfError('Cannot end the transaction', reply.errorCode);
  }

  #sleep(): Promise<void> {
    return new Promise((resolve) => void this.#cluster.world.timers.after(retryMs, resolve));
  }
}

/** Returns true if the transaction timed out or the producer was fenced. The next InitProducerId reveals which. */
function isOutdated(error: unknown): boolean {
  return error instanceof KafkaError && (error.code === 'INVALID_PRODUCER_EPOCH' || error.code === 'PRODUCER_FENCED');
}

function bytesOf(text: string | null | undefined): Buffer | null {
  return typeof text === 'string' ? Buffer.from(text) : null;
}

function isRetriableCode(code: number): boolean {
  return code !== ErrorCode.NONE && new KafkaError(brokerError('', code).code, '').retriable;
}
