/** The outcomes of recovery. docs/design/storage.md#outcomes-of-recovery lists what a replica does about each. */
import { Chunks } from '@tidelog/base';
import { buildBatch, maxOffsetDelta } from '@tidelog/protocol';

/** The offsets [from, to). */
export interface LostRange {
  readonly from: number;
  readonly to: number;
}

/** Offsets that a log should have, but cannot serve reliably. */
export interface Loss extends LostRange {
  /**
   * - `hole`: segment files are missing, and later ones remain.
   * - `removed`: the oldest segments of a `delete` topic were removed before their upload. Readers skip them.
   * - `all`: no segment file remains. The log is empty and starts at its checkpointed end, which can be 0.
   * - `lastBatch`: the last batch follows an offset gap, and nothing confirms its base offset, which has no CRC.
   * - `successors`: compaction has removed records, and the log ends before the records that superseded them.
   */
  readonly kind: 'hole' | 'removed' | 'all' | 'lastBatch' | 'successors';
}

export function hasLoss(losses: readonly Loss[], kind: Loss['kind']): boolean {
  return losses.some((loss) => loss.kind === kind);
}

/** Returns the smallest range that includes all losses of the kind, or undefined if there are none. */
export function coveringRange(losses: readonly Loss[], kind: Loss['kind']): LostRange | undefined {
  let range: LostRange | undefined;
  for (const loss of losses) {
    if (loss.kind !== kind) continue;
    range = { from: Math.min(loss.from, range?.from ?? Infinity), to: Math.max(loss.to, range?.to ?? 0) };
  }
  return range;
}

/** Adds a range, unless another one already covers it. */
export function withRange(ranges: readonly LostRange[], added: LostRange): readonly LostRange[] {
  return ranges.some(({ from, to }) => from <= added.from && added.to <= to) ? ranges : [...ranges, added];
}

/** Yields batches without records that cover the offsets, so that the log has no gap and does not reuse them. */
export function* emptyBatches({ from, to }: LostRange, partitionLeaderEpoch: number): Generator<Chunks> {
  for (let baseOffset = from; baseOffset < to; baseOffset += maxOffsetDelta + 1) {
    const lastOffset = Math.min(to - 1, baseOffset + maxOffsetDelta);
    yield Chunks.of(buildBatch({ baseOffset, lastOffset, partitionLeaderEpoch, records: [] }));
  }
}
