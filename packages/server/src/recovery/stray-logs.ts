/** Finds the `-stray` directories, for `tidelog storage strays` and the health report. */
import type { Disk, TopicPartition } from '@tidelog/base';
import { parseStrayDirectory } from '@tidelog/log';

export interface StrayLog extends TopicPartition {
  readonly path: string;
  /** The total size of the segments. */
  readonly sizeInBytes: number;
}

/** Returns the stray logs in a log directory. It only reads, so the node may be running. Rejects with DiskError. */
export async function findStrays(disk: Disk, directory: string): Promise<StrayLog[]> {
  const strays: StrayLog[] = [];
  for (const name of (await disk.listAsync(directory)).toSorted()) {
    const origin = parseStrayDirectory(name);
    const path = `${directory}/${name}`;
    if (origin !== undefined) strays.push({ ...origin, path, sizeInBytes: await segmentBytes(disk, path) });
  }
  return strays;
}

async function segmentBytes(disk: Disk, path: string): Promise<number> {
  let bytes = 0;
  for (const name of await disk.listAsync(path)) {
    if (name.endsWith('.log')) bytes += (await disk.statAsync(`${path}/${name}`))?.size ?? 0;
  }
  return bytes;
}
