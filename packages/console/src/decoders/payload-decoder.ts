/** Selects the decoder for a schema. `tidelog consume` uses it too, so that a filter matches the same JSON there. */
import { avroDecoder } from './core/avro.ts';
import type { PayloadDecoder, Schema } from './core/decoding.ts';

/** Throws if the schema is invalid. */
export async function payloadDecoderOf(schema: Omit<Schema, 'id'>): Promise<PayloadDecoder> {
  if (schema.format === 'JSON Schema') return (bytes) => bytes.toString();
  if (schema.format === 'Avro') return avroDecoder(schema);
  return (await import('./core/protobuf.ts')).protobufDecoder(schema);
}
