/** Capped exponential backoff (KIP-580). */
import type { Random } from '../world/random.ts';
import type { Millis } from '../world/world.ts';

export interface Backoff {
  /** The delay after the first failure. */
  readonly baseMs: Millis;
  /** The longest delay, before jitter. */
  readonly maxMs: Millis;
  /** The growth of the delay with each further failure. Defaults to 2. */
  readonly factor?: number;
}

/**
 * Returns the retry delay after `failures` consecutive failures, starting at 1. If `random` is given, the delay varies
 * by up to 20% in either direction, so that callers that failed together do not retry together.
 */
export function backoffMs(
  failures: number,
  { baseMs, maxMs, factor = 2 }: Backoff,
  random?: Pick<Random, 'next'>,
): Millis {
  const delayMs = Math.min(maxMs, baseMs * factor ** Math.min(Math.max(failures - 1, 0), 30));
  return random === undefined ? delayMs : delayMs * (0.8 + 0.4 * random.next());
}
