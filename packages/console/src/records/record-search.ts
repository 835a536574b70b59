/**
 * Reads one page of a topic's records, optionally filtered. A request scans for a limited time and returns a cursor.
 * The caller continues a long search with further requests, and cancels it by sending no more.
 */
import { KafkaError, type Kafka } from '@tidelog/client';
import { Scheduler, type TopicPartition } from '@tidelog/base';
import { likelyPartitionOf } from '@tidelog/operations';
import { ProtocolError, type BatchRecord } from '@tidelog/protocol';
import type { RecordPage } from '../api/records.ts';
import { RequestError } from '../api/request-error.ts';
import type { RecordDecoder } from '../decoders/record-decoder.ts';
import { encodeCursor, type OffsetRange } from './core/cursor.ts';
import { PageBuilder, type Direction } from './core/page-builder.ts';
import { PartitionReader, type ReadOptions } from './partition-reader.ts';
import { RecordSelector, slicesOf } from './record-selector.ts';
import { searchRanges, type RecordsRequest, type SearchRanges } from './search-ranges.ts';

export interface SearchContext {
  readonly kafka: Kafka;
  readonly decoder: RecordDecoder;
  /** Ends the scan early. */
  readonly signal?: AbortSignal;
  /** The scan time of one request in milliseconds. A request always makes some progress. Defaults to 1000. */
  readonly scanMs?: number;
}

const pageCharacters = 2 * 1024 * 1024;
/** An unfiltered page may scan this many times longer, because its order is exact only if it reads every partition. */
const unfilteredFactor = 5;

export async function readRecords(context: SearchContext, request: RecordsRequest): Promise<RecordPage> {
  const selector = new RecordSelector(Scheduler.of(context.kafka.cluster.world), context.decoder, request);
  const selected = await searchRanges(context.kafka, request);
  const search = new RecordSearch(context, request, selector, selected);
  await search.run();
  return search.result();
}

/**
 * Reads the record at an offset, even if its transaction is open or aborted.
 * @throws {RequestError} `RECORD_NOT_FOUND` if the partition has no record at that offset.
 */
export async function readRecord(kafka: Kafka, position: TopicPartition & { offset: number }): Promise<BatchRecord> {
  const { topic, partition, offset } = position;
  for await (const [record] of readRecordsAt(kafka, { topic, partition }, [offset]))
    if (record !== undefined) return record;
  const detail = `${topic}-${partition} has no record at offset ${offset}. Retention or compaction may have deleted it`;
  throw new RequestError(404, 'RECORD_NOT_FOUND', detail);
}

/**
 * Yields the records at the given offsets of a partition in offset order, and omits those that no longer exist. As with
 * `readRecord`, their transactions may be open or aborted.
 */
export async function* readRecordsAt(
  kafka: Kafka,
  source: TopicPartition,
  offsets: readonly number[],
): AsyncGenerator<BatchRecord[]> {
  const range = await availableRange(kafka, source);
  // A response always has at least one batch.
  const fetchBytes = offsets.length === 1 ? 1 : 256 * 1024;
  const options = { direction: 'forward', isReadCommitted: false, fetchBytes, firstWindow: 1 } as const;
  const reader = new PartitionReader(kafka.cluster, { ...source, ...options });
  const wanted = new Set(offsets);
  let rest = offsets.filter((offset) => offset >= range.from && offset < range.to);
  while (rest.length > 0) {
    const { records, edge } = await reader.read({ from: Math.min(...rest), to: Math.max(...rest) + 1 });
    for await (const group of records) yield group.filter(({ offset }) => wanted.has(offset));
    rest = rest.filter((offset) => offset >= edge);
  }
}

async function availableRange(kafka: Kafka, { topic, partition }: TopicPartition): Promise<OffsetRange> {
  const query = { topic, partition, isolation: 'read_uncommitted', limit: 1 } as const;
  const range = (await searchRanges(kafka, query)).ranges.get(partition);
  if (range !== undefined) return range;
  throw new KafkaError('LEADER_NOT_AVAILABLE', `${topic}-${partition} has no available leader`, { retriable: true });
}

