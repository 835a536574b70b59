/** The record types that applications pass to the producer, and their validation. */
import type { HeadersInput } from '../message-headers.ts';
import { encodableText, serializeWith, type SerdeContext } from '../serde/serde.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { adoptThenable } from '../thenable.ts';
import type { AtomicPart } from './core/batch.ts';

/**
 * Consumed messages store their partition under this key too. It lets the producer recognize a message, or a copy of
 * one, whose `partition` only says where it was read.
 */
export const sourcePartition: unique symbol = Symbol.for('tidelog.sourcePartition');

interface RecordOptions {
  /** The record's headers. */
  readonly headers?: HeadersInput | undefined;
  /**
   * The record timestamp in milliseconds since the Unix epoch.
   * @defaultValue The current time.
   */
  readonly timestamp?: number | undefined;
  /** The target partition. By default the partitioner chooses it. A consumed message's own partition is ignored. */
  readonly partition?: number | undefined;
  /**
   * @internal Groups consecutive records of one partition, so that the broker writes all of them or none. The records
   * must not have to wait for metadata, a serializer or buffer space, and the producer must not mix them with others.
   */
  readonly atomic?: AtomicPart | undefined;
}

/** A record for a topic given by name. Strings are encoded as UTF-8. */
export interface PlainRecord extends RecordOptions {
  /** The record key. By default, records with the same key go to the same partition. */
  readonly key?: string | Uint8Array | null | undefined;
  /** The record value. `null` is a tombstone, which deletes the key from a compacted topic. */
  readonly value: string | Uint8Array | null;
}

/** A record for a typed topic. The key is optional if the topic's key type allows `null`. */
export type TypedRecord<Key, Value> = RecordOptions & { readonly value: Value } & (null extends Key
    ? { readonly key?: Key | undefined }
    : { readonly key: Key });

/** A topic name or a typed topic. */
export type AnyTopic = string | TypedTopic<unknown, unknown>;

/** The record type that `send` accepts for a topic. */
export type RecordFor<Topic extends AnyTopic> =
  Topic extends TypedTopic<unknown, unknown, infer Key, infer Value> ? TypedRecord<Key, Value> : PlainRecord;

/** The location and timestamp of a delivered record. */
export interface RecordMetadata {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The record's offset, or -1 if the broker did not report it, as with `acks: 0`. */
  readonly offset: number;
  /** Milliseconds since the Unix epoch: the broker's time for a LogAppendTime topic, otherwise the producer's. */
  readonly timestamp: number;
  /** The partition's log start offset, or -1 if the broker did not report it. */
  readonly logStartOffset: number;
}

export type Bytes = Uint8Array | string | null;

/** Serializes a key or value. Strings are returned as they are and later encoded directly into the batch. */
export function serialize(topic: AnyTopic, part: SerdeContext['part'], value: unknown): Bytes | Promise<Bytes> {
  if (typeof topic === 'string') return plainBytes(part, value);
  const bytes = adoptThenable(serializeWith(topic[part], value ?? null, { topic: topic.name, part }));
  // Validate the serde's output, because the default serde passes through whatever value a JavaScript caller provides.
  if (!(bytes instanceof Promise)) return plainBytes(part, bytes);
  const checked = bytes.then((later) => plainBytes(part, later));
  // The caller awaits the result later, or never if another serializer throws first.
  checked.catch(() => undefined);
  return checked;
}

/** Returns the partition that the caller chose for a record, if any. */
export function chosenPartition(record: RecordOptions & { readonly [sourcePartition]?: number }): number | undefined {
  const { partition } = record;
  return partition === undefined || partition === record[sourcePartition] ? undefined : partition;
}

export function checkTimestamp(timestamp: number): void {
  if (Number.isSafeInteger(timestamp)) return;
  throw new TypeError(
    `Invalid timestamp: expected integer milliseconds since the Unix epoch, got ${String(timestamp)}`,
  );
}

function plainBytes(part: SerdeContext['part'], value: unknown): Bytes {
  if (typeof value === 'string') return encodableText(part, value);
  if (value === null || value instanceof Uint8Array) return value;
  if (value === undefined && part === 'key') return null;
  const hint = `use a typed topic: topic('name', { ${part}: json() })`;
  throw new TypeError(
    `Invalid record ${part}: expected a string, bytes or null, got ${typeof value}. For other types, ${hint}`,
  );
}
