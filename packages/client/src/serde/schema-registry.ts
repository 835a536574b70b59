/**
 * Serde adapters for two schema registry clients. They are typed structurally, so neither is a dependency. Both use the
 * Confluent wire format, which puts the schema ID before the payload.
 */
import { present, type Serde } from './serde.ts';

/** The methods used from the `SchemaRegistry` class of `@kafkajs/confluent-schema-registry`. */
export interface KafkajsRegistry {
  /** Returns the ID of the subject's latest schema. */
  getLatestSchemaId(subject: string): Promise<number>;
  /** Encodes a value with the given schema. */
  encode(schemaId: number, value: unknown): Promise<Buffer>;
  /** Decodes a value with the schema whose ID it carries. */
  decode(bytes: Buffer): Promise<unknown>;
}

/** A serializer and deserializer from `@confluentinc/schemaregistry`, for Avro, JSON Schema or Protobuf. */
export interface ConfluentSerdes {
  /** The serializer, such as an `AvroSerializer`. */
  readonly serializer: { serialize(topic: string, value: unknown): Promise<Buffer> };
  /** The deserializer, such as an `AvroDeserializer`. */
  readonly deserializer: { deserialize(topic: string, bytes: Buffer): Promise<unknown> };
}

/**
 * Creates a serde from a `@kafkajs/confluent-schema-registry` client. It serializes with the latest schema of the
 * subject `<topic>-value` or `<topic>-key`, looked up once. It deserializes with the schema that each record names.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { value: kafkajsRegistry<Order>(new SchemaRegistry({ host })) });
 * ```
 */
export function kafkajsRegistry<T>(registry: KafkajsRegistry): Serde<T> {
  const ids = new Map<string, Promise<number>>();
  const idOf = (subject: string): Promise<number> => {
    const known = ids.get(subject);
    if (known !== undefined) return known;
    const requested = registry.getLatestSchemaId(subject);
    ids.set(subject, requested);
    // Do not cache a failed lookup.
    requested.catch(() => ids.delete(subject));
    return requested;
  };
  return {
    serialize: async (value, { topic, part }) => await registry.encode(await idOf(`${topic}-${part}`), value),
    deserialize: async (bytes, context) => (await registry.decode(present(bytes, context))) as T,
  };
}

/**
 * Creates a serde from a `@confluentinc/schemaregistry` serializer and deserializer.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { value: confluentRegistry<Order>({ serializer, deserializer }) });
 * ```
 */
export function confluentRegistry<T>({ serializer, deserializer }: ConfluentSerdes): Serde<T> {
  return {
    serialize: async (value, { topic }) => await serializer.serialize(topic, value),
    deserialize: async (bytes, context) =>
      (await deserializer.deserialize(context.topic, present(bytes, context))) as T,
  };
}
