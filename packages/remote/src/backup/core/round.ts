/** The steps, time limits and formats of a round, which the brokers and the active controller must agree on. */
import { Chunks, transactionTopic, type Millis } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { array, data, int32, int64 } from '@tidelog/protocol';
import type { EntryTransaction } from '../../format/checkpoint.ts';

/** The step that a broker has finished. `WAKE` is not a step: it requests a round without the usual delay. */
export const RoundStep = { JOIN: 0, HOLD: 1, OFFSETS: 2, RECORDS: 3, REPORT: 4, WAKE: 5 } as const;

/** How long the controller waits for the brokers in each step before the report. */
export const stepTimeoutMs: Millis = 2000;
export const maxHoldMs: Millis = 1000;
const longHoldMs: Millis = 3 * stepTimeoutMs;
const failuresPerLongHold = 6;
const intervalsPerReport = 3;
const minReportTimeoutMs: Millis = 10_000;

/**
 * Returns the time limit of a hold. A slow broker makes every short hold expire, so an occasional long one keeps the
 * backup checkpoint advancing.
 */
export function holdLimitMs(failedHolds: number): Millis {
  return failedHolds > 0 && failedHolds % failuresPerLongHold === 0 ? longHoldMs : maxHoldMs;
}

/** Returns how long the controller waits for the reports. A broker starts no further tail after half of that time. */
export function reportTimeoutMs(intervalMs: Millis): Millis {
  return Math.max(intervalsPerReport * intervalMs, minReportTimeoutMs);
}

/** `startedAt` is -1 if the transaction began or ended while the high watermarks were read. */
export type UnfinishedTransaction = Pick<EntryTransaction, 'producerId' | 'producerEpoch' | 'startedAt'>;

export interface CoordinatorReport {
  /** The partitions of __transaction_state that the broker coordinated when its hold began. */
  readonly epochs: readonly { readonly partition: number; readonly leaderEpoch: number }[];
  readonly transactions: readonly UnfinishedTransaction[];
}

const unfinishedFormat = data('unfinished transactions', {
  versions: [0, 0],
  fields: { transactions: array({ producerId: int64(), producerEpoch: int32(), startedAt: int64() }) },
});

export function encodeUnfinished(transactions: readonly UnfinishedTransaction[]): Buffer {
  return unfinishedFormat.encode({ transactions }, 0).toBuffer();
}

export function decodeUnfinished(encoded: Buffer): UnfinishedTransaction[] {
  return unfinishedFormat.decode(Chunks.of(encoded), 0).transactions;
}

/**
 * Merges the reports of the coordinators that are still current. A replaced coordinator can have an earlier transaction
 * of a producer. `isComplete` is true if every coordinator has reported and none was replaced.
 */
export function currentTransactions(
  reports: readonly CoordinatorReport[],
  latest: MetadataImage,
): { readonly unfinished: Map<number, UnfinishedTransaction>; readonly isComplete: boolean } {
  const partitions = latest.topics.get(transactionTopic)?.partitions;
  const current = reports.filter(({ epochs }) =>
    epochs.every(({ partition, leaderEpoch }) => partitions?.get(partition)?.leaderEpoch === leaderEpoch),
  );
  const reported = current.flatMap(({ epochs }) => epochs).length;
  return {
    unfinished: new Map(current.flatMap(({ transactions }) => transactions).map((one) => [one.producerId, one])),
    isComplete: current.length === reports.length && reported === (partitions?.size ?? 0),
  };
}
