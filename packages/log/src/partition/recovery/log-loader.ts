/**
 * Opens a log from its directory, by applying the plans of interrupted-operations.ts and load-plan.ts in core/recovery.
 *
 *   clean up ─▶ plan the load ─▶ scan the segments ─▶ plan the repair ─▶ record the losses
 *
 * After a clean shutdown, the scan reads no batch, unless a derived file must be rebuilt; see derived-files.ts.
 * Otherwise the scan is a recovery; see log-recovery.ts.
 */
import { DiskError, must, type Disk } from '@tidelog/base';
import { committedSegments, planCleanup } from '../../core/recovery/interrupted-operations.ts';
import {
  assertLoaded,
  planLoad,
  planRepair,
  type LoadPlan,
  type LogCheckpoints,
  type Scan,
} from '../../core/recovery/load-plan.ts';
import { offsetName, suffixes } from '../../core/segment-names.ts';
import { BatchScan } from '../../segment/batch-scan.ts';
import { LogOfflineError } from '../../shared/log-offline-error.ts';
import { restoreCheckpointedPrefix, restoreEpochs, restoreIndexes } from './derived-files.ts';
import { LogRecovery } from './log-recovery.ts';
import type { LogState } from '../log-state.ts';
import type { UnsavedFiles } from '../write/log-syncer.ts';
import { readProducers, snapshotPath } from '../producer-files.ts';
import { removeFiles, removeIfExists, removeSegments } from '../segment-files.ts';

/** The files that loading has left to LogSyncer. */
type Loaded = Omit<UnsavedFiles, 'isMetadataUnsynced'>;

/** The read size for scanning the batch headers of a .swap file. */
const scanBytes = 64 * 1024;

/** Opens the log. It does not yield to the event loop if the shutdown was clean and all derived files are intact. */
export async function loadLog(state: LogState, checkpoints: LogCheckpoints): Promise<Loaded> {
  const plan = planLoad(cleanUp(state), checkpoints, state.options);
  openSegments(state, plan);
  try {
    const loaded = await scanAndRepair(state, plan, checkpoints);
    await state.files.settled().catch((error: unknown) => {
      // On a full disk, the queue retries after the startup.
      if (!(error instanceof DiskError) || error.code !== 'ENOSPC') throw error;
    });
    if (state.prefetched === undefined) state.segments.active.loadFirstTimestampNow();
    else await state.segments.active.loadFirstTimestamp();
    return loaded;
  } catch (error) {
    if (!(error instanceof LogOfflineError)) throw error;
    state.status.fail(error);
    state.context.logger.error({ log: state.name, path: error.path, position: error.position }, error.message);
    return { isRecovered: false, hasUnsavedState: false };
  }
}

/** Completes or rolls back the interrupted operations, and returns the remaining file names. */
function cleanUp(state: LogState): readonly string[] {
  const { path, context, prefetched } = state;
  const { disk } = context.world;
  const found = (prefetched ?? disk).list(path);
  const lastOffsets = new Map(committedSegments(found).map((name) => [name, lastOffsetIn(disk, `${path}/${name}`)]));
  const { removals, renames, names } = planCleanup(found, lastOffsets);
  for (const name of removals) removeIfExists(state, `${path}/${name}`);
  for (const { from, to } of renames) disk.rename(`${path}/${from}`, `${path}/${to}`);
  return names;
}

function openSegments(state: LogState, plan: LoadPlan): void {
  const disk = state.prefetched ?? state.context.world.disk;
  const segments = plan.segments.map(({ baseOffset, hasTxnIndex }) => {
    const path = `${state.path}/${offsetName(baseOffset)}${suffixes.log}`;
    const { size, modifiedMs } = must(disk.stat(path), 'a segment file disappeared during loading');
    const segment = state.newSegment(baseOffset, size, hasTxnIndex);
    segment.modifiedAt = modifiedMs;
    return segment;
  });
  if (segments.length === 0) {
    state.status.onSegmentsLost();
    // The first write creates the file, so that a restart before then notices the loss again.
    segments.push(state.newSegment(plan.firstOffset));
  }
  for (const name of plan.leftovers) removeIfExists(state, `${state.path}/${name}`);
  state.segments.load(segments);
  state.offsets.loaded(plan.offsets);
  state.markers.load(plan.markerFiles, plan.markers);
  state.losses.acceptBelow(plan.deletedBelow);
}

/** Throws LogOfflineError if synced data is corrupt. */
async function scanAndRepair(state: LogState, plan: LoadPlan, checkpoints: LogCheckpoints): Promise<Loaded> {
  const { offsets, segments, markers } = state;
  const cleanScan = checkpoints.clean ? await scanIndexes(state, checkpoints.recoveryPoint) : undefined;
  const { unsavedSnapshots, ...scan } = cleanScan ?? (await recover(state, plan));
  const isRecovered = scan.kind === 'recovered';
  let hasUnsavedState = isRecovered && (scan.end > offsets.localStart || segments.active.sizeInBytes > 0);

  const repair = planRepair(plan, scan, checkpoints);
  markers.load(plan.markerFiles, repair.markers);
  if (repair.segments === 'restart') restartAt(state, repair.offsets.localStart);
  offsets.loaded(repair.offsets);
  assertLoaded(repair, { segments: rangesOf(state) });
  if (repair.lostEnd !== undefined) {
    const problem = `${state.name} has lost the committed offsets ${repair.lostEnd.from} to ${repair.lostEnd.to - 1}`;
    state.context.logger.warn({ log: state.name }, `${problem}. Only another replica or a backup can restore them`);
  }
  // No file records which tombstones the previous process removed or skipped.
  state.maintenance.mayLackTombstonesBelow(offsets.end);
  trimEpochs(state);
  if (!isRecovered && offsets.end > 0) {
    await loadProducers(state, plan.snapshots);
    // A corrupt snapshot has been deleted by now. The next shutdown writes a new one.
    hasUnsavedState = state.context.world.disk.stat(snapshotPath(state, offsets.end)) === undefined;
  }
  state.producers.onHighWatermark(offsets.highWatermark);
  state.tier.onLoaded();
  recordLosses(state, plan);
  return { isRecovered, hasUnsavedState, unsavedSnapshots };
}

