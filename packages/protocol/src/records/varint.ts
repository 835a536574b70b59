/**
 * The zigzag varints and varlongs used inside records: base 128, least significant group first. A varint has at most 5
 * bytes and a varlong at most 10. A longer encoding, or one that overflows its type, is malformed.
 *
 * Readers return the value and advance a cursor object, which avoids allocating a result per field. A varlong above
 * 2^53 is read as NaN, since no valid timestamp is that large.
 */
export interface VarintCursor {
  at: number;
}

/** The sentinel that readers return for an overlong or truncated encoding. No valid varint has this value. */
export const malformedVarint: number = Number.MIN_SAFE_INTEGER;

/** Reads a varint. Returns `malformedVarint` if it is longer than 5 bytes or does not end before `end`. */
export function readVarint(bytes: Uint8Array, cursor: VarintCursor, end: number): number {
  let at = cursor.at;
  let raw = at < end ? (bytes[at] as number) : 0x80;
  if (raw < 0x80) {
    cursor.at = at + 1;
    return (raw >>> 1) ^ -(raw & 1);
  }
  raw = 0;
  for (let shift = 0; shift < 35; shift += 7) {
    if (at >= end) return malformedVarint;
    const group = bytes[at++] as number;
    if (shift === 28 && group > 0x0f) return malformedVarint;
    raw |= (group & 0x7f) << shift;
    if (group < 0x80) {
      cursor.at = at;
      return (raw >>> 1) ^ -(raw & 1);
    }
  }
  return malformedVarint;
}

/** Reads a varlong. Returns `malformedVarint` if it exceeds 10 bytes or passes `end`, and NaN if it is above 2^53. */
export function readVarlong(bytes: Uint8Array, cursor: VarintCursor, end: number): number {
  let at = cursor.at;
  let raw = 0;
  let scale = 1;
  let odd = false;
  for (let i = 0; i < 10; i++) {
    if (at >= end) return malformedVarint;
    const group = bytes[at++] as number;
    if (i === 0) odd = (group & 1) === 1;
    if (i === 9 && group > 0x01) return malformedVarint;
    raw += (group & 0x7f) * scale;
    scale *= 0x80;
    if (group < 0x80) {
      cursor.at = at;
      if (raw > Number.MAX_SAFE_INTEGER) return NaN;
      return odd ? -(raw + 1) / 2 : raw / 2;
    }
  }
  return malformedVarint;
}

/** Returns the encoded size of an int32 in bytes. */
export function sizeOfVarint(value: number): number {
  const raw = ((value << 1) ^ (value >> 31)) >>> 0;
  if (raw < 0x80) return 1;
  if (raw < 0x4000) return 2;
  if (raw < 0x20_0000) return 3;
  return raw < 0x1000_0000 ? 4 : 5;
}

/** Returns the encoded size of a safe integer in bytes. */
export function sizeOfVarlong(value: number): number {
  let raw = zigZag(value);
  let size = 1;
  for (; raw >= 0x80; size++) raw = Math.floor(raw / 0x80);
  return size;
}

/** Writes an int32 as a varint and returns the position after it. */
export function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let raw = ((value << 1) ^ (value >> 31)) >>> 0;
  let at = start;
  for (; raw >= 0x80; raw >>>= 7) bytes[at++] = (raw & 0x7f) | 0x80;
  bytes[at++] = raw;
  return at;
}

/** Writes a safe integer as a varlong and returns the position after it. */
export function writeVarlong(bytes: Uint8Array, start: number, value: number): number {
  if (value >= -0x4000_0000 && value < 0x4000_0000) return writeVarint(bytes, start, value);
  let raw = zigZag(value);
  let at = start;
  for (; raw >= 0x80; raw = Math.floor(raw / 0x80)) bytes[at++] = (raw % 0x80) | 0x80;
  bytes[at++] = raw;
  return at;
}

/** Zigzag-encodes a value. The encoding is exact for values up to 2^52, which exceeds any realistic timestamp delta. */
function zigZag(value: number): number {
  return value >= 0 ? value * 2 : -value * 2 - 1;
}
