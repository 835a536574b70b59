/** The key, text and field filters of the console's record search and of `tidelog consume`. */
import type { Scheduler } from '@tidelog/base';
import type { Record as LogRecord } from '@tidelog/protocol';
import { evaluate, parseFilter, type Filter, type RecordText } from './core/filter-expression.ts';
import { contentOf } from './core/json-path.ts';

/** A record must meet all of the criteria that are given. */
export interface RecordCriteria {
  /** The whole key. */
  readonly key?: string | undefined;
  /** Text in the key, the value or a header, ignoring case. */
  readonly text?: string | undefined;
  /** Conditions on JSON fields and headers, such as `value.total > 100`. */
  readonly where?: string | undefined;
}

type FilteredRecord = Pick<LogRecord, 'key' | 'value' | 'headers'>;
type DecodedPart = { readonly json: string } | { readonly error: string };

/** A part is undefined if no decoder applies to it. */
export interface DecodedParts {
  readonly key?: DecodedPart | undefined;
  readonly value?: DecodedPart | undefined;
}

/** `unknown` is a record that did not match, but that was too large or could not be decoded for a complete check. */
export type FilterVerdict = 'matched' | 'unmatched' | 'unknown';

const maxSearchedBytes = 1024 * 1024;
const maxSearchedHeaders = 100;
/** A run of consecutive JSON escape sequences. */
const jsonEscapes = /(?:\\(?:u[\dA-Fa-f]{4}|["\\/bfnrt])){1,64}/g;
/** The number of runs that are decoded per record, which bounds the time that one record blocks the event loop. */
const maxEscapeRuns = 20_000;

export class RecordFilter {
  readonly #key: string | undefined;
  readonly #text: string;
  readonly #filter: Filter | undefined;
  readonly #scheduler: Scheduler;

  /** @throws {FilterSyntaxError} if `where` is invalid. */
  constructor(scheduler: Scheduler, { key, text = '', where = '' }: RecordCriteria) {
    this.#scheduler = scheduler;
    this.#key = key;
    this.#text = text.toLowerCase();
    this.#filter = where.trim() === '' ? undefined : parseFilter(where);
  }

  get isFiltering(): boolean {
    return this.#key !== undefined || this.#text !== '' || this.#filter !== undefined;
  }

  async check(record: FilteredRecord, decoded: DecodedParts = {}): Promise<FilterVerdict> {
    const text = new SearchableRecord(record, decoded);
    const isMatch =
      this.#hasKeyAndText(text) && (this.#filter === undefined || (await this.#meets(this.#filter, text)));
    if (isMatch) return 'matched';
    return text.isPartial ? 'unknown' : 'unmatched';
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
  readonly #record: FilteredRecord;
  readonly #decoded: DecodedParts;
  #key: string | undefined;
  #value: string | undefined;
  #isPartial = false;
  #escapeRuns = 0;

  constructor(record: FilteredRecord, decoded: DecodedParts) {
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
    if (headers.length > maxSearchedHeaders) this.markPartial();
    const wanted = name === undefined ? undefined : Buffer.from(name);
    let bytesLeft = maxSearchedBytes;
    return headers
      .slice(0, maxSearchedHeaders)
      .filter(({ key }) => wanted?.equals(key) ?? true)
      .map(({ value }) => {
        const text = value === null ? '' : this.#prefixOf(value, bytesLeft);
        bytesLeft = Math.max(0, bytesLeft - (value?.length ?? 0));
        return text;
      });
  }

  /** Decodes JSON escape sequences. Many serializers escape non-ASCII characters, slashes or HTML characters. */
  unescaped(text: string): string {
    let result = '';
    let end = 0;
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
    return bytes === null ? undefined : this.#prefixOf(bytes, maxSearchedBytes);
  }

  #prefixOf(bytes: Buffer, maxBytes: number): string {
    if (bytes.length > maxBytes) this.markPartial();
    return bytes.toString('utf8', 0, maxBytes);
  }
}