type ScanResult = Scan & Pick<Loaded, 'unsavedSnapshots'>;

/** Loads the indexes after a clean shutdown. Returns undefined if the files are inconsistent with one. */
async function scanIndexes(state: LogState, recoveryPoint: number | undefined): Promise<ScanResult | undefined> {
  const { all, active } = state.segments;
  try {
    await restoreIndexes(state, all);
  } catch (error) {
    // Recovery decides whether an invalid batch in the active segment is a torn write.
    if (error instanceof LogOfflineError && error.path === active.path) return undefined;
    throw error;
  }
  // A clean shutdown leaves the recovery point below the end only if the last batch is unconfirmed.
  if (recoveryPoint !== undefined && recoveryPoint !== active.indexes.nextOffset) return undefined;
  restoreEpochs(state, all);
  // Save a repair now, because an idle log that needs no recovery is never synced.
  state.epochFile.writeIfChanged();
  return { kind: 'clean', end: active.indexes.nextOffset, segments: rangesOf(state) };
}

/** Recovers the batches that no summary below the recovery point describes. */
async function recover(state: LogState, { recoverFrom, snapshots, lostOffsets }: LoadPlan): Promise<ScanResult> {
  const { segments } = state;
  const index = segments.floorIndex(recoverFrom);
  // A log can roll after its last sync. The recovery point then covers the segment's batches, but not its indexes.
  const hasJustRolled = index > 0 && segments.floor(recoverFrom).baseOffset === state.offsets.recoveryPoint;
  await restoreIndexes(state, segments.all.slice(0, index), hasJustRolled ? segments.all[index - 1] : undefined);
  const durableEnd = Math.min(recoverFrom, segments.all[index + 1]?.baseOffset ?? Infinity);
  restoreCheckpointedPrefix(state, segments.floor(recoverFrom), durableEnd);
  restoreEpochs(state, segments.all.slice(0, index + 1), hasJustRolled ? index - 1 : index);
  const recovery = new LogRecovery(state, recoverFrom, snapshots, lostOffsets);
  const end = await recovery.run({ hasJustRolled });
  return { kind: 'recovered', end, segments: rangesOf(state), unsavedSnapshots: recovery.unsavedSnapshots };
}

function rangesOf({ segments }: LogState): Scan['segments'] {
  return segments.all.map(({ baseOffset, indexes }) => ({ baseOffset, nextOffset: indexes.nextOffset }));
}

function restartAt(state: LogState, offset: number): void {
  const segments = state.segments.all;
  const fresh = state.newSegment(offset);
  state.segments.resetTo(fresh);
  state.markers.moveStart(offset);
  // Create the new file first, because a log without segments counts as lost.
  fresh.tryCreate();
  removeSegments(state, segments, 0);
  state.epochs.clear();
  // Clear the producer state, or a transaction could stay open forever. Its marker may have been lost, and the
  // coordinator will not resend it.
  state.producers.clear();
}

/** Removes the leader epochs that are outside the log's offset range. */
function trimEpochs(state: LogState): void {
  const end = state.epochs.truncateFromEnd(state.offsets.end);
  const start = state.epochs.truncateFromStart(state.offsets.start);
  if (end || start) state.epochFile.onChange();
}

/** Loads the producer state after a clean shutdown, which leaves a snapshot at the log end offset. */
async function loadProducers(state: LogState, snapshots: ReadonlySet<number>): Promise<void> {
  const { end } = state.offsets;
  if (!snapshots.has(end) && state.sizeInBytes > 0) {
    const path = snapshotPath(state, end);
    state.context.logger.warn({ log: state.name, path }, `${path} is missing; rebuilding the producer state`);
  }
  state.replaceProducers(await readProducers(state, end));
}

/**
 * Writes the markers of the losses, and only then removes the other evidence: the orphans and the old start marker.
 * This comes last, because on a full disk the markers block the FileQueue, and a failed read would fail the directory.
 */
function recordLosses(state: LogState, { orphans }: LoadPlan): void {
  state.losses.record();
  const paths = orphans.map((name) => `${state.path}/${name}`);
  if (paths.length > 0) removeFiles(state, paths);
  state.markers.markStart();
}

/** Returns the last offset of a file's complete batches, if it has any. */
function lastOffsetIn(disk: Disk, path: string): number | undefined {
  const file = disk.open(path, 'read');
  try {
    const size = file.size();
    let last: number | undefined;
    let position = 0;
    while (position < size) {
      const scan = new BatchScan(file.read(position, Math.min(scanBytes, size - position)));
      for (; scan.readHeader() && position + scan.at + scan.sizeInBytes <= size; scan.skip()) last = scan.lastOffset;
      if (scan.at === 0) break;
      position += scan.at;
    }
    return last;
  } finally {
    file.close();
  }
}
