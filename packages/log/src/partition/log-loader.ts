/**
 * Opens a log from its directory. After a clean shutdown nothing is scanned: segment sizes come from the file system,
 * and the log end offset is the recovery point if a producer snapshot exists at that offset. Without one, only the end
 * of the active segment is read. All other cases require recovery; see log-recovery.ts.
 */
import { must } from '@tidelog/core';
import { decodeEpochs } from '../core/checkpoint-text.ts';
import { epochFileName, offsetName, parseFileName, suffixes } from '../core/segment-names.ts';
import { BatchScan } from '../segment/batch-scan.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { LogRecovery } from './log-recovery.ts';
import type { LogState } from './log-state.ts';
import { readProducers } from './producer-files.ts';
import { removeIfExists, removeSegments } from './segment-files.ts';
import type { Segment } from '../segment/segment.ts';

/** The entries for one log, from its directory's checkpoint files. */
export interface LogCheckpoints {
  readonly clean: boolean;
  readonly recoveryPoint: number | undefined;
  readonly logStartOffset: number | undefined;
  readonly highWatermark: number | undefined;
}

/** Opens the log. It does not yield to the event loop if the shutdown was clean and the producer snapshot exists. */
export async function loadLog(state: LogState, facts: LogCheckpoints): Promise<void> {
  try {
    await load(state, facts);
  } catch (error) {
    if (!(error instanceof LogOfflineError)) throw error;
    state.failure = error;
    state.context.logger.error({ log: state.name, path: error.path, position: error.position }, error.message);
  }
}

async function load(state: LogState, facts: LogCheckpoints): Promise<void> {
  const { recoveryPoint = 0, highWatermark = 0 } = facts;
  const { epochsKnown, newestSnapshot } = loadSegments(state, facts);
  const { start } = state.offsets;
  // Shutdown does not sync a log without appends, so a power failure can tear its epoch file despite a clean marker.
  const lacksEpochs = !epochsKnown && state.segments.all.some(({ sizeInBytes }) => sizeInBytes > 0);
  const cleanEnd =
    facts.clean && !lacksEpochs ? cleanEndOf(state.segments.active, facts.recoveryPoint, newestSnapshot) : undefined;
  // A recovery point at or below the log start offset guarantees nothing. The first batch may start before it.
  const durableEnd = recoveryPoint > start ? recoveryPoint : state.segments.first.baseOffset;
  const found = cleanEnd ?? (await new LogRecovery(state, durableEnd).run({ epochsKnown }));
  if (start > found) restartAt(state, start);
  const end = Math.max(start, found);
  state.offsets.loaded({
    start,
    end,
    highWatermark: Math.min(Math.max(highWatermark, start), end),
    recoveryPoint: cleanEnd ?? Math.min(recoveryPoint, found),
  });
  finishEpochs(state);
  if (cleanEnd !== undefined && end > 0) state.producers = await readProducers(state, end);
  state.producers.onHighWatermark(state.offsets.highWatermark);
}

interface FoundFiles {
  /** True if the leader epoch checkpoint was loaded. */
  readonly epochsKnown: boolean;
  /** The offset of the latest producer snapshot, or -1 if there is none. */
  readonly newestSnapshot: number;
}

