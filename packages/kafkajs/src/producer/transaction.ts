/** kafkajs's transactions, which the program ends by `commit` or `abort`; the client's end with a function. */
import type { Producer, Transaction as ClientTransaction } from '@tidelog/client';
import { partitionIn } from '../check.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { explained, explaining } from '../explain.ts';
import type { ProducerBatch, ProducerRecord, RecordMetadata } from './record.ts';

export interface PartitionOffset {
  partition: number;
  offset: string;
  metadata?: string | null;
}

export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}

export interface Offsets {
  topics: TopicOffsets[];
}

export interface Transaction {
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
  /** The group goes on reading there when the transaction is committed. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  commit(): Promise<void>;
  abort(): Promise<void>;
  isActive(): boolean;
}

type SendIn = (transaction: ClientTransaction, batch: ProducerBatch) => Promise<RecordMetadata[]>;

const aborted = Symbol('aborted');

export async function openTransaction(producer: Producer, send: SendIn): Promise<Transaction> {
  const begun = Promise.withResolvers<ClientTransaction>();
  const ending = Promise.withResolvers<void>();
  let isActive = true;
  const ended = producer.transaction((transaction) => {
    begun.resolve(transaction);
    return ending.promise;
  });
  ended.catch((error: unknown) => begun.reject(explained(error)));
  const transaction = await begun.promise;

  const whileActive = async <T>(run: () => Promise<T>): Promise<T> => {
    if (!isActive)
      throw new KafkaJSNonRetriableError('this transaction was committed or aborted already: begin another one');
    return await explaining(run);
  };
  // The client's transaction hears of a send only when its topic is known.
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
    sendOffsets: ({ consumerGroupId, topics }) => {
      const offsets = topics.flatMap(({ topic, partitions }) => {
        return partitions.map(({ partition, offset, metadata }) => ({
          topic,
          partition: partitionIn(partition),
          offset: Number(offset),
          metadata: metadata ?? undefined,
        }));
      });
      return whileActive(() => transaction.commitOffsets(consumerGroupId, offsets));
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
