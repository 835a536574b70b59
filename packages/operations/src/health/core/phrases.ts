/** Formats the durations and lists in findings. */
import { counted } from '@tidelog/base';

export function duration(ms: number): string {
  const seconds = Math.round(Math.abs(ms) / 1000);
  if (seconds < 120) return counted(seconds, 'second');
  if (seconds < 7200) return counted(Math.round(seconds / 60), 'minute');
  return seconds < 172_800 ? counted(Math.round(seconds / 3600), 'hour') : counted(Math.round(seconds / 86_400), 'day');
}

/** Formats `a`, `a and b` or `a, b and c`. */
export function joined(items: readonly (string | number)[]): string {
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/** Lists the first three of `total` items, as in `a, b, c and 4 more`. */
export function someOf(items: readonly string[], total = items.length): string {
  const shown = items.slice(0, 3);
  return joined(total > shown.length ? [...shown, `${total - shown.length} more`] : shown);
}

/** Formats `broker 1` or `brokers 1 and 2`. */
export function numbered(noun: string, ids: readonly number[]): string {
  return `${noun}${ids.length === 1 ? '' : 's'} ${joined(ids)}`;
}

/** Returns the advice for partitions such as `orders-3` whose last copy may have lost records. */
export function acceptLossAdvice(partitions: readonly string[]): string {
  const commands = partitions
    .slice(0, 5)
    .map((name) => `"tidelog topics accept-loss ${name.replace(/-(\d+)$/, ':$1')} --dry-run"`);
  const guide = 'docs/operate/troubleshooting-storage.md#accepting-a-loss';
  return `To see whether records are lost, run ${commands.join(', ')} (${guide}).`;
}