function loadSegments(state: LogState, facts: LogCheckpoints): FoundFiles {
  const { logStartOffset = 0, recoveryPoint = 0 } = facts;
  const { disk } = state.context.world;
  const names = finishInterruptedOperations(state, disk.list(state.path));
  const bases: number[] = [];
  const others = new Set<string>();
  let hasEpochs = false;
  let newestSnapshot = -1;
  for (const name of names) {
    const parsed = parseFileName(name);
    if (parsed?.suffix === suffixes.log) bases.push(parsed.offset);
    else if (name === epochFileName) hasEpochs = true;
    else if (parsed !== undefined) others.add(name);
    if (parsed?.suffix === suffixes.snapshot) newestSnapshot = Math.max(newestSnapshot, parsed.offset);
  }
  const segments: Segment[] = [];
  for (const baseOffset of bases.sort((a, b) => a - b)) {
    const name = offsetName(baseOffset);
    const stat = must(disk.stat(`${state.path}/${name}${suffixes.log}`), 'a segment file disappeared during loading');
    const segment = state.newSegment(baseOffset, stat.size, others.has(`${name}${suffixes.txnIndex}`));
    segment.modifiedAt = stat.modifiedMs;
    segments.push(segment);
  }
  removeOrphans(state, others, bases);
  if (segments.length === 0) {
    // Even if all segments are lost, never assign the same offset twice.
    const first = state.newSegment(Math.max(logStartOffset, recoveryPoint));
    first.create();
    segments.push(first);
  }
  state.segments.load(segments);
  // Start with the checkpointed offsets, so that they are preserved if the log turns out to be corrupt.
  const start = Math.max(logStartOffset, state.segments.first.baseOffset);
  const highWatermark = Math.max(start, facts.highWatermark ?? 0);
  state.offsets.loaded({ start, highWatermark, end: Math.max(highWatermark, recoveryPoint), recoveryPoint });
  return { epochsKnown: hasEpochs && loadEpochs(state), newestSnapshot };
}

/** Completes or rolls back interrupted deletions and compactions. Returns the remaining file names. */
function finishInterruptedOperations(state: LogState, names: readonly string[]): string[] {
  const { disk } = state.context.world;
  const cleaned = names.filter((name) => name.endsWith(suffixes.cleaned));
  const lowestCleaned = Math.min(...cleaned.map((name) => parseFileName(name)?.offset ?? Infinity));
  const kept: string[] = [];
  const swaps: string[] = [];
  for (const name of names) {
    if (name.endsWith(suffixes.cleaned)) continue;
    if (name.endsWith(suffixes.deleted)) removeIfExists(state, `${state.path}/${name}`);
    else if (!name.endsWith(suffixes.swap)) kept.push(name);
    else if ((parseFileName(name)?.offset ?? Infinity) >= lowestCleaned) removeIfExists(state, `${state.path}/${name}`);
    else swaps.push(name);
  }
  // Remove .cleaned files last. Without them, the next startup would treat remaining .swap files as complete.
  for (const name of cleaned) removeIfExists(state, `${state.path}/${name}`);
  if (swaps.length === 0) return kept;
  const replaced = completeSwaps(state, swaps, kept);
  return [...kept.filter((name) => !replaced.has(name)), ...swaps.map((name) => name.slice(0, -suffixes.swap.length))]
    .filter((name, index, all) => all.indexOf(name) === index)
    .filter((name) => disk.stat(`${state.path}/${name}`) !== undefined);
}

/** Deletes the segments in each .swap file's offset range, then renames it. Returns the deleted file names. */
function completeSwaps(state: LogState, swaps: readonly string[], names: readonly string[]): Set<string> {
  const { disk } = state.context.world;
  const replaced = new Set<string>();
  for (const swap of swaps.filter(isLog)) {
    const base = parseFileName(swap)?.offset ?? 0;
    const end = lastOffsetIn(disk.readFile(`${state.path}/${swap}`), base);
    for (const name of names) {
      const parsed = parseFileName(name);
      if (parsed === undefined || parsed.offset < base || parsed.offset > end) continue;
      if (parsed.suffix === suffixes.snapshot) continue;
      replaced.add(name);
      removeIfExists(state, `${state.path}/${name}`);
    }
  }
  // Rename the .log file first. Otherwise a restart would delete the renamed indexes as part of the old segment.
  for (const swap of swaps.toSorted((a, b) => Number(isLog(b)) - Number(isLog(a)))) {
    disk.rename(`${state.path}/${swap}`, `${state.path}/${swap.slice(0, -suffixes.swap.length)}`);
  }
  return replaced;
}

