/** A serde between JSON text and records of any format. */
import { andThen, type Serde } from '@tidelog/client/serde';
import { avroCodec } from './avro/avro-format.ts';
import { cached } from './cache.ts';
import { jsonCodec } from './json/json-format.ts';
import { protobufCodec } from './protobuf/protobuf-codec.ts';
import { fetchReferences, type RegistryClient } from './registry-client.ts';
import type { Schema } from './resources.ts';
import type { RetryOptions } from './transport.ts';
import { subjectOf, type SerdeOptions } from './typed-serde.ts';
import { deserializer, frame } from './wire-format.ts';

/** Selects the schema that `registry.dynamic` writes with. Reading uses each record's schema ID. */
export interface DynamicSerdeOptions {
  /**
   * The subject whose latest schema to write with. The serde looks it up once.
   * @defaultValue `<topic>-value` or `<topic>-key`
   */
  readonly subject?: SerdeOptions['subject'];
  /** The ID of the schema to write with, instead of the subject's latest. */
  readonly id?: number | undefined;
  /**
   * For Protobuf, the name of the message to write, with or without its package. If given, it is also the type to read
   * a record as if the record's message indexes are ambiguous.
   * @defaultValue the schema's only top-level message. If it has several, writing fails with a `TypeError`.
   */
  readonly message?: string | undefined;
}

export function dynamicSerde(client: RegistryClient, options: DynamicSerdeOptions): Serde<string> {
  async function codecOf(schema: Schema, id: number, retry: RetryOptions = {}) {
    if (schema.schemaType === 'AVRO') return avroCodec(schema.schema, await fetchReferences(client, schema, retry));
    if (schema.schemaType === 'JSON') return jsonCodec(schema.schema, await fetchReferences(client, schema, retry));
    const serialized = await client.getSchema(id, { ...retry, format: 'serialized' });
    const imports = await fetchReferences(client, schema, { ...retry, format: 'serialized' });
    return protobufCodec(serialized.schema, imports, options.message);
  }
  const writers = cached(async (subject: string) => {
    const { id } = options;
    const schema = id === undefined ? await client.getVersion(subject) : { ...(await client.getSchema(id)), id };
    const codec = await codecOf(schema, schema.id);
    return (text: string) => frame(schema.id, codec.encode(text));
  });
  return {
    usesRegistry: true,
    serialize: (text, context) => andThen(writers(subjectOf(options, context)), (write) => write(text)),
    deserialize: deserializer(client, async (writer, id, retry) => {
      const codec = await codecOf(writer, id, retry);
      return (payload) => codec.decode(payload);
    }),
  };
}
