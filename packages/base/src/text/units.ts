/**
 * Converts durations such as `7d` and sizes such as `10GiB` to the plain numbers that Kafka's settings require. The
 * console's page imports this file, so it must not use Node.js.
 */
import { counted } from './counted.ts';

const durations: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};
const unitNames = { d: 'day', h: 'hour', m: 'minute', s: 'second', ms: 'millisecond' };
/** The durations by every name that the formatters print. */
const durationsByName: Readonly<Record<string, number>> = {
  ...durations,
  ...Object.fromEntries(
    Object.entries({ ...unitNames, w: 'week' }).flatMap(([unit, name]) =>
      [name, `${name}s`].map((one) => [one, durations[unit] ?? NaN]),
    ),
  ),
  min: 60_000,
};
const sizes: Readonly<Record<string, number>> = {
  b: 1,
  byte: 1,
  bytes: 1,
  kb: 1e3,
  mb: 1e6,
  gb: 1e9,
  tb: 1e12,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
  tib: 2 ** 40,
};
const keyUnits: Readonly<Record<string, string>> = { ms: 'ms', seconds: 's', minutes: 'm', hours: 'h' };
const sizeKeys = /[._]bytes(\.|$)|_byte_rate$|\.throttled\.rate$|\.buffer\.size$|\.free\.space$/;

export const expectedDuration = 'a duration such as 500ms, 30s, 10m, 1h30m, 7d or 2w';
export const expectedSize = 'a size such as 500KB, 64MiB or 1.5GB';

/** Returns the sum of the terms, or NaN if the text is not a sequence of numbers with these units. */
function amountOf(text: string, units: Readonly<Record<string, number>>): number {
  if (!/^(\d+(\.\d+)? *[a-z]+ *)+$/.test(text)) return NaN;
  const terms = Array.from(
    text.matchAll(/([\d.]+) *([a-z]+)/g),
    ([, count, unit = '']) => Number(count) * (units[unit] ?? NaN),
  );
  return Math.round(terms.reduce((sum, term) => sum + term));
}

/** Returns a duration in milliseconds, or NaN. Units are lowercase, because `1M` could mean a month. */
export const durationMs = (text: string): number => amountOf(text, durationsByName);

/** Returns a size in bytes, or NaN. Only a count of bytes can have commas, because `1,500 GB` could mean 1.5 GB. */
export function sizeBytes(text: string): number {
  const isGrouped = /^[1-9]\d{0,2}(,\d{3})+ bytes$/.test(text);
  return amountOf(isGrouped ? text.replaceAll(',', '') : text.toLowerCase(), sizes);
}

const suffixOf = (key: string): string => key.slice(key.lastIndexOf('.') + 1);

/** Returns the unit of a setting in milliseconds, or undefined if the setting is not a duration. */
export const unitMsOf = (key: string): number | undefined => durations[keyUnits[suffixOf(key)] ?? ''];

export const isSizeKey = (key: string): boolean => sizeKeys.test(key);

/**
 * Converts the value of a setting if its key has a unit of time or bytes. Returns other values unchanged.
 * @throws {Error} if the value has a unit that does not fit the key.
 */
export function withoutUnit(key: string, value: string): string {
  const text = value.trim().replace(/(?<=[a-z])\/s$/i, key.endsWith('rate') ? '' : '$&');
  if (!/^\d[\d.,a-z ]*[a-z]$/i.test(text)) return value;
  const whole = (amount: number, expected: string): string => {
    if (Number.isSafeInteger(amount)) return String(amount);
    throw new Error(`invalid value "${value}" for ${key}: expected ${expected}`);
  };
  const unitMs = unitMsOf(key);
  if (unitMs === undefined) return isSizeKey(key) ? whole(sizeBytes(text), expectedSize) : value;
  const ms = durationMs(text);
  return whole(ms / unitMs, Number.isNaN(ms) ? expectedDuration : `a whole number of ${suffixOf(key)}`);
}

/** Formats a whole number of milliseconds without rounding, such as `1 hour 30 minutes`. */
export function exactDurationText(ms: number): string {
  const terms: string[] = [];
  let rest = ms;
  for (const [unit, name] of Object.entries(unitNames)) {
    const unitMs = durations[unit] ?? 1;
    if (rest >= unitMs) terms.push(counted(Math.floor(rest / unitMs), name));
    rest %= unitMs;
  }
  return terms.join(' ') || '0 milliseconds';
}
