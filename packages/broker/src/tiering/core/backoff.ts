/** The delay before a step of tiered storage is retried. */
import type { Millis } from '@tidelog/core';

const firstBackoffMs = 100;
const maxBackoffMs = 10_000;

/** Returns the delay after the given number of consecutive failures, starting at 1. */
export function backoffMs(failures: number): Millis {
  return Math.min(maxBackoffMs, firstBackoffMs * 2 ** (failures - 1));
}
