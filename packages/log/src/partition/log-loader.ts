/**
 * Opens a log from its directory. After a clean stop nothing is scanned: sizes come from the directory, the end from
 * the recovery point that the stop left, with a snapshot of producers at it. Where there is none the end is looked for
 * in the active segment. Everything else is for recovery (log-recovery.ts).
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

/** What the checkpoints of the directory say about a log. */
export interface LogCheckpoints {
  readonly clean: boolean;
  readonly recoveryPoint: number | undefined;
  readonly logStartOffset: number | undefined;
  readonly highWatermark: number | undefined;
}

/** Opens the log; synchronous in effect (no pause) when the stop was clean and the producers' snapshot is there. */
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
  // A stop does not sync a log that took no batch, so the power may have torn the file of its epochs all the same.
  const lacksEpochs = !epochsKnown && state.segments.some(({ sizeInBytes }) => sizeInBytes > 0);
  const cleanEnd = facts.clean && !lacksEpochs ? cleanEndOf(state, facts.recoveryPoint, newestSnapshot) : undefined;
  // Nothing of a log is vouched for that begins above; its first batch may begin below the start.
  const durableEnd = recoveryPoint > start ? recoveryPoint : must(state.segments[0]).baseOffset;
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
  /** Whether the leader epochs could be read. */
  readonly epochsKnown: boolean;
  /** Its offset; -1 when there is none. */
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
  for (const baseOffset of bases.sort((a, b) => a - b)) {
    const name = offsetName(baseOffset);
    const stat = must(disk.stat(`${state.path}/${name}${suffixes.log}`), 'a segment that vanished');
    const segment = state.newSegment(baseOffset, stat.size, others.has(`${name}${suffixes.txnIndex}`));
    segment.modifiedAt = stat.modifiedMs;
    state.segments.push(segment);
  }
  removeOrphans(state, others, bases);
  if (state.segments.length === 0) {
    // Whatever has become of the files: an offset that was given is never given again.
    const first = state.newSegment(Math.max(logStartOffset, recoveryPoint));
    first.create();
    state.segments.push(first);
  }
  // What the checkpoints say, which is what they go on saying of a log that turns out to be damaged.
  const start = Math.max(logStartOffset, must(state.segments[0]).baseOffset);
  const highWatermark = Math.max(start, facts.highWatermark ?? 0);
  state.offsets.loaded({ start, highWatermark, end: Math.max(highWatermark, recoveryPoint), recoveryPoint });
  return { epochsKnown: hasEpochs && loadEpochs(state), newestSnapshot };
}

/** What a deletion or a compaction that did not finish has left behind. */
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
  // These last: without them the next start would take what is left of their .swap files for good.
  for (const name of cleaned) removeIfExists(state, `${state.path}/${name}`);
  if (swaps.length === 0) return kept;
  const replaced = completeSwaps(state, swaps, kept);
  return [...kept.filter((name) => !replaced.has(name)), ...swaps.map((name) => name.slice(0, -suffixes.swap.length))]
    .filter((name, index, all) => all.indexOf(name) === index)
    .filter((name) => disk.stat(`${state.path}/${name}`) !== undefined);
}

/** A swap covers the originals from its base offset to the end of its last batch; those go, then it takes its name. */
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
  // The log first: without it a restart in between would take its indexes for what it has to replace.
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

/** An index without its log file belongs to nothing. */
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
  if (entries === undefined) state.context.logger.warn({ path }, 'a damaged leader epoch checkpoint is left out');
  if (entries === undefined || hasRecordsBelow(state, entries[0]?.startOffset ?? state.offsets.end)) return false;
  for (const { epoch, startOffset } of entries) state.epochs.assign(epoch, startOffset);
  return true;
}

/**
 * A crash can undo a move of the log start that the file of epochs has made already. Without the epochs of what is back
 * a leader would not see that a follower has other records there.
 */
function hasRecordsBelow({ offsets, segments }: LogState, offset: number): boolean {
  const first = offset > offsets.start ? segments.find(({ sizeInBytes }) => sizeInBytes > 0) : undefined;
  if (first === undefined) return false;
  const scan = new BatchScan(first.file('read').read(0, 4096));
  return scan.readHeader() && scan.baseOffset < offset;
}

/** Epochs outside of the log are forgotten. */
function finishEpochs(state: LogState): void {
  const end = state.epochs.truncateFromEnd(state.offsets.end);
  const start = state.epochs.truncateFromStart(state.offsets.start);
  if (end || start) state.epochFile.write();
}

/** Undefined when the log does not end as a clean stop leaves it. */
function cleanEndOf(
  { active }: LogState,
  recoveryPoint: number | undefined,
  newestSnapshot: number,
): number | undefined {
  if (active.sizeInBytes === 0) return (recoveryPoint ?? 0) > active.baseOffset ? undefined : active.baseOffset;
  // The stop writes a snapshot at the end, so a recovery point without one, or below one, is not that stop's.
  const isEnd = recoveryPoint === newestSnapshot && recoveryPoint > active.baseOffset;
  if (isEnd) return recoveryPoint;
  const end = endOf(active);
  return end !== undefined && end >= (recoveryPoint ?? 0) ? end : undefined;
}

/** Where the last batch of a segment ends, found from the last index entry on; undefined when the file goes on. */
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
  const { segments } = state;
  const fresh = state.newSegment(offset);
  state.segments = [fresh];
  removeSegments(state, segments, 0);
  fresh.create();
  state.epochs.clear();
  // The marker of a transaction that seems open may be among what was lost, and nobody sends it again.
  state.producers.clear();
}
