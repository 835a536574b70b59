/** The binary encoding of Avro's primitive types. */

export interface Cursor {
  readonly bytes: Buffer;
  offset: number;
}

export function fail(message: string): never {
  throw new Error(message);
}

/** Moves the cursor forward, and returns its previous offset. */
function advance(cursor: Cursor, length: number): number {
  if (length < 0 || length > cursor.bytes.length - cursor.offset) fail('the payload is truncated');
  return (cursor.offset += length) - length;
}

const readByte = (cursor: Cursor): number => cursor.bytes[advance(cursor, 1)] as number;

/** Also reads lengths, counts and indexes. They are longs, but no payload is large enough to need that. */
export function readInt(cursor: Cursor): number {
  for (let zigzag = 0, scale = 1; scale < 2 ** 70; scale *= 128) {
    const byte = readByte(cursor);
    if ((zigzag += (byte & 0x7f) * scale) >= 2 ** 32) break;
    if (byte < 0x80) return (zigzag >>> 1) ^ -(zigzag & 1);
  }
  return fail('an int has more than 32 bits');
}

function readLong(cursor: Cursor): bigint {
  for (let zigzag = 0n, shift = 0n; shift < 70n; shift += 7n) {
    const byte = readByte(cursor);
    zigzag |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80 && zigzag < 2n ** 64n) return (zigzag >> 1n) ^ -(zigzag & 1n);
  }
  return fail('a long has more than 64 bits');
}

/** Returns a copy, so that the value does not keep the whole batch in memory. */
export function readBytes(cursor: Cursor, length = readInt(cursor)): Buffer {
  return Buffer.from(cursor.bytes.subarray(advance(cursor, length), cursor.offset));
}

export function readString(cursor: Cursor): string {
  return cursor.bytes.toString('utf8', advance(cursor, readInt(cursor)), cursor.offset);
}

export const primitiveReaders = new Map<string, (cursor: Cursor) => unknown>([
  ['null', () => null],
  ['boolean', (cursor) => [false, true][readByte(cursor)] ?? fail('a boolean is neither 0 nor 1')],
  ['int', readInt],
  ['long', readLong],
  ['float', (cursor) => cursor.bytes.readFloatLE(advance(cursor, 4))],
  ['double', (cursor) => cursor.bytes.readDoubleLE(advance(cursor, 8))],
  ['bytes', readBytes],
  ['string', readString],
]);

export function encodeInt(value: number): Buffer {
  const bytes: number[] = [];
  let zigzag = ((value << 1) ^ (value >> 31)) >>> 0;
  for (; zigzag >= 0x80; zigzag >>>= 7) bytes.push((zigzag & 0x7f) | 0x80);
  bytes.push(zigzag);
  return Buffer.from(bytes);
}

export function encodeLong(value: bigint): Buffer {
  const bytes: number[] = [];
  let zigzag = (value << 1n) ^ (value >> 63n);
  for (; zigzag >= 0x80n; zigzag >>= 7n) bytes.push(Number(zigzag & 0x7fn) | 0x80);
  bytes.push(Number(zigzag));
  return Buffer.from(bytes);
}

export function encodeFloat(value: number, size: 4 | 8): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  if (size === 4) bytes.writeFloatLE(value);
  else bytes.writeDoubleLE(value);
  return bytes;
}

export const withLength = (bytes: Uint8Array): Uint8Array[] => [encodeInt(bytes.length), bytes];
