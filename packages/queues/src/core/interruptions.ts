/** The retry policy for a job whose worker has lost its lock. */
import type { Millis, Random } from '@tidelog/base';

export interface Interruption {
  readonly isDead: boolean;
  readonly delayMs: Millis;
}

/** A job is dead when a worker's lock on it has expired this often during one attempt. */
const maxInterruptions = 5;

/**
 * Decides what an expired lock means for a job that has had `earlier` interruptions. The first causes no delay. Later
 * delays are random, so that a job that crashes its process does not keep running beside the same neighbors.
 */
export function planInterruption(earlier: number, lockMs: Millis, random: Random): Interruption {
  if (earlier + 1 >= maxInterruptions) return { isDead: true, delayMs: 0 };
  return { isDead: false, delayMs: Math.ceil(random.next() * (2 ** earlier - 1) * lockMs) };
}
