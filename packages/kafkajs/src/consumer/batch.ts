/** Converts the client's batches to kafkajs batches. */
import type { ConsumerBatch, Message } from '@tidelog/client';
import { kafkaMessage, type KafkaMessage } from './kafka-message.ts';

/** The messages from one partition that an `eachBatch` handler receives. */
export type Batch = {
  /** The topic name. */
  topic: string;
  /** The partition number. */
  partition: number;
  /** The partition's high watermark, which counts the messages of open transactions too. */
  highWatermark: string;
  /** The messages in offset order. */
  messages: KafkaMessage[];
  /** Returns true if the batch has no messages. */
  isEmpty(): boolean;
  /** Returns the offset of the first message. */
  firstOffset(): string | null;
  /** Returns the offset of the last message, or of the last transaction marker that directly follows it. */
  lastOffset(): string;
  /** Returns the consumer lag measured from the last message of the batch. */
  offsetLag(): string;
  /** Returns the consumer lag measured from the first message of the batch. */
  offsetLagLow(): string;
};

/** @internal */
export type BatchContent = Pick<
  ConsumerBatch<Message>,
  'topic' | 'partition' | 'messages' | 'lag' | 'endOffset' | 'highWatermark'
>;

/** @internal */
export function kafkaBatch({ topic, partition, messages, lag, endOffset, highWatermark }: BatchContent): Batch {
  const first = messages[0]?.offset ?? 0;
  const last = Math.max(messages.at(-1)?.offset ?? 0, endOffset - lag - 1);
  return {
    topic,
    partition,
    highWatermark: String(highWatermark),
    messages: messages.map(kafkaMessage),
    isEmpty: () => messages.length === 0,
    firstOffset: () => String(first),
    lastOffset: () => String(last),
    offsetLag: () => String(highWatermark - 1 - last),
    offsetLagLow: () => String(highWatermark - 1 - first),
  };
}
