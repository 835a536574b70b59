/**
 * Formats numbers, sizes and times for the console and the CLI. `bytesText` and `durationText` round, so they are for
 * measurements. A setting needs `exactBytesText` or `exactDurationText`. This file must not use Node.js.
 */
export { addressText } from './address-text.ts';
export { bytesText } from './bytes-text.ts';
export { exactDurationText } from './units.ts';

/** Created once, because constructing a formatter takes longer than formatting a thousand numbers. */
const numbers = new Intl.NumberFormat('en-US', { maximumFractionDigits: 20 });
const sizeUnits = Object.entries({
  TiB: 2 ** 40,
  TB: 1e12,
  GiB: 2 ** 30,
  GB: 1e9,
  MiB: 2 ** 20,
  MB: 1e6,
  KiB: 2 ** 10,
  KB: 1e3,
});

/** Formats a size without rounding, such as `64 MiB`, `10 MB` or `1,048,588 bytes`. */
export function exactBytesText(bytes: number): string {
  const [unit, size = 1] = sizeUnits.find(([, one]) => bytes > 0 && bytes % one === 0) ?? [];
  return unit === undefined ? countOf(bytes, 'byte') : `${bytes / size} ${unit}`;
}

export function countText(value: number): string {
  return numbers.format(value);
}

/** Formats a count with its noun, such as "1 broker" or "2 brokers". */
export function countOf(value: number, noun: string): string {
  return `${countText(value)} ${noun}${value === 1 ? '' : 's'}`;
}

/** Lists up to `count` items, as in `a, b and 3 more`. */
export function firstOf(items: readonly string[], count: number): string {
  const more = items.length > count ? ` and ${countText(items.length - count)} more` : '';
  return items.slice(0, count).join(', ') + more;
}

export function agoText(time: number, now: number): string {
  const ms = now - time;
  // Tolerate a few seconds of clock skew between the browser and the broker.
  if (ms < -5000) return 'in the future';
  return ms < 5000 ? 'just now' : `${durationText(ms)} ago`;
}

/** Formats a duration, rounded down to its largest whole unit, such as `1 h`. */
export function durationText(ms: number): string {
  const seconds = ms / 1000;
  if (seconds < 1) return 'under 1 s';
  if (seconds < 60) return `${Math.floor(seconds)} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)} h`;
  return countOf(Math.floor(seconds / 86_400), 'day');
}

/** Formats a per-second rate, such as `0`, `0.4`, `12` or `3,400`. */
export function rateText(value: number): string {
  return value === 0 || value >= 9.5 ? countText(Math.round(value)) : value.toFixed(1);
}

/** Returns the local time zone at an instant, such as `UTC`, `UTC+1` or `UTC-3:30`. */
export function zoneText(time: Date): string {
  const offset = -Math.round(time.getTimezoneOffset());
  if (offset === 0) return 'UTC';
  const minutes = Math.abs(offset) % 60;
  const hours = Math.floor(Math.abs(offset) / 60);
  return `UTC${offset < 0 ? '-' : '+'}${hours}${minutes === 0 ? '' : `:${String(minutes).padStart(2, '0')}`}`;
}

/** Formats an instant in local time, as `2026-12-24 14:03:07 UTC+1`. Milliseconds appear unless they are zero. */
export function timeText(ms: number): string {
  const time = new Date(ms);
  const local = new Date(ms - Math.round(time.getTimezoneOffset()) * 60_000);
  if (Number.isNaN(local.getTime())) return `timestamp ${ms}`;
  return `${local
    .toISOString()
    .replace('T', ' ')
    .replace(/(\.000)?Z/, '')} ${zoneText(time)}`;
}

/** Formats a time as `14:03:07 UTC+1`, preceded by the date unless it is today. */
export function clockText(time: Date, now: Date): string {
  const text = timeText(time.getTime()).replace(/\.\d+/, '');
  return time.toDateString() === now.toDateString() ? text.slice(text.indexOf(' ') + 1) : text;
}
