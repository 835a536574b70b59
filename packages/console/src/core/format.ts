/** Formats numbers, sizes and times for display. Callers should show the exact value in a tooltip. */

/** Created once, because constructing a formatter takes longer than formatting a thousand numbers. */
const numbers = new Intl.NumberFormat('en-US');
const clock = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];

export function bytesText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 999.5 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${unit === 0 || value >= 99.5 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

export function countText(value: number): string {
  return numbers.format(value);
}

/** Formats a count with its noun, such as "1 broker" or "2 brokers". */
export function countOf(value: number, noun: string): string {
  return `${countText(value)} ${noun}${value === 1 ? '' : 's'}`;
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

/** Formats a time as `14:03:07`, preceded by the date unless it is today. */
export function clockText(time: Date, now: Date): string {
  const text = clock.format(time);
  return time.toDateString() === now.toDateString() ? text : `${time.toLocaleDateString('sv')} ${text}`;
}

/** Formats an address as `host:port`, with an IPv6 host in brackets. The page cannot import `@tidelog/base`. */
export function addressText({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
