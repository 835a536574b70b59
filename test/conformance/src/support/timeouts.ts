/**
 * Timeout for conditions that normally hold quickly. It only has to detect hangs, and a loaded machine can be ten times
 * slower than an idle one.
 */
export const waitTimeoutMs = 300_000;

/** Options for `expect.poll` with that timeout. */
export const pollOptions = { timeout: waitTimeoutMs, interval: 50 } as const;
