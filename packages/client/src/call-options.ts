/** The options that the asynchronous methods of the admin client, queues and tables share. */
import type { Millis } from '@tidelog/base';

/** Limits how long a call waits. */
export interface CallOptions {
  /**
   * The time limit for the whole call, including retries, in milliseconds.
   * @defaultValue The client's `timeoutMs`.
   */
  readonly timeoutMs?: Millis | undefined;
  /** Stops waiting and rejects with the signal's reason. Requests already sent may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

export const callOptionNames = { timeoutMs: true, signal: true } as const;
