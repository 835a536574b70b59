/** The options and results of a table. */
import type { Uuid } from '@tidelog/base';
import { callOptionNames, type CallOptions } from '../call-options.ts';
import type { OptionNames } from '../check-options.ts';
import type { InvalidMessageHandler } from '../consumer/message.ts';

/** Options for `kafka.table()`. `timeoutMs` and `signal` apply only to the initial load. */
export interface TableOptions<Key, Value> extends CallOptions {
  /**
   * Creates a missing topic with cleanup.policy=compact, and with the cluster's default partitions and replicas.
   * @defaultValue false
   */
  readonly create?: boolean | undefined;
  /**
   * The table fails with `STATE_TOO_LARGE` above this size. An entry counts as its serialized key and value plus 128
   * bytes. Deserialized objects can take several times as much memory, and a reload holds two copies of the table.
   * @defaultValue 268435456 (256 MiB)
   */
  readonly maxBytes?: number | undefined;
  /**
   * Called for a record that has no key or whose bytes are invalid, each time the table loads it. If the callback
   * succeeds, the record deletes its key. Without it, the table fails with `INVALID_RECORD`.
   */
  readonly onInvalid?: InvalidMessageHandler | undefined;
  /**
   * Identifies a row by this function of its deserialized key, instead of by the key's bytes. Results are compared as
   * text, so `7` equals `7n`. The table then serializes no key and is read-only. A key serde that uses a schema
   * registry requires this option. It excludes `onInvalid`, because an invalid record has no deserialized key.
   */
  readonly keyBy?: ((key: Key) => string | number | bigint) | undefined;
  /** A listener as for `Table.onChange` that also receives each initial entry, before `kafka.table()` resolves. */
  readonly onChange?: ((change: TableChange<Key, Value>) => unknown) | undefined;
}

/** A change to one key of a table. */
export interface TableChange<Key, Value> {
  /** The deserialized key. */
  readonly key: Key;
  /** The new value, or undefined if the key was deleted. */
  readonly value: Value | undefined;
  /** The value before the change, or undefined if the key is new. */
  readonly previous: Value | undefined;
}

/** The result of `Table.health`. */
export interface TableHealth {
  /** True if `problems` is empty. */
  readonly isHealthy: boolean;
  /**
   * One message per problem: a fatal error, a reload, a missing topic, a deserializer that fails or hangs, a
   * pending `onInvalid` call, 10 seconds without a broker response, or a transaction that has been open for that long.
   */
  readonly problems: readonly string[];
  /**
   * Names the last record since the load whose key was in another partition too. The table may have an outdated value
   * for such a key. A warning does not affect `isHealthy`, because a restart would load the same value.
   */
  readonly warnings: readonly string[];
  /** The offsets that the table has not read as of the last fetch, including those after an open transaction. */
  readonly lag: number;
}

/** The point in a partition's log up to which a table has applied the records. */
export interface TablePosition {
  /** The ID of the topic that the records were read from. */
  readonly topicId: Uuid;
  /** The offset after the last applied record or transaction marker. */
  readonly offset: number;
  /** The leader epoch of the record before `offset`. It has no meaning if the log is empty. */
  readonly leaderEpoch: number;
}

export const defaultMaxBytes = 256 * 1024 * 1024;

export const tableOptionNames: OptionNames<TableOptions<unknown, unknown>> = {
  ...callOptionNames,
  create: true,
  maxBytes: true,
  onInvalid: true,
  keyBy: true,
  onChange: true,
};
