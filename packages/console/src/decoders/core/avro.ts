/**
 * Decodes Avro to JSON text with the reader of the serdes, which interprets the schema and generates no code. A union
 * appears as its value, bytes as base64, and dates and timestamps in ISO 8601 format.
 */
import { avroReader, parseAvro, type AvroType } from '@tidelog/schemas/avro-reader';
import type { PayloadDecoder, Schema } from './decoding.ts';
import { characterCounter, maxCharactersFor, NumberText, printJson, shortFloat } from './json-output.ts';

const nanosPerUnit = new Map([
  ['int date', 86_400_000_000_000n],
  ['long timestamp-millis', 1_000_000n],
  ['long timestamp-micros', 1000n],
  ['long timestamp-nanos', 1n],
]);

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
  const { typeName, kind, logicalType } = type;
  if (typeName === 'float') return shortFloat;
  if (kind === 'buffer') return (bytes: Buffer) => decimalOf(bytes, type) ?? bytes.toString('base64');
  const unit = typeof logicalType === 'string' ? nanosPerUnit.get(`${typeName} ${logicalType}`) : undefined;
  if (unit === undefined) return (value) => value;
  return (value: number | bigint) => {
    const time = isoTime(BigInt(value) * unit);
    return (logicalType === 'date' ? time?.slice(0, time.indexOf('T')) : time) ?? value;
  };
}

function decimalOf(bytes: Buffer, type: AvroType): NumberText | undefined {
  const scale = type.scale as number;
  // Converting a very long number to decimal digits would be expensive.
  const isSmall = bytes.length > 0 && bytes.length <= 64 && Number.isInteger(scale) && scale >= 0 && scale <= 200;
  if (type.logicalType !== 'decimal' || !isSmall) return undefined;
  const value = BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`));
  const digits = String(value < 0n ? -value : value).padStart(scale + 1, '0');
  const unsigned = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  return new NumberText(value < 0n ? `-${unsigned}` : unsigned);
}

/** Formats a time in nanoseconds since the Unix epoch as ISO 8601. Returns undefined if it is out of range. */
function isoTime(nanos: bigint): string | undefined {
  const rest = ((nanos % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const date = new Date(Number((nanos - rest) / 1_000_000n));
  if (Number.isNaN(date.getTime())) return undefined;
  const digits = String(rest).padStart(6, '0');
  return date.toISOString().replace('Z', `${digits.replace(/(000)+$/, '')}Z`);
}
