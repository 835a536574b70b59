/**
 * Verifies, once after startup, that the log on disk has the same history as the leader's log.
 *
 * Raft assumes that two records with the same offset and epoch are identical. That assumption fails if the other voters
 * lost their disks or were restored from a backup, because they then reuse epochs. Before it starts replicating, the
 * node therefore fetches its own last committed batch from the leader and compares the bytes.
 */
import type { PartitionLog } from '@tidelog/log';
import { ErrorCode } from '@tidelog/protocol';
import type { LogBatch } from './core/log-batch.ts';
import type { FetchRequest, SentRequest, SentResponse } from './core/messages.ts';
import type { PeerAddress } from './core/voters/replica-key.ts';
import { decodeBatches, encodeBatch } from './storage/batch-codec.ts';

export type Send = (to: PeerAddress, request: SentRequest, onProgress: () => void) => Promise<SentResponse>;

export interface HistoryCheckOptions {
  readonly log: PartitionLog;
  readonly committedOffset: number;
  readonly send: Send;
  /** Called if the histories differ. It must stop the node. */
  readonly onConflict: (detail: string) => void;
}

/** Returns a replacement for `send` that performs the check before the first Fetch that reaches a leader. */
export async function withHistoryCheck({ log, committedOffset, send, onConflict }: HistoryCheckOptions): Promise<Send> {
  const offset = (committedOffset > log.logStartOffset ? committedOffset : log.logEndOffset) - 1;
  if (offset < log.logStartOffset) return send;
  const outcome = await log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: log.logEndOffset });
  const own = outcome.kind === 'data' ? decodeBatches(outcome.records)[0] : undefined;
  if (own === undefined) throw new Error(`failed to read the metadata log at offset ${offset}`);
  let isChecked = false;
  const check = async (to: PeerAddress, request: FetchRequest, onProgress: () => void): Promise<SentResponse> => {
    const response = await send(to, probeFor(own, to, request), onProgress);
    if (response.kind !== 'fetch' || response.error !== ErrorCode.NONE) return response;
    const [leaders] = response.batches;
    // Compare only if the leader has this offset in the same or an earlier epoch. Normal log truncation detects the
    // other cases.
    if (leaders !== undefined && leaders.epoch <= own.epoch && !bytesOf(leaders).equals(bytesOf(own))) {
      const detail = `the leader has a different record at offset ${own.lastOffset} (epoch ${own.epoch})`;
      onConflict(detail);
      throw new Error(detail);
    }
    isChecked = true;
    return send(to, request, onProgress);
  };
  return (to, request, onProgress) =>
    isChecked || request.kind !== 'fetch' || to.nodeId < 0
      ? send(to, request, onProgress)
      : check(to, request, onProgress);
}

function probeFor({ lastOffset, epoch }: LogBatch, to: PeerAddress, request: FetchRequest): FetchRequest {
  // Fetch with the leader's own ID. The leader then serves uncommitted records too, but does not treat the request as
  // an acknowledgment from this node.
  const replica = { ...request.replica, id: to.nodeId };
  return { ...request, replica, fetchOffset: lastOffset, lastFetchedEpoch: epoch, maxBytes: 1, maxWaitMs: 0 };
}

function bytesOf(batch: LogBatch): Buffer {
  return encodeBatch(batch, 0).toBuffer();
}
