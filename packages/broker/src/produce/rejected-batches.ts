/** Reports a rejected batch to the producer, the metrics and the producer limit. */
import { isLegalTopicName } from '@tidelog/base';
import { aliasOf, type Rejected } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, isRetriable } from '@tidelog/protocol';
import { isLeaderChange } from '../leader-hints.ts';
import type { Replica } from '../replication/replica.ts';
import type { PartitionAppend, ProduceDeps, ProduceState } from './produce-state.ts';

export function reject({ response }: PartitionAppend, error: ErrorCode, detail?: string): void {
  response.errorCode = error;
  response.errorMessage = detail ?? null;
}

/** Rejects a batch that failed transaction verification. */
export function rejectUnverified(batch: PartitionAppend, replica: Replica, error: ErrorCode): void {
  replica.onRejected(error);
  reject(batch, error, verificationErrorMessage(error));
}

function verificationErrorMessage(error: ErrorCode): string | undefined {
  if (error === ErrorCode.NOT_LEADER_OR_FOLLOWER) return undefined;
  if (error === ErrorCode.CONCURRENT_TRANSACTIONS) return "the producer's previous transaction is still completing";
  return error === ErrorCode.NOT_ENOUGH_REPLICAS
    ? 'cannot verify that the partition is in the transaction: the coordinator is unavailable, loading or busy'
    : 'the transaction coordinator did not confirm that the partition is in the transaction';
}

/** Rejects a batch that the replica or its log did not accept, and lists its invalid records (KIP-467). */
export function rejectAppend(state: ProduceState, batch: PartitionAppend, outcome: Rejected): void {
  reject(batch, outcome.error, outcome.detail);
  batch.response.recordErrors = state.pending
    .limitRecordErrors(outcome.recordErrors)
    .map(({ batchIndex, message }) => ({ batchIndex, batchIndexErrorMessage: message }));
}

/** Must be called once for each batch whose response has an error after the append. */
export function recordRejection(deps: ProduceDeps, batch: PartitionAppend, context: RequestContext): void {
  countFailure(deps, batch);
  preserveProducerOrder(deps, batch, context);
}

function countFailure({ metrics, replicas }: ProduceDeps, { topic, records, response }: PartitionAppend): void {
  if (isLeaderChange(response.errorCode) || replicas.image.topics.get(topic.name) === undefined) return;
  const counts = metrics.of(topic.name);
  counts.failedProduceRequests++;
  counts.bytesRejected += records?.byteLength ?? 0;
  if (response.errorCode === ErrorCode.CORRUPT_MESSAGE) counts.invalidMessageCrcRecords++;
}

/** A producer can split a batch after these errors, and resend its parts with the same sequence numbers. */
const splitErrors: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
]);

/**
 * Keeps later batches from overtaking a rejected one where the log may not know the producer's last sequence number:
 * for a new producer, and after compaction.
 */
function preserveProducerOrder(deps: ProduceDeps, batch: PartitionAppend, { connectionId }: RequestContext): void {
  const { topic, header, response } = batch;
  // If the name is known, a retriable error implies that the client is authorized.
  const name = topic.error === ErrorCode.UNKNOWN_TOPIC_ID ? undefined : topic.name;
  const { index: partition, errorCode } = response;
  // The header of a corrupt batch is unreliable.
  if (header?.hasProducerId !== true || errorCode === ErrorCode.CORRUPT_MESSAGE) return;
  const maySplit = topic.error === ErrorCode.NONE && splitErrors.has(errorCode);
  if (!isRetriable(errorCode) && !maySplit) return;
  // Partition -1 of the topic "a" would have the log name of partition 1 of the topic "a-".
  if (partition < 0 || (name !== undefined && !isLegalTopicName(name))) return;
  const now = deps.world.clock.monotonic();
  const producers = deps.replicas.get(topic.name, partition)?.log?.producers;
  if (producers?.has(header.producerId) === true) return producers.onRejected(header, errorCode, now);
  if (!isRetriable(errorCode)) return;
  const log =
    name === undefined ? aliasOf(connectionId, { topicId: topic.topicId, partition }) : `${name}-${partition}`;
  deps.store.producerRules.limit?.onRejected(log, header, now);
}
