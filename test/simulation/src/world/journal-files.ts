/** Reads and damages the journal files of a simulated volume. */
import { durableBlockBytes, must } from '@tidelog/base';
import { listJournalFiles } from '@tidelog/log';
import { decodeJournalFile } from '@tidelog/log/testing';
import type { Volume } from './sim-disk.ts';

const sectorBytes = 512;
const groupSizeField = 4;

/** Returns the content of a segment as a replay would leave it. `name` is relative to the volume. */
export function readWithJournal(volume: Volume, name: string): Buffer {
  const { disk, mountPoint } = volume;
  return volume.withoutFaults(() => {
    const stored = disk.readFile(`${mountPoint}/${name}`);
    const entries = listJournalFiles(disk, mountPoint)
      .flatMap((file) => decodeJournalFile(file, disk.readFile(file.path)).entries)
      .filter((entry) => entry.name === name);
    const current = entries.slice(entries.findLastIndex(({ bytes }) => bytes.length === 0) + 1);
    const last = current.at(-1);
    const content = Buffer.concat([stored], Math.max(stored.length, (last?.position ?? 0) + (last?.bytes.length ?? 0)));
    for (const { position, bytes } of current) bytes.copy(content, position);
    return content;
  });
}

/** Returns the positions of a journal file's groups, up to the first that has no header. */
export function groupPositions(content: Buffer): number[] {
  const positions: number[] = [];
  for (let position = 0; position + durableBlockBytes <= content.length;) {
    const size = content.readUInt32BE(position + groupSizeField);
    if (size === 0) break;
    positions.push(position);
    position += size;
  }
  return positions;
}

/**
 * Zeroes the first sector of a group, which then looks torn. Two later groups remain, because the last one may be torn
 * too. `choose` picks an index below its argument. Returns false if the journal is too short.
 */
export function blankJournalSector(volume: Volume, choose: (count: number) => number): boolean {
  const { disk, mountPoint } = volume;
  return volume.withoutFaults(() => {
    const path = listJournalFiles(disk, mountPoint).at(-1)?.path;
    if (path === undefined) return false;
    const candidates = groupPositions(disk.readFile(path)).slice(0, -2);
    if (candidates.length === 0) return false;
    const file = disk.open(path, 'write');
    file.write([Buffer.alloc(sectorBytes)], must(candidates[choose(candidates.length)]));
    file.syncNow();
    file.close();
    return true;
  });
}
