/**
 * Parses log files for `tidelog debug dump-log` without repairing, locking or writing them. It also reads Apache
 * Kafka's files. The functions return data, which the caller formats.
 */
import { basename } from 'node:path';
import { Chunks, type Disk } from '@tidelog/base';
import { readBatchHeader, recordsOf, verifyCrc, type BatchHeader, type Record } from '@tidelog/protocol';
import { decodeEpochs, decodePartitionMetadata } from '../core/recovery/checkpoint-text.ts';
import type { EpochStart } from '../core/leader-epochs.ts';
import { batchAt, batchCountOf, type CachedBatch, type ProducerEntry } from '../core/producers/producer-entry.ts';
import { decodeSnapshot } from '../core/producers/producer-snapshot.ts';
import { parseFileName, suffixes } from '../core/segment-names.ts';
import { decodeAborted, type AbortedEntry } from '../core/producers/transaction-index.ts';

export interface DumpedBatch {
  readonly header: BatchHeader;
  readonly position: number;
  readonly isValid: boolean;
  /** The records, decoded during a single iteration. Empty unless `deepIteration` is set and the batch is valid. */
  readonly records: Iterable<Record>;
}

export interface DumpOptions {
  /** If true, the records of each batch are decoded too. */
  readonly deepIteration?: boolean;
  /** The maximum number of bytes to read. */
  readonly maxBytes?: number;
}

export interface SegmentDump {
  readonly batches: Generator<DumpedBatch, void, undefined>;
  /** The offset in the file's name. */
  readonly startingOffset: number;
  /** Returns the number of bytes after the last complete batch. Valid once `batches` is exhausted. */
  readonly trailingBytes: () => number;
}

const sliceBytes = 1024 * 1024;

/** Lazily reads the batches of a `.log` file or a Raft `.checkpoint` snapshot. */
export function dumpSegment(disk: Disk, path: string, options: DumpOptions = {}): SegmentDump {
  const state = { trailing: 0 };
  return {
    batches: batchesIn(disk, path, options, state),
    startingOffset: baseOffsetOf(path),
    trailingBytes: () => state.trailing,
  };
}

function* batchesIn(
  disk: Disk,
  path: string,
  { deepIteration = false, maxBytes = Infinity }: DumpOptions,
  state: { trailing: number },
): Generator<DumpedBatch, void, undefined> {
  const file = disk.open(path, 'read');
  try {
    const size = Math.min(file.size(), maxBytes);
    let position = 0;
    let length = sliceBytes;
    while (position < size) {
      const slice = Chunks.of(file.read(position, Math.min(length, size - position)));
      const header = readBatchHeader(slice, 0);
      if (header === undefined || header.batchLength < 49 || position + header.sizeInBytes > size) break;
      if (header.sizeInBytes > slice.byteLength) {
        length = header.sizeInBytes;
        continue;
      }
      length = sliceBytes;
      let at = 0;
      for (const batch of wholeBatches(slice, position, deepIteration)) {
        at = batch.position - position + batch.header.sizeInBytes;
        yield batch;
      }
      position += at;
    }
    state.trailing = size - position;
  } finally {
    file.close();
  }
}

function* wholeBatches(slice: Chunks, start: number, deep: boolean): Generator<DumpedBatch, void, undefined> {
  for (let at = 0; ;) {
    const header = readBatchHeader(slice, at);
    if (header === undefined || header.batchLength < 49 || at + header.sizeInBytes > slice.byteLength) return;
    const isValid = header.magic === 2 && verifyCrc(slice, at, header);
    const records = deep && isValid ? recordsOf(slice.slice(at, at + header.sizeInBytes), header) : [];
    yield { header, position: start + at, isValid, records };
    at += header.sizeInBytes;
  }
}

export interface OffsetIndexEntry {
  readonly offset: number;
  readonly position: number;
}

export interface TimeIndexEntry {
  readonly timestamp: number;
  readonly offset: number;
}

export interface IndexDump<Entry> {
  readonly entries: readonly Entry[];
  /** The problems found by the sanity check and the comparison with the .log file. Empty if the index is valid. */
  readonly problems: readonly string[];
}

export interface IndexOptions {
  /** If true, the index is checked only for internal consistency and not against its .log file. */
  readonly indexSanityCheck?: boolean;
}

