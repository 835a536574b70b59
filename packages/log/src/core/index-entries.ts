/** Reads, writes and searches the fixed-size entries of index files and producer snapshots. */

export const offsetEntryBytes = 8;
export const timeEntryBytes = 12;

/** Reads an int64 without a BigInt, which is about ten times faster. */
export function readInt64(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * 0x1_0000_0000 + bytes.readUInt32BE(at + 4);
}

export function writeInt64(bytes: Buffer, value: number, at: number): void {
  bytes.writeInt32BE(Math.floor(value / 0x1_0000_0000), at);
  bytes.writeUInt32BE(value >>> 0, at + 4);
}

/** Returns the number of entries that match, by binary search. The matching entries must come first. */
export function countWhile(count: number, matches: (index: number) => boolean): number {
  let low = 0;
  for (let high = count; low < high;) {
    const middle = (low + high) >> 1;
    if (matches(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
