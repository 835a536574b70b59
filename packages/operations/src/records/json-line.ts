/** Formats a record as the JSON line from which `tidelog produce --json-lines` restores its bytes. */
import { isUtf8 } from 'node:buffer';
import type { Record as LogRecord } from '@tidelog/protocol';

/** `fields` precede the record's content in the line. */
export function recordJsonLine(
  fields: object,
  { key, value, headers }: Pick<LogRecord, 'key' | 'value' | 'headers'>,
): string {
  const pairs = headers.map((header) => ({ ...jsonBytes('key', header.key), ...jsonBytes('value', header.value) }));
  return JSON.stringify({ ...fields, ...jsonBytes('key', key), ...jsonBytes('value', value), headers: pairs });
}

/** Returns a JSON field for bytes: `name` with the text, or `<name>Base64` if they are not valid UTF-8. */
export function jsonBytes(name: string, bytes: Buffer | null): Record<string, string | null> {
  if (bytes === null) return { [name]: null };
  return isUtf8(bytes) ? { [name]: bytes.toString('utf8') } : { [`${name}Base64`]: bytes.toString('base64') };
}
