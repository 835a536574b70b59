/** Exports the records that a query selects, by partition and in offset order, with their original bytes. */
import { KafkaError } from '@tidelog/client';
import { Scheduler } from '@tidelog/base';
import { recordJsonLine } from '@tidelog/operations';
import type { Record as LogRecord } from '@tidelog/protocol';
import type { ExportPage, ExportQuery } from '../api/records.ts';
import { RequestError } from '../api/request-error.ts';
import { encodeCursor } from './core/cursor.ts';
import { PartitionReader } from './partition-reader.ts';
import type { SearchContext } from './record-search.ts';
import { RecordSelector, slicesOf } from './record-selector.ts';
import { searchRanges } from './search-ranges.ts';

const pageCharacters = 4 * 1024 * 1024;
/** A compressed record can have millions of headers. */
const maxHeaders = 10_000;

/** The first page fixes the end of each partition. Throws if one is unavailable, which would leave a gap. */
export async function exportRecords(
  context: SearchContext,
  query: ExportQuery & { readonly topic: string },
): Promise<ExportPage> {
  const { kafka, decoder, signal, scanMs = 1000 } = context;
  const { topic, isolation } = query;
  const selector = new RecordSelector(Scheduler.of(kafka.cluster.world), decoder, query);
  const { ranges, offline } = await searchRanges(kafka, { ...query, limit: 1 });
  const [unavailable] = offline.keys();
  if (unavailable !== undefined) {
    throw new KafkaError('LEADER_NOT_AVAILABLE', `${topic}-${unavailable} has no available leader`, {
      retriable: true,
    });
  }
  const rest = new Map([...ranges].filter(([, { from, to }]) => from < to));
  const page = { lines: '', count: 0, unreadable: 0 };
  const endsAt = performance.now() + scanMs;
  const isOver = (): boolean =>
    page.lines.length >= pageCharacters || performance.now() >= endsAt || signal?.aborted === true;
  const add = async (partition: number, records: readonly LogRecord[]): Promise<void> => {
    const selection = selector.isFiltering ? await selector.select(partition, records) : undefined;
    const matches = new Set((selection?.matches ?? records).map(({ offset }) => offset));
    for (const record of records) if (matches.has(record.offset)) page.lines += lineOf(topic, partition, record);
    page.count += matches.size;
    page.unreadable += selection?.unreadable ?? 0;
  };
  const options = {
    topic,
    direction: 'forward',
    isReadCommitted: isolation !== 'read_uncommitted',
    fetchBytes: 1024 * 1024,
    firstWindow: 1,
  } as const;
  for (const [partition, { from: start, to }] of rest) {
    const reader = new PartitionReader(kafka.cluster, { ...options, partition });
    let from = start;
    const pageUpTo = (next: number): ExportPage => ({
      ...page,
      cursor: encodeCursor(rest.set(partition, { from: next, to })),
    });
    while (from < to) {
      const { records, edge } = await reader.read({ from, to });
      for await (const group of records) {
        for (const slice of slicesOf(group)) {
          await add(partition, slice);
          if (isOver()) return pageUpTo((slice.at(-1)?.offset ?? from) + 1);
        }
      }
      from = edge;
      if (isOver()) return pageUpTo(from);
    }
    rest.delete(partition);
  }
  return page;
}

function lineOf(topic: string, partition: number, record: LogRecord): string {
  const { offset, timestamp, headers } = record;
  if (headers.length <= maxHeaders) return `${recordJsonLine({ topic, partition, offset, timestamp }, record)}\n`;
  const detail = `Record ${partition}@${offset} has ${headers.length} headers, but an export allows ${maxHeaders}`;
  throw new RequestError(400, 'INVALID_RECORD', detail);
}
