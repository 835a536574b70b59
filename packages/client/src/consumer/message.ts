/** Deserializes fetched records into messages. */
import type { BatchRecord, RecordHeader } from '@tidelog/protocol';
import { KafkaError } from '../kafka-error.ts';
import type { PartitionBuffer } from './partition-buffer.ts';

/** A consumed record. The key and value have the types of the topic's serdes, or are bytes for an untyped topic. */
export interface Message<Key = Buffer | null, Value = Buffer | null> {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The record's offset in the partition. */
  readonly offset: number;
  /** Milliseconds since the Unix epoch, set by the producer or the broker (message.timestamp.type). -1 if absent. */
  readonly timestamp: number;
  /** The deserialized key. For an untyped topic, `null` means that the record has no key. */
  readonly key: Key;
  /** The deserialized value. For an untyped topic, `null` is a tombstone. */
  readonly value: Value;
  /**
   * The record's headers in their original order. A key may occur more than once. If there are more than 1,024, each
   * one is decoded on access. Check `length` before you copy the headers of untrusted records.
   */
  readonly headers: readonly RecordHeader[];
}

class ReceivedMessage implements Message<unknown, unknown> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: unknown;
  readonly value: unknown;
  readonly #record: BatchRecord;

  constructor(buffer: PartitionBuffer, record: BatchRecord, key: unknown, value: unknown) {
    this.topic = buffer.topic.name;
    this.partition = buffer.partition;
    this.offset = record.offset;
    this.timestamp = record.timestamp;
    this.key = key;
    this.value = value;
    this.#record = record;
  }

  get headers(): readonly RecordHeader[] {
    return this.#record.headers;
  }
}

/** Handles a message that cannot be deserialized. The message has its original key and value bytes. */
export type InvalidMessageHandler = (error: unknown, message: Message) => void | Promise<void>;

/** Returns the record as a message without deserializing its key and value. */
export function bytesOf({ topic, partition }: PartitionBuffer, record: BatchRecord): Message {
  const { offset, timestamp, key, value, headers } = record;
  return { topic: topic.name, partition, offset, timestamp, key, value, headers };
}

/**
 * Deserializes a record. Returns a promise only if a serde is asynchronous. Throws or rejects with INVALID_RECORD if a
 * serde fails.
 */
export function messageOf(
  buffer: PartitionBuffer,
  record: BatchRecord,
): Message<unknown, unknown> | Promise<Message<unknown, unknown>> {
  try {
    const key = keyOf(buffer, record);
    const value = valueOf(buffer, record);
    if (!(key instanceof Promise) && !(value instanceof Promise))
      return new ReceivedMessage(buffer, record, key, value);
    const reject = (cause: unknown): never => {
      throw rejection(buffer, record, cause);
    };
    return Promise.all([key, value]).then((both) => new ReceivedMessage(buffer, record, ...both), reject);
  } catch (error) {
    throw rejection(buffer, record, error);
  }
}

function keyOf({ topic, keyContext, parseKey }: PartitionBuffer, record: BatchRecord): unknown {
  const { memory, keyAt, keyLength } = record;
  if (keyLength < 0 || parseKey === undefined) return topic.key.deserialize(record.key, keyContext);
  return parseKey(memory.toString('utf8', keyAt, keyAt + keyLength));
}

function valueOf({ topic, valueContext, parseValue }: PartitionBuffer, record: BatchRecord): unknown {
  const { memory, valueAt, valueLength } = record;
  if (valueLength < 0 || parseValue === undefined) return topic.value.deserialize(record.value, valueContext);
  return parseValue(memory.toString('utf8', valueAt, valueAt + valueLength));
}

function rejection(buffer: PartitionBuffer, { offset }: BatchRecord, cause: unknown): KafkaError {
  const why = cause instanceof Error ? cause.message : String(cause);
  return new KafkaError(
    'INVALID_RECORD',
    `Cannot deserialize the record at offset ${offset} of ${buffer.name}: ${why}`,
    {
      cause,
    },
  );
}
