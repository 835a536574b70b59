/** Records as applications write them: with the types of their topic, or as text and bytes. */
import { string, type SerdeContext } from '../serde/serde.ts';
import type { TypedTopic } from '../serde/topic.ts';

/** By name, or in pairs where the order counts or a name comes more than once. */
export type HeadersInput =
  | Readonly<Record<string, string | Uint8Array>>
  | readonly (readonly [name: string, value: string | Uint8Array | null])[];

interface RecordOptions {
  readonly headers?: HeadersInput | undefined;
  /** Milliseconds since 1970; now unless given. */
  readonly timestamp?: number | undefined;
  /** Unless given the key decides, or the producer's partitioner. */
  readonly partition?: number | undefined;
}

/** A record for a topic that is only a name. */
export interface PlainRecord extends RecordOptions {
  readonly key?: string | Uint8Array | null | undefined;
  /** Null deletes the key from a compacted topic. */
  readonly value: string | Uint8Array | null;
}

/** The key may be left out where the topic's keys may be null. */
export type TypedRecord<Key, Value> = RecordOptions & { readonly value: Value } & (null extends Key
    ? { readonly key?: Key | undefined }
    : { readonly key: Key });

export type AnyTopic = string | TypedTopic<unknown, unknown>;

/** What `send` takes for a topic. */
export type RecordFor<Topic extends AnyTopic> =
  Topic extends TypedTopic<infer Key, infer Value> ? TypedRecord<Key, Value> : PlainRecord;

/** Where a record went. */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  /** -1 where no broker said it: with `acks: 0`. */
  readonly offset: number;
  /** Milliseconds since 1970: the producer's, or the broker's where the topic wants that. */
  readonly timestamp: number;
  /** The first offset that the partition still has; -1 where no broker said it. */
  readonly logStartOffset: number;
}

export type Bytes = Uint8Array | string | null;

/** Text stays text: it is written as UTF-8 where it goes. */
export function serialize(topic: AnyTopic, part: SerdeContext['part'], value: unknown): Bytes | Promise<Bytes> {
  if (typeof topic === 'string') return plainBytes(part, value);
  if (topic[part] === string && typeof value === 'string') return value;
  const bytes = topic[part].serialize(value ?? null, { topic: topic.name, part });
  // A part without a serde of its own passes on whatever a program without types gives it.
  return bytes instanceof Promise ? bytes.then((later) => plainBytes(part, later)) : plainBytes(part, bytes);
}

/** What is none of these would take the other records of its batch along. */
export function headerPairs(headers: HeadersInput): readonly (readonly [string, Bytes])[] {
  const pairs: readonly (readonly [string, Bytes])[] = Array.isArray(headers) ? headers : Object.entries(headers);
  for (const [name, value] of pairs) {
    if (typeof value === 'string' || value === null || value instanceof Uint8Array) continue;
    throw new TypeError(`The header ${name} of a record is text, bytes or null, not ${typeof value}`);
  }
  return pairs;
}

export function checkTimestamp(timestamp: number): void {
  if (Number.isSafeInteger(timestamp) && timestamp >= -1) return;
  throw new TypeError(`The timestamp of a record is in whole milliseconds since 1970, not ${String(timestamp)}`);
}

function plainBytes(part: string, value: unknown): Bytes {
  if (value === null || typeof value === 'string' || value instanceof Uint8Array) return value;
  if (value === undefined && part === 'key') return null;
  const hint = `give the topic a type: topic('name', { ${part}: json() })`;
  throw new TypeError(`The ${part} of a record is text, bytes or null, not ${typeof value}. For anything else ${hint}`);
}
