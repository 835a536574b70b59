/**
 * A Kafka UUID in its text form: 16 bytes as 22 characters of unpadded URL-safe base64. Tidelog uses this string
 * everywhere, and only the codecs convert it to the 16 bytes of the wire format.
 */
import type { Random } from '../world/random.ts';

export type Uuid = string;

/** The all-zero UUID, which means "no ID". */
export const zeroUuid: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA';

/** The topic ID of the metadata log. Kafka defines it as fifteen zero bytes followed by a one. */
export const metadataTopicId: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';

export function uuidFromBytes(bytes: Buffer, at = 0): Uuid {
  return bytes.toString('base64url', at, at + 16);
}

export function uuidToBytes(uuid: Uuid): Buffer {
  return Buffer.from(uuid, 'base64url');
}

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const digits = new Int8Array(128).fill(-1);
for (let value = 0; value < alphabet.length; value++) digits[alphabet.charCodeAt(value)] = value;

/**
 * Writes the UUID's 16 bytes to `out`. Returns false if the text is not a valid UUID. The base64 decoding is inlined
 * because nearly every message contains a UUID, and Node.js's decoder is ten times slower on such short input.
 */
export function writeUuid(uuid: Uuid, out: Uint8Array, at: number): boolean {
  if (uuid.length !== 22) return false;
  // Returns -1 for an invalid character, which makes every value combined with it negative.
  const digit = (index: number): number => digits[Math.min(uuid.charCodeAt(index), 127)] as number;
  let to = at;
  for (let i = 0; i < 20; i += 4) {
    const three = (digit(i) << 18) | (digit(i + 1) << 12) | (digit(i + 2) << 6) | digit(i + 3);
    if (three < 0) return false;
    out[to++] = three >> 16;
    out[to++] = three >> 8;
    out[to++] = three;
  }
  const last = (digit(20) << 2) | (digit(21) >> 4);
  out[to] = last;
  return last >= 0;
}

/** Returns a random version 4 UUID. As in Kafka, its text form never starts with a dash. */
export function randomUuid(random: Random): Uuid {
  for (;;) {
    const bytes = random.bytes(16);
    bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    const uuid = uuidFromBytes(bytes);
    if (!uuid.startsWith('-')) return uuid;
  }
}

export function isUuid(text: string): boolean {
  return /^[A-Za-z0-9_-]{22}$/.test(text);
}
