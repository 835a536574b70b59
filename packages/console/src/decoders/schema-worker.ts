/** The worker thread that parses schemas, and decodes and encodes payloads with them. */
import { serveParent } from '@tidelog/base/worker';
import { messageOf, type Decoding, type PayloadDecoder, type Schema } from './core/decoding.ts';
import type { EncodeJob, Encoding } from './core/encoding.ts';
import type { Example } from './core/example.ts';
import { payloadDecoderOf } from './payload-decoder.ts';

export interface DecodeJob {
  readonly schema: Schema;
  readonly payloads: readonly Uint8Array[];
}

export interface SchemaWorker {
  decode(job: DecodeJob): Promise<Decoding[]>;
  encode(job: EncodeJob): Promise<Encoding>;
  example(schema: Schema): Promise<Example>;
}

/** Limits the parsed schemas that the worker keeps, by the total length of their text. */
const maxCachedCharacters = 2 * 1024 * 1024;
const decoders = new Map<number, PayloadDecoder>();
let cachedCharacters = 0;

async function decoderOf(schema: Schema): Promise<PayloadDecoder> {
  const known = decoders.get(schema.id);
  if (known !== undefined) return known;
  const decoder = await payloadDecoderOf(schema);
  if (cachedCharacters > maxCachedCharacters) {
    decoders.clear();
    cachedCharacters = 0;
  }
  cachedCharacters += schema.references.reduce((sum, { text }) => sum + text.length, schema.text.length + 1000);
  decoders.set(schema.id, decoder);
  return decoder;
}

async function run({ schema, payloads }: DecodeJob): Promise<Decoding[]> {
  const { id: schemaId, format } = schema;
  const decode = await decoderOf(schema).catch(messageOf);
  return payloads.map((bytes) => {
    if (typeof decode === 'string') return { error: `Cannot parse ${format} schema ${schemaId}: ${decode}` };
    try {
      return { format, schemaId, json: decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)) };
    } catch (error) {
      return { error: `Cannot decode with ${format} schema ${schemaId}: ${messageOf(error)}` };
    }
  });
}

serveParent((): SchemaWorker => ({
  decode: run,
  encode: async (job) => (await import('./core/encoding.ts')).encode(job),
  example: async (schema) => (await import('./core/example.ts')).exampleOf(schema),
}));
