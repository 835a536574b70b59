import type { Chunks } from '@tidelog/core';

/** Prepends an int16 to a coordinator record's key or value: the record type for a key, the version for a value. */
export function prefixed(int16: number, body: Chunks): Buffer {
  const out = Buffer.allocUnsafe(2 + body.byteLength);
  out.writeInt16BE(int16, 0);
  let at = 2;
  for (const piece of body.pieces) {
    out.set(piece, at);
    at += piece.length;
  }
  return out;
}