function isLog(swap: string): boolean {
  return swap.endsWith(`${suffixes.log}${suffixes.swap}`);
}

function lastOffsetIn(bytes: Buffer, base: number): number {
  const scan = new BatchScan(bytes);
  let last = base;
  for (; scan.readHeader() && scan.isComplete; scan.skip()) last = scan.lastOffset;
  return last;
}

/** Removes index files that have no .log file. */
function removeOrphans(state: LogState, names: ReadonlySet<string>, bases: readonly number[]): void {
  const known = new Set(bases);
  const indexes: ReadonlySet<string> = new Set([suffixes.index, suffixes.timeIndex, suffixes.txnIndex]);
  for (const name of names) {
    const parsed = parseFileName(name);
    if (parsed === undefined || !indexes.has(parsed.suffix) || known.has(parsed.offset)) continue;
    removeIfExists(state, `${state.path}/${name}`);
  }
}

function loadEpochs(state: LogState): boolean {
  const path = `${state.path}/${epochFileName}`;
  const entries = decodeEpochs(state.context.world.disk.readFile(path).toString());
  if (entries === undefined) state.context.logger.warn({ path }, 'ignoring a corrupt leader epoch checkpoint');
  if (entries === undefined || hasRecordsBelow(state, entries[0]?.startOffset ?? state.offsets.end)) return false;
  for (const { epoch, startOffset } of entries) state.epochs.assign(epoch, startOffset);
  return true;
}

/**
 * Returns true if the log has records below the offset. A crash can undo a log start offset change that the epoch file
 * already reflects. Without the epochs of the restored records, a leader could not detect a diverged follower.
 */
function hasRecordsBelow({ offsets, segments }: LogState, offset: number): boolean {
  const first = offset > offsets.start ? segments.all.find(({ sizeInBytes }) => sizeInBytes > 0) : undefined;
  if (first === undefined) return false;
  const scan = new BatchScan(first.file('read').read(0, 4096));
  return scan.readHeader() && scan.baseOffset < offset;
}

/** Removes the leader epochs that are outside the log's offset range. */
function finishEpochs(state: LogState): void {
  const end = state.epochs.truncateFromEnd(state.offsets.end);
  const start = state.epochs.truncateFromStart(state.offsets.start);
  if (end || start) state.epochFile.write();
}

/** Returns the log end offset, or undefined if the files are inconsistent with a clean shutdown. */
function cleanEndOf(active: Segment, recoveryPoint: number | undefined, newestSnapshot: number): number | undefined {
  if (active.sizeInBytes === 0) return (recoveryPoint ?? 0) > active.baseOffset ? undefined : active.baseOffset;
  // A clean shutdown writes a snapshot at the log end offset, so any other recovery point is stale.
  const isEnd = recoveryPoint === newestSnapshot && recoveryPoint > active.baseOffset;
  if (isEnd) return recoveryPoint;
  const end = endOf(active);
  return end !== undefined && end >= (recoveryPoint ?? 0) ? end : undefined;
}

/** Returns a segment's end offset by scanning from its last index entry, or undefined if it has a partial batch. */
function endOf(segment: Segment): number | undefined {
  let end = segment.baseOffset;
  let position = segment.positionBefore(Number.MAX_SAFE_INTEGER).position;
  while (position < segment.writtenBytes) {
    const scan = new BatchScan(segment.file('read').read(position, 64 * 1024));
    while (scan.readHeader()) {
      end = scan.lastOffset + 1;
      scan.skip();
    }
    if (scan.at === 0) return undefined;
    position += scan.at;
  }
  return position === segment.writtenBytes ? end : undefined;
}

function restartAt(state: LogState, offset: number): void {
  const segments = state.segments.all;
  const fresh = state.newSegment(offset);
  state.segments.resetTo(fresh);
  removeSegments(state, segments, 0);
  fresh.create();
  state.epochs.clear();
  // The marker of an open transaction may have been lost, and the coordinator will not resend it.
  state.producers.clear();
}
