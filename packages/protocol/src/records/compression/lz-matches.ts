/**
 * A greedy match finder for blocks of up to 64 KiB, shared by the LZ4 and snappy encoders. It uses a hash table of the
 * last position of each 4-byte sequence. As LZ4 requires, no match starts in the last 12 bytes or covers the last 5.
 */

export interface Match {
  /** The start of the literal bytes that precede the match. */
  readonly literals: number;
  readonly at: number;
  readonly length: number;
  readonly distance: number;
}

const minMatch = 4;
const lastMatchStart = 12;
const lastLiterals = 5;
const tableBits = 13;

/** Calls `onMatch` for each match. Returns the start of the literals after the last match. */
export function findMatches(block: Buffer, onMatch: (match: Match) => void): number {
  const seen = new Uint16Array(1 << tableBits);
  const end = block.length - lastLiterals;
  let literals = 0;
  let misses = 0;
  for (let at = 1; at <= block.length - lastMatchStart;) {
    const word = block.readUInt32LE(at);
    const slot = Math.imul(word, 0x9e37_79b1) >>> (32 - tableBits);
    const before = seen[slot] as number;
    seen[slot] = at;
    if (block.readUInt32LE(before) !== word) {
      // Increase the step size while no matches are found, to skip incompressible data quickly.
      at += 1 + (misses++ >> 6);
      continue;
    }
    misses = 0;
    let length = minMatch;
    while (at + length < end && block[at + length] === block[before + length]) length++;
    onMatch({ literals, at, length, distance: at - before });
    at += length;
    literals = at;
  }
  return literals;
}
