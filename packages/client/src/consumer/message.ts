/** Deserializes fetched records into messages. */
import type { BatchRecord } from '@tidelog/protocol';
import { MessageHeaders, noHeaders } from '../message-headers.ts';
import { sourcePartition } from '../producer/record.ts';
import { textParserOf, type SerdeContext } from '../serde/serde.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { adoptThenable } from '../thenable.ts';

/** The partition that records come from, with everything needed to deserialize them. */
export interface RecordSource {
  readonly topic: TypedTopic<unknown, unknown>;
  readonly partition: number;
  /** `<topic>-<partition>`, for messages and map keys. */
  readonly name: string;
  /** Identifies one assignment of the partition to one consumer. */
  readonly assignment: symbol;
  readonly keyContext: SerdeContext;
  readonly valueContext: SerdeContext;
  /** The fast-path parsers of text-based serdes. Undefined for serdes that need a Buffer. */
  readonly parseKey: ((text: string) => unknown) | undefined;
  readonly parseValue: ((text: string) => unknown) | undefined;
}

export function recordSourceOf(topic: TypedTopic<unknown, unknown>, partition: number): RecordSource {
  return {
    topic,
    partition,
    name: `${topic.name}-${partition}`,
    assignment: Symbol('assignment'),
    keyContext: { topic: topic.name, part: 'key', isRetried: true },
    valueContext: { topic: topic.name, part: 'value', isRetried: true },
    parseKey: textParserOf(topic.key),
    parseValue: textParserOf(topic.value),
  };
}

/**
 * A consumed record. The key and value have the types of the topic's serdes, or are bytes for an untyped topic. A
 * message can be passed to `producer.send`, which keeps its key, value, headers and timestamp.
 */
export interface Message<Key = Buffer | null, Value = Buffer | null, Name extends string = string> {
  /** The topic name. With several typed topics, comparing it narrows the types of the key and the value. */
  readonly topic: Name;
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
  /** The record's headers. */
  readonly headers: MessageHeaders;
}

class ReceivedMessage implements Message<unknown, unknown> {
  readonly #source: RecordSource;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: unknown;
  readonly value: unknown;
  readonly headers: MessageHeaders;
  readonly [sourcePartition]: number;

  constructor(source: RecordSource, record: BatchRecord, key: unknown, value: unknown) {
    this.#source = source;
    this.topic = source.topic.name;
    this.partition = source.partition;
    this.offset = record.offset;
    this.timestamp = record.timestamp;
    this.key = key;
    this.value = value;
    this.headers = record.headerCount === 0 ? noHeaders : new MessageHeaders(record);
    this[sourcePartition] = source.partition;
  }

  static sourceOf(message: unknown): RecordSource | undefined {
    return typeof message === 'object' && message !== null && #source in message ? message.#source : undefined;
  }
}

/** Returns the source of a message that a consumer has delivered, or undefined for anything else, even a copy. */
export function sourceOf(message: unknown): RecordSource | undefined {
  return ReceivedMessage.sourceOf(message);
}

/** Handles an invalid message. The message has its original key and value bytes. */
export type InvalidMessageHandler = (error: unknown, message: Message) => void | Promise<void>;

/** Returns the record as a message without deserializing its key and value. */
export function bytesOf(source: RecordSource, record: BatchRecord): Message {
  return new ReceivedMessage(source, record, record.key, record.value) as Message;
}

/**
 * Deserializes a record. Returns a promise only if a serde is asynchronous. Readers use `RecordDecoder`, which tells
 * invalid records from temporary failures.
 */
export function messageOf(
  source: RecordSource,
  record: BatchRecord,
): Message<unknown, unknown> | Promise<Message<unknown, unknown>> {
  const key = adoptThenable(keyOf(source, record));
  // If the value's serde throws, nothing awaits the key.
  if (key instanceof Promise) key.catch(() => undefined);
  const value = adoptThenable(valueOf(source, record));
  if (!(key instanceof Promise) && !(value instanceof Promise)) return new ReceivedMessage(source, record, key, value);
  return Promise.all([key, value]).then((both) => new ReceivedMessage(source, record, ...both));
}

function keyOf({ topic, keyContext, parseKey }: RecordSource, record: BatchRecord): unknown {
  const { memory, keyAt, keyLength } = record;
  if (keyLength < 0 || parseKey === undefined) return topic.key.deserialize(record.key, keyContext);
  return parseKey(memory.toString('utf8', keyAt, keyAt + keyLength));
}

function valueOf({ topic, valueContext, parseValue }: RecordSource, record: BatchRecord): unknown {
  const { memory, valueAt, valueLength } = record;
  if (valueLength < 0 || parseValue === undefined) return topic.value.deserialize(record.value, valueContext);
  return parseValue(memory.toString('utf8', valueAt, valueAt + valueLength));
}
