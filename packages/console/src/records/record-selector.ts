/** Decodes records, applies the filters of a query to them, and converts the matches for display. */
import type { Scheduler } from '@tidelog/base';
import type { Record as LogRecord } from '@tidelog/protocol';
import type { LiveQuery, RecordView } from '../api/records.ts';
import { maxDecodedBytes, type DecodedRecord } from '../decoders/core/decoding.ts';
import type { RecordDecoder } from '../decoders/record-decoder.ts';
import { evaluate, parseFilter, type Filter, type RecordText } from './core/filter-expression.ts';
import { contentOf } from './core/json-path.ts';
import { maxShownHeaders, recordView } from './record-view.ts';

export interface Selection {
  readonly matches: readonly RecordView[];
  /** The number of records checked. It is less than the number of records if the limit was reached. */
  readonly checked: number;
  /** The number of records that did not match, but that the filter could not check completely. */
  readonly unreadable: number;
}

/** The limits of one call to `select`, which bound the memory of the decoded records. */
const sliceRecords = 200;
const sliceBytes = 256 * 1024;

/** A run of consecutive JSON escape sequences. */
const jsonEscapes = /(?:\\(?:u[\dA-Fa-f]{4}|["\\/bfnrt])){1,64}/g;
/** The number of runs that are decoded per record, which bounds the time that one record blocks the event loop. */
const maxEscapeRuns = 20_000;

/** Splits records into slices that are small enough for `select`. */
export function* slicesOf(records: readonly LogRecord[]): Generator<readonly LogRecord[]> {
  let [start, bytes] = [0, 0];
  for (const [index, { key, value }] of records.entries()) {
    bytes += (key?.length ?? 0) + (value?.length ?? 0);
    if (index + 1 - start < sliceRecords && bytes < sliceBytes && index + 1 < records.length) continue;
    yield records.slice(start, index + 1);
    [start, bytes] = [index + 1, 0];
  }
}

export class RecordSelector {
  readonly #decoder: RecordDecoder;
  readonly #topic: string;
  readonly #key: string | undefined;
  readonly #text: string;
  readonly #filter: Filter | undefined;
  readonly #scheduler: Scheduler;

  /** @throws {RequestError} `INVALID_FILTER` if `where` has a syntax error. */
  constructor(
    scheduler: Scheduler,
    decoder: RecordDecoder,
    { topic, key, text = '', where = '' }: LiveQuery & { readonly topic: string },
  ) {
    this.#scheduler = scheduler;
    this.#decoder = decoder;
    this.#topic = topic;
    this.#key = key;
    this.#text = text.toLowerCase();
    this.#filter = where.trim() === '' ? undefined : parseFilter(where);
  }

  get isFiltering(): boolean {
    return this.#key !== undefined || this.#text !== '' || this.#filter !== undefined;
  }

  /** Returns the first `limit` matches among the records of a slice. */
  async select(partition: number, records: readonly LogRecord[], limit = Infinity): Promise<Selection> {
    const wanted = this.isFiltering ? records : records.slice(0, limit);
    const decodings = await this.#decoder.decode(this.#topic, wanted);
    const matches: RecordView[] = [];
    let [checked, unreadable] = [0, 0];
    for (const record of wanted) {
      if (matches.length === limit) break;
      if (this.#scheduler.mustYield) await this.#scheduler.yield();
      const decoded = decodings[checked++] ?? {};
      const text = new SearchableRecord(record, decoded);
      const isMatch =
        this.#hasKeyAndText(text) && (this.#filter === undefined || (await this.#meets(this.#filter, text)));
      if (isMatch) matches.push(recordView(partition, record, decoded));
      else if (text.isPartial) unreadable++;
    }
    return { matches, checked, unreadable };
  }

  #hasKeyAndText(record: SearchableRecord): boolean {
    if (this.#key !== undefined) {
      const key = record.key();
      // A decoded string key is a JSON string, but users search for it without the quotes.
      if (key === undefined || (key !== this.#key && contentOf(key) !== this.#key)) return false;
    }
    if (this.#text === '') return true;
    const contains = (text: string | undefined): boolean => {
      if (text === undefined) return false;
      if (text.toLowerCase().includes(this.#text)) return true;
      return text.includes('\\') && record.unescaped(text).toLowerCase().includes(this.#text);
    };
    return contains(record.value()) || contains(record.key()) || record.headers().some(contains);
  }

  async #meets(filter: Filter, record: SearchableRecord): Promise<boolean> {
    for (const conditions of filter) {
      let isMet = true;
      for (const condition of conditions) {
        if (this.#scheduler.mustYield) await this.#scheduler.yield();
        const result = evaluate(condition, record);
        if (result === undefined) record.markPartial();
        isMet = result === true;
        if (!isMet) break;
      }
      if (isMet) return true;
    }
    return false;
  }
}

/** Provides the text that filters see: the decoded JSON if there is any, and otherwise the bytes as UTF-8. */
class SearchableRecord implements RecordText {
  readonly #record: LogRecord;
  readonly #decoded: DecodedRecord;
  #key: string | undefined;
  #value: string | undefined;
  #isPartial = false;
  #escapeRuns = 0;

  constructor(record: LogRecord, decoded: DecodedRecord) {
    this.#record = record;
    this.#decoded = decoded;
  }

  /** True if a filter has read a part that was truncated or could not be decoded. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  markPartial(): void {
    this.#isPartial = true;
  }

  key(): string | undefined {
    return (this.#key ??= this.#textOf('key'));
  }

  value(): string | undefined {
    return (this.#value ??= this.#textOf('value'));
  }

  /** Returns the values of the headers with this name, or of all headers. */
  headers(name?: string): readonly string[] {
    const { headers } = this.#record;
    if (headers.length > maxShownHeaders) this.markPartial();
    const wanted = name === undefined ? undefined : Buffer.from(name);
    let bytesLeft = maxDecodedBytes;
    return headers
      .slice(0, maxShownHeaders)
      .filter(({ key }) => wanted?.equals(key) ?? true)
      .map(({ value }) => {
        const text = value === null ? '' : this.#prefixOf(value, bytesLeft);
        bytesLeft = Math.max(0, bytesLeft - (value?.length ?? 0));
        return text;
      });
  }

  /** Decodes JSON escape sequences. Many serializers escape non-ASCII characters, slashes or HTML characters. */
  unescaped(text: string): string {
    let [result, end] = ['', 0];
    for (const { 0: run, index } of text.matchAll(jsonEscapes)) {
      if (++this.#escapeRuns > maxEscapeRuns) {
        this.markPartial();
        break;
      }
      result += text.slice(end, index) + (JSON.parse(`"${run}"`) as string);
      end = index + run.length;
    }
    return result + text.slice(end);
  }

  #textOf(part: 'key' | 'value'): string | undefined {
    const decoding = this.#decoded[part];
    if (decoding !== undefined && 'json' in decoding) return decoding.json;
    if (decoding !== undefined) this.markPartial();
    const bytes = this.#record[part];
    return bytes === null ? undefined : this.#prefixOf(bytes, maxDecodedBytes);
  }

  #prefixOf(bytes: Buffer, maxBytes: number): string {
    if (bytes.length > maxBytes) this.markPartial();
    return bytes.toString('utf8', 0, maxBytes);
  }
}
