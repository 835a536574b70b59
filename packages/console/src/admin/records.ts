/**
 * Reads records for the console, using an ordinary consumer without a group. A request can read one page of records,
 * optionally filtered, either from the end of the topic or from a given offset or time. A request can also follow the
 * topic to stream new records.
 */
import { setImmediate } from 'node:timers/promises';
import { KafkaError, partitionName, type Consumer, type Kafka, type Message } from '@tidelog/client';
import { dateOf, readOffsets, fetchTopic } from '@tidelog/operations';
import type { LiveQuery, RecordQuery, RecordPage, RecordView } from '../api/records.ts';
import { maxShownHeaders, recordView, sizeOf } from './record-view.ts';

export interface RecordsRequest extends RecordQuery {
  readonly topic: string;
}

/** The byte limit of a page, which applies regardless of the number of records. */
const pageBytes = 8 * 1024 * 1024;
/** The maximum number of records that an unfiltered request reads, across all partitions. */
const maxRecords = 2000;
/** The maximum number of records that a search scans, across all partitions. */
const maxRecordsSearched = 50_000;
const maxBytesSearched = 128 * 1024 * 1024;
const timeoutMs = 10_000;

export async function readRecords(kafka: Kafka, wanted: RecordsRequest): Promise<RecordPage> {
  const { topic, limit } = wanted;
  const isNewest = startsAtEnd(wanted);
  const matches = filterOf(wanted);
  const ranges = await rangesOf(kafka, wanted, matches !== undefined);
  const due = ranges.filter(({ from, end }) => from < end);
  const { found, searched, isTruncated } = await search(kafka, { topic, due, matches, limit, isNewest });
  const sorted = found.toSorted((a, b) => {
    const later = a.timestamp - b.timestamp || a.offset - b.offset;
    return isNewest ? -later : later;
  });
  const isComplete = !isTruncated && found.length <= limit && ranges.every((range) => range.isWhole);
  return { records: sorted.slice(0, limit), searched, isComplete };
}

/** Returns a consumer that reads from the given offsets until it is closed. */
export function followRecords(kafka: Kafka, topic: string, starts: ReadonlyMap<number, number>): Consumer {
  return readFrom(kafka, topic, starts, { stopAtEnd: false });
}

interface Search {
  readonly topic: string;
  readonly due: readonly Range[];
  readonly matches: ((message: Message) => boolean) | undefined;
  readonly limit: number;
  readonly isNewest: boolean;
}

interface Found {
  readonly found: readonly RecordView[];
  readonly searched: number;
  readonly isTruncated: boolean;
}

async function search(kafka: Kafka, { topic, due, matches, limit, isNewest }: Search): Promise<Found> {
  if (due.length === 0) return { found: [], searched: 0, isTruncated: false };
  const found = new Map(due.map(({ partition }) => [partition, [] as RecordView[]]));
  const left = new Map(due.map(({ partition, count }) => [partition, count]));
  const ends = new Map(due.map(({ partition, end }) => [partition, end]));
  let searched = 0;
  let shownBytes = 0;
  let bytes = 0;
  let isTruncated = false;
  await using consumer = readFrom(kafka, topic, new Map(due.map((one) => [one.partition, one.from])), {
    stopAtEnd: true,
  });
  // On timeout, return the records found so far instead of failing, because a partition without a leader would
  // otherwise block the whole page.
  const timer = setTimeout(() => {
    isTruncated = true;
    void consumer.close();
  }, timeoutMs);
  for await (const { partition, messages } of consumer.batches({ maxMessages: 500 })) {
    const ofPartition = found.get(partition) ?? [];
    for (const message of messages) {
      const rest = left.get(partition) ?? 0;
      if (rest === 0) break;
      left.set(partition, rest - 1);
      searched++;
      const size = sizeOf(message);
      bytes += size;
      if (matches?.(message) === false) continue;
      shownBytes += size;
      ofPartition.push(recordView(message));
      if (ofPartition.length <= limit) continue;
      // The partition has more records than the limit. When reading the newest records, drop the oldest one. Otherwise
      // stop reading this partition.
      if (isNewest) ofPartition.shift();
      else left.set(partition, 0);
    }
    isTruncated ||= shownBytes > pageBytes || bytes > maxBytesSearched;
    if (isTruncated || [...left.values()].every((count) => count === 0)) break;
    if (left.get(partition) === 0) consumer.seek(topic, partition, ends.get(partition) ?? 0);
    // Yield to the event loop. This code runs inside the broker, so decompressing all buffered batches without a pause
    // would delay its other requests.
    await setImmediate();
  }
  clearTimeout(timer);
  return { found: [...found.values()].flat(), searched, isTruncated };
}

