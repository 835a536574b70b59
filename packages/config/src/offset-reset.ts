/** Parses `share.auto.offset.reset`. */

type OffsetReset =
  | { readonly kind: 'earliest' | 'latest' }
  /** Starts at the first record that is at most `durationMs` old. */
  | { readonly kind: 'byDuration'; readonly durationMs: number };

/** An ISO 8601 duration in days, hours, minutes and seconds, as Java's `Duration` accepts it. */
const byDuration = /^by_duration:p(?!$)(?:(\d+)d)?(?:t(?!$)(?:(\d+)h)?(?:(\d+)m)?(?:(\d+(?:\.\d*)?)s)?)?$/;

/** Returns undefined if the text is invalid. */
export function parseOffsetReset(text: string): OffsetReset | undefined {
  const kind = text.toLowerCase();
  if (kind === 'earliest' || kind === 'latest') return { kind };
  const match = byDuration.exec(kind);
  if (match === null) return undefined;
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = match.slice(1).map((part) => Number(part ?? 0));
  return { kind: 'byDuration', durationMs: Math.round((((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000) };
}
