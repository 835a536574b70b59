/**
 * Handles the directory-level files of a log directory: the lock, the clean shutdown marker and the checkpoints of the
 * previous process. The marker is removed before any log is opened, so that any later crash is detected.
 */
import { DiskError, type Disk, type Millis } from '@tidelog/core';
import { decodeCleanShutdown, decodeOffsets, decodeTime, encodeCleanShutdown } from '../core/checkpoint-text.ts';
import { directoryFiles } from '../core/segment-names.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { isMissing } from '../segment/segment.ts';

type Offsets = ReadonlyMap<string, number>;

/** The state that the previous process left in a directory. Offsets are keyed by `<topic>-<partition>`. */
export interface DirectoryState {
  /** The broker epoch in the clean shutdown marker, or undefined after an unclean shutdown. */
  readonly cleanBrokerEpoch: number | undefined;
  readonly recoveryPoints: Offsets;
  readonly highWatermarks: Offsets;
  readonly logStarts: Offsets;
  readonly cleanPoints: Offsets;
  /** The checkpointed time of the aging clock. */
  readonly agingTime: Millis | undefined;
}

/** Locks the directory and reads the state of the previous process. Throws LogOfflineError or DiskError. */
export async function openDirectory(disk: Disk, path: string): Promise<DirectoryState> {
  disk.makeDirectory(path);
  const lockPath = `${path}/${directoryFiles.lock}`;
  if (!disk.lock(lockPath)) {
    throw new LogOfflineError(`log directory ${path} is in use by another process`, { path: lockPath });
  }
  const markerPath = `${path}/${directoryFiles.cleanShutdown}`;
  const marker = readIfExists(disk, markerPath);
  const facts: DirectoryState = {
    cleanBrokerEpoch: marker === undefined ? undefined : decodeCleanShutdown(marker),
    recoveryPoints: readOffsets(disk, path, directoryFiles.recoveryPoints),
    highWatermarks: readOffsets(disk, path, directoryFiles.highWatermarks),
    logStarts: readOffsets(disk, path, directoryFiles.logStarts),
    cleanPoints: readOffsets(disk, path, directoryFiles.cleaner),
    agingTime: decodeTime(readIfExists(disk, `${path}/${directoryFiles.agingTime}`) ?? ''),
  };
  if (marker !== undefined) {
    disk.remove(markerPath);
    // If the marker reappeared after a power failure, the next startup would trust unsynced data.
    await disk.syncDirectory(path);
  }
  return facts;
}

/** Unlocks the directory so that another LogStore or process can open it. */
export function closeDirectory(disk: Disk, path: string): void {
  disk.unlock(`${path}/${directoryFiles.lock}`);
}

/** Writes the clean shutdown marker. All logs must be closed and all checkpoints written first. */
export function writeCleanMarker(disk: Disk, path: string, brokerEpoch: number): void {
  disk.replaceFile(`${path}/${directoryFiles.cleanShutdown}`, Buffer.from(encodeCleanShutdown(brokerEpoch)));
}

export function readIfExists(disk: Disk, path: string): string | undefined {
  try {
    return disk.readFile(path).toString();
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

/** Reads a checkpoint file. A missing or corrupt file counts as empty, which only makes recovery take longer. */
function readOffsets(disk: Disk, path: string, name: string): Offsets {
  return decodeOffsets(readIfExists(disk, `${path}/${name}`) ?? '') ?? new Map();
}

/** Returns the names of all logs that have a checkpoint entry. */
export function namesIn({ recoveryPoints, highWatermarks, logStarts }: DirectoryState): Set<string> {
  return new Set([...recoveryPoints.keys(), ...highWatermarks.keys(), ...logStarts.keys()]);
}

export function asOffline(error: unknown, path: string): LogOfflineError {
  if (error instanceof LogOfflineError) return error;
  if (!(error instanceof DiskError)) throw error;
  return new LogOfflineError(`${path} cannot be used: ${error.code} at ${error.path}`, { path, cause: error });
}
