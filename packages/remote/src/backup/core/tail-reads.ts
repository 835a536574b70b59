import { compareStamps } from '../../format/stamp.ts';
import type { TailPiece } from './tail-index.ts';

/** The pieces that one request downloads. */
export interface TailRead {
  readonly key: string;
  readonly pieces: TailPiece[];
}

/**
 * Orders the downloads so that each chain receives its pieces in order, and each tail is requested once for all chains.
 * A chain that returns to an earlier tail, which happens only after a leader change, continues in another pass.
 */
export function planTailReads(chains: Iterable<readonly TailPiece[]>): TailRead[] {
  const scheduled: { readonly pass: number; readonly piece: TailPiece }[] = [];
  for (const chain of chains) {
    let pass = 0;
    for (const [index, piece] of chain.entries()) {
      if (compareStamps(piece.stamp, (chain[index - 1] ?? piece).stamp) < 0) pass++;
      scheduled.push({ pass, piece });
    }
  }
  const reads: TailRead[] = [];
  for (const { piece } of scheduled.sort((a, b) => a.pass - b.pass || compareStamps(a.piece.stamp, b.piece.stamp))) {
    const last = reads.at(-1);
    if (last?.key === piece.key) last.pieces.push(piece);
    else reads.push({ key: piece.key, pieces: [piece] });
  }
  return reads;
}
