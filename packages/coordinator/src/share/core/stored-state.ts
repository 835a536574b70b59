/**
 * The share coordinator's immutable state of one share-partition: its latest snapshot and the updates since then.
 * Updates are merged only for a read or the next snapshot, so the cost of a write does not depend on the state's size.
 */
import type { SharePartitionKey } from './share-partition-key.ts';
import type { ShareSnapshot, ShareUpdate } from './share-state-records.ts';
import { mergeStateBatches, type StateBatch } from './state-batches.ts';

/** A linked list, newest first. */
interface Updates {
  readonly stateBatches: readonly StateBatch[];
  readonly previous: Updates | undefined;
}

export interface StoredState {
  readonly key: SharePartitionKey;
  readonly snapshot: ShareSnapshot;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly updates: Updates | undefined;
  readonly updateCount: number;
  /** The size of the update records, in state batches. */
  readonly updateWeight: number;
}

/** The fixed size of a record, in state batches. */
const recordWeight = 3;
/** Once the updates reach this weight, a snapshot can be due even if there are fewer than `updatesPerSnapshot`. */
const heavyUpdates = 10_000;

export function stateOfSnapshot(key: SharePartitionKey, snapshot: ShareSnapshot): StoredState {
  const { leaderEpoch, startOffset } = snapshot;
  return { key, snapshot, leaderEpoch, startOffset, updates: undefined, updateCount: 0, updateWeight: 0 };
}

export function withUpdate(state: StoredState, { leaderEpoch, startOffset, stateBatches }: ShareUpdate): StoredState {
  return {
    key: state.key,
    snapshot: state.snapshot,
    leaderEpoch: Math.max(state.leaderEpoch, leaderEpoch),
    startOffset: Math.max(state.startOffset, startOffset),
    updates: { stateBatches, previous: state.updates },
    updateCount: state.updateCount + 1,
    updateWeight: state.updateWeight + recordWeight + stateBatches.length,
  };
}

export function batchesOf({ snapshot, updates, startOffset }: StoredState): StateBatch[] {
  const lists: (readonly StateBatch[])[] = [];
  for (let update = updates; update !== undefined; update = update.previous) lists.push(update.stateBatches);
  return mergeStateBatches(snapshot.stateBatches, lists.reverse().flat(), startOffset);
}

/** A snapshot is due only once the updates outweigh the last one, so snapshots at most double the volume of the log. */
export function needsSnapshot(
  { snapshot, updateCount, updateWeight }: StoredState,
  updatesPerSnapshot: number,
): boolean {
  if (updateWeight < snapshot.stateBatches.length) return false;
  return updateCount > updatesPerSnapshot || updateWeight >= heavyUpdates;
}

export function nextSnapshot(state: StoredState, writeTimestamp: number): ShareSnapshot {
  const { snapshot, leaderEpoch, startOffset } = state;
  const snapshotEpoch = (snapshot.snapshotEpoch + 1) | 0;
  return { ...snapshot, snapshotEpoch, leaderEpoch, startOffset, writeTimestamp, stateBatches: batchesOf(state) };
}

/** Drops the state of all offsets from `endOffset` on. Returns undefined if the snapshot has none. */
export function truncated(snapshot: ShareSnapshot, endOffset: number): ShareSnapshot | undefined {
  const { startOffset, stateBatches: batches } = snapshot;
  if (startOffset <= endOffset && batches.every(({ lastOffset }) => lastOffset < endOffset)) return undefined;
  const stateBatches = batches
    .filter(({ firstOffset }) => firstOffset < endOffset)
    .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, endOffset - 1) }));
  return { ...snapshot, startOffset: Math.min(startOffset, endOffset), stateBatches };
}
