/**
 * The persisted delivery state of a share-partition, as ranges of offsets (KIP-932).
 *
 * Merging is commutative and idempotent, so a write that is retried, delayed or reordered cannot undo a later one.
 * Unlike in Kafka, adjacent finished ranges merge even if their states or delivery counts differ. The size of the state
 * therefore depends only on the number of unfinished records.
 */

/** Kafka's codes for the state of a record. ACQUIRED is never persisted. */
export const DeliveryState = { AVAILABLE: 0, ACQUIRED: 1, ACKNOWLEDGED: 2, ARCHIVING: 3, ARCHIVED: 4 } as const;

export interface StateBatch {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
  /** A `DeliveryState`. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** Returns true if the records will never be delivered again and need no further work. */
export function isFinished({ deliveryState }: Pick<StateBatch, 'deliveryState'>): boolean {
  return deliveryState === DeliveryState.ACKNOWLEDGED || deliveryState === DeliveryState.ARCHIVED;
}

/**
 * Returns the shortest ascending list without overlaps that describes the offsets from `startOffset` on. Where batches
 * overlap, a finished one wins, then the higher delivery count, then the higher state.
 *
 * `merged` must be a result of this function. `updates` may overlap and be in any order.
 */
export function mergeStateBatches(
  merged: readonly StateBatch[],
  updates: readonly StateBatch[],
  startOffset: number,
): StateBatch[] {
  return mergeSorted(merged, normalize(updates), startOffset);
}

/** Returns the number of finished offsets, which Kafka calls DeliveryCompleteCount (KIP-1226). */
export function countFinished(merged: readonly StateBatch[]): number {
  let count = 0;
  for (const batch of merged) if (isFinished(batch)) count += batch.lastOffset - batch.firstOffset + 1;
  return count;
}

function normalize(batches: readonly StateBatch[]): readonly StateBatch[] {
  const isSorted = batches.every((batch, at) => batch.firstOffset > (batches[at - 1]?.lastOffset ?? -Infinity));
  if (isSorted) return batches;
  const middle = batches.length >> 1;
  return mergeSorted(normalize(batches.slice(0, middle)), normalize(batches.slice(middle)), 0);
}

/** Merges two ascending lists without overlaps in linear time. */
function mergeSorted(left: readonly StateBatch[], right: readonly StateBatch[], startOffset: number): StateBatch[] {
  const out: StateBatch[] = [];
  let leftAt = 0;
  let rightAt = 0;
  let offset = startOffset;
  for (;;) {
    while ((left[leftAt]?.lastOffset ?? Infinity) < offset) leftAt++;
    while ((right[rightAt]?.lastOffset ?? Infinity) < offset) rightAt++;
    const a = left[leftAt] ?? none;
    const b = right[rightAt] ?? none;
    if (a === none && b === none) return out;
    offset = Math.max(offset, Math.min(a.firstOffset, b.firstOffset));
    const last = Math.min(lastUnchanged(a, offset), lastUnchanged(b, offset));
    const winner = b.firstOffset > offset || (a.firstOffset <= offset && outranks(a, b)) ? a : b;
    append(out, winner, offset, last);
    offset = last + 1;
  }
}

/** Stands for the end of a list. */
const none: StateBatch = { firstOffset: Infinity, lastOffset: Infinity, deliveryState: 0, deliveryCount: 0 };

/** Returns the offset before the batch if the batch starts after `offset`, and otherwise the batch's last offset. */
function lastUnchanged(batch: StateBatch, offset: number): number {
  return batch.firstOffset > offset ? batch.firstOffset - 1 : batch.lastOffset;
}

function outranks(a: StateBatch, b: StateBatch): boolean {
  if (isFinished(a) !== isFinished(b)) return isFinished(a);
  return (a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState) >= 0;
}

/** Appends the part of `batch` from `firstOffset` to `lastOffset`, extending the previous batch if possible. */
function append(out: StateBatch[], batch: StateBatch, firstOffset: number, lastOffset: number): void {
  const previous = out.at(-1);
  const { deliveryState, deliveryCount } = batch;
  if (previous?.lastOffset === firstOffset - 1 && canJoin(previous, batch)) {
    out[out.length - 1] = {
      firstOffset: previous.firstOffset,
      lastOffset,
      deliveryState: Math.max(previous.deliveryState, deliveryState),
      deliveryCount: Math.max(previous.deliveryCount, deliveryCount),
    };
    return;
  }
  const isWhole = batch.firstOffset === firstOffset && batch.lastOffset === lastOffset;
  out.push(isWhole ? batch : { firstOffset, lastOffset, deliveryState, deliveryCount });
}

function canJoin(a: StateBatch, b: StateBatch): boolean {
  if (isFinished(a) && isFinished(b)) return true;
  return a.deliveryState === b.deliveryState && a.deliveryCount === b.deliveryCount;
}
