/**
 * Limits how many headers are printed for one record, because a record that compresses to a kilobyte can contain
 * millions of headers.
 */
import type { RecordHeader } from '@tidelog/protocol';

const maxPrintedHeaders = 10_000;

/**
 * Returns the headers to print. If some are omitted, appends a `tidelog.omitted.headers` header whose value is the
 * number omitted.
 */
export function printedHeaders(headers: readonly RecordHeader[]): readonly RecordHeader[] {
  if (headers.length <= maxPrintedHeaders) return headers;
  const value = Buffer.from(String(headers.length - maxPrintedHeaders));
  return [...headers.slice(0, maxPrintedHeaders), { key: Buffer.from('tidelog.omitted.headers'), value }];
}
