/** Converts the `--from` and `--until` options of `consume` and `topics replay` to offsets, and reads up to them. */
import { parseDate } from '@tidelog/base/typed-input';
import {
  flattenPartitions,
  nestPartitions,
  partitionName,
  type Kafka,
  type OffsetSpec,
  type StartPosition,
} from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { durationMs } from '@tidelog/base/units';
import { partitionsOfTopic } from '@tidelog/operations';
import { Option } from 'commander';
import { confirmTime, type TimeUse } from '../support/dates.ts';

export interface RangeFlags {
  readonly from: string;
  readonly until?: string;
  readonly partition: readonly string[];
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
}

/** Offsets by partition name. */
type Offsets = ReadonlyMap<string, number>;

export interface OffsetRanges {
  /** The first offset to read. The other partitions start at --from. */
  readonly starts: Offsets;
  /** The first offset not to read, or undefined without --until. */
  readonly ends: Offsets | undefined;
}

export const untilOption = (): Option =>
  new Option(
    '--until <where>',
    'stop before a timestamp, an age or an offset, or at the current end of a partition if that is earlier',
  );

export const isOffset = (text: string): boolean => /^-?\d+$/.test(text);

/** Returns a timestamp or an age as a time in milliseconds since the epoch, or NaN if the text is neither. */
function timeOf(text: string, now: number): number {
  return Number.isNaN(durationMs(text)) ? parseDate(text) : now - durationMs(text);
}

export function confirmRange({ from, until }: RangeFlags, use: TimeUse): void {
  confirmTime('--from', from, use);
  confirmTime('--until', until, use);
}

export function startAt(text: string): StartPosition {
  if (text === 'earliest' || text === 'latest') return text;
  if (!Number.isNaN(durationMs(text))) return { lastMs: durationMs(text) };
  const time = new Date(parseDate(text));
  if (!Number.isNaN(time.getTime())) return time;
  throw new Error(
    `invalid --from "${text}": expected earliest, latest, a timestamp such as 2026-12-24T18:00Z, an age such as ` +
      '30s, 10m, 2h or 7d, an offset, or -N for the last N records',
  );
}

export async function offsetRanges(kafka: Kafka, topics: readonly string[], flags: RangeFlags): Promise<OffsetRanges> {
  const wanted = flags.partition.map(Number);
  const partitions = topics
    .flatMap((topic) => kafka.cluster.metadata.topic(topic) ?? [])
    .flatMap(partitionsOfTopic)
    .filter(({ partition }) => wanted.length === 0 || wanted.includes(partition));
  const read: OffsetLookup = async (spec) => {
    const specs = nestPartitions(partitions, () => spec);
    const offsets = await kafka.admin.listOffsets(specs, { isolation: flags.isolationLevel });
    return new Map(flattenPartitions(offsets).map((one) => [partitionName(one), one.value]));
  };
  return { starts: await startOffsets(read, flags), ends: await endOffsets(read, flags) };
}

type OffsetLookup = (spec: OffsetSpec) => Promise<Offsets>;

/** Returns no offsets unless --from is an offset or -N. */
async function startOffsets(read: OffsetLookup, { from, partition }: RangeFlags): Promise<Offsets> {
  if (!isOffset(from)) return new Map();
  const isTail = from.startsWith('-');
  if (!isTail && partition.length === 0) throw new Error(`--from ${from} is an offset, which requires --partition <n>`);
  const [starts, ends] = await Promise.all([read('earliest'), isTail ? read('latest') : undefined]);
  // Never seek below the log start offset. Seeking to a deleted offset would reset the position to the end of the log
  // and skip the remaining records.
  return new Map(Array.from(starts, ([name, start]) => [name, Math.max(start, (ends?.get(name) ?? 0) + Number(from))]));
}

async function endOffsets(read: OffsetLookup, { from, until, partition }: RangeFlags): Promise<Offsets | undefined> {
  if (until === undefined) return undefined;
  const emptyRange = `--until ${until} is not after --from ${from}`;
  if (/^\d+$/.test(until)) {
    if (partition.length === 0) throw new Error(`--until ${until} is an offset, which requires --partition <n>`);
    if (isOffset(from) && Number(until) <= Number(from)) throw new Error(emptyRange);
    return new Map(Array.from(await read('latest'), ([name, end]) => [name, Math.min(end, Number(until))]));
  }
  const now = Date.now();
  const time = isOffset(until) ? NaN : timeOf(until, now);
  if (Number.isNaN(time)) {
    throw new Error(
      `invalid --until "${until}": expected a timestamp such as 2026-12-24T19:00Z, an age such as 10m, or an offset`,
    );
  }
  if (!isOffset(from) && time <= timeOf(from, now)) throw new Error(emptyRange);
  return await read(new Date(time));
}

interface PartitionRecord extends TopicPartition {
  readonly offset: number;
}

/**
 * Returns the messages of a batch that precede their partition's end. At the end, it skips the rest of the partition,
 * so that a `stopAtEnd` consumer finishes.
 */
export function takeUntil<M extends PartitionRecord>(
  consumer: { seek(topic: string, partition: number, position: StartPosition): void },
  messages: readonly M[],
  ends: Offsets | undefined,
): readonly M[] {
  const last = messages.at(-1);
  if (ends === undefined || last === undefined) return messages;
  // A partition without an end was created after the lookup.
  const end = ends.get(partitionName(last)) ?? 0;
  if (last.offset < end) return messages;
  consumer.seek(last.topic, last.partition, 'latest');
  return messages.filter(({ offset }) => offset < end);
}
