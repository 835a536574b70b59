/** Deserializes fetched records into message batches. */
import type { BatchRecord } from '@tidelog/protocol';
import { Interrupted, type HandlerCall, type HandlerContext } from './handlers/handler-calls.ts';
import { bytesOf, type InvalidMessageHandler, type Message } from './message.ts';
import type { PartitionBuffer, RecordLease } from './partition-buffer.ts';
import type { RecordDecoder } from './record-decoder.ts';
import type { TimeSlice } from './handlers/time-slice.ts';

/** Consecutive messages from one partition. Iterating over the batch yields its messages. */
export interface MessageBatch<M> extends Iterable<M>, HandlerContext {
  /** The topic name. With several typed topics, comparing it narrows the type of the messages. */
  readonly topic: (M & { readonly topic: string })['topic'];
  /** The partition number. */
  readonly partition: number;
  /** The messages in offset order. */
  readonly messages: readonly M[];
  /** The consumer lag after this batch: how many offsets follow its last message, as of the last fetch. */
  readonly lag: number;
}

/** A batch of any one of the topics of `M`. */
export type BatchOf<M> = M extends unknown ? MessageBatch<M> : never;

type AnyMessage = Message<unknown, unknown>;

/** Deserializing a record takes so little time that checking the time slice for each would be measurable. */
const recordsPerCheck = 16;

/** Records that a loop or run is processing, with the call that watches it and its decoder. */
export interface Delivery {
  readonly lease: RecordLease;
  readonly call: HandlerCall;
  readonly decoder: RecordDecoder<RecordLease>;
}

/** Handles an invalid record. If it resolves, the record is skipped. */
export type InvalidRecordHandler = (error: unknown, record: BatchRecord) => Promise<void>;

/** Passes invalid records to the consumer's `onInvalid` option. Without that option, rejects with INVALID_RECORD. */
export function reportTo(onInvalid: InvalidMessageHandler | undefined, lease: RecordLease): InvalidRecordHandler {
  return async (error, record) => {
    if (onInvalid === undefined) throw error;
    await onInvalid(error, bytesOf(lease.source, record));
  };
}

/** Deserializes the records of a `RecordLease`. Rejects with `Interrupted` if they are no longer wanted. */
export async function messagesOf(
  { lease, decoder }: Delivery,
  slice: TimeSlice,
  onInvalid: InvalidRecordHandler,
): Promise<AnyMessage[]> {
  const messages: AnyMessage[] = [];
  let count = 0;
  for (const record of lease.records) {
    if (++count % recordsPerCheck === 0 && slice.isOver) await slice.next();
    try {
      const message = decoder.decode(lease.source, record, lease);
      messages.push(message instanceof Promise ? await message : message);
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      await onInvalid(error, record);
      lease.skip(record.offset);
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

  get attempt(): number {
    return this.#call.attempt;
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
