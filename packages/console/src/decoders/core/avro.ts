/**
 * Decodes Avro to JSON text with the reader of the serdes, which interprets the schema and generates no code. The text
 * is valid input for `avroCodec`. For the sake of filters, an optional value has no wrapper and a decimal is a number.
 */
import { avroReader, logicalTypeOf, parseAvro, type AvroType } from '@tidelog/schemas/avro';
import type { PayloadDecoder, Schema } from './decoding.ts';
import { characterCounter, maxCharactersFor, NumberText, printJson, shortFloat } from './json-output.ts';

export function avroDecoder({ text, references }: Pick<Schema, 'text' | 'references'>): PayloadDecoder {
  const named = references.map(({ name, text }) => ({ name, schema: text }));
  const type = parseAvro(text, named);
  let counted: (text: string) => string;
  const read = avroReader(type, type, (leaf) => {
    const display = displayOf(leaf);
    // One byte can become a long decimal or date, so the limit also applies while reading.
    return (value) => {
      const shown = display(value);
      counted(shown instanceof NumberText ? shown.text : String(shown));
      return shown;
    };
  });
  return (bytes) => {
    const limit = maxCharactersFor(bytes);
    counted = characterCounter(limit);
    // Each item or field takes at least two characters.
    return printJson(read(bytes, limit / 2), limit);
  };
}

function displayOf(type: AvroType): (value: never) => unknown {
  const logical = logicalTypeOf(type);
  if (logical?.isDecimal) return (bytes) => new NumberText(logical.decode(bytes) as string);
  if (logical !== undefined) return logical.decode;
  if (type.kind === 'bytes' || type.kind === 'fixed') return (bytes: Buffer) => bytes.toString('latin1');
  return type.kind === 'float' ? shortFloat : (value) => value;
}
