/** Avro: the typed format, and the codec for JSON text. */
import { andThen, cached } from '../cache.ts';
import { parseExactJson, stringifyExactJson } from '../exact-json.ts';
import { fetchReferences, type NamedSchema, type RegistryClient } from '../registry-client.ts';
import type { Format, SerdeOptions } from '../typed-serde.ts';
import { avroReader } from './avro-reader.ts';
import { parseAvro } from './avro-types.ts';
import { encodeAvro } from './avro-writer.ts';
import type { AvroSchema } from './inference.ts';

export function avroFormat(client: RegistryClient, given: AvroSchema, options: SerdeOptions): Format<unknown, unknown> {
  const { references = [] } = options;
  const schema = typeof given === 'string' && /^\s*["[{]/.test(given) ? given : stringifyExactJson(given);
  const parsed = references.length === 0 ? parseAvro(schema, []) : undefined;
  const load = cached(async (text: string) => parseAvro(text, await fetchReferences(client, options)));
  const ownType = () => parsed ?? load(schema);
  return {
    schemaType: 'AVRO',
    content: () => ({ schema, references }),
    encode: (value) => andThen(ownType(), (type) => encodeAvro(type, value, 'value')),
    decoderOf: async (writer) =>
      avroReader(await ownType(), parseAvro(writer.schema, await fetchReferences(client, writer)), 'value'),
  };
}

export function avroCodec(schema: string, references: readonly NamedSchema[]) {
  const type = parseAvro(schema, references);
  const read = avroReader(type, type, 'json');
  return {
    encode: (text: string): Uint8Array => encodeAvro(type, parseExactJson(text), 'json'),
    decode: (payload: Buffer): string => stringifyExactJson(read(payload)),
  };
}
