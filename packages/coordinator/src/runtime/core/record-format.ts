/** Kafka's framing of coordinator records: a key starts with its record type, and a value with its version. */
import { Chunks } from '@tidelog/base';
import type { Message } from '@tidelog/protocol';

/** The size of the int16 before a key or a value. */
export const prefixBytes = 2;

/** Prepends an int16 to a coordinator record's key or value: the record type for a key, the version for a value. */
export function prefixed(int16: number, body: Chunks): Buffer {
  const out = Buffer.allocUnsafe(prefixBytes + body.byteLength);
  out.writeInt16BE(int16, 0);
  let at = prefixBytes;
  for (const piece of body.pieces) {
    out.set(piece, at);
    at += piece.length;
  }
  return out;
}

export function keyOf<Value, Input>(message: Message<Value, Input>, fields: Input): Buffer {
  return prefixed(message.recordType ?? -1, message.encode(fields, 0));
}

export function valueOf<Value, Input>(message: Message<Value, Input>, fields: Input, version = 0): Buffer {
  return prefixed(version, message.encode(fields, version));
}

export function decodeKey<Value, Input>(message: Message<Value, Input>, key: Buffer): Value {
  return message.decode(Chunks.of(key), 0, prefixBytes);
}

export function decodeValue<Value, Input>(message: Message<Value, Input>, value: Buffer | null): Value | null {
  return value === null ? null : message.decode(Chunks.of(value), value.readInt16BE(0), prefixBytes);
}
