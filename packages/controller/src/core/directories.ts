/**
 * Returns true for a reserved directory ID (KIP-858). The first 100 UUIDs are reserved for values such as UNASSIGNED.
 */
import { uuidToBytes, type Uuid } from '@tidelog/base';

export function isReservedDirectory(id: Uuid): boolean {
  const bytes = uuidToBytes(id);
  return bytes.subarray(0, 15).every((byte) => byte === 0) && (bytes[15] ?? 0) < 100;
}
