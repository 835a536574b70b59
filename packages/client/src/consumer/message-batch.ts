/** Deserializes fetched records into message batches. */
import type { BatchRecord } from '@tidelog/protocol';
import type { HandlerCall, HandlerContext } from './handler-calls.ts';
import { bytesOf, messageOf, type InvalidMessageHandler, type Message } from './message.ts';
import type { PartitionBuffer, RecordLease } from './partition-buffer.ts';
import type { TimeSlice } from './time-slice.ts';

/** Consecutive messages from one partition. Iterating over the batch yields its messages. */
export interface MessageBatch<M> extends Iterable<M>, HandlerContext {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The messages in offset order. */
  readonly messages: readonly M[];
  /** The consumer lag after this batch: how many offsets follow its last message, as of the last fetch. */
  readonly lag: number;
}

type AnyMessage = Message<unknown, unknown>;

/** Deserializing a record takes so little time that checking the time slice for each would be measurable. */
const recordsPerCheck = 16;

/** Handles a record that cannot be deserialized. Resolves with its message after all, or with undefined to skip it. */
export type InvalidRecordHandler = (error: unknown, record: BatchRecord) => Promise<AnyMessage | undefined>;

/** Passes invalid records to the consumer's `onInvalid` option. Without that option, rejects with INVALID_RECORD. */
export function reportTo(onInvalid: InvalidMessageHandler | undefined, lease: RecordLease): InvalidRecordHandler {
  return async (error, record) => {
    if (onInvalid === undefined) throw error;
    await onInvalid(error, bytesOf(lease.source, record));
    return undefined;
  };
}

/** Deserializes the records of a `RecordLease`. */
export async function messagesOf(
  lease: RecordLease,
  slice: TimeSlice,
  onInvalid: InvalidRecordHandler,
): Promise<AnyMessage[]> {
  const messages: AnyMessage[] = [];
  let count = 0;
  for (const record of lease.records) {
    if (++count % recordsPerCheck === 0 && slice.isOver) await slice.next();
    try {
      const message = messageOf(lease.source, record);
      messages.push(message instanceof Promise ? await message : message);
    } catch (error) {
      const message = await onInvalid(error, record);
      if (message === undefined) lease.skip(record.offset);
      else messages.push(message);
    }
  }
  return messages;
}

export class ReceivedBatch<M extends AnyMessage> implements MessageBatch<M> {
  readonly topic: string;
  readonly partition: number;
  readonly messages: readonly M[];
  readonly lag: number;
  readonly #call: HandlerCall;

  constructor(call: HandlerCall, { buffer }: RecordLease, messages: readonly M[]) {
    this.topic = buffer.topic.name;
    this.partition = buffer.partition;
    this.messages = messages;
    this.lag = lagAfter(buffer, messages);
    this.#call = call;
  }

  get signal(): AbortSignal {
    return this.#call.signal;
  }

  get heartbeat(): () => Promise<void> {
    return this.#call.heartbeat;
  }

  [Symbol.iterator](): Iterator<M> {
    return this.messages[Symbol.iterator]();
  }
}

function lagAfter({ position = 0, bufferedBytes, fetch }: PartitionBuffer, messages: readonly AnyMessage[]): number {
  const last = messages.at(-1);
  // If the buffer is empty, only transaction markers and aborted records lie between the last message and the position.
  const next = bufferedBytes === 0 || last === undefined ? position : last.offset + 1;
  return Math.max(0, (fetch.endOffset ?? 0) - next);
}
