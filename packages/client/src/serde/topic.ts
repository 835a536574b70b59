/** Typed topics. */
import { bytes, nullable, type Serde } from './serde.ts';

/** A topic name with its serdes. It determines the key and value types of `send` and of consumed messages. */
export interface TypedTopic<Key, Value> {
  /** The topic name. */
  readonly name: string;
  /** The serde for keys. */
  readonly key: Serde<Key>;
  /** The serde for values. */
  readonly value: Serde<Value>;
}

/** The serdes passed to {@link topic}. */
export interface TopicSerdes<Key, Value> {
  /**
   * The serde for keys.
   * @defaultValue `nullable(bytes)`
   */
  readonly key?: Serde<Key>;
  /**
   * The serde for values.
   * @defaultValue `nullable(bytes)`
   */
  readonly value?: Serde<Value>;
}

/**
 * Declares a typed topic for producers and consumers. This does not create the topic on the cluster.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { key: string, value: json<Order>() });
 * ```
 */
export function topic<Key = Buffer | null, Value = Buffer | null>(
  name: string,
  { key, value }: TopicSerdes<Key, Value> = {},
): TypedTopic<Key, Value> {
  const plain = nullable(bytes) as Serde<unknown>;
  return { name, key: key ?? (plain as Serde<Key>), value: value ?? (plain as Serde<Value>) };
}