export function dumpOffsetIndex(disk: Disk, path: string, options: IndexOptions = {}): IndexDump<OffsetIndexEntry> {
  const base = baseOffsetOf(path);
  const bytes = disk.readFile(path);
  const problems = lengthProblems(bytes, 8);
  const entries: OffsetIndexEntry[] = [];
  for (let at = 0; at + 8 <= bytes.length; at += 8) {
    const entry = { offset: base + bytes.readInt32BE(at), position: bytes.readInt32BE(at + 4) };
    if (isPadding(entry.offset === base && entry.position === 0, at)) break;
    const last = entries.at(-1);
    if (last !== undefined && entry.offset <= last.offset)
      problems.push(`offset ${entry.offset} is out of order after ${last.offset}`);
    entries.push(entry);
  }
  if (options.indexSanityCheck !== true) compareOffsets(disk, path, entries, problems);
  return { entries, problems };
}

export function dumpTimeIndex(disk: Disk, path: string, options: IndexOptions = {}): IndexDump<TimeIndexEntry> {
  const base = baseOffsetOf(path);
  const bytes = disk.readFile(path);
  const problems = lengthProblems(bytes, 12);
  const entries: TimeIndexEntry[] = [];
  for (let at = 0; at + 12 <= bytes.length; at += 12) {
    const entry = { timestamp: Number(bytes.readBigInt64BE(at)), offset: base + bytes.readInt32BE(at + 8) };
    if (isPadding(entry.timestamp === 0 && entry.offset === base, at)) break;
    const last = entries.at(-1);
    if (last !== undefined && entry.timestamp < last.timestamp) {
      problems.push(`timestamp ${entry.timestamp} is out of order after ${last.timestamp}`);
    }
    entries.push(entry);
  }
  if (options.indexSanityCheck !== true) compareTimes(disk, path, entries, problems);
  return { entries, problems };
}

export function dumpTransactionIndex(disk: Disk, path: string): readonly AbortedEntry[] | undefined {
  return decodeAborted(disk.readFile(path));
}

type DumpedProducer = Omit<ProducerEntry, 'batches'> & { readonly batches: readonly CachedBatch[] };

export function dumpProducerSnapshot(disk: Disk, path: string): readonly DumpedProducer[] | undefined {
  return decodeSnapshot(disk.readFile(path))?.map((entry) => ({
    ...entry,
    batches: Array.from({ length: batchCountOf(entry) }, (_, index) => batchAt(entry, index)),
  }));
}

export function dumpEpochs(disk: Disk, path: string): readonly EpochStart[] | undefined {
  return decodeEpochs(disk.readFile(path).toString());
}

/** Returns the topic ID in a `partition.metadata` file, or undefined if the file is invalid. */
export function dumpPartitionMetadata(disk: Disk, path: string): string | undefined {
  return decodePartitionMetadata(path, disk.readFile(path).toString());
}

/** Detects the zero padding of a preallocated index. Only the first entry may legitimately be all zeros. */
function isPadding(isZero: boolean, at: number): boolean {
  return isZero && at > 0;
}

function lengthProblems(bytes: Buffer, entryBytes: number): string[] {
  return bytes.length % entryBytes === 0 ? [] : [`the file size ${bytes.length} is not a multiple of ${entryBytes}`];
}

function compareOffsets(disk: Disk, path: string, entries: readonly OffsetIndexEntry[], problems: string[]): void {
  const wanted = new Map(entries.map(({ offset, position }) => [position, offset]));
  for (const { header, position } of dumpSegment(disk, logBeside(path)).batches) {
    const offset = wanted.get(position);
    if (offset === undefined) continue;
    wanted.delete(position);
    if (offset < header.baseOffset || offset > header.lastOffset) {
      problems.push(
        `offset ${offset} points to byte ${position}, but that batch has offsets ${header.baseOffset} to ` +
          `${header.lastOffset}`,
      );
    }
  }
  for (const [position, offset] of wanted)
    problems.push(`offset ${offset} points to byte ${position}, but no batch starts there`);
}

function compareTimes(disk: Disk, path: string, entries: readonly TimeIndexEntry[], problems: string[]): void {
  let index = 0;
  let maxTimestamp = -1;
  for (const { header } of dumpSegment(disk, logBeside(path)).batches) {
    maxTimestamp = Math.max(maxTimestamp, header.maxTimestamp);
    for (let entry = entries[index]; entry !== undefined && entry.offset <= header.lastOffset; entry = entries[index]) {
      if (entry.timestamp > maxTimestamp)
        problems.push(
          `timestamp ${entry.timestamp} exceeds the largest timestamp ${maxTimestamp} in the log up to its offset`,
        );
      index++;
    }
  }
}

function logBeside(path: string): string {
  return `${path.slice(0, path.lastIndexOf('.'))}${suffixes.log}`;
}

function baseOffsetOf(path: string): number {
  return parseFileName(basename(path))?.offset ?? 0;
}
