/** The `restore-state` file in metadata.log.dir, which makes a restore safe to interrupt. */
import { DiskError, type Disk } from '@tidelog/base';
import type { NodeConfig } from '../config/node-config.ts';
import { StorageError } from '../storage/storage.ts';

export interface RestoreMarker {
  /**
   * - `preparing`: `tidelog backup restore` is writing the metadata. Everything in the log directories is from that
   * attempt.
   * - `done`: the node may start.
   */
  readonly step: 'preparing' | 'done';
  readonly generation: number;
}

const restoreMarkerName = 'restore-state';

export function readRestoreMarker(disk: Disk, { metadataLogDir }: NodeConfig): RestoreMarker | undefined {
  const path = `${metadataLogDir}/${restoreMarkerName}`;
  return disk.stat(path) && (JSON.parse(disk.readFile(path).toString()) as RestoreMarker);
}

export function writeRestoreMarker(disk: Disk, { metadataLogDir }: NodeConfig, marker: RestoreMarker): void {
  disk.makeDirectory(metadataLogDir);
  disk.replaceFile(`${metadataLogDir}/${restoreMarkerName}`, Buffer.from(`${JSON.stringify(marker)}\n`));
}

/** Throws StorageError if a node would start with incomplete metadata. */
export function checkNoInterruptedRestore(disk: Disk, config: NodeConfig): void {
  try {
    if (readRestoreMarker(disk, config)?.step !== 'preparing') return;
  } catch (error) {
    // An unreadable directory is reported later, when the node opens its log directories.
    if (error instanceof DiskError) return;
    throw error;
  }
  throw new StorageError(`"tidelog backup restore" has not finished in ${config.metadataLogDir}: run it again`);
}
