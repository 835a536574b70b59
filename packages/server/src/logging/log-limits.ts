/** Limits the size of a log line and hides the credentials in its URLs, because it can quote any value of a user. */
import type { LogFields } from '@tidelog/base';

const maxValueLength = 1024;
/** The limit for a message, and for the message and the stack trace of an error. */
const maxMessageLength = 4096;
/** Once the fields of a line have reached this length, further items of lists and objects are omitted. */
const maxFieldsLength = 8192;
const maxDepth = 6;

export function limitedMessage(message: string): string {
  return truncated(withoutUrlSecrets(message), maxMessageLength);
}

export function limitedFields(fields: LogFields): LogFields {
  let remaining = maxFieldsLength;
  const limited = (value: unknown, depth: number): unknown => {
    // Count every value toward the size limit, so that a long list of numbers is truncated too.
    remaining -= 8;
    if (typeof value === 'string') {
      remaining -= Math.min(value.length, maxValueLength);
      return truncated(withoutUrlSecrets(value), maxValueLength);
    }
    if (typeof value !== 'object' || value === null) return value;
    if (depth > maxDepth) return '...';
    if (value instanceof Uint8Array) return `(${value.length} bytes)`;
    if (value instanceof Date || value instanceof URL) return limited(value.toJSON(), depth);
    if (Array.isArray(value)) {
      const items: unknown[] = [];
      for (const item of value) {
        if (remaining <= 0) break;
        items.push(limited(item, depth + 1));
      }
      return items.length === value.length ? items : [...items, `... (${value.length - items.length} more)`];
    }
    const entries: [string, unknown][] = [];
    for (const [key, item] of Object.entries(value)) {
      if (depth > 0 && remaining <= 0 && !(value instanceof Error)) break;
      remaining -= key.length;
      entries.push([truncated(key, maxValueLength), limited(item, depth + 1)]);
    }
    const copy = Object.fromEntries(entries);
    return value instanceof Error ? errorWith(value, copy, limited(value.cause, depth + 1)) : copy;
  };
  return limited(fields, 0) as LogFields;
}

/** Copies an error and keeps its class, because the class determines how the error is logged. */
function errorWith(error: Error, properties: object, cause: unknown): Error {
  const hidden = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });
  // The getters of DOMException throw if they are called on a copy.
  const prototype = error instanceof DOMException ? Error.prototype : (Object.getPrototypeOf(error) as object);
  return Object.create(prototype, {
    name: hidden(error.name),
    ...Object.getOwnPropertyDescriptors(properties),
    message: hidden(limitedMessage(error.message)),
    stack: hidden(limitedMessage(error.stack ?? '')),
    ...(cause !== undefined && { cause: hidden(cause) }),
  }) as Error;
}

/** Hides the user information and the query. A password can contain `/` or `@`, so the last `@` ends it. */
function withoutUrlSecrets(text: string): string {
  return text.replace(/(?<=:\/\/)\S+/g, (rest) =>
    rest.replace(/^[^/].*@/, '(hidden)@').replace(/\?[^"]+/, '?(hidden)'),
  );
}

function truncated(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}... (${text.length} characters)`;
}
