/** Messages of one partition, in order, as loops and handlers get them. */
import { bytesOf, messageOf, type Message, type InvalidMessageHandler } from './message.ts';
import type { HandedOut, PartitionBuffer } from './partition-buffer.ts';

export interface MessageBatch<M> extends Iterable<M> {
  readonly topic: string;
  readonly partition: number;
  readonly messages: readonly M[];
  /** How many records are behind the last message of the batch. */
  readonly lag: number;
}

/** Rejects with INVALID_RECORD when one of them cannot be deserialized, unless `onInvalid` takes it. */
export async function messagesOf(
  { feed, records }: HandedOut,
  onInvalid: InvalidMessageHandler | undefined,
): Promise<Message<unknown, unknown>[]> {
  const messages: Message<unknown, unknown>[] = [];
  for (const record of records) {
    try {
      const message = messageOf(feed, record);
      messages.push(message instanceof Promise ? await message : message);
    } catch (error) {
      if (onInvalid === undefined) throw error;
      await onInvalid(error, bytesOf(feed, record));
    }
  }
  return messages;
}

export function batchOf<M>(feed: PartitionBuffer, messages: readonly M[]): MessageBatch<M> {
  const { topic, partition, lag = 0 } = feed;
  return {
    topic: topic.name,
    partition,
    messages,
    lag: Math.max(0, lag - messages.length),
    [Symbol.iterator]: () => messages[Symbol.iterator](),
  };
}
