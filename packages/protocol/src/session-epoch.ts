/** The special epoch values of a fetch session (KIP-227), shared by clients and brokers. */
export const SessionEpoch = {
  /** A full fetch without a session. It closes the session whose ID is in the request, if any. */
  NONE: -1,
  /** A full fetch that creates a session if the broker's session cache has capacity. */
  BEGIN: 0,
} as const;

const last = 0x7fffffff;

/** Returns the epoch of the next incremental fetch. It wraps around to 1. */
export function nextSessionEpoch(epoch: number): number {
  return epoch === last ? 1 : epoch + 1;
}
