/**
 * Records as `tidelog produce` reads them: lines, whole files, or the JSON that `tidelog consume --json` prints. Lines
 * stay bytes, so that what is no UTF-8 arrives as it was.
 */
import type { PlainRecord } from '@tidelog/client';

/** How a line becomes a record; Kafka's console producer has these as properties. */
export interface LineFormat {
  /** Between key and value; undefined where lines have no key. */
  readonly keySeparator?: string | undefined;
  /** Headers in front: `a:1,b:2`, then a tab. */
  readonly headers?: HeaderFormat | undefined;
  /** What stands for null. */
  readonly nullMarker?: string | undefined;
}

export interface HeaderFormat {
  readonly delimiter: string;
  readonly separator: string;
  readonly keySeparator: string;
}

/** The lines of a stream, without their ends. */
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

/** Throws when a line has not the parts that it should have. */
export function recordOfLine(line: Buffer, format: LineFormat): PlainRecord {
  const { keySeparator, headers, nullMarker } = format;
  const isNull = (bytes: Buffer): boolean => nullMarker !== undefined && bytes.equals(Buffer.from(nullMarker));
  let value = line;
  let pairs: [string, string | null][] | undefined;
  if (headers !== undefined) {
    const [before, behind] = parted(value, headers.delimiter, 'headers');
    pairs = isNull(before) ? [] : headersOf(before.toString('utf8'), headers, nullMarker);
    value = behind;
  }
  let key: Buffer | null = null;
  if (keySeparator !== undefined) {
    const [before, behind] = parted(value, keySeparator, 'a key');
    key = isNull(before) ? null : before;
    value = behind;
  }
  return { key, value: isNull(value) ? null : value, ...(pairs === undefined ? {} : { headers: pairs }) };
}

interface JsonRecord {
  readonly key?: unknown;
  readonly keyBase64?: string;
  readonly value?: unknown;
  readonly valueBase64?: string;
  readonly timestamp?: number;
  readonly headers?:
    | Readonly<Record<string, string>>
    | readonly { readonly key: string; readonly value?: string | null; readonly valueBase64?: string }[];
}

/** Where a record was (topic, partition, offset) is left out: its key decides anew. A value may be any JSON. */
export function recordOfJson(line: Buffer): PlainRecord {
  const record = parse(line);
  if (typeof record !== 'object' || record === null || !('value' in record || 'valueBase64' in record)) {
    throw new Error('each line is an object with a value, such as {"key":"k","value":"v"}');
  }
  const { headers = [], timestamp } = record;
  const pairs = Array.isArray(headers)
    ? headers.map((one) => [one.key, bytesOf(one.value, one.valueBase64)] as const)
    : Object.entries(headers);
  return {
    key: bytesOf(record.key, record.keyBase64),
    value: bytesOf(record.value, record.valueBase64),
    headers: pairs,
    ...(timestamp === undefined || timestamp < 0 ? {} : { timestamp }),
  };
}

function parse(line: Buffer): JsonRecord {
  try {
    const text = line.toString('utf8');
    const record = JSON.parse(text) as JsonRecord | null;
    if (![record?.key, record?.value].some(isWrittenAgain)) return record as JsonRecord;
    const { key, value } = JSON.parse(text, numberAsWritten) as JsonRecord;
    return { ...record, key, value };
  } catch (cause) {
    throw new Error(`this line is no JSON: ${line.toString('utf8', 0, 80)}`, { cause });
  }
}

function isWrittenAgain(part: unknown): boolean {
  return part !== undefined && part !== null && typeof part !== 'string';
}

/** Node has it; TypeScript's library does not know it yet. */
const json = JSON as JSON & { rawJSON: (text: string) => unknown };

/** A double would round an id of 64 bits. */
function numberAsWritten(_name: string, value: unknown, context?: { readonly source: string }): unknown {
  return typeof value === 'number' && context !== undefined ? json.rawJSON(context.source) : value;
}

function bytesOf(value: unknown, base64: string | undefined): string | Buffer | null {
  if (base64 !== undefined) return Buffer.from(base64, 'base64');
  if (value === undefined || value === null) return null;
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function parted(line: Buffer, separator: string, what: string): [Buffer, Buffer] {
  const at = line.indexOf(separator);
  if (at >= 0) return [line.subarray(0, at), line.subarray(at + Buffer.byteLength(separator))];
  throw new Error(`a line without ${what}: no ${JSON.stringify(separator)} in "${line.toString('utf8', 0, 80)}"`);
}

function headersOf(text: string, format: HeaderFormat, nullMarker: string | undefined): [string, string | null][] {
  return text.split(format.separator).map((pair) => {
    const at = pair.indexOf(format.keySeparator);
    if (at < 0) throw new Error(`a header without ${JSON.stringify(format.keySeparator)}: "${pair.slice(0, 80)}"`);
    const value = pair.slice(at + format.keySeparator.length);
    return [pair.slice(0, at), value === nullMarker ? null : value];
  });
}

function withoutReturn(line: Buffer): Buffer {
  return line.at(-1) === 0x0d ? line.subarray(0, -1) : line;
}
