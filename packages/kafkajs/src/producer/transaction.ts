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
  /**
   * Waits for pending sends and commits. It aborts and rejects if one of them fails, or if an earlier Produce request
   * has failed. As in kafkajs, you can catch a send that was rejected without being written, such as one with an
   * invalid message, and commit the others.
   */
  commit(): Promise<void>;
  /** Aborts the transaction. */
  abort(): Promise<void>;
  /** Returns true until `commit` or `abort` is called, or the producer disconnects. */
  isActive(): boolean;
};

type SendIn = (transaction: ClientTransaction, batch: ProducerBatch) => Promise<RecordMetadata[]>;

const aborted = Symbol('aborted');

/** @internal A transaction from its begin until it has ended. */
export interface OpenTransaction {
  readonly begun: Promise<Transaction>;
  readonly ended: Promise<void>;
  /** Returns true once the application has called `commit` or `abort`. */
  readonly isEnding: () => boolean;
}

/** @internal */
export function openTransaction(kafka: Kafka, producer: Producer, send: SendIn): OpenTransaction {
  const begun = Promise.withResolvers<Transaction>();
  const ending = Promise.withResolvers<void>();
  let isEnding = false;
  const ended = producer.transaction((transaction) => {
    const end = (decision: Promise<unknown>): Promise<void> => {
      isEnding = true;
      decision.then(() => ending.resolve(), ending.reject);
      return ended;
    };
    begun.resolve(adapt(transaction, { kafka, send, end, isEnding: () => isEnding }));
    return ending.promise;
  });
  ended.catch((error: unknown) => begun.reject(toKafkaJSError(error)));
  return { begun: begun.promise, ended, isEnding: () => isEnding };
}

interface Adapter extends Pick<OpenTransaction, 'isEnding'> {
  readonly kafka: Kafka;
  readonly send: SendIn;
  /** Commits if `decision` resolves, and aborts if it rejects. Settles when the transaction has ended. */
  readonly end: (decision: Promise<unknown>) => Promise<void>;
}

function adapt(transaction: ClientTransaction, { kafka, send, end, isEnding }: Adapter): Transaction {
  const whileActive = <T>(run: () => Promise<T>): Promise<T> =>
    withKafkaJSErrors(() => {
      transaction.interrupted.throwIfAborted();
      if (!isEnding()) return run();
      throw new KafkaJSNonRetriableError('This transaction was already committed or aborted: begin a new one');
    });
  // Track the pending sends here, so that `commit` can wait for them. The underlying client's transaction cannot do
  // that, because it does not know about a send that is still waiting for topic metadata.
  const sending = new Set<Promise<unknown>>();
  const track = (batch: ProducerBatch): Promise<RecordMetadata[]> => {
    const sent = send(transaction, batch);
    sending.add(sent);
    return sent.finally(() => sending.delete(sent));
  };
  const sendRecord = ({ topic, messages, compression }: ProducerRecord): Promise<RecordMetadata[]> =>
    track({ topicMessages: [{ topic, messages }], compression });
  const sendOffsets: Transaction['sendOffsets'] = ({ consumerGroupId: groupId, topics }) => {
    const offsets = topics.flatMap(({ topic, partitions }) => {
      return partitions.map(({ partition, offset, metadata }) => ({
        topic,
        partition: partitionIn(partition),
        offset: offsetIn(offset),
        metadata: metadata ?? undefined,
      }));
    });
    return transaction.commitOffsetsWith(groupId, offsets, (commit) =>
      commitAsOwner(kafka, { groupId, partitions: offsets }, commit),
    );
  };
  // As in kafkajs, an ended transaction rejects a call before its arguments are read.
  return {
    send: (record) => whileActive(() => sendRecord(record)),
    sendBatch: (batch) => whileActive(() => track(batch)),
    sendOffsets: (offsets) => whileActive(() => sendOffsets(offsets)),
    commit: () => whileActive(() => end(Promise.all(sending))),
    abort: async () => {
      // `disconnect` has aborted the transaction. A rejection would hide the error that the application is handling.
      if (transaction.interrupted.aborted) return;
      await whileActive(() => end(Promise.reject(aborted))).catch((error: unknown) => {
        if (error !== aborted) throw error;
      });
    },
    isActive: () => !isEnding() && !transaction.interrupted.aborted,
  };
}
