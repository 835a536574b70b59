/** Formats records for `tidelog consume`, with a kcat-style format string or as one line of JSON. */
import { isUtf8 } from 'node:buffer';
import type { Message, ShareMessage } from '@tidelog/client';
import { recordJsonLine } from '@tidelog/operations';
import { printedHeaders } from './printed-headers.ts';

/**
 * Formatted output. It is a string if the data is valid UTF-8, because strings are faster to write, and raw bytes
 * otherwise.
 */
type Printed = string | Buffer;
type Printer = (message: Message) => Printed;

const fields: Readonly<Record<string, Printer>> = {
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ offset }) => String(offset),
  k: ({ key }) => printed(key ?? ''),
  s: ({ value }) => printed(value ?? ''),
  K: ({ key }) => String(key?.length ?? -1),
  S: ({ value }) => String(value?.length ?? -1),
  T: ({ timestamp }) => String(timestamp),
  d: (message) => String(deliveryCountOf(message) ?? ''),
  h: ({ headers }) =>
    joined(
      printedHeaders(headers.stored)
        .flatMap(({ key, value }) => [',', key, '=', value ?? 'NULL'].map(printed))
        .slice(1),
    ),
  '%': () => '%',
};

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '\\': '\\' };

/** Compiles a format string such as `%k: %s\n`. Throws for an unknown placeholder. */
export function formatPrinter(format: string): Printer {
  const parts = format.split(/(%.|\\[ntr\\])/su).map((part): Printer => {
    if (part.startsWith('\\')) return () => escapes[part.slice(1)] ?? part;
    if (!part.startsWith('%') || part.length === 1) return () => part;
    const field = fields[part.slice(1)];
    if (field === undefined) {
      throw new Error(
        `unknown placeholder ${part} in --format. Supported: %t topic, %p partition, %o offset, %k key, %s value, ` +
          '%K key size, %S value size, %T timestamp, %h headers, %d delivery count, %% percent sign',
      );
    }
    return field;
  });
  return (message) => joined(parts.map((part) => part(message)));
}

/** Only the messages of a share group have a delivery count. */
function deliveryCountOf(message: Message): number | undefined {
  return (message as Partial<ShareMessage>).deliveryCount;
}

function printed(part: Printed): Printed {
  return typeof part !== 'string' && isUtf8(part) ? part.toString('utf8') : part;
}

function joined(parts: readonly Printed[]): Printed {
  if (parts.every((part) => typeof part === 'string')) return parts.join('');
  return Buffer.concat(parts.map((part) => Buffer.from(part)));
}

/** Formats a record as JSON. Data that is not valid UTF-8 is base64-encoded in `keyBase64` or `valueBase64`. */
export function jsonLine(message: Message): string {
  const { topic, partition, offset, timestamp, key, value, headers } = message;
  const { stored } = headers;
  const shown = printedHeaders(stored);
  const fields = {
    topic,
    partition,
    offset,
    timestamp,
    deliveryCount: deliveryCountOf(message),
    // Without this mark, `tidelog produce` would copy the record with only the printed headers.
    truncated: shown === stored ? undefined : true,
  };
  return recordJsonLine(fields, { key, value, headers: shown });
}

/** Escapes terminal control characters, except for tab and newline. */
export function visible(text: string): string {
  // eslint-disable-next-line no-control-regex
  return text.replaceAll(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g, (character) => {
    return `\\x${(character.codePointAt(0) ?? 0).toString(16).padStart(2, '0')}`;
  });
}
