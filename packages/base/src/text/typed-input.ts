/**
 * Parses what a user types in the console or the CLI. A parser accepts what the formatters print, and throws an error
 * in plain words for text that it cannot understand exactly. This file must not use Node.js.
 */
import { countText, timeText } from './format.ts';
import { durationMs, expectedDuration, expectedSize, sizeBytes } from './units.ts';

const isoDate = /^(\d{4}-\d{2}-\d{2})(?:[T ]\d{2}:\d{2}(?!.*[ap]m).*)?$/i;
/** A time zone as `zoneText` prints it. */
const shownZone = / UTC(?:([+-])(\d{1,2})(?::(\d{2}))?)?$/;
const localTime = /^\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}[\d:.]*$/;

/**
 * Returns an ISO 8601 date, with an optional time, in milliseconds since the epoch, or NaN if it is invalid.
 * `Date.parse` alone would accept 2026-02-31 as March 3, and text such as `offset 5` as a day in 2001.
 */
export function parseDate(typed: string): number {
  const text = typed.replace(
    shownZone,
    (_, sign = '+', hours = '0', minutes = '00') => `${sign}${String(hours).padStart(2, '0')}:${minutes}`,
  );
  const day = isoDate.exec(text)?.[1];
  if (day === undefined) return NaN;
  const midnight = new Date(day);
  return Number.isNaN(midnight.getTime()) || !midnight.toISOString().startsWith(day) ? NaN : Date.parse(text);
}

/** Parses a time. Without a zone it is local, and without a date it is on the day of `now`. */
export function parseTime(typed: string, now: number): number {
  const text = typed
    .trim()
    .replace(/^(?=\d{2}:)/, timeText(now).slice(0, 'yyyy-mm-dd '.length))
    .replace(/^[\d-]+$/, '$& 00:00');
  const time = parseDate(text);
  if (!(time >= 0)) throw new Error('Expected a time such as 2026-12-24 18:00, or with a zone 2026-12-24 18:00 UTC+1');
  if (localTime.test(text) && !timeText(time).startsWith(text.replace('T', ' ').slice(0, 'yyyy-mm-dd hh:mm'.length))) {
    throw new Error('This local time does not exist, because the clocks change. Add a zone such as UTC+1');
  }
  return time;
}

/** Parses a number of at least 0, which can have commas between groups of three digits. */
export function parseNumber(typed: string): number {
  const text = typed.trim();
  if (/^(\d{1,16}|[1-9]\d{0,2}(,\d{3}){1,5})(\.\d+)?$/.test(text)) return Number(text.replaceAll(',', ''));
  throw new Error('Expected a number such as 50 or 2.5');
}

export interface Bounds {
  /** @defaultValue 0 */
  readonly min?: number;
  readonly max?: number;
}

export function parseInteger(typed: string, { min = 0, max = Infinity }: Bounds = {}): number {
  const text = typed.trim();
  const value = /^[+-]?(\d+|[1-9]\d{0,2}(,\d{3})+)$/.test(text) ? Number(text.replaceAll(',', '')) : NaN;
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  if (min === -Infinity) throw new Error('Expected a whole number');
  const range = max === Infinity ? `of at least ${countText(min)}` : `from ${countText(min)} to ${countText(max)}`;
  throw new Error(`Expected a whole number ${range}`);
}

function parseAmount(typed: string, withUnit: (text: string) => number, expected: string): number {
  const text = typed.trim();
  const value = /^\d+$/.test(text) ? Number(text) : withUnit(text);
  if (Number.isSafeInteger(value)) return value;
  throw new Error(`Expected ${expected}`);
}

/** Returns milliseconds, which are also the unit of a plain number. */
export const parseDuration = (text: string): number => parseAmount(text, durationMs, expectedDuration);

/** Returns bytes per second, which are also the unit of a plain number. */
export const parseByteRate = (text: string): number =>
  parseAmount(text.replace(/\/s\s*$/, ''), sizeBytes, expectedSize);

/** Rejects a name whose difference from the intended one would be invisible. */
export function parseName(text: string): string {
  if (/^\s|\s$/.test(text)) throw new Error(`The name "${text}" starts or ends with a space. Remove it`);
  if (/^\p{Cf}|\p{Cf}$|\p{Cc}/u.test(text)) throw new Error(`The name "${text}" has an invisible character. Retype it`);
  return text;
}

/** Returns the text unchanged, because serializing it again could round its numbers. */
export function checkedJson(text: string): string {
  try {
    JSON.parse(text);
    return text;
  } catch (cause) {
    throw new Error('Expected JSON such as {"to": 1}, with names and text in double quotes', { cause });
  }
}
