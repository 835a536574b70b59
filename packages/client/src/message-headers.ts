/** Record headers as the consumer returns them and the producer accepts them. */
import { inspect } from 'node:util';
import type { RecordHeader } from '@tidelog/protocol';

/** A header value to write. Strings are encoded as UTF-8. */
export type HeaderValue = string | Uint8Array | null;

/**
 * Headers to write: an object, or name-value pairs if order matters or a name repeats. A `Map` and the
 * {@link MessageHeaders} of a consumed message are such pairs.
 */
export type HeadersInput =
  | Readonly<Record<string, HeaderValue>>
  | Iterable<readonly [name: string, value: HeaderValue]>;

/** A fetched record. Reading `headers` decodes them. */
interface HeaderSource {
  readonly headerCount: number;
  readonly headers: readonly RecordHeader[];
}

/** The most headers that `inspect` and `JSON.stringify` show. A compressed record can contain millions. */
const maxShownHeaders = 100;

/**
 * The headers of a consumed message. Look them up by name, or iterate over their name-value pairs in the original
 * order. They are decoded on first use. Check `size` before you copy the headers of untrusted records.
 *
 * @example
 * ```ts
 * const source = message.headers.get('source');
 * await producer.send('audit', { value, headers: [...message.headers, ['audited-by', 'billing']] });
 * ```
 */
export class MessageHeaders implements Iterable<[name: string, value: Buffer | null]> {
  readonly #source: HeaderSource;
  #decoded: readonly RecordHeader[] | undefined;

  /** @internal */
  constructor(source: HeaderSource) {
    this.#source = source;
  }

  /** Creates headers from an object or from name-value pairs, for example to test a handler. */
  static from(input: HeadersInput): MessageHeaders {
    const headers = headerPairs(input).map(([name, value]) => {
      return { key: Buffer.from(name), value: value === null ? null : Buffer.from(value) };
    });
    return new MessageHeaders({ headerCount: headers.length, headers });
  }

  /** The number of headers, including repeated names. */
  get size(): number {
    return this.#source.headerCount;
  }

  /** Returns the value of the last header with this name as UTF-8 text, or undefined if there is no such header. */
  get(name: string): string | null | undefined {
    const value = this.getBytes(name);
    return value && value.toString();
  }

  /** Like {@link get}, but returns the bytes. */
  getBytes(name: string): Buffer | null | undefined {
    return this.#valuesOf(name).at(-1);
  }

  /** Returns the values of all headers with this name as UTF-8 text, in order. */
  getAll(name: string): (string | null)[] {
    return this.#valuesOf(name).map((value) => value && value.toString());
  }

  /** Returns true if a header has this name, even if its value is `null`. */
  has(name: string): boolean {
    return this.getBytes(name) !== undefined;
  }

  /** Iterates over the first `limit` headers, or by default over all of them. */
  *entries(limit = Infinity): IterableIterator<[name: string, value: Buffer | null]> {
    let left = limit;
    for (const { key, value } of this.stored) {
      if (left-- <= 0) return;
      yield [key.toString(), value];
    }
  }

  /** Iterates over all headers. */
  [Symbol.iterator](): IterableIterator<[name: string, value: Buffer | null]> {
    return this.entries();
  }

  /** Returns the first 100 headers as an object of text values, for logging. A repeated name has its last value. */
  toJSON(): Record<string, string | null> {
    const pairs = Array.from(this.entries(maxShownHeaders), ([name, value]) => [name, value && value.toString()]);
    return Object.fromEntries(pairs) as Record<string, string | null>;
  }

  /** @internal */
  [inspect.custom](): object {
    return this.toJSON();
  }

  /** @internal The headers as they are stored, with names as bytes. More than 1,024 are decoded on each access. */
  get stored(): readonly RecordHeader[] {
    return (this.#decoded ??= this.#source.headers);
  }

  #valuesOf(name: string): (Buffer | null)[] {
    const values: (Buffer | null)[] = [];
    for (const { key, value } of this.stored) if (key.toString() === name) values.push(value);
    return values;
  }
}

export const noHeaders: MessageHeaders = new MessageHeaders({ headerCount: 0, headers: [] });

/** Validates headers and returns them as pairs. An invalid header would otherwise corrupt the whole batch. */
export function headerPairs(headers: HeadersInput): readonly (readonly [name: string, value: HeaderValue])[] {
  const isPairs = Symbol.iterator in headers;
  const pairs: readonly unknown[] = isPairs ? asArray(headers) : Object.entries(headers);
  for (const pair of pairs) {
    if (!Array.isArray(pair) || typeof pair[0] !== 'string')
      throw new TypeError('Invalid headers: expected an object, or [name, value] pairs whose names are strings');
    const value: unknown = pair[1];
    if (typeof value === 'string' || value === null || value instanceof Uint8Array) continue;
    throw new TypeError(`Invalid header ${pair[0]}: expected a string, bytes or null, got ${typeof value}`);
  }
  return pairs as readonly (readonly [string, HeaderValue])[];
}

function asArray(items: Iterable<unknown>): readonly unknown[] {
  return Array.isArray(items) ? items : [...items];
}
