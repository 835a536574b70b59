/**
 * The timeout for conditions that normally become true quickly. It is generous because it only has to detect hangs, and
 * a loaded machine can be ten times slower than an idle one.
 */
export const waitTimeoutMs = 300_000;

/** Options that make `expect.poll` wait for up to `waitTimeoutMs`. */
export const pollOptions = { timeout: waitTimeoutMs, interval: 50 } as const;
