/** The only ways in which a partition's checkpoint entry changes. None of them lowers its end offset. */
import { assert, type Uuid } from '@tidelog/core';
import { coveringRange, epochsBetween, type EpochStart, type PartitionLog } from '@tidelog/log';
import {
  emptyRemoteTopic,
  initialRemotePointer,
  type RemotePointer,
  type RemoteTopicImage,
  type RemoteTopicRecord,
} from '@tidelog/metadata';
import type { Checkpoint, CheckpointEntry, EntryTransaction, Gap, TailRun } from '../../format/checkpoint.ts';
import { parseKey, partitionId, type RemotePartition } from '../../format/keys.ts';
import type { Stamp } from '../../format/stamp.ts';

/**
 * Returns the entry for a partition's current pointer. It keeps the runs of `previous` that end after the remote end,
 * unless tiering has been disabled in between.
 */
export function entryAt(
  { topicId, partition }: RemotePartition,
  pointer: RemotePointer,
  previous?: CheckpointEntry,
): CheckpointEntry {
  const kept = previous?.pointer.incarnation === pointer.incarnation ? previous : undefined;
  const { endOffset, lastEpoch } = kept !== undefined && kept.endOffset > pointer.endOffset ? kept : pointer;
  const startOffset = Math.max(pointer.startOffset, kept?.startOffset ?? 0);
  const runs = kept?.runs.filter(({ nextOffset }) => nextOffset > pointer.endOffset) ?? [];
  const transactions = kept?.endOffset === endOffset ? kept.transactions : earlierTransactions(kept);
  const lastTail = kept !== undefined && runs.length > 0 ? kept.lastTail : { baseOffset: endOffset, markers: [] };
  const epochs = epochsBetween(kept?.epochs ?? [], pointer.endOffset, endOffset);
  const wasComplete = kept?.wasComplete === true && startOffset < endOffset;
  const unreported = { leaderEpoch: -1, isComplete: false };
  const entry = { topicId, partition, pointer, startOffset, endOffset, lastEpoch, runs, transactions, ...unreported };
  return withGaps({ ...entry, epochs, wasComplete, lastTail }, kept?.gaps ?? []);
}

/**
 * Replaces an entry's gaps with those that retention has not passed. The loss of a first segment moves the start offset
 * to the end of the gap, so that gap still counts.
 */
export function withGaps(entry: Omit<CheckpointEntry, 'gaps'>, gaps: readonly Gap[]): CheckpointEntry {
  const kept = gaps.filter(({ to }) => to >= entry.startOffset);
  const range = coveringRange(kept);
  if (range === undefined) return { ...entry, gaps: [] };
  const continuing = new Map(
    kept.flatMap((gap) => gap.continuing).map((one) => [`${one.firstOffset} ${one.openAt}`, one]),
  );
  const ends = [...new Set(kept.flatMap((gap) => gap.ends))].filter((end) => end > range.from && end <= range.to);
  // Each round repeats the end of a cleaned range with a later start.
  const cleaned = kept
    .flatMap((gap) => gap.cleaned)
    .filter(({ from, to }, index, all) => from < to && all.findIndex((other) => other.to === to) === index);
  return { ...entry, gaps: [{ ...range, ends, continuing: [...continuing.values()], cleaned }] };
}

/**
 * Ends the gap's cleaned ranges at `endOffset`, because the tails after it may come from a log that is not cleaned. The
 * range of the log that is being rebuilt stays, and is identified by its clean point.
 */
export function limitCleaned(gap: Gap, endOffset: number, cleanPoint: number | undefined): Gap {
  const cleaned = gap.cleaned.map(({ from, to }) => ({ from, to: to === cleanPoint ? to : Math.min(to, endOffset) }));
  return { ...gap, cleaned };
}

export interface WrittenRange extends Pick<TailRun, 'nextOffset' | 'segmentOffset'> {
  readonly key: string;
  readonly lastEpoch: number;
  /** See `LogTier.knownEpochs`. */
  readonly epochs: readonly EpochStart[];
  /** False if the garbage collector may have deleted the writer's tails since the last run. */
  readonly mayExtendRun: boolean;
}

