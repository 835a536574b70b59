/** Converts scalar values between their text form and the wire format. */
import { isUtf8 } from 'node:buffer';
import { ScalarType } from '@bufbuild/protobuf';
import { type BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import type { OptionValue } from './source-file.ts';

/** The keyword of a scalar type, which is also the name of its method in `BinaryReader` and `BinaryWriter`. */
export type Scalar = Lowercase<keyof typeof ScalarType>;
export type ScalarValue = boolean | number | bigint | Buffer;

export const scalarNames = new Map<number, Scalar>();
export const scalarTypes = new Map<string, number>();
for (const [name, type] of Object.entries(ScalarType)) {
  if (typeof type !== 'number') continue;
  scalarNames.set(type, name.toLowerCase() as Scalar);
  scalarTypes.set(name.toLowerCase(), type);
}

export function wireTypeOf(scalar: Scalar): WireType {
  if (scalar === 'string' || scalar === 'bytes') return WireType.LengthDelimited;
  if (scalar === 'float' || scalar.endsWith('fixed32')) return WireType.Bit32;
  return scalar === 'double' || scalar.endsWith('fixed64') ? WireType.Bit64 : WireType.Varint;
}

export function parseInteger(text: string): bigint | undefined {
  const [, sign, digits] = /^(-?)(0x[\da-f]{1,32}|0[0-7]{0,32}|[1-9]\d{0,32})$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const magnitude = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  return sign ? -magnitude : magnitude;
}

function parseFloatingPoint(text: string): number | undefined {
  if (/^-?nan$/i.test(text)) return NaN;
  if (/^-?inf(inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  const integer = parseInteger(text);
  if (integer) return Number(integer);
  if (integer === undefined && !/^-?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?f?$/i.test(text)) return undefined;
  return parseFloat(text);
}

/** Returns undefined if the type has no such value. */
export function parseScalar(scalar: Scalar, value: OptionValue): ScalarValue | undefined {
  if (scalar === 'string' || scalar === 'bytes') {
    return Buffer.isBuffer(value) && (scalar === 'bytes' || isUtf8(value)) ? value : undefined;
  }
  if (typeof value !== 'string') return undefined;
  if (scalar === 'bool') return /^([Tt]rue|[Ff]alse|[tf01])$/.test(value) ? /^[Tt1]/.test(value) : undefined;
  if (scalar === 'float' || scalar === 'double') return parseFloatingPoint(value);
  const integer = parseInteger(value);
  const bits = scalar.endsWith('64') ? 64 : 32;
  if (integer === undefined) return undefined;
  if (integer !== (/^[uf]/.test(scalar) ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer))) {
    return undefined;
  }
  return bits === 64 ? integer : Number(integer);
}

export function readScalar(scalar: Scalar, reader: BinaryReader): ScalarValue {
  if (scalar === 'string' || scalar === 'bytes') return Buffer.from(reader.bytes());
  const value = reader[scalar]();
  return typeof value === 'string' ? BigInt(value) : value;
}

/** Returns the one spelling of a value. */
export function formatScalar(scalar: Scalar, value: ScalarValue): string | Buffer {
  if (typeof value === 'object') return value;
  if (typeof value !== 'number') return String(value);
  const number = scalar === 'float' ? Math.fround(value) : value;
  if (!Number.isFinite(number)) return String(number).toLowerCase().replace('infinity', 'inf');
  if (Object.is(number, -0)) return '-0.0';
  for (let digits = 1; scalar === 'float' && digits <= 9; digits++) {
    const short = Number(number.toPrecision(digits));
    if (Math.fround(short) === number) return formatScalar('double', short);
  }
  // protoc rejects an integer literal that does not fit in 64 bits.
  return Math.abs(number) >= 1e15 ? number.toExponential() : String(number);
}

const namedEscapes = 'abfnrtv\\\'"?';
const namedEscapeValues = '\x07\b\f\n\r\t\v\\\'"?';
const escapePattern =
  /\\(?:([0-7]{1,3})|[xX]([\da-fA-F]{1,2})|(u[\da-fA-F]{4}(?:\\u[dD][c-fC-F][\da-fA-F]{2})?|U[\da-fA-F]{8})|(.?))/g;

/** Returns the bytes of a string literal without its quotes, or undefined if it has an invalid escape sequence. */
export function unescape(text: string): Buffer | undefined {
  let isValid = true;
  const latin1 = (unicode: string): string => Buffer.from(unicode).toString('latin1');
  const bytes = latin1(text).replace(escapePattern, (_, octal?: string, hex?: string, unicode?: string, name = '') => {
    if (octal) return String.fromCharCode(parseInt(octal, 8) & 0xff);
    if (hex) return String.fromCharCode(parseInt(hex, 16));
    const codes = unicode?.split('\\').map((code) => parseInt(code.slice(1), 16));
    if (codes?.every((code) => code <= 0x10ffff)) return latin1(String.fromCodePoint(...codes));
    isValid &&= name !== '' && namedEscapes.includes(name);
    return namedEscapeValues.charAt(namedEscapes.indexOf(name));
  });
  return isValid ? Buffer.from(bytes, 'latin1') : undefined;
}

function octalEscape(character: string): string {
  return `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`;
}

/** Escapes everything except printable ASCII, as a descriptor stores the default of a `bytes` field. */
export function escapeBytes(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/[^ -~]|["'\\]/g, octalEscape);
}

export function quote(text: string | Buffer): string {
  if (typeof text !== 'string' && !isUtf8(text)) return `"${escapeBytes(text)}"`;
  const escaped = text.toString().replace(/[^ -~\x80-\uffff]|["\\]/g, (character) => {
    const index = namedEscapeValues.indexOf(character);
    return index < 0 ? octalEscape(character) : `\\${namedEscapes[index]}`;
  });
  return `"${escaped}"`;
}
