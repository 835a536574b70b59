/** Adapts the client's callback-scoped transactions to kafkajs's explicit `commit` and `abort`. */
import type { Kafka, Producer, Transaction as ClientTransaction } from '@tidelog/client';
import { offsetIn, partitionIn } from '../check.ts';
import { commitAsOwner } from '../consumer/local-members.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { toKafkaJSError, withKafkaJSErrors } from '../translate-error.ts';
import type { ProducerBatch, ProducerRecord, RecordMetadata } from './record.ts';

/** An offset in one partition of a topic. */
export interface PartitionOffset {
  /** The partition number. */
  partition: number;
  /** The offset as a decimal string. */
  offset: string;
  /** An application-defined string that is stored with the committed offset. */
  metadata?: string | null;
}

/** Offsets in the partitions of one topic. */
export interface TopicOffsets {
  /** The topic name. */
  topic: string;
  /** The offset for each partition. */
  partitions: PartitionOffset[];
}

/** Offsets to commit. Each is the offset of the next message to read. */
export interface Offsets {
  /** The offsets, grouped by topic. */
  topics: TopicOffsets[];
}

/** Another name for {@link Offsets}. */
export interface OffsetsByTopicPartition extends Offsets {}

/**
 * An open transaction from `producer.transaction()`. After `commit` or `abort`, further calls reject.
 *
 * @example
 * ```ts
 * const transaction = await producer.transaction();
 * await transaction.send({ topic: 'orders', messages: [{ value: 'pizza' }] });
 * await transaction.commit();
 * ```
 */
export type Transaction = {
  /** Sends messages to one topic in this transaction. `acks` is always -1. */
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  /** Sends messages to several topics in this transaction. */
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
  /** Commits a consumer group's offsets as part of this transaction. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  /** Waits for pending sends and commits. If a send has failed, the transaction aborts and this rejects. */
  commit(): Promise<void>;
  /** Aborts the transaction. */
  abort(): Promise<void>;
  /** Returns true until `commit` or `abort` is called. */
  isActive(): boolean;
};

type SendIn = (transaction: ClientTransaction, batch: ProducerBatch) => Promise<RecordMetadata[]>;

const aborted = Symbol('aborted');

/** @internal */
export async function openTransaction(kafka: Kafka, producer: Producer, send: SendIn): Promise<Transaction> {
  const begun = Promise.withResolvers<ClientTransaction>();
  const ending = Promise.withResolvers<void>();
  let isActive = true;
  const ended = producer.transaction((transaction) => {
    begun.resolve(transaction);
    return ending.promise;
  });
  ended.catch((error: unknown) => begun.reject(toKafkaJSError(error)));
  const transaction = await begun.promise;

  const whileActive = async <T>(run: () => Promise<T>): Promise<T> => {
    if (!isActive)
      throw new KafkaJSNonRetriableError('This transaction was already committed or aborted: begin a new one');
    return await withKafkaJSErrors(run);
  };
  // Track the pending sends here, so that `commit` can wait for them. The underlying client's transaction cannot do
  // that, because it does not know about a send that is still waiting for topic metadata.
  const sending = new Set<Promise<unknown>>();
  const sendBatch = (batch: ProducerBatch): Promise<RecordMetadata[]> =>
    whileActive(() => {
      const sent = send(transaction, batch);
      sending.add(sent);
      return sent.finally(() => sending.delete(sent));
    });
  return {
    send: ({ topic, messages, compression }) => sendBatch({ topicMessages: [{ topic, messages }], compression }),
    sendBatch,
    sendOffsets: async ({ consumerGroupId: groupId, topics }) => {
      const offsets = topics.flatMap(({ topic, partitions }) => {
        return partitions.map(({ partition, offset, metadata }) => ({
          topic,
          partition: partitionIn(partition),
          offset: offsetIn(offset),
          metadata: metadata ?? undefined,
        }));
      });
      await whileActive(() =>
        transaction.commitOffsetsWith(groupId, offsets, (commit) =>
          commitAsOwner(kafka, { groupId, partitions: offsets }, commit),
        ),
      );
    },
    commit: () =>
      whileActive(async () => {
        isActive = false;
        Promise.all(sending).then(() => ending.resolve(), ending.reject);
        await ended;
      }),
    abort: () =>
      whileActive(async () => {
        isActive = false;
        ending.reject(aborted);
        await ended.catch((error: unknown) => {
          if (error !== aborted) throw error;
        });
      }),
    isActive: () => isActive,
  };
}
