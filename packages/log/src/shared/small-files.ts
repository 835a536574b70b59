/** Durable changes of a log directory's own files. They reject with DiskError. */
import type { Disk } from '@tidelog/base';
import { directoryFiles } from '../core/segment-names.ts';

/** Writes and syncs a file in place, so that it needs no free space on most file systems unless it grows. */
export async function overwriteFile(disk: Disk, path: string, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  const file = await disk.openAsync(path, 'write');
  try {
    await file.writeAsync([bytes], 0);
    if (file.size() > bytes.length) await file.truncateAsync(bytes.length);
    await file.sync();
  } finally {
    await file.closeAsync();
  }
}

export async function removeSyncedEpoch(disk: Disk, directory: string): Promise<void> {
  const path = `${directory}/${directoryFiles.syncedEpoch}`;
  if ((await disk.statAsync(path)) !== undefined) await disk.removeAsync(path);
  await disk.syncDirectory(directory);
}
