/** Parses the JSON lines that `tidelog consume --json` and the console export. */
import { isUtf8 } from 'node:buffer';
import { parseJsonAsWritten } from '@tidelog/base';
import { invalidTextError } from '@tidelog/base/text-file';
import type { InputRecord } from './record-input.ts';

type Fields = Readonly<Record<string, unknown>>;

const headerFields = ['key', 'keyBase64', 'value', 'valueBase64'];
const recordFields = [...headerFields, 'headers', 'timestamp', 'partition'];
/** These describe where and how an exported record was read. */
const exportedFields = ['topic', 'offset', 'deliveryCount', 'truncated', 'omittedHeaders'];
const noTimestamp = -1;
/** Java's JSON reader has the same limit, and others overflow their stack on deeper values. */
const depthMax = 1000;
export const tooDeepText: string = `its JSON is nested too deeply (the limit is ${depthMax} levels)`;

/** Parses a JSON line into a record. Its topic and offset are ignored. The value may be any JSON. */
export function recordOfJson(line: Buffer, { keepPartition = false } = {}): InputRecord {
  const record = parse(line);
  if (!isObject(record) || !('value' in record || 'valueBase64' in record)) {
    throw new Error('each line must be a JSON object with a "value" field, such as {"key":"k","value":"v"}');
  }
  checkFields(record, recordFields, exportedFields);
  const { headers, timestamp: time = noTimestamp, truncated } = record;
  const timestamp = plainValueOf(time);
  const partition = plainValueOf(record['partition']);
  if (truncated === true) throw new Error('cannot produce a truncated record; export it with "tidelog consume --json"');
  if (keepPartition && !Number.isInteger(partition))
    throw new Error('--keep-partition requires an integer "partition" field');
  if (!Number.isSafeInteger(timestamp))
    throw new Error(`invalid "timestamp" ${JSON.stringify(timestamp)}: expected milliseconds since the Unix epoch`);
  return {
    key: bytesOf(record, 'key'),
    value: bytesOf(record, 'value'),
    headers: headersOf(headers ?? []),
    partition: keepPartition ? (partition as number) : undefined,
    timestamp: timestamp === noTimestamp ? undefined : (timestamp as number),
  };
}

function parse(line: Buffer): unknown {
  if (!isUtf8(line) || line.includes(0)) throw invalidTextError('it');
  // Files that were concatenated have a byte order mark in the middle.
  const text = line.toString('utf8').replace(/^\ufeff/, '');
  try {
    return parseJsonAsWritten(text);
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new Error(`invalid JSON: ${text.slice(0, 80)}`, { cause });
  }
}

/** This function exists in Node.js but not yet in TypeScript's type definitions. */
const json = JSON as JSON & { isRawJSON: (value: unknown) => boolean };

/** Reads a field that is not copied, so that its notation does not matter, as in `1.7e12`. */
function plainValueOf(field: unknown): unknown {
  return json.isRawJSON(field) ? Number(JSON.stringify(field)) : field;
}

function headersOf(headers: unknown): [string, string | Buffer | null][] {
  const list: unknown = isObject(headers) ? Object.entries(headers).map(([key, value]) => ({ key, value })) : headers;
  const expected = 'invalid "headers": expected {"name":"text"} or [{"key":"name","value":"text"}]';
  if (!Array.isArray(list)) throw new Error(expected);
  return list.map((header: unknown) => {
    if (!isObject(header)) throw new Error(expected);
    checkFields(header, headerFields);
    const name = bytesOf(header, 'key');
    if (name === null) throw new Error(expected);
    if (typeof name !== 'string') throw new Error('cannot produce a header whose name is not UTF-8 text');
    return [name, bytesOf(header, 'value')];
  });
}

function checkFields(fields: Fields, known: readonly string[], ignored: readonly string[] = []): void {
  const unknown = Object.keys(fields).find((name) => !known.includes(name) && !ignored.includes(name));
  if (unknown === undefined) return;
  throw new Error(
    `unknown field ${JSON.stringify(unknown.slice(0, 80))}: expected ${known.join(', ')}. ` +
      'To produce each whole line as a value, omit --json-lines',
  );
}

function bytesOf(fields: Fields, name: 'key' | 'value'): string | Buffer | null {
  const value = fields[name] ?? null;
  const base64 = fields[name === 'key' ? 'keyBase64' : 'valueBase64'] ?? null;
  if (base64 !== null) {
    if (value !== null) throw new Error(`expected either "${name}" or "${name}Base64", but found both`);
    return decodeBase64(base64, `${name}Base64`);
  }
  if (value === null) return null;
  if (typeof value !== 'string') return textOf(value);
  if (!value.isWellFormed()) throw new Error(`"${name}" has half of a surrogate pair, which UTF-8 cannot encode`);
  return value;
}

function textOf(value: unknown): string {
  const text = JSON.stringify(value);
  if (text.length > 2 * depthMax && isDeeperThan(depthMax, value)) throw new Error(tooDeepText);
  return text;
}

function isDeeperThan(depth: number, value: unknown): boolean {
  if (!isObject(value) && !Array.isArray(value)) return false;
  return depth === 0 || Object.values(value).some((child) => isDeeperThan(depth - 1, child));
}

/** Node.js skips invalid characters, and stops at the first padding. */
function decodeBase64(text: unknown, name: string): Buffer {
  if (typeof text === 'string') {
    const bytes = Buffer.from(text, 'base64');
    if (bytes.length === Buffer.byteLength(text.replaceAll(/\s/g, ''), 'base64') && !/[^\w\s+/=-]/.test(text))
      return bytes;
  }
  throw new Error(`"${name}" is not valid base64`);
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !json.isRawJSON(value);
}
