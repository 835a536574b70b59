/** Parses the dates in command-line options. */

const isoDate = /^(\d{4}-\d{2}-\d{2})(?:[T ]\d{2}:\d{2}.*)?$/;

/**
 * Returns an ISO 8601 date, with an optional time, in milliseconds since the epoch, or NaN if it is invalid.
 * `Date.parse` alone would accept 2026-02-31 as March 3, and text such as `offset 5` as a day in 2001.
 */
export function parseDate(text: string): number {
  const day = isoDate.exec(text)?.[1];
  if (day === undefined) return NaN;
  const midnight = new Date(day);
  return Number.isNaN(midnight.getTime()) || !midnight.toISOString().startsWith(day) ? NaN : Date.parse(text);
}
