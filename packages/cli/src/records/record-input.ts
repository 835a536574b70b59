/** Parses the plain lines of `tidelog produce`. They stay bytes, so data that is not valid UTF-8 is preserved. */
import type { PlainRecord } from '@tidelog/client';

/** A record as it was read, before the options that apply to all records. */
export interface InputRecord extends PlainRecord {
  readonly headers?: readonly (readonly [string, string | Buffer | null])[] | undefined;
}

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

/** Parses a line into a record. Throws if an expected separator is missing. */
export function recordOfLine(line: Buffer, format: LineFormat): InputRecord {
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
  return { key, value: isNull(value) ? null : value, headers: pairs };
}

function splitAt(line: Buffer, separator: string, what: string): [Buffer, Buffer] {
  const at = line.indexOf(separator);
  if (at >= 0) return [line.subarray(0, at), line.subarray(at + Buffer.byteLength(separator))];
  throw new Error(`missing ${what} ${JSON.stringify(separator)} in "${line.toString('utf8', 0, 80)}"`);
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
