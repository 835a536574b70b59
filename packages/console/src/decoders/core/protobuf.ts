/**
 * Decodes Protobuf to JSON text with the parser of the registry and the codec of the serdes, which generate no code.
 * The text is ProtoJSON, except that fields keep their declared names and 64-bit integers are numbers.
 */
import { descriptorsOf } from '@tidelog/registry/protobuf-descriptors';
import { protobufCodec, ScalarType } from '@tidelog/schemas/protobuf-codec';
import type { PayloadDecoder, Schema } from './decoding.ts';
import { maxCharactersFor, printJson, shortFloat } from './json-output.ts';

const { FLOAT, INT64, UINT64, SINT64, FIXED64, SFIXED64 } = ScalarType;
const longTypes = new Set<unknown>([INT64, UINT64, SINT64, FIXED64, SFIXED64]);

export function protobufDecoder(source: Pick<Schema, 'text' | 'references'>): PayloadDecoder {
  const { schema, imports } = descriptorsOf(source);
  const codec = protobufCodec(schema, imports, undefined);
  return (bytes) => {
    const limit = maxCharactersFor(bytes);
    // Each field takes at least six characters.
    return printJson(codec.read(bytes, { useProtoFieldName: true, budget: limit / 6, convert: display }), limit);
  };
}

function display(value: unknown, scalar: ScalarType | undefined): unknown {
  if (scalar === FLOAT && typeof value === 'number') return shortFloat(value);
  return longTypes.has(scalar) && /^-?\d+$/.test(String(value)) ? BigInt(String(value)) : value;
}
