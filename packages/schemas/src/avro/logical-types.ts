/** The logical types of Avro 1.12. No conversion rounds a value. */
import { formatDateTime, formatTime, nanosPerDay, parseTime, parseTimestamp } from '@tidelog/client/serde';
import { encodeWith, fail, readBytes, readInt } from './avro-binary.ts';
import type { AvroType } from './avro-types.ts';

export interface LogicalType {
  /** Compatibility checks ignore logical types, but a number that is read in another unit is another value. */
  readonly unit: string;
  /** Describes the valid values, for error messages. */
  readonly expected: string;
  readonly isDecimal?: boolean;
  /** Converts a value of the underlying type. The result is a string, except for a duration. */
  readonly decode: (underlying: never) => unknown;
  /** Reverses `decode`. Returns undefined if the type cannot hold the value exactly. */
  readonly encode: (value: unknown) => unknown;
}

/** These limit the cost of a payload: a large scale expands one byte, and many digits are slow to convert. */
const maxScale = 255;
const maxDigits = 1000;

/** Returns undefined for a logical type that is unknown or on the wrong type. The specification ignores those. */
export function logicalTypeOf(type: AvroType): LogicalType | undefined {
  if (!('logicalType' in type)) return undefined;
  const { kind, logicalType, precision = Infinity, scale = 0 } = type;
  const size = 'size' in type ? type.size : undefined;
  if (logicalType !== 'decimal') return simpleTypes.get(`${kind}${size ?? ''} ${logicalType}`);
  const isValid = (kind === 'bytes' || kind === 'fixed') && Number.isInteger(scale) && Math.abs(scale) <= maxScale;
  return isValid ? decimal(precision, scale, size) : undefined;
}

function decimal(precision: number, scale: number, size: number | undefined): LogicalType {
  return {
    unit: `a decimal of scale ${scale}`,
    expected: `a decimal string with precision ${precision} and scale ${scale}`,
    isDecimal: true,
    decode: (bytes: Buffer) => formatDecimal(bytes, scale),
    encode(value) {
      const given = parseDecimal(value);
      if (given === undefined) return undefined;
      const factor = 10n ** BigInt(Math.abs(scale - given.scale));
      if (given.scale > scale && given.unscaled % factor !== 0n) return undefined;
      const unscaled = given.scale > scale ? given.unscaled / factor : given.unscaled * factor;
      return String(unscaled).replace('-', '').length > precision ? undefined : twosComplement(unscaled, size);
    },
  };
}

/** Each value has its own scale, after the bytes of its unscaled value. */
const bigDecimal: LogicalType = {
  unit: 'big-decimal',
  expected: 'a decimal string',
  isDecimal: true,
  decode(bytes: Buffer) {
    const cursor = { bytes, offset: 0 };
    return formatDecimal(readBytes(cursor), readInt(cursor));
  },
  encode(value) {
    const given = parseDecimal(value);
    if (given === undefined) return undefined;
    return encodeWith((encoder, { unscaled, scale }) => {
      encoder.bytes(twosComplement(unscaled));
      encoder.int(scale);
    }, given);
  },
};

function formatDecimal(bytes: Buffer, scale: number): string {
  if (bytes.length > maxDigits || Math.abs(scale) > maxScale)
    fail(`a decimal exceeds ${maxDigits} bytes or the scale ${maxScale}`);
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString('hex')}`));
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

function parseDecimal(text: unknown): { unscaled: bigint; scale: number } | undefined {
  if (typeof text !== 'string' || text.length > maxDigits) return undefined;
  const [, whole, fraction = '', exponent = 0] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  const scale = fraction.length - Number(exponent);
  return whole === undefined || Math.abs(scale) > maxScale ? undefined : { unscaled: BigInt(whole + fraction), scale };
}

/** Returns as few big-endian bytes as possible, but at least `minBytes`. */
function twosComplement(value: bigint, minBytes = 1): Buffer {
  const size = Math.max(minBytes, ((value < 0n ? ~value : value).toString(2).length >> 3) + 1);
  const hex = BigInt.asUintN(size * 8, value).toString(16);
  return Buffer.from(hex.padStart(size * 2, '0'), 'hex');
}

const uuid: LogicalType = {
  unit: 'uuid',
  expected: 'a UUID string',
  decode: (bytes: Buffer) => bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  encode(text) {
    const isValid = typeof text === 'string' && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text);
    return isValid ? Buffer.from(text.replaceAll('-', ''), 'hex') : undefined;
  },
};

const durationParts = ['months', 'days', 'milliseconds'];

const duration: LogicalType = {
  unit: 'duration',
  expected: '{ months, days, milliseconds } as unsigned 32-bit integers',
  decode: (bytes: Buffer) => Object.fromEntries(durationParts.map((name, at) => [name, bytes.readUInt32LE(4 * at)])),
  encode(value) {
    const given = Object(value) as Record<string, unknown>;
    const bytes = Buffer.alloc(12);
    for (const [at, name] of durationParts.entries()) {
      const part = given[name];
      if (typeof part !== 'number' || part >>> 0 !== part) return undefined;
      bytes.writeUInt32LE(part, 4 * at);
    }
    return Object.keys(given).length > durationParts.length ? undefined : bytes;
  },
};

interface TimeNotation {
  readonly format: (nanos: bigint) => string;
  readonly parse: (text: string) => bigint | undefined;
}

const time: TimeNotation = { format: formatTime, parse: parseTime };
const instant: TimeNotation = { format: (nanos) => `${formatDateTime(nanos)}Z`, parse: parseTimestamp };
const local: TimeNotation = { format: formatDateTime, parse: (text) => parseTimestamp(`${text}Z`) };
const date: TimeNotation = {
  format: (nanos) => formatDateTime(nanos).replace(/T.*/, ''),
  parse: (text) => parseTimestamp(`${text}T00:00Z`),
};

function temporal(kind: 'int' | 'long', name: string, nanosPerUnit: bigint, { format, parse }: TimeNotation) {
  const type: LogicalType = {
    unit: name.replace('local-', ''),
    expected: `a ${name} such as '${format(nanosPerUnit)}'`,
    decode: (count: number | bigint) => format(BigInt(count) * nanosPerUnit),
    encode(text) {
      const nanos = typeof text === 'string' ? parse(text) : undefined;
      if (nanos === undefined || nanos % nanosPerUnit !== 0n) return undefined;
      return kind === 'int' ? Number(nanos / nanosPerUnit) : nanos / nanosPerUnit;
    },
  };
  return [`${kind} ${name}`, type] as const;
}

/** The types without parameters, by their underlying type and name. A `uuid` on a string needs no conversion. */
const simpleTypes = new Map<string, LogicalType>([
  ['bytes big-decimal', bigDecimal],
  ['fixed16 uuid', uuid],
  ['fixed12 duration', duration],
  temporal('int', 'date', nanosPerDay, date),
  temporal('int', 'time-millis', 1_000_000n, time),
  temporal('long', 'time-micros', 1000n, time),
  temporal('long', 'timestamp-millis', 1_000_000n, instant),
  temporal('long', 'timestamp-micros', 1000n, instant),
  temporal('long', 'timestamp-nanos', 1n, instant),
  temporal('long', 'local-timestamp-millis', 1_000_000n, local),
  temporal('long', 'local-timestamp-micros', 1000n, local),
  temporal('long', 'local-timestamp-nanos', 1n, local),
]);
