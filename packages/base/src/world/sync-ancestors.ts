/** Makes the path of a directory durable, whichever process has created it. */
import { dirname } from 'node:path';
import { DiskError, type Disk } from './world.ts';

/**
 * Syncs each ancestor of a directory, so that a power failure cannot remove a new directory with its synced files.
 * Ignores disk errors, because an ancestor can be unreadable or on a read-only file system. A failure of the
 * directory's own disk also fails the syncs of its files.
 */
export async function syncAncestors(disk: Disk, path: string): Promise<void> {
  for (let child = path; dirname(child) !== child; child = dirname(child)) {
    try {
      await disk.syncDirectory(dirname(child), path);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }
}
