/**
 * Encodes and decodes the small text files: checkpoints, leader epochs, partition.metadata and the clean shutdown
 * marker. A checkpoint has a version line, a count line and one line per entry. An invalid file decodes as undefined.
 */
import { crc32c, unknownFormat, type TopicPartition } from '@tidelog/base';
import type { EpochStart } from '../leader-epochs.ts';
import { partitionDirectoryName } from '../segment-names.ts';

export interface CheckpointEntry extends TopicPartition {
  readonly offset: number;
}

/**
 * The prefix of an offset checkpoint's last entry, which holds the CRC-32C of the other entries. No topic can have this
 * name, so Kafka reads the line as an entry for an unknown partition.
 */
const checksumPrefix = '#crc32c 0 ';

function checksumLine(lines: readonly string[]): string {
  return `${checksumPrefix}${crc32c(Buffer.from(lines.join('\n')))}`;
}

export function encodeOffsets(entries: readonly CheckpointEntry[]): string {
  const lines = entries.map(({ topic, partition, offset }) => `${topic} ${partition} ${offset}`);
  return encodeLines([...lines, checksumLine(lines)]);
}

/** Returns the offsets keyed by `<topic>-<partition>`. The checksum is optional, because Kafka does not write one. */
export function decodeOffsets(text: string): Map<string, number> | undefined {
  const lines = decodeLines(text);
  if (lines === undefined) return undefined;
  const checksum = lines.at(-1)?.startsWith(checksumPrefix) === true ? lines.pop() : undefined;
  if (checksum !== undefined && checksum !== checksumLine(lines)) return undefined;
  const offsets = new Map<string, number>();
  for (const line of lines) {
    const [topic, partition, offset, ...rest] = line.split(' ');
    if (topic === undefined || rest.length > 0 || !isCount(partition) || !isCount(offset)) return undefined;
    offsets.set(partitionDirectoryName({ topic, partition: Number(partition) }), Number(offset));
  }
  return offsets;
}

export function encodeEpochs(entries: readonly EpochStart[]): string {
  return encodeLines(entries.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`));
}

export function decodeEpochs(text: string): EpochStart[] | undefined {
  const lines = decodeLines(text);
  if (lines === undefined) return undefined;
  const entries: EpochStart[] = [];
  for (const line of lines) {
    const [epoch, startOffset, ...rest] = line.split(' ');
    if (rest.length > 0 || !isCount(epoch) || !isCount(startOffset)) return undefined;
    entries.push({ epoch: Number(epoch), startOffset: Number(startOffset) });
  }
  return entries;
}

export function encodePartitionMetadata(topicId: string): string {
  return `version: 0\ntopic_id: ${topicId}\n`;
}

/** Returns the topic ID. Throws if the file has an unknown version. */
export function decodePartitionMetadata(path: string, text: string): string | undefined {
  const [, version = '0'] = /^version: (\d+)\n/.exec(text) ?? [];
  if (version !== '0') throw new Error(unknownFormat(path, version));
  return /^version: 0\ntopic_id: ([A-Za-z0-9_-]{22})\s*$/.exec(text)?.[1];
}

export interface CleanShutdown {
  /** -1 if the marker has none. */
  readonly brokerEpoch: number;
  /**
   * The CRC-32C of each offset checkpoint, by file name. Startup uses it to detect that a checkpoint was replaced with
   * an older copy. Kafka does not write this field.
   */
  readonly checksums: Readonly<Record<string, number>>;
}

export function encodeCleanShutdown(marker: CleanShutdown): string {
  return JSON.stringify({ version: 0, ...marker });
}

export function decodeCleanShutdown(text: string): CleanShutdown {
  const epoch = Number(/"brokerEpoch"\s*:\s*(-?\d+)/.exec(text)?.[1] ?? -1);
  const checksums = [...text.matchAll(/"([a-z-]+-checkpoint)":(\d+)/g)].map(
    ([, name = '', crc]) => [name, Number(crc)] as const,
  );
  return { brokerEpoch: Number.isSafeInteger(epoch) ? epoch : -1, checksums: Object.fromEntries(checksums) };
}

function encodeLines(lines: readonly string[]): string {
  return `0\n${lines.length}\n${lines.map((line) => `${line}\n`).join('')}`;
}

function decodeLines(text: string): string[] | undefined {
  const [version, count, ...rest] = text.split('\n');
  const lines = rest.filter((line) => line !== '');
  return version === '0' && count === String(lines.length) ? lines : undefined;
}

function isCount(text: string | undefined): text is string {
  return text !== undefined && /^\d{1,16}$/.test(text);
}
