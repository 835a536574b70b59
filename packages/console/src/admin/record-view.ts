/** Converts a record for display: text stays text, binary data becomes base64, and long payloads are truncated. */
import { isUtf8 } from 'node:buffer';
import type { Message } from '@tidelog/client';
import type { Payload, RecordView } from '../api/records.ts';

/** The maximum number of bytes returned of a key, value or header. */
const shownBytes = 64 * 1024;
/**
 * Matches control characters. A payload that contains one is treated as binary even if it is valid UTF-8, because these
 * characters are rare in text but common in binary formats.
 */
// oxlint-disable-next-line no-control-regex
const controlCharacters = /[\u0000-\u0008\u000e-\u001f]/;

/** The maximum number of headers of one record that are returned or searched. */
export const maxShownHeaders = 100;
const maxHeaderKeyBytes = 1024;

export function recordView({ partition, offset, timestamp, key, value, headers }: Message): RecordView {
  const shown: [string, Payload | null][] = [];
  let bytes = 0;
  for (const header of headers) {
    if (shown.length === maxShownHeaders || bytes > shownBytes) break;
    shown.push([header.key.toString('utf8', 0, maxHeaderKeyBytes), payloadOf(header.value)]);
    bytes += header.key.length + (header.value?.length ?? 0);
  }
  const omitted = shown.length < headers.length ? { omittedHeaders: headers.length - shown.length } : {};
  return { partition, offset, timestamp, key: payloadOf(key), value: payloadOf(value), headers: shown, ...omitted };
}

/**
 * Returns the size of a record in bytes. Headers beyond the first `maxShownHeaders` are counted at their minimum size.
 */
export function sizeOf({ key, value, headers }: Message): number {
  let size = (key?.length ?? 0) + (value?.length ?? 0) + 2 * headers.length;
  for (const header of headers.slice(0, maxShownHeaders)) size += header.key.length + (header.value?.length ?? 0);
  return size;
}

function payloadOf(bytes: Buffer | null): Payload | null {
  if (bytes === null) return null;
  const size = bytes.length;
  const start = bytes.subarray(0, shownBytes);
  // Truncation can split a UTF-8 character, so allow up to three trailing bytes to be dropped when decoding.
  const maxTrim = size > shownBytes ? 3 : 0;
  for (let trim = 0; trim <= maxTrim; trim++) {
    const bytesOfText = start.subarray(0, start.length - trim);
    if (!isUtf8(bytesOfText)) continue;
    const text = bytesOfText.toString();
    if (!controlCharacters.test(text)) return { size, text };
  }
  return { size, base64: start.toString('base64') };
}
