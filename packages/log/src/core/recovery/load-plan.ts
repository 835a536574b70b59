/**
 * Decides what a log consists of at startup, and what it has lost. `planLoad` decides from the listing and the
 * checkpoints, `planSegment` from each segment that recovery reads, and `planRepair` from the whole scan.
 * log-loader.ts and log-recovery.ts apply the plans. See docs/design/storage.md#loading-a-log.
 */
import { assert, type LogOptions } from '@tidelog/base';
import type { FoundOffsets } from '../log-offsets.ts';
import { withRange, type LostRange } from './loss.ts';
import { markerKindOf, readMarkers, type Markers } from './markers.ts';
import { parseFileName, suffixes } from '../segment-names.ts';

/** The entries for one log, from its directory's checkpoint files. */
export interface LogCheckpoints {
  readonly clean: boolean;
  readonly recoveryPoint: number | undefined;
  readonly logStartOffset: number | undefined;
  readonly highWatermark: number | undefined;
}

export interface LoadPlan {
  /** In offset order. Empty if all segments are lost. */
  readonly segments: readonly { readonly baseOffset: number; readonly hasTxnIndex: boolean }[];
  /** The base offset of the first segment, or of the new segment that replaces the lost ones. */
  readonly firstOffset: number;
  /** The offsets of the producer snapshots. */
  readonly snapshots: ReadonlySet<number>;
  /** The index files that an interrupted deletion has left at either end of the log. They are removed at once. */
  readonly leftovers: readonly string[];
  /** The index files of missing segments inside the log. They prove the loss until it has a marker. */
  readonly orphans: readonly string[];
  readonly markerFiles: readonly string[];
  /** The markers, including those for lost first segments, which have no files yet. */
  readonly markers: Markers;
  /** The lost segments below this offset do not count, because their records were deleted since. */
  readonly deletedBelow: number;
  /** The checkpointed offsets. The log keeps them if the scan finds it corrupt. */
  readonly offsets: Required<FoundOffsets>;
  /** Recovery trusts the batches below this offset. */
  readonly recoverFrom: number;
  /** The base offsets of segments that are known to be lost. Recovery continues after these gaps. */
  readonly lostOffsets: readonly number[];
}

/** What the indexes, or after a crash the batches, have shown. */
export interface Scan {
  readonly kind: 'clean' | 'recovered';
  readonly end: number;
  /** The segments that remain after the truncation of a torn write. */
  readonly segments: readonly { readonly baseOffset: number; readonly nextOffset: number }[];
}

export interface RepairPlan {
  /** `restart` deletes all segments, because they end below the log start offset. */
  readonly segments: 'keep' | 'restart';
  readonly offsets: Required<FoundOffsets>;
  readonly markers: Markers;
  /** The offsets that were committed, but are beyond the end of the log. */
  readonly lostEnd: LostRange | undefined;
}

const indexSuffixes: readonly string[] = [suffixes.index, suffixes.timeIndex, suffixes.txnIndex, suffixes.summary];

