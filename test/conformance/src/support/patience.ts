/**
 * How long to wait for what comes soon on a quiet machine. On a busy one it takes ten times as long and is no defect;
 * what does not come at all is.
 */
export const patienceMs = 300_000;

/** For expect.poll. */
export const patiently = { timeout: patienceMs, interval: 50 } as const;
