/** Converts between nanoseconds and ISO 8601 text, beyond the precision and range of `Date`. */

const nanosPerSecond = 1_000_000_000n;
export const nanosPerDay = 86_400n * nanosPerSecond;
/** The Gregorian calendar repeats every 400 years. */
const nanosPerCycle = 146_097n * nanosPerDay;

const pad = (value: bigint | number, digits: number): string => String(value).padStart(digits, '0');

/** Formats a time of day with 3, 6 or 9 fractional digits. Databases also store negative and longer times. */
export function formatTime(nanos: bigint): string {
  if (nanos < 0n) return `-${formatTime(-nanos)}`;
  const seconds = nanos / nanosPerSecond;
  const fraction = pad(nanos % nanosPerSecond, 9).replace(/(000){1,2}$/, '');
  return `${pad(seconds / 3600n, 2)}:${pad((seconds / 60n) % 60n, 2)}:${pad(seconds % 60n, 2)}.${fraction}`;
}

/** Formats a time since the Unix epoch, without a zone. */
export function formatDateTime(nanos: bigint): string {
  const inCycle = ((nanos % nanosPerCycle) + nanosPerCycle) % nanosPerCycle;
  const date = new Date(Number(inCycle / 1_000_000n));
  const year = date.getUTCFullYear() + 400 * Number((nanos - inCycle) / nanosPerCycle);
  const yearText = formatYear(year);
  const day = `${yearText}-${pad(date.getUTCMonth() + 1, 2)}-${pad(date.getUTCDate(), 2)}`;
  return `${day}T${formatTime(inCycle % nanosPerDay)}`;
}

function formatYear(year: number): string {
  if (year < 0) return `-${pad(-year, 6)}`;
  return year > 9999 ? `+${pad(year, 6)}` : pad(year, 4);
}

/** Parses a time from 00:00 to 24:00. Returns undefined for other text. */
export function parseTime(text: string): bigint | undefined {
  const [match, hours, minutes, seconds = 0, fraction = ''] =
    /^(\d\d):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?$/.exec(text) ?? [];
  if (match === undefined) return undefined;
  const nanos = (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1e9 + Number(fraction.padEnd(9, '0'));
  return nanos <= nanosPerDay ? BigInt(nanos) : undefined;
}

/** Parses a date and time with `Z` or an offset. Returns undefined for other text, and for an invalid day. */
export function parseTimestamp(text: string): bigint | undefined {
  const match = /^(\d{4}|[+-]\d{6,9})-(\d\d)-(\d\d)T([\d:.]+)(?:Z|([+-])(\d\d:\d\d))$/.exec(text);
  if (match === null) return undefined;
  const [, year = '', month, day, timeText = '', sign, offsetText = '00:00'] = match;
  const time = parseTime(timeText);
  const offset = parseTime(offsetText);
  const cycles = Math.floor((Number(year) - 1970) / 400);
  const date = new Date(Date.UTC(Number(year) - 400 * cycles, Number(month) - 1, Number(day)));
  if (time === undefined || offset === undefined || date.getUTCMonth() + 1 !== Number(month)) return undefined;
  return (
    BigInt(cycles) * nanosPerCycle + BigInt(date.getTime()) * 1_000_000n + time + (sign === '-' ? offset : -offset)
  );
}