/** `names` lists the log's directory, without the files of interrupted operations. */
export function planLoad(names: readonly string[], checkpoints: LogCheckpoints, options: LogOptions): LoadPlan {
  const { logStartOffset = 0, recoveryPoint = 0 } = checkpoints;
  const { bases, snapshots, withTxnIndex, unmatchedIndexes, others } = listFiles(names);
  // If all segments are lost, start at the highest checkpointed offset, so that no offset is assigned twice.
  const [firstOffset = Math.max(logStartOffset, recoveryPoint)] = bases;
  // No crash leaves indexes inside the log, because directory changes persist in order.
  const isInside = ({ offset }: IndexFile): boolean => offset > firstOffset && offset < (bases.at(-1) ?? 0);
  const orphans = unmatchedIndexes.filter(isInside);

  const markerFiles = others.filter((name) => markerKindOf(name) !== undefined);
  const stored = readMarkers(markerFiles);
  const isStartUnknown = mayStartAnywhere(names, checkpoints, options);
  const expectedStart = Math.max(logStartOffset, stored.localStart ?? (isStartUnknown ? firstOffset : 0));
  const markers =
    expectedStart < firstOffset ? withLostStart(stored, { from: expectedStart, to: firstOffset }) : stored;

  const localStart = Math.max(logStartOffset, firstOffset);
  const start = markers.remoteLog === undefined ? localStart : logStartOffset;
  const highWatermark = Math.max(localStart, checkpoints.highWatermark ?? 0);
  // A recovery point at or below the log start offset may be inside a batch, so recover its whole segment. Skip the
  // earlier ones, because a lost segment among them would look like a torn write once DeleteRecords has passed it.
  const segmentStart = bases.findLast((base) => base <= recoveryPoint) ?? firstOffset;
  // A Raft log must end at a lost segment, so that a follower fetches the rest again.
  const gaps = options.isRaftLog ? [] : orphans.map(({ offset }) => offset);
  return {
    segments: bases.map((baseOffset) => ({ baseOffset, hasTxnIndex: withTxnIndex.has(baseOffset) })),
    firstOffset,
    snapshots,
    leftovers: unmatchedIndexes.filter((file) => !isInside(file)).map(({ name }) => name),
    orphans: orphans.map(({ name }) => name),
    markerFiles,
    markers,
    deletedBelow: deletedBelowOf(stored, logStartOffset),
    offsets: { start, localStart, highWatermark, end: Math.max(highWatermark, recoveryPoint), recoveryPoint },
    recoverFrom: recoveryPoint > localStart ? recoveryPoint : segmentStart,
    lostOffsets: [...markers.lostSegments.map(({ from }) => from), ...gaps],
  };
}

/** What recovery has found in one segment. */
export interface ScannedSegment {
  /** The offset after its last valid batch. */
  readonly end: number;
  /** True if bytes follow that batch. `problem` says what is wrong with them, unless they are unused. */
  readonly hasMoreBytes: boolean;
  readonly problem: string | undefined;
  /** `followsLoss` is true if a file between the two segments is known to be lost. */
  readonly next: { readonly baseOffset: number; readonly followsLoss: boolean } | undefined;
}

export type SegmentPlan =
  | { readonly kind: 'continue' }
  /** A torn write. The log ends after the valid batches, and the later segments move to a stray directory. */
  | { readonly kind: 'truncate'; readonly problem: string }
  /** Synced data is corrupt. The log goes offline, and keeps its segments. */
  | { readonly kind: 'stop'; readonly problem: string };

export function planSegment(
  { end, hasMoreBytes, problem, next }: ScannedSegment,
  { recoverFrom, recoveryPoint }: { readonly recoverFrom: number; readonly recoveryPoint: number },
): SegmentPlan {
  if (end < recoverFrom && (next === undefined || hasMoreBytes)) {
    const found = problem ?? `the log ends at offset ${end}`;
    return { kind: 'stop', problem: `${found}, but the recovery point is ${recoverFrom}` };
  }
  if (problem !== undefined) return { kind: 'truncate', problem };
  // A power failure can lose the unsynced end of a segment. Any other gap is a hole, which `planRepair` finds.
  const isTorn = next !== undefined && end < next.baseOffset && end >= recoveryPoint && !next.followsLoss;
  return isTorn
    ? { kind: 'truncate', problem: `offsets ${end} to ${next.baseOffset} are missing` }
    : { kind: 'continue' };
}

export function planRepair(plan: LoadPlan, scan: Scan, checkpoints: LogCheckpoints): RepairPlan {
  const { start, localStart } = plan.offsets;
  const { highWatermark = 0 } = checkpoints;
  const end = Math.max(localStart, scan.end);
  const recoveryPoint = scan.kind === 'clean' ? scan.end : Math.min(plan.offsets.recoveryPoint, scan.end);
  const offsets = { start, localStart, end, highWatermark: Math.min(plan.offsets.highWatermark, end), recoveryPoint };

  const isRestart = scan.end < localStart;
  const gaps = isRestart ? [] : findGaps(scan).filter(({ to }) => to > localStart || plan.orphans.length > 0);
  // A crash can interrupt retention before it removes the markers of expired losses.
  const expiredBelow = Math.min(plan.deletedBelow, isRestart ? localStart : plan.firstOffset);
  const lostSegments = gaps.reduce(withRange, plan.markers.lostSegments).filter(({ to }) => to > expiredBelow);
  // A new first segment needs a new start marker. The loss of the old ones has its own marker by then.
  const isReplaced = isRestart || plan.segments.length === 0;
  return {
    segments: isRestart ? 'restart' : 'keep',
    offsets,
    markers: { ...plan.markers, lostSegments, localStart: isReplaced ? undefined : plan.markers.localStart },
    lostEnd: end < highWatermark ? { from: end, to: highWatermark } : undefined,
  };
}

