/**
 * Parses the input of `tidelog produce`: plain lines, or the JSON that `tidelog consume --json` prints. Lines are
 * handled as bytes, so data that is not valid UTF-8 is preserved.
 */
import type { PlainRecord } from '@tidelog/client';

/** Describes how a line is parsed into a record. It corresponds to the properties of kafka-console-producer. */
export interface LineFormat {
  /** Separates the key from the value. Undefined if lines have no key. */
  readonly keySeparator?: string | undefined;
  /**
   * The format of the headers at the start of a line, or undefined if lines have no headers. The default format is
   * `a:1,b:2` followed by a tab.
   */
  readonly headers?: HeaderFormat | undefined;
  /** The text that represents null. */
  readonly nullMarker?: string | undefined;
}

interface HeaderFormat {
  readonly delimiter: string;
  readonly separator: string;
  readonly keySeparator: string;
}

/** Yields the lines of a stream without their line endings. */
export async function* linesOf(stream: AsyncIterable<Buffer | string>): AsyncGenerator<Buffer, void, undefined> {
  let rest: Buffer[] = [];
  for await (const piece of stream) {
    const chunk = Buffer.from(piece);
    let start = 0;
    for (let end = chunk.indexOf(0x0a); end >= 0; end = chunk.indexOf(0x0a, start)) {
      rest.push(chunk.subarray(start, end));
      yield withoutReturn(rest.length === 1 ? (rest[0] as Buffer) : Buffer.concat(rest));
      rest = [];
      start = end + 1;
    }
    if (start < chunk.length) rest.push(chunk.subarray(start));
  }
  if (rest.length > 0) yield withoutReturn(Buffer.concat(rest));
}

/** Parses a line into a record. Throws if an expected separator is missing. */
export function recordOfLine(line: Buffer, format: LineFormat): PlainRecord {
  const { keySeparator, headers, nullMarker } = format;
  const isNull = (bytes: Buffer): boolean => nullMarker !== undefined && bytes.equals(Buffer.from(nullMarker));
  let value = line;
  let pairs: [string, string | null][] | undefined;
  if (headers !== undefined) {
    const [before, after] = splitAt(value, headers.delimiter, 'headers delimiter');
    pairs = isNull(before) ? [] : headersOf(before.toString('utf8'), headers, nullMarker);
    value = after;
  }
  let key: Buffer | null = null;
  if (keySeparator !== undefined) {
    const [before, after] = splitAt(value, keySeparator, 'key separator');
    key = isNull(before) ? null : before;
    value = after;
  }
  return { key, value: isNull(value) ? null : value, ...(pairs === undefined ? {} : { headers: pairs }) };
}

interface JsonRecord {
  readonly key?: unknown;
  readonly keyBase64?: string;
  readonly value?: unknown;
  readonly valueBase64?: string;
  readonly timestamp?: number;
  readonly partition?: number;
  /** Set by the console if it has exported only a part of the record. */
  readonly truncated?: boolean;
  readonly headers?:
    | Readonly<Record<string, string>>
    | readonly { readonly key: string; readonly value?: string | null; readonly valueBase64?: string }[];
}

/** Parses a JSON line into a record. Its topic and offset are ignored. The value may be any JSON. */
export function recordOfJson(line: Buffer, { keepPartition = false } = {}): PlainRecord {
  const record = parse(line);
  if (typeof record !== 'object' || record === null || !('value' in record || 'valueBase64' in record)) {
    throw new Error('each line must be a JSON object with a "value" field, such as {"key":"k","value":"v"}');
  }
  const { headers = [], timestamp, partition, truncated } = record;
  if (truncated === true) throw new Error('cannot produce a truncated record; export it with "tidelog consume --json"');
  if (keepPartition && !Number.isInteger(partition))
    throw new Error(`--keep-partition requires an integer "partition" field in line: ${line.toString('utf8', 0, 80)}`);
  const pairs = Array.isArray(headers)
    ? headers.map((one) => [one.key, bytesOf(one.value, one.valueBase64)] as const)
    : Object.entries(headers);
  return {
    key: bytesOf(record.key, record.keyBase64),
    value: bytesOf(record.value, record.valueBase64),
    headers: pairs,
    ...(keepPartition && { partition }),
    ...(timestamp === undefined || timestamp === -1 ? {} : { timestamp }),
  };
}

function parse(line: Buffer): JsonRecord {
  try {
    const text = line.toString('utf8');
    const record = JSON.parse(text) as JsonRecord | null;
    if (![record?.key, record?.value].some(needsSerializing)) return record as JsonRecord;
    const { key, value } = JSON.parse(text, numberAsWritten) as JsonRecord;
    return { ...record, key, value };
  } catch (cause) {
    throw new Error(`invalid JSON in line: ${line.toString('utf8', 0, 80)}`, { cause });
  }
}

function needsSerializing(part: unknown): boolean {
  return part !== undefined && part !== null && typeof part !== 'string';
}

/** `JSON.rawJSON` exists in Node.js but not yet in TypeScript's type definitions. */
const json = JSON as JSON & { rawJSON: (text: string) => unknown };

/** Preserves the source text of numbers, because converting a 64-bit ID to a JavaScript number would round it. */
function numberAsWritten(_name: string, value: unknown, context?: { readonly source: string }): unknown {
  return typeof value === 'number' && context !== undefined ? json.rawJSON(context.source) : value;
}

function bytesOf(value: unknown, base64: string | undefined): string | Buffer | null {
  if (base64 !== undefined) return Buffer.from(base64, 'base64');
  if (value === undefined || value === null) return null;
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function splitAt(line: Buffer, separator: string, what: string): [Buffer, Buffer] {
  const at = line.indexOf(separator);
  if (at >= 0) return [line.subarray(0, at), line.subarray(at + Buffer.byteLength(separator))];
  throw new Error(`missing ${what} ${JSON.stringify(separator)} in line "${line.toString('utf8', 0, 80)}"`);
}

function headersOf(text: string, format: HeaderFormat, nullMarker: string | undefined): [string, string | null][] {
  return text.split(format.separator).map((pair) => {
    const at = pair.indexOf(format.keySeparator);
    if (at < 0)
      throw new Error(`missing separator ${JSON.stringify(format.keySeparator)} in header "${pair.slice(0, 80)}"`);
    const value = pair.slice(at + format.keySeparator.length);
    return [pair.slice(0, at), value === nullMarker ? null : value];
  });
}

function withoutReturn(line: Buffer): Buffer {
  return line.at(-1) === 0x0d ? line.subarray(0, -1) : line;
}
