/**
 * Converts UUIDs to text. Requests repeat the same topic IDs, and a remembered string needs neither a native call nor a
 * new hash for each map that it is looked up in.
 */
import { uuidFromBytes, zeroUuid, type Uuid } from '@tidelog/base';

const uuidBytes = 16;
/** The last byte of a UUID selects its slot. */
const slots = 256;
const knownBytes = new Uint8Array(slots * uuidBytes);
const knownTexts = Array.from({ length: slots }, () => zeroUuid);

/** The caller must ensure that 16 bytes are available. */
export function uuidAt(bytes: Buffer, at: number): Uuid {
  const slot = bytes[at + uuidBytes - 1] as number;
  const knownAt = slot * uuidBytes;
  let same = 0;
  while (same < uuidBytes && knownBytes[knownAt + same] === bytes[at + same]) same++;
  if (same < uuidBytes) {
    for (let i = same; i < uuidBytes; i++) knownBytes[knownAt + i] = bytes[at + i] as number;
    knownTexts[slot] = uuidFromBytes(bytes, at);
  }
  return knownTexts[slot] as Uuid;
}
