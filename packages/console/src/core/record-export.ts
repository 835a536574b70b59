/** Formats a record for copying and downloading, as a line that `tidelog produce --json-lines` accepts. */
import type { Payload, RecordView } from '../api/records.ts';
import { isTruncated } from './payload-text.ts';

/**
 * A decoded object or array is embedded as JSON, other text is a string, and binary data is in `keyBase64` or
 * `valueBase64`. A record that the API has truncated gets `"truncated": true`, which `tidelog produce` rejects.
 */
export function recordLine(topic: string, record: RecordView): string {
  const { partition, offset, timestamp, key, value, omittedHeaders } = record;
  let truncated = omittedHeaders === undefined ? undefined : true;
  function field(name: string, payload: Payload | null): string {
    if (payload === null) return `"${name}":null`;
    const json = payload.decoded?.json ?? '';
    // Embed the text instead of parsing and formatting it, which would round large integers.
    if (isJson(json)) return `"${name}":${/^[[{]/.test(json) ? json.replaceAll(/[\r\n]/g, '') : JSON.stringify(json)}`;
    if (isTruncated(payload)) truncated = true;
    return 'text' in payload ? `"${name}":${JSON.stringify(payload.text)}` : `"${name}Base64":"${payload.base64}"`;
  }
  const headers = record.headers.map(([name, header]) => `{"key":${JSON.stringify(name)},${field('value', header)}}`);
  const content = `${field('key', key)},${field('value', value)},"headers":[${headers.join()}]`;
  const position = JSON.stringify({ topic, partition, offset, timestamp, truncated, omittedHeaders }).slice(0, -1);
  return `${position},${content}}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
