import type { Chunks } from '@tidelog/core';

/** Coordinators' records: an int16, which is the type in a key and the version in a value, and the fields behind it. */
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
