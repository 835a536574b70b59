/** Converts a record for display: text stays text, binary data becomes base64, and long payloads are truncated. */
import { isUtf8 } from 'node:buffer';
import type { Message } from '@tidelog/client';
import type { Payload, RecordView } from '../api/records.ts';

/** The maximum number of bytes returned of a key, value or header. */
const shownBytes = 64 * 1024;
/**
 * Matches control characters, which indicate binary data. They are rare in text, but common in binary formats whose
 * bytes happen to be valid UTF-8.
 */
// oxlint-disable-next-line no-control-regex
const controlCharacters = /[\u0000-\u0008\u000e-\u001f]/;

export function recordView({ partition, offset, timestamp, key, value, headers }: Message): RecordView {
  const shown = headers.map((header) => [header.key.toString(), payloadOf(header.value)] as const);
  return { partition, offset, timestamp, key: payloadOf(key), value: payloadOf(value), headers: shown };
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
