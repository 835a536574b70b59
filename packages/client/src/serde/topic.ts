/** Typed topics. */
import { checkOptions } from '../check-options.ts';
import { bytes, json, nullable, type Serde } from './serde.ts';
import { isStandardSchema, type StandardSchema } from './standard-schema.ts';

/** A topic name with its serdes. It determines the key and value types of `send` and of consumed messages. */
export interface TypedTopic<Key, Value, KeyInput = Key, ValueInput = Value, Name extends string = string> {
  /** The topic name. */
  readonly name: Name;
  /** The serde for keys. */
  readonly key: Serde<Key, KeyInput>;
  /** The serde for values. */
  readonly value: Serde<Value, ValueInput>;
}

/** The serdes passed to {@link topic}. A Standard Schema stands for `json(schema)`. */
export interface TopicSerdes<Key, Value, KeyInput = Key, ValueInput = Value> {
  /**
   * The serde for keys.
   * @defaultValue `nullable(bytes)`
   */
  readonly key?: Serde<Key, KeyInput> | StandardSchema<Key, KeyInput>;
  /**
   * The serde for values.
   * @defaultValue `nullable(bytes)`
   */
  readonly value?: Serde<Value, ValueInput> | StandardSchema<Value, ValueInput>;
}

/**
 * Declares a typed topic for producers and consumers. This does not create the topic on the cluster.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { key: string, value: json<Order>() });
 * ```
 */
export function topic<
  Key = Buffer | null,
  Value = Buffer | null,
  KeyInput = Key,
  ValueInput = Value,
  Name extends string = string,
>(
  name: Name,
  serdes: TopicSerdes<Key, Value, KeyInput, ValueInput> = {},
): TypedTopic<Key, Value, KeyInput, ValueInput, Name> {
  checkOptions('topic()', serdes, { key: true, value: true });
  return { name, key: serdeOf(serdes.key), value: serdeOf(serdes.value) };
}

function serdeOf<T, Input>(given: Serde<T, Input> | StandardSchema<T, Input> | undefined): Serde<T, Input> {
  if (given === undefined) return nullable(bytes) as Serde<T, unknown>;
  return isStandardSchema<T>(given) ? json(given) : given;
}
