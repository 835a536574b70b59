/** Limits the headers that are printed for one record. A compressed record of a kilobyte can have millions. */
import type { RecordHeader } from '@tidelog/protocol';

const maxPrintedHeaders = 10_000;

/** Returns the headers to print. If some are omitted, a final `tidelog.omitted.headers` header has their number. */
export function printedHeaders(headers: readonly RecordHeader[]): readonly RecordHeader[] {
  if (headers.length <= maxPrintedHeaders) return headers;
  const value = Buffer.from(String(headers.length - maxPrintedHeaders));
  return [...headers.slice(0, maxPrintedHeaders), { key: Buffer.from('tidelog.omitted.headers'), value }];
}
