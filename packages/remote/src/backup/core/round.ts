/** The steps, time limits and formats of a round, which the brokers and the active controller must agree on. */
import { Chunks, type Millis } from '@tidelog/core';
import { array, data, int64 } from '@tidelog/protocol';
import type { EntryTransaction } from '../../format/checkpoint.ts';

/** The step that a broker has finished. `WAKE` is not a step: it requests a round without the usual delay. */
export const RoundStep = { JOIN: 0, HOLD: 1, OFFSETS: 2, RECORDS: 3, REPORT: 4, WAKE: 5 } as const;

/** How long the controller waits for the brokers in each step before the report. */
export const stepTimeoutMs: Millis = 2000;
export const maxHoldMs: Millis = 1000;

/**
 * Returns the time limit of a hold. A slow broker makes every short hold expire, so an occasional long one keeps the
 * recovery point advancing.
 */
export function holdLimitMs(failedHolds: number): Millis {
  return failedHolds > 0 && failedHolds % 6 === 0 ? 3 * stepTimeoutMs : maxHoldMs;
}

/** Returns how long the controller waits for the reports. A broker starts no further tail after half of that time. */
export function reportTimeoutMs(intervalMs: Millis): Millis {
  return Math.max(3 * intervalMs, 10_000);
}

/** `startedAt` is -1 if the transaction began or ended while the high watermarks were read. */
export type UnfinishedTransaction = Pick<EntryTransaction, 'producerId' | 'startedAt'>;

const unfinished = data('unfinished transactions', {
  versions: [0, 0],
  fields: { transactions: array({ producerId: int64(), startedAt: int64() }) },
});

export function encodeUnfinished(transactions: readonly UnfinishedTransaction[]): Buffer {
  return unfinished.encode({ transactions }, 0).toBuffer();
}

export function decodeUnfinished(encoded: Buffer): readonly UnfinishedTransaction[] {
  return unfinished.decode(Chunks.of(encoded), 0).transactions;
}