class RecordSearch {
  readonly #context: SearchContext;
  readonly #request: RecordsRequest;
  readonly #selector: RecordSelector;
  readonly #selected: SearchRanges;
  readonly #direction: Direction;
  readonly #page: PageBuilder;
  readonly #endsAt: number;
  readonly #errors = new Map<number, string>();
  #searched = 0;
  #unreadable = 0;
  #registryOutage: string | undefined;

  constructor(context: SearchContext, request: RecordsRequest, selector: RecordSelector, selected: SearchRanges) {
    const { from = 'newest', offset, time, limit } = request;
    this.#context = context;
    this.#request = request;
    this.#selector = selector;
    this.#selected = selected;
    this.#direction = from === 'newest' && offset === undefined && time === undefined ? 'backward' : 'forward';
    this.#page = new PageBuilder(selected.ranges, this.#direction, { records: limit, characters: pageCharacters });
    this.#endsAt = performance.now() + (context.scanMs ?? 1000) * (selector.isFiltering ? 1 : unfilteredFactor);
    for (const partition of selected.offline.keys()) this.#errors.set(partition, 'The leader is not available');
  }

  /** Reads the partitions in rotation, one Fetch response each, until the page is final or the time is over. */
  async run(): Promise<void> {
    const { topic, key, limit, isolation } = this.#request;
    const { isFiltering } = this.#selector;
    const options: Omit<ReadOptions, 'partition'> = {
      topic,
      direction: this.#direction,
      isReadCommitted: isolation !== 'read_uncommitted',
      fetchBytes: (isFiltering ? 1024 : 128) * 1024,
      firstWindow: isFiltering ? 1000 : limit,
    };
    const queue = Array.from(this.#selected.ranges.keys(), (partition) => {
      return { partition, reader: new PartitionReader(this.#context.kafka.cluster, { ...options, partition }) };
    });
    const likely = key === undefined ? undefined : likelyPartitionOf(key, this.#selected.partitionCount);
    queue.sort((a, b) => Number(b.partition === likely) - Number(a.partition === likely));
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const { partition, reader } = next;
      if (!this.#page.wants(partition)) continue;
      try {
        await this.#scan(partition, reader);
      } catch (error) {
        if (!(error instanceof KafkaError || error instanceof ProtocolError)) throw error;
        this.#errors.set(partition, error.message);
        if (this.#context.signal?.aborted === true || (this.#isOver() && this.#searched > 0)) return;
        continue;
      }
      if (this.#isOver()) return;
      if (partition === likely) queue.unshift(next);
      else queue.push(next);
    }
  }

  result(): RecordPage {
    const { ranges, offline, total, uncommitted } = this.#selected;
    const rest = new Map<number, OffsetRange | undefined>(offline);
    let remaining = 0;
    for (const partition of ranges.keys()) {
      const range = this.#page.rangeOf(partition);
      if (range.from >= range.to) continue;
      rest.set(partition, range);
      if (!this.#errors.has(partition)) remaining += range.to - range.from;
    }
    return {
      records: this.#page.records,
      searched: this.#searched,
      unreadable: this.#unreadable,
      registryOutage: this.#registryOutage,
      total,
      remaining,
      uncommitted,
      unavailable: Array.from(this.#errors, ([partition, error]) => ({ partition, error })),
      cursor: rest.size === 0 ? undefined : encodeCursor(rest),
      isComplete: rest.size === 0,
    };
  }

  #isOver(): boolean {
    return this.#context.signal?.aborted === true || performance.now() >= this.#endsAt;
  }

  async #scan(partition: number, reader: PartitionReader): Promise<void> {
    const { records, edge } = await reader.read(this.#page.rangeOf(partition));
    for await (const group of records) {
      for (const slice of slicesOf(group)) {
        const selection = await this.#selector.select(partition, slice, this.#request.limit);
        const { matches, checked, unreadable } = selection;
        this.#searched += checked;
        this.#unreadable += unreadable;
        this.#registryOutage ??= selection.registryOutage;
        const last = slice[checked - 1];
        if (last !== undefined) this.#page.add(partition, matches, last);
        if (checked < slice.length || !this.#page.wants(partition) || this.#isOver()) return;
      }
    }
    this.#page.advance(partition, edge);
  }
}
