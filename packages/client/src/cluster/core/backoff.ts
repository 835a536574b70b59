/** Returns the retry delay after `failures` failed attempts: capped exponential backoff, 20% jitter (KIP-580). */
export function backoffMs(failures: number, { baseMs, maxMs }: Backoff, random: () => number): number {
  const plain = Math.min(maxMs, baseMs * 2 ** Math.min(Math.max(failures - 1, 0), 30));
  return plain * (0.8 + 0.4 * random());
}

export interface Backoff {
  readonly baseMs: number;
  readonly maxMs: number;
}
