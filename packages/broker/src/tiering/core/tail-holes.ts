/** Finds the offsets that a tail omits because their segment was lost before the upload. */
import { Chunks } from '@tidelog/core';
import type { LostRange } from '@tidelog/log';
import { batchesOf } from '@tidelog/protocol';
import type { TailPiece } from '@tidelog/remote';

/** The offsets [from, to), which have no batches. */
interface Hole extends LostRange {
  readonly content?: undefined;
}

/** Splits a piece at the holes in which a lost segment ends. Other holes are the result of compaction. */
export function splitAtHoles(piece: TailPiece, lostEnds: readonly number[] | undefined): (TailPiece | Hole)[] {
  const { content } = piece;
  if (lostEnds === undefined || !(content instanceof Chunks)) return [piece];
  const pieces: (TailPiece | Hole)[] = [];
  const isLost = (from: number, to: number): boolean => lostEnds.some((end) => from < end && end <= to);
  let [from, end, start] = [piece.from, piece.from, 0];
  for (const { header, position } of batchesOf(content)) {
    if (isLost(end, header.baseOffset)) {
      pieces.push({ from, to: end, content: content.slice(start, position) });
      pieces.push({ from: end, to: header.baseOffset });
      [from, start] = [header.baseOffset, position];
    }
    end = header.nextOffset;
  }
  pieces.push({ from, to: end, content: content.slice(start) });
  if (isLost(end, piece.to)) pieces.push({ from: end, to: piece.to });
  return pieces;
}