function startsAtEnd({ from = 'newest', offset, time }: RecordQuery): boolean {
  return from === 'newest' && offset === undefined && time === undefined;
}

export function filterOf({ key, text }: LiveQuery): ((message: Message) => boolean) | undefined {
  if (key === undefined && text === undefined) return undefined;
  const wanted = text?.toLowerCase() ?? '';
  const contains = (bytes: Buffer | null): boolean => bytes?.toString().toLowerCase().includes(wanted) === true;
  return (message) => {
    if (key !== undefined && message.key?.toString() !== key) return false;
    return (
      wanted === '' ||
      [message.value, message.key, ...message.headers.slice(0, maxShownHeaders).map(({ value }) => value)].some(
        contains,
      )
    );
  };
}

interface Range {
  readonly partition: number;
  readonly from: number;
  readonly end: number;
  /** The maximum number of records to scan in the partition. */
  readonly count: number;
  /** True if the scan covers all records that the request selects in the partition. */
  readonly isWhole: boolean;
}

async function rangesOf(kafka: Kafka, wanted: RecordsRequest, isSearch: boolean): Promise<Range[]> {
  const { topic, partition: chosen, offset, time, limit } = wanted;
  const { admin, cluster } = kafka;
  const { partitions } = await fetchTopic(cluster, topic);
  const all = partitions.filter(({ partition }) => chosen === undefined || partition === chosen);
  const named = all.map(({ partition }) => ({ topic, partition }));
  const [starts, ends, atTime] = await Promise.all([
    readOffsets(admin, named, 'earliest'),
    readOffsets(admin, named, 'latest'),
    time === undefined ? undefined : readOffsets(admin, named, dateOf(time)),
  ]);
  const share = (most: number): number => Math.ceil(most / Math.max(1, all.length));
  const count = isSearch ? share(maxRecordsSearched) : Math.min(limit, share(maxRecords));
  return named.map((one) => {
    const [start, end] = [starts.get(partitionName(one)), ends.get(partitionName(one))];
    // Skip a partition without a leader, so that the others can still be shown.
    if (start === undefined || end === undefined) return { ...one, from: 0, end: 0, count: 0, isWhole: false };
    const found = offset ?? (atTime === undefined ? start : atTime.get(partitionName(one)));
    if (found === undefined) {
      const text = `The offset lookup by time failed for ${partitionName(one)}: retry, or start from an offset instead`;
      throw new KafkaError('LEADER_NOT_AVAILABLE', text, { retriable: true });
    }
    const from = Math.min(end, Math.max(start, startsAtEnd(wanted) ? end - count : found));
    const isWhole = startsAtEnd(wanted) ? from === start : end - from <= count;
    return { partition: one.partition, from, end, count, isWhole };
  });
}

function readFrom(
  kafka: Kafka,
  topic: string,
  starts: ReadonlyMap<number, number>,
  { stopAtEnd }: { readonly stopAtEnd: boolean },
): Consumer {
  const consumer = kafka.consumer({
    topics: [topic],
    partitions: [...starts.keys()],
    stopAtEnd,
    maxBufferedBytes: pageBytes,
    onAssigned: (assigned) => {
      for (const partition of assigned.get(topic) ?? []) consumer.seek(topic, partition, starts.get(partition) ?? 0);
    },
  });
  return consumer;
}
