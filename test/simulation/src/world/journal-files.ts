/** Reads and damages the journal files of a simulated volume. */
import { durableBlockBytes, must } from '@tidelog/base';
import { listJournalFiles } from '@tidelog/log';
import { decodeJournalFile } from '@tidelog/log/testing';
import type { Volume } from './sim-disk.ts';

const sectorBytes = 512;
const groupSizeField = 4;

/** Returns a function that reads a segment of the volume as a replay of its current journal would leave it. */
export function segmentReaderOf(volume: Volume): (path: string) => Buffer {
  const { disk, mountPoint } = volume;
  const read = (path: string): Buffer => volume.withoutFaults(() => disk.readFile(path));
  const all = listJournalFiles(disk, mountPoint).flatMap((file) => decodeJournalFile(file, read(file.path)).entries);
  return (path) => {
    const stored = read(path);
    const name = path.slice(mountPoint.length + 1);
    const own = all.filter((entry) => entry.name === name);
    const entries = own.slice(own.findLastIndex(({ bytes }) => bytes.length === 0) + 1);
    const last = entries.at(-1);
    if (last === undefined) return stored;
    const content = Buffer.concat([stored], Math.max(stored.length, last.position + last.bytes.length));
    for (const { position, bytes } of entries) bytes.copy(content, position);
    return content;
  };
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
