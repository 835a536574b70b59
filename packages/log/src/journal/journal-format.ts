/**
 * The files of the journal. A file is a sequence of groups, and each group is made durable by one sync.
 *
 *   group: CRC-32C uint32 | size uint32 | version uint8 | entry...
 *   entry: name length uint16 | position uint48 | length uint32 | name | bytes
 *
 * An entry without bytes revokes the earlier entries of its segment, like a revoke record in ext4's journal.
 * The CRC covers the rest of the group. Its seed is the file's number, so that blocks of a removed file do not pass.
 */
import { crc32c, DiskError, unknownFormat, type Disk } from '@tidelog/base';
import { hasBlankSector } from '../segment/torn-write.ts';

const version = 1;
const groupHeaderBytes = 9;
const entryHeaderBytes = 12;
const positionBytes = 6;
/** The byte positions of the fields. */
const groupField = { size: 4, version: 8 } as const;
const entryField = { position: 2, length: 8 } as const;

/** An entry starts with this many bytes that were already durable. Replay uses them to recognize the segment file. */
export const overlapBytes = 64;

export interface SegmentRange {
  /** The segment's path, relative to the log directory. It has only ASCII characters. */
  readonly name: string;
  readonly position: number;
  readonly length: number;
}

export interface JournalEntry {
  readonly name: string;
  readonly position: number;
  readonly bytes: Buffer;
}

export interface JournalFileName {
  readonly path: string;
  readonly number: number;
}

export function journalFileName(directory: string, number: number): JournalFileName {
  return { path: `${directory}/${number}.journal`, number };
}

/** Returns the journal files of a log directory, oldest first. There are none after a clean shutdown. */
export function listJournalFiles(disk: Disk, directory: string): JournalFileName[] {
  const names = disk.list(directory).filter((name) => /^\d+\.journal$/.test(name));
  return names.map((name) => journalFileName(directory, parseInt(name, 10))).toSorted((a, b) => a.number - b.number);
}

/** Encodes a group. `read` fills a buffer with the bytes of a range, and returns a promise if that takes time. */
export async function encodeGroup<Range extends SegmentRange>(
  file: JournalFileName,
  ranges: readonly Range[],
  read: (range: Range, into: Buffer) => Promise<void> | undefined,
): Promise<Buffer> {
  const size = ranges.reduce(
    (sum, { name, length }) => sum + entryHeaderBytes + name.length + length,
    groupHeaderBytes,
  );
  const group = Buffer.allocUnsafe(size);
  group.writeUInt32BE(size, groupField.size);
  let at = group.writeUInt8(version, groupField.version);
  const reads: Promise<void>[] = [];
  for (const range of ranges) {
    at = group.writeUInt16BE(range.name.length, at);
    at = group.writeUIntBE(range.position, at, positionBytes);
    at = group.writeUInt32BE(range.length, at);
    at += group.write(range.name, at, 'latin1');
    const reading = read(range, group.subarray(at, at + range.length));
    if (reading !== undefined) reads.push(reading);
    at += range.length;
  }
  await Promise.all(reads);
  group.writeUInt32BE(checksumOf(file, group), 0);
  return group;
}

/** Returns the entries before the first torn group, and the size of the rest. Throws DiskError for a newer format. */
export function decodeFile(
  file: JournalFileName,
  content: Buffer,
): { entries: JournalEntry[]; tornBytes: number; isCorrupt: boolean } {
  const entries: JournalEntry[] = [];
  let rest = content;
  while (rest.length >= groupHeaderBytes) {
    const group = rest.subarray(0, rest.readUInt32BE(groupField.size));
    if (group.length < groupHeaderBytes || group.readUInt32BE(0) !== checksumOf(file, group)) break;
    if (group[groupField.version] !== version)
      throw new DiskError('OTHER', file.path, unknownFormat('the journal', group.readUInt8(groupField.version)));
    for (let at = groupHeaderBytes; at < group.length;) {
      const start = at + entryHeaderBytes + group.readUInt16BE(at);
      const end = start + group.readUInt32BE(at + entryField.length);
      const name = group.toString('latin1', at + entryHeaderBytes, start);
      entries.push({
        name,
        position: group.readUIntBE(at + entryField.position, positionBytes),
        bytes: group.subarray(start, end),
      });
      at = end;
    }
    rest = rest.subarray(group.length);
  }
  const size =
    rest.length < groupHeaderBytes ? Infinity : Math.max(groupHeaderBytes, rest.readUInt32BE(groupField.size));
  const isCorrupt = size <= rest.length && !hasBlankSector(rest.subarray(0, size), content.length - rest.length);
  return { entries, tornBytes: rest.length, isCorrupt };
}

function checksumOf({ number }: JournalFileName, group: Buffer): number {
  return crc32c(group.subarray(groupField.size), number >>> 0);
}
