/** Avro: the typed format, and the codec for JSON text. */
import { andThen, parseJsonAsWritten, stringifyExactJson } from '@tidelog/client/serde';
import { cached } from '../cache.ts';
import { fetchReferences, type NamedSchema, type RegistryClient } from '../registry-client.ts';
import type { Schema } from '../resources.ts';
import type { RetryOptions } from '../transport.ts';
import type { Format, SerdeOptions } from '../typed-serde.ts';
import { parseAvro, withoutComments } from './avro-parser.ts';
import { avroReader } from './avro-reader.ts';
import type { AvroType } from './avro-types.ts';
import { avroWriter } from './avro-writer.ts';
import type { AvroSchema } from './inference.ts';

export function avroFormat(client: RegistryClient, given: AvroSchema, options: SerdeOptions): Format<unknown, unknown> {
  const { references = [] } = options;
  const schema =
    typeof given === 'string' && /^\s*["[{/]/.test(given) ? withoutComments(given) : stringifyExactJson(given);
  const typeOf = async (one: Pick<Schema, 'schema' | 'references'>, retry?: RetryOptions) =>
    parseAvro(one.schema, await fetchReferences(client, one, retry));
  const compile = (type: AvroType) => ({ type, write: avroWriter(type, 'value') });
  const compiled = references.length === 0 ? compile(parseAvro(schema, [])) : undefined;
  const load = cached(async () => compile(await typeOf({ schema, references })));
  const own = () => compiled ?? load(schema);
  return {
    schemaType: 'AVRO',
    content: () => ({ schema, references }),
    encode: (value) => andThen(own(), ({ write }) => write(value)),
    encoderOf: async (latest) => avroWriter(await typeOf(latest), 'value', { acceptsOlder: true }),
    async decoderOf(writer, _, retry) {
      const reader = compiled?.type ?? (await typeOf({ schema, references }, retry));
      return avroReader(reader, await typeOf(writer, retry), 'value');
    },
  };
}

export function avroCodec(schema: string, references: readonly NamedSchema[]) {
  const type = parseAvro(schema, references);
  const read = avroReader(type, type, 'json');
  const write = avroWriter(type, 'json');
  return {
    encode: (text: string): Uint8Array => write(parseJsonAsWritten(text)),
    decode: (payload: Buffer): string => stringifyExactJson(read(payload)),
  };
}
