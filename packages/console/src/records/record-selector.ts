/** Decodes records, applies the filters of a query to them, and converts the matches for display. */
import type { Scheduler } from '@tidelog/base';
import { RecordFilter } from '@tidelog/operations';
import type { Record as LogRecord } from '@tidelog/protocol';
import type { LiveQuery, RecordView } from '../api/records.ts';
import type { Decoding } from '../decoders/core/decoding.ts';
import type { RecordDecoder } from '../decoders/record-decoder.ts';
import { recordView } from './record-view.ts';

export interface Selection {
  readonly matches: readonly RecordView[];
  /** The number of records checked. It is less than the number of records if the limit was reached. */
  readonly checked: number;
  /** The number of records that did not match, but that the filter could not check completely. */
  readonly unreadable: number;
  /** The reason why a schema could not be loaded now, if some of those need it. */
  readonly registryOutage: string | undefined;
}

/** The limits of one call to `select`, which bound the memory of the decoded records. */
const sliceRecords = 200;
const sliceBytes = 256 * 1024;

/** Splits records into slices that are small enough for `select`. */
export function* slicesOf(records: readonly LogRecord[]): Generator<readonly LogRecord[]> {
  let start = 0;
  let bytes = 0;
  for (const [index, { key, value }] of records.entries()) {
    bytes += (key?.length ?? 0) + (value?.length ?? 0);
    if (index + 1 - start < sliceRecords && bytes < sliceBytes && index + 1 < records.length) continue;
    yield records.slice(start, index + 1);
    start = index + 1;
    bytes = 0;
  }
}

export class RecordSelector {
  readonly #decoder: RecordDecoder;
  readonly #topic: string;
  readonly #filter: RecordFilter;
  readonly #scheduler: Scheduler;

  /** @throws {FilterSyntaxError} if `where` is invalid. */
  constructor(
    scheduler: Scheduler,
    decoder: RecordDecoder,
    { topic, ...criteria }: LiveQuery & { readonly topic: string },
  ) {
    this.#scheduler = scheduler;
    this.#decoder = decoder;
    this.#topic = topic;
    this.#filter = new RecordFilter(scheduler, criteria);
  }

  get isFiltering(): boolean {
    return this.#filter.isFiltering;
  }

  /** Returns the first `limit` matches among the records of a slice. */
  async select(partition: number, records: readonly LogRecord[], limit = Infinity): Promise<Selection> {
    const wanted = this.isFiltering ? records : records.slice(0, limit);
    const decodings = await this.#decoder.decode(this.#topic, wanted);
    const matches: RecordView[] = [];
    let checked = 0;
    let unreadable = 0;
    let registryOutage: string | undefined;
    for (const record of wanted) {
      if (matches.length === limit) break;
      if (this.#scheduler.mustYield) await this.#scheduler.yield();
      const decoded = decodings[checked++] ?? {};
      const verdict = await this.#filter.check(record, decoded);
      if (verdict === 'matched') matches.push(recordView(partition, record, decoded));
      if (verdict !== 'unknown') continue;
      unreadable++;
      registryOutage ??= outageOf(decoded.key) ?? outageOf(decoded.value);
    }
    return { matches, checked, unreadable, registryOutage };
  }
}

function outageOf(decoding: Decoding | undefined): string | undefined {
  return decoding !== undefined && 'error' in decoding && decoding.isTemporary === true ? decoding.error : undefined;
}
