/** The public types of the records that a test writes and reads. */

/** A record to write. */
export interface NewRecord {
  /**
   * The key, which selects the partition as in the Java client.
   * @defaultValue `null`
   */
  readonly key?: string | Uint8Array | null;
  /** The value. A string is written as UTF-8, bytes as they are, `null` as a tombstone, and anything else as JSON. */
  readonly value: unknown;
  /** The headers by name. */
  readonly headers?: Readonly<Record<string, string | Uint8Array>>;
  /** Overrides the partition that the key selects. */
  readonly partition?: number;
  /**
   * Milliseconds since the Unix epoch.
   * @defaultValue `cluster.clock.now()`
   */
  readonly timestamp?: number;
}

/** The serializer and deserializer of a typed topic's keys or values. Any `Serde` of `@tidelog/client` is one. */
export interface TopicSerde<T, Input = T> {
  /** Converts a key or value to bytes. */
  serialize(value: Input, context: { topic: string; part: 'key' | 'value' }): Buffer | null | Promise<Buffer | null>;
  /** Converts bytes to a key or value. */
  deserialize(bytes: Buffer | null, context: { topic: string; part: 'key' | 'value' }): T | Promise<T>;
}

/** A topic name with its serdes, as `topic()` of `@tidelog/client` returns it. */
export interface TypedTopic<Key, Value, KeyInput = Key, ValueInput = Value> {
  /** The topic name. */
  readonly name: string;
  /** The serde for keys. */
  readonly key: TopicSerde<Key, KeyInput>;
  /** The serde for values. */
  readonly value: TopicSerde<Value, ValueInput>;
}

/** A record to write to a typed topic. The key may be omitted if its serde accepts `null`. */
export type NewTypedRecord<Key, Value> = Omit<NewRecord, 'key' | 'value'> & {
  readonly value: Value;
} & (null extends Key ? { readonly key?: Key } : { readonly key: Key });

/** A topic to create. */
export interface TopicOptions {
  /**
   * The number of partitions.
   * @defaultValue the brokers' `num.partitions`, which is 1
   */
  readonly partitions?: number;
  /**
   * The number of replicas of each partition.
   * @defaultValue the number of brokers, up to 3
   */
  readonly replicationFactor?: number;
  /** Topic configuration with Kafka's keys, for example `{ 'cleanup.policy': 'compact' }`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** The topic's initial records. */
  readonly records?: readonly NewRecord[];
}

/** How to decode records: `'string'` as UTF-8, `'json'` like `'string'` but with parsed values, or as `'buffer'`. */
export type RecordFormat = 'string' | 'json' | 'buffer';

/** A committed record. */
export interface TestRecord<Format extends RecordFormat = 'string'> {
  /** The partition's index. */
  readonly partition: number;
  /** The record's offset in its partition. */
  readonly offset: number;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number;
  /** The key, or `null` if the record has none. */
  readonly key: (Format extends 'buffer' ? Buffer : string) | null;
  /** The value, or `null` for a tombstone. */
  readonly value: Format extends 'json' ? unknown : (Format extends 'buffer' ? Buffer : string) | null;
  /** The headers by name. If a name is repeated, its last value is used. */
  readonly headers: Readonly<Record<string, (Format extends 'buffer' ? Buffer : string) | null>>;
}

/** A committed record of a typed topic. */
export interface TypedRecord<Key, Value> extends Omit<TestRecord, 'key' | 'value'> {
  /** The deserialized key. */
  readonly key: Key;
  /** The deserialized value. */
  readonly value: Value;
}

/** Options for reading records. */
export interface ReadOptions<Format extends RecordFormat = 'string'> {
  /**
   * How to decode keys, values and headers.
   * @defaultValue `'string'`
   */
  readonly format?: Format;
}

/** Options for all waits. */
export interface WaitOptions {
  /**
   * How long to wait, in milliseconds of real time. After 4 seconds, a wait also prints what it is waiting for,
   * because vitest and jest abandon a test after 5 seconds by default.
   * @defaultValue the cluster's `waitTimeoutMs`, which is 30000
   */
  readonly timeoutMs?: number;
}

/** Options for `cluster.waitForRecords`. */
export interface WaitForRecordsOptions<Format extends RecordFormat = 'string'>
  extends ReadOptions<Format>, WaitOptions {
  /**
   * The minimum number of records, including those that the topic already has.
   * @defaultValue 1
   */
  readonly count?: number;
  /** Counts and returns only the records for which this function returns true. */
  readonly where?: (record: TestRecord<Format>) => boolean;
}

/** Options for `cluster.waitForRecords` with a typed topic. */
export interface WaitForTypedRecordsOptions<Key, Value> extends Omit<WaitForRecordsOptions, 'format' | 'where'> {
  /** Counts and returns only the records for which this function returns true. */
  readonly where?: (record: TypedRecord<Key, Value>) => boolean;
}

/** Options for `cluster.waitForGroup`. */
export interface WaitForGroupOptions extends WaitOptions {
  /**
   * Also waits until the group has exactly this many members.
   * @defaultValue any number of members
   */
  readonly members?: number;
}
