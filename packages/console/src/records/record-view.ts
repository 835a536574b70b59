/** Converts a record for display: text stays text, binary data becomes base64, and long payloads are truncated. */
import { isUtf8 } from 'node:buffer';
import type { Record as LogRecord } from '@tidelog/protocol';
import type { Payload, RecordView } from '../api/records.ts';
import type { DecodedRecord, Decoding } from '../decoders/core/decoding.ts';

/** The maximum number of bytes returned of a key, value or header. */
const shownBytes = 64 * 1024;
/**
 * Matches control characters. A payload that contains one is treated as binary even if it is valid UTF-8, because these
 * characters are rare in text but common in binary formats.
 */
// oxlint-disable-next-line no-control-regex
const controlCharacters = /[\u0000-\u0008\u000e-\u001f]/;

/** The maximum number of headers of one record that are returned. */
const maxShownHeaders = 100;
const maxHeaderKeyBytes = 1024;

export function recordView(partition: number, record: LogRecord, decoded: DecodedRecord): RecordView {
  const { offset, timestamp, headers } = record;
  const shown: [string, Payload | null][] = [];
  let bytes = 0;
  for (const header of headers) {
    if (shown.length === maxShownHeaders || bytes > shownBytes) break;
    shown.push([header.key.toString('utf8', 0, maxHeaderKeyBytes), payloadOf(header.value)]);
    bytes += header.key.length + (header.value?.length ?? 0);
  }
  const omitted = shown.length < headers.length ? { omittedHeaders: headers.length - shown.length } : {};
  const key = withDecoding(payloadOf(record.key), decoded.key);
  const value = withDecoding(payloadOf(record.value), decoded.value);
  return { partition, offset, timestamp, key, value, headers: shown, ...omitted };
}

function withDecoding(payload: Payload | null, decoding: Decoding | undefined): Payload | null {
  if (payload === null || decoding === undefined) return payload;
  if ('error' in decoding) return { ...payload, decodeError: decoding.error };
  if (decoding.json.length <= shownBytes) return { ...payload, decoded: decoding };
  return { ...payload, decoded: { ...decoding, json: decoding.json.slice(0, shownBytes), isTruncated: true } };
}

export function payloadOf(bytes: Buffer | null, maxBytes = shownBytes): Payload | null {
  if (bytes === null) return null;
  const size = bytes.length;
  const start = bytes.subarray(0, maxBytes);
  // Truncation can split a UTF-8 character, so allow up to three trailing bytes to be dropped when decoding.
  const maxTrim = size > maxBytes ? 3 : 0;
  for (let trim = 0; trim <= maxTrim; trim++) {
    const bytesOfText = start.subarray(0, start.length - trim);
    if (!isUtf8(bytesOfText)) continue;
    const text = bytesOfText.toString();
    if (!controlCharacters.test(text)) return { size, text };
  }
  return { size, base64: start.toString('base64') };
}