/** Adds a tail that continues the entry at its end offset. */
export function withTail(entry: CheckpointEntry, written: WrittenRange): CheckpointEntry {
  const { key, nextOffset, segmentOffset, lastEpoch, mayExtendRun } = written;
  const { topicId, leaderEpoch, endOffset: baseOffset } = entry;
  assert(nextOffset > baseOffset, 'a tail must extend the backup of its partition');
  const last = entry.runs.at(-1);
  const isContinued =
    mayExtendRun &&
    last?.leaderEpoch === leaderEpoch &&
    last.segmentOffset === segmentOffset &&
    stampOfTail(last.lastKey).writer === stampOfTail(key).writer;
  const runs = isContinued
    ? entry.runs.toSpliced(-1, 1, { ...last, lastKey: key, nextOffset })
    : [...entry.runs, { topicId, firstKey: key, lastKey: key, baseOffset, nextOffset, leaderEpoch, segmentOffset }];
  const epochs = [...entry.epochs, ...epochsBetween(written.epochs, baseOffset, nextOffset)].filter(
    ({ epoch }, index, all) => epoch !== all[index - 1]?.epoch,
  );
  return { ...entry, runs, epochs, endOffset: nextOffset, lastEpoch, transactions: earlierTransactions(entry) };
}

/**
 * Returns the transactions that an entry keeps when its end moves. Until the entry is complete again, a download needs
 * their start times to find their outcomes.
 */
function earlierTransactions(entry: CheckpointEntry | undefined): EntryTransaction[] {
  const known = entry?.transactions.filter(({ startedAt, isCommitting }) => startedAt >= 0 || isCommitting) ?? [];
  return known.map((one) => ({ ...one, mayHaveEnded: true }));
}

/**
 * Returns how an entry lists a transaction that is open in a log with a gap. Unless a producer snapshot shows that it
 * continues, the log may have merged it with a later one. The later one must not inherit its outcome.
 */
export function listedAfterGap(transaction: EntryTransaction, gap: Gap | undefined): EntryTransaction {
  const { producerId, producerEpoch, firstOffset } = transaction;
  const own = gap?.continuing.filter((one) => one.producerId === producerId && one.firstOffset === firstOffset) ?? [];
  const ends = gap?.ends.filter((end) => firstOffset < end && !own.some(({ openAt }) => openAt === end)) ?? [];
  if (ends.length === 0) return transaction;
  return { producerId, producerEpoch, firstOffset: Math.max(...ends), startedAt: -1, isCommitting: false };
}

/**
 * Returns true if a rebuild could bring deleted records back by appending the log to the entry. Before a backup began,
 * the replica may have removed a tombstone or marker whose records an earlier or later leader uploads.
 */
export function mayRestoreDeleted(entry: CheckpointEntry, log: CleanedLog): boolean {
  return !entry.wasComplete && mayBeCompacted(log);
}

type CleanedLog = Pick<PartitionLog, 'config' | 'cleanPoint'>;

/** Also returns true for a log whose cleanup.policy no longer has `compact`. */
export function mayBeCompacted({ config, cleanPoint }: CleanedLog): boolean {
  return config.keepsWholeLog || cleanPoint !== undefined;
}

export function stampOfTail(key: string): Stamp {
  const parsed = parseKey(key);
  assert(parsed?.kind === 'tail', () => `${key} is not the key of a tail`);
  return parsed.stamp;
}

/** Returns the offset from which the entry's records are in tails. */
export function tailStartOf({ startOffset, pointer }: CheckpointEntry): number {
  return Math.max(startOffset, pointer.endOffset);
}

/** Returns what a restore gives a partition. A partition that was not tiered is empty. */
export function restoredEntry(
  { partitions }: Pick<Checkpoint, 'partitions'>,
  partition: RemotePartition,
): CheckpointEntry {
  const entry = partitions.get(partitionId(partition)) ?? entryAt(partition, initialRemotePointer);
  // `manifestOffset` is reset, because it can be an offset of another metadata log.
  const pointer = {
    ...entry.pointer,
    startOffset: entry.startOffset,
    endOffset: tailStartOf(entry),
    manifestOffset: 0,
  };
  return { ...entry, pointer };
}

/** Returns the record that publishes the offsets of a topic's entries, which must be in partition order. */
export function remoteTopicRecord(
  topicId: Uuid,
  entries: readonly CheckpointEntry[],
  origin: Partial<RemoteTopicImage>,
): RemoteTopicRecord {
  return {
    ...emptyRemoteTopic,
    ...origin,
    type: 'remoteTopic',
    topicId,
    startOffsets: entries.map(({ startOffset }) => startOffset),
    endOffsets: entries.map(({ endOffset }) => endOffset),
    lastEpochs: entries.map(({ lastEpoch }) => lastEpoch),
    gaps: entries.flatMap(({ partition, gaps }) => gaps.map(({ from, to }) => ({ partition, from, to }))),
  };
}
