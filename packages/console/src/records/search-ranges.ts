/** Determines the offsets that a record query selects in each partition. */
import { KafkaError, partitionName, type Kafka } from '@tidelog/client';
import { dateOf, fetchTopic, readOffsets } from '@tidelog/operations';
import { RequestError } from '../api/request-error.ts';
import type { RecordQuery } from '../api/records.ts';
import { decodeCursor, type Cursor, type OffsetRange } from './core/cursor.ts';

export interface RecordsRequest extends RecordQuery {
  readonly topic: string;
}

export interface SearchRanges {
  /** The offsets that remain to be scanned in the available partitions. */
  readonly ranges: ReadonlyMap<number, OffsetRange>;
  /** The partitions whose leader did not report its offsets, with their ranges from the request's cursor. */
  readonly offline: Cursor;
  readonly partitionCount: number;
  readonly total: number;
  readonly uncommitted: number;
}

export async function searchRanges({ admin, cluster }: Kafka, request: RecordsRequest): Promise<SearchRanges> {
  const { topic, partition: chosen, offset, time, endOffset = Infinity, endTime, isolation } = request;
  const cursor = request.cursor === undefined ? undefined : decodeCursor(request.cursor);
  const partitionCount = (await fetchTopic(cluster, topic)).partitions.length;
  if (chosen !== undefined && chosen >= partitionCount) {
    const detail = `Topic ${topic} has no partition ${chosen}: expected 0 to ${partitionCount - 1}`;
    throw new RequestError(404, 'UNKNOWN_TOPIC_OR_PARTITION', detail);
  }
  const numbers = chosen === undefined ? Array.from({ length: partitionCount }, (_, index) => index) : [chosen];
  const partitions = numbers.map((partition) => ({ topic, partition }));
  // Read the high watermarks first. Otherwise records that arrive in between would be counted as uncommitted.
  const ends = await readOffsets(admin, partitions, 'latest');
  const [starts, stable, atTime, atEndTime] = await Promise.all([
    readOffsets(admin, partitions, 'earliest'),
    isolation === 'read_uncommitted' ? ends : readOffsets(admin, partitions, 'latest', 'read_committed'),
    time === undefined ? undefined : readOffsets(admin, partitions, dateOf(time)),
    endTime === undefined ? undefined : readOffsets(admin, partitions, dateOf(endTime)),
  ]);
  const ranges = new Map<number, OffsetRange>();
  const offline = new Map<number, OffsetRange | undefined>();
  let total = 0;
  let uncommitted = 0;
  for (const partition of numbers) {
    const name = partitionName({ topic, partition });
    const start = starts.get(name);
    const stableEnd = stable.get(name);
    const isFinished = cursor?.has(partition) === false;
    const rest = cursor?.get(partition);
    if (start === undefined || stableEnd === undefined) {
      if (!isFinished) offline.set(partition, rest);
      continue;
    }
    const first = offset ?? (atTime === undefined ? start : atTime.get(name));
    const endByTime = atEndTime === undefined ? Infinity : atEndTime.get(name);
    if (first === undefined || endByTime === undefined) {
      const text = `The offset lookup by time failed for ${name}: retry, or start from an offset instead`;
      throw new KafkaError('LEADER_NOT_AVAILABLE', text, { retriable: true });
    }
    const end = Math.min(stableEnd, endOffset, endByTime);
    total += Math.max(0, end - Math.max(start, first));
    uncommitted += Math.max(0, Math.min(ends.get(name) ?? stableEnd, endOffset, endByTime) - stableEnd);
    if (isFinished) continue;
    // Retention may have deleted a part of the cursor's range.
    ranges.set(partition, { from: Math.max(start, rest?.from ?? first), to: Math.min(end, rest?.to ?? end) });
  }
  return { ranges, offline, partitionCount, total, uncommitted };
}
