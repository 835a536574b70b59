import type { Backoff } from '@tidelog/base';

/** The delays before a step of tiered storage is retried. */
export const tieringBackoff: Backoff = { baseMs: 100, maxMs: 10_000 };
