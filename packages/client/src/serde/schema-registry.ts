/**
 * Serde adapters for two schema registry clients. They are typed structurally, so neither is a dependency. Both use the
 * Confluent wire format, which puts the schema ID before the payload.
 *
 * Both clients reject in the same way for a bad record and for an outage. The adapters therefore report a record as
 * invalid only on positive evidence, and leave every other error to be retried.
 */
import { invalidRecord } from './invalid-record.ts';
import { present, type Serde } from './serde.ts';

/** The methods used from the `SchemaRegistry` class of `@kafkajs/confluent-schema-registry`. */
export interface KafkajsRegistry {
  /** Returns the ID of the subject's latest schema. */
  getLatestSchemaId(subject: string): Promise<number>;
  /** Encodes a value with the given schema. */
  encode(schemaId: number, value: unknown): Promise<Buffer>;
  /** Decodes a value with the schema whose ID it carries. */
  decode(bytes: Buffer): Promise<unknown>;
  /** Returns a schema, which decodes a payload without further requests. */
  getSchema(schemaId: number): Promise<{ fromBuffer(payload: Buffer): unknown }>;
}

/** A serializer and deserializer from `@confluentinc/schemaregistry`, for Avro, JSON Schema or Protobuf. */
export interface ConfluentSerdes {
  /** The serializer, such as an `AvroSerializer`. */
  readonly serializer: { serialize(topic: string, value: unknown): Promise<Buffer> };
  /** The deserializer, such as an `AvroDeserializer`. */
  readonly deserializer: { deserialize(topic: string, bytes: Buffer): Promise<unknown> };
}

/** The magic byte and the schema ID. */
const prefixBytes = 5;
/** How the Avro, JSON Schema and Protobuf decoders of `@confluentinc/schemaregistry` reject a payload. */
const confluentPayloadErrors = [
  /^(truncated buffer|trailing data|potential precision loss|invalid (union|\S+ enum) index)/,
  /^Invalid message(:|$)/,
  /^(premature EOF|illegal tag|cant skip wire type|invalid varint|invalid end group tag|message index)/,
  /^The encoded data was not valid for encoding utf-8/,
];

/**
 * Creates a serde from a `@kafkajs/confluent-schema-registry` client. It serializes with the latest schema of the
 * subject `<topic>-value` or `<topic>-key`, looked up once. It deserializes with the schema that each record names.
 *
 * A record is invalid if it is not in the wire format, the registry responds that its schema ID does not exist, or its
 * schema cannot decode it. Consumers retry every other failure, such as an unreachable registry.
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
    usesRegistry: true,
    serialize: async (value, { topic, part }) => await registry.encode(await idOf(`${topic}-${part}`), value),
    async deserialize(nullableBytes, context) {
      const bytes = present(nullableBytes, context);
      try {
        return (await registry.decode(bytes)) as T;
      } catch (error) {
        const isInvalid =
          isBadPrefix(error, bytes) || isUnknownSchema(error) || (await isRejectedBySchema(registry, bytes));
        throw isInvalid ? invalidRecord(error) : error;
      }
    },
  };
}

/**
 * Creates a serde from a `@confluentinc/schemaregistry` serializer and deserializer.
 *
 * A record is invalid if it is not in the wire format, the registry responds that its schema ID does not exist, or the
 * decoder fails with one of its known errors for a malformed payload. Consumers retry every other failure.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { value: confluentRegistry<Order>({ serializer, deserializer }) });
 * ```
 */
export function confluentRegistry<T>({ serializer, deserializer }: ConfluentSerdes): Serde<T> {
  return {
    usesRegistry: true,
    serialize: async (value, { topic }) => await serializer.serialize(topic, value),
    async deserialize(nullableBytes, context) {
      const bytes = present(nullableBytes, context);
      try {
        return (await deserializer.deserialize(context.topic, bytes)) as T;
      } catch (error) {
        const isInvalid = isBadPrefix(error, bytes) || isUnknownSchema(error) || isBadConfluentPayload(error, bytes);
        throw isInvalid ? invalidRecord(error) : error;
      }
    },
  };
}

function isBadPrefix(error: unknown, bytes: Buffer): boolean {
  const { name, message } = fieldsOf(error);
  return (bytes.length < prefixBytes && name === 'RangeError') || (bytes[0] !== 0 && /magic byte/i.test(message));
}

/** The status alone is not enough, because a proxy also responds with 404 while the registry is down. */
function isUnknownSchema(error: unknown): boolean {
  const { status, message } = fieldsOf(error);
  return status === 404 && /\bschema (\S+ )?not found/i.test(message);
}

/** Returns true if the record's schema is available and cannot decode the payload. */
async function isRejectedBySchema(registry: KafkajsRegistry, bytes: Buffer): Promise<boolean> {
  if (bytes.length < prefixBytes || bytes[0] !== 0) return false;
  const schema = await registry.getSchema(bytes.readInt32BE(1)).catch(() => undefined);
  return errorOf(() => schema?.fromBuffer(bytes.subarray(prefixBytes))) !== undefined;
}

function isBadConfluentPayload(error: unknown, bytes: Buffer): boolean {
  const { name, message, status } = fieldsOf(error);
  if (name !== 'SyntaxError') return status === undefined && confluentPayloadErrors.some((one) => one.test(message));
  // A garbled response from the registry causes a SyntaxError too, so check that the payload causes the same one.
  return fieldsOf(errorOf(() => JSON.parse(bytes.toString('utf8', prefixBytes)))).message === message;
}

function errorOf(action: () => unknown): unknown {
  try {
    action();
    return undefined;
  } catch (error) {
    return error;
  }
}

function fieldsOf(error: unknown): { readonly name?: unknown; readonly message: string; readonly status?: unknown } {
  const { name, message, status } = Object(error) as Record<string, unknown>;
  return { name, message: String(message), status };
}