/** Asserts that the segments of a loaded log cover its offsets, apart from the losses that it knows. */
export function assertLoaded({ offsets, markers }: RepairPlan, { segments }: Pick<Scan, 'segments'>): void {
  const { start, localStart, end } = offsets;
  assert((segments[0]?.baseOffset ?? Infinity) <= localStart, 'a loaded log starts before its first segment');
  assert(segments.at(-1)?.nextOffset === end, 'a loaded log does not end with its last segment');
  assert(start === localStart || markers.remoteLog !== undefined, 'a log without a marker has remote-only records');
  for (const gap of findGaps({ segments })) {
    const isKnown = markers.lostSegments.some(({ from, to }) => from <= gap.from && gap.to <= to);
    assert(isKnown || gap.to <= localStart, () => `a loaded log silently lacks offsets ${gap.from} to ${gap.to - 1}`);
  }
}

interface IndexFile {
  readonly name: string;
  readonly offset: number;
}

function listFiles(names: readonly string[]) {
  const bases = new Set<number>();
  const snapshots = new Set<number>();
  const withTxnIndex = new Set<number>();
  const indexes: IndexFile[] = [];
  const others: string[] = [];
  for (const name of names) {
    const file = parseFileName(name);
    if (file === undefined) others.push(name);
    else if (file.suffix === suffixes.log) bases.add(file.offset);
    else if (file.suffix === suffixes.snapshot) snapshots.add(file.offset);
    else if (indexSuffixes.includes(file.suffix)) indexes.push({ name, offset: file.offset });
    if (file?.suffix === suffixes.txnIndex) withTxnIndex.add(file.offset);
  }
  const unmatchedIndexes = indexes.filter(({ offset }) => !bases.has(offset));
  return { bases: [...bases].sort((a, b) => a - b), snapshots, withTxnIndex, unmatchedIndexes, others };
}

/** Returns true if a log without a start marker can begin above its checkpointed start, although nothing is lost. */
function mayStartAnywhere(names: readonly string[], checkpoints: LogCheckpoints, options: LogOptions): boolean {
  const isFromKafka = checkpoints.recoveryPoint === undefined && !names.some((name) => name.endsWith(suffixes.summary));
  // A log that prunes itself outruns its checkpoint.
  return isFromKafka || options.isRaftLog || (options.isPrunedLocally && !checkpoints.clean);
}

function withLostStart(markers: Markers, missing: LostRange): Markers {
  // The start marker may have been removed with the segments, which would then look expired.
  const localStart = markers.localStart ?? missing.from;
  // Below a remote marker, the remote pointer will show whether the records are lost.
  if (markers.remoteLog !== undefined) return { ...markers, localStart };
  return { ...markers, localStart, lostSegments: withRange(markers.lostSegments, missing) };
}

/** Retention moves the start marker first, and removes the markers of expired losses last. */
function deletedBelowOf({ localStart = 0, remoteLog, lostSegments }: Markers, logStartOffset: number): number {
  const expired = remoteLog === undefined ? lostSegments.filter(({ to }) => to < localStart) : [];
  return Math.max(logStartOffset, ...expired.map(({ to }) => to));
}

/**
 * Finds the segments that end before the next one begins. A log rolls at its end offset, and the cleaner keeps the
 * last batch of each segment that it writes, so compaction leaves gaps only inside a segment.
 */
function findGaps({ segments }: Pick<Scan, 'segments'>): LostRange[] {
  return segments.flatMap(({ baseOffset: to }, index) => {
    const from = segments[index - 1]?.nextOffset ?? to;
    return from < to ? { from, to } : [];
  });
}
