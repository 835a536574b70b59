import type { Millis } from '@tidelog/base';
import type { Batch } from './batch.ts';
import type { PartitionQueue, Sendable } from './partition-queue.ts';

/** Decides when a waiting batch expires. A timeout that depends on the producer's progress also receives events. */
export interface BatchTimeout {
  readonly timeoutMs: Millis;
  /** Returns when the batch expires, or Infinity if that is not known yet. */
  deadlineOf(queue: PartitionQueue, batch: Batch, context: DeadlineContext): Millis;
  /** An empty queue has received a batch. */
  onFirstBatch?(queue: PartitionQueue, batch: Batch): void;
  /** A request with acks=0 was sent. */
  onSentOneWay?(attempt: Attempt): void;
  /** A response was processed. The attempt lists only the batches that were the oldest of their partition. */
  onResponse?(attempt: Attempt): void;
  /** A request has ended without a response. */
  onRequestFailed?(attempt: Attempt): void;
}

export interface DeadlineContext {
  readonly now: Millis;
  /** Returns the node ID of the partition's leader, or undefined if it is unknown. */
  readonly leaderOf: (queue: PartitionQueue) => number | undefined;
}

/** The batches of one Produce request. */
export interface Attempt {
  readonly nodeId: number;
  readonly parts: readonly Sendable[];
  readonly sentAt: Millis;
}

/** Kafka's delivery.timeout.ms (KIP-91): a batch expires a fixed time after its creation. */
export function deliveryTimeout(timeoutMs: Millis): BatchTimeout {
  return { timeoutMs, deadlineOf: (_queue, { createdAt }) => createdAt + timeoutMs };
}
