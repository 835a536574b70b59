/** The checks that a Produce request must pass before its batches reach a replica, in the order in which they run. */
import { isInternalTopic, isProtectedTopic, type Steps } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, type BatchError } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import { admitTransaction, type ProduceAdmission } from './produce-admission.ts';
import type { CheckedTopic, PartitionAppend, ProduceDeps, ProduceState } from './produce-state.ts';
import { waitForQuota } from './quota-wait.ts';

/** A request identifies a topic by its name or, from `topicIdsSince`, by its ID. */
type RequestedTopic = Pick<CheckedTopic, 'name' | 'topicId'>;

const zstdSince = 7;
const topicIdsSince = 13;

/** Waits until the quota admits the request, then charges it. Returns false if the connection closes first. */
export function* chargeQuota(
  { quotas, replicas }: ProduceDeps,
  { context, bytes }: ProduceState,
): Steps<boolean, Promise<void>> {
  if (!quotas.isSet('producer_byte_rate')) return true;
  const delayMs = (): number => quotas.admissionDelayMs('producer_byte_rate', context);
  if (!(yield* waitForQuota(replicas.deadlines, context, delayMs))) return false;
  context.throttle(quotas.charge('producer_byte_rate', context, bytes));
  return true;
}

/** Returns an error that applies to every partition of the request, or undefined if the request is valid. */
export function checkRequest(deps: ProduceDeps, { request, produced, context }: ProduceState): ErrorCode | undefined {
  if (request.acks < -1 || request.acks > 1) return ErrorCode.INVALID_REQUIRED_ACKS;
  let producer: { readonly id: number; readonly epoch: number } | undefined;
  for (const { batches } of produced) {
    for (const { header } of batches) {
      if (header?.isTransactional !== true) continue;
      if (producer !== undefined && (producer.id !== header.producerId || producer.epoch !== header.producerEpoch)) {
        return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
      }
      producer = { id: header.producerId, epoch: header.producerEpoch };
    }
  }
  if (producer === undefined) return undefined;
  const { transactionalId } = request;
  if (transactionalId === null) return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  const resource = { type: 'TRANSACTIONAL_ID', name: transactionalId } as const;
  return deps.authorizer.authorize(context, 'WRITE', resource)
    ? undefined
    : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
}

/** Waits until the coordinator has checked that the partitions are in the producer's transaction, if it has one. */
export function* verifyTransaction(
  deps: ProduceDeps,
  state: ProduceState,
): Steps<ProduceAdmission | undefined, Promise<void>> {
  const { request, produced, context } = state;
  if (request.transactionalId === null) return undefined;
  const admission = yield* admitTransaction({
    verifier: deps.verifier,
    transactionalId: request.transactionalId,
    produced,
    apiVersion: context.apiVersion,
    // Add a topic to the transaction only if the client may write to it, because the coordinator writes a marker to
    // every partition in the transaction.
    nameOf: (topic) => {
      const { name, error } = checkTopic(deps, topic, context);
      return error === ErrorCode.NONE ? name : undefined;
    },
    replicaOf: (topic, partition) => deps.replicas.get(topic, partition),
    onCancel: (cancel) => context.onClose(cancel),
  });
  if (admission !== undefined) yield admission.done;
  return admission;
}

/** Resolves the topic's name and authorizes the write. An error of the whole request takes precedence. */
export function checkTopic(
  deps: ProduceDeps,
  topic: RequestedTopic,
  context: RequestContext,
  requestError?: ErrorCode,
): CheckedTopic {
  const name = nameOf(deps, topic, context);
  const error = requestError ?? (name === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : authorizeWrite(deps, name, context));
  return { name: name ?? '', topicId: topic.topicId, error };
}

function nameOf({ replicas }: ProduceDeps, topic: RequestedTopic, { apiVersion }: RequestContext): string | undefined {
  return apiVersion >= topicIdsSince ? replicas.image.topics.getById(topic.topicId)?.name : topic.name;
}

function authorizeWrite({ authorizer }: ProduceDeps, topic: string, context: RequestContext): ErrorCode {
  if (!authorizer.allowsAll && !authorizer.authorize(context, 'WRITE', { type: 'TOPIC', name: topic })) {
    return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }
  return acceptsProduce(topic, context.clientId) ? ErrorCode.NONE : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

/** Kafka's admin tools may produce to Kafka's internal topics with the client ID `__admin_client`. */
function acceptsProduce(topic: string, clientId: string | null): boolean {
  return !isInternalTopic(topic) || (clientId === '__admin_client' && !isProtectedTopic(topic));
}

/** Returns the replica to which the client may append the batch, or the error with which to reject it. */
export function findReplica(deps: ProduceDeps, batch: PartitionAppend, context: RequestContext): Replica | ErrorCode {
  const { topic, index } = batch;
  if (topic.error !== ErrorCode.NONE) return topic.error;
  // The topic may have been deleted while the request was paused, and its name may now belong to a new topic.
  if (nameOf(deps, topic, context) === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  return deps.replicas.get(topic.name, index) ?? deps.replicas.errorOf(topic.name, index);
}

/** Returns true while the log is backlogged. A waiting request pauses its connection, which slows the producer. */
export function mustWaitForDisk(deps: ProduceDeps, state: ProduceState, topic: string, index: number): boolean {
  const { request, context } = state;
  const replica = deps.replicas.get(topic, index);
  if (replica?.log?.isBacklogged !== true || replica.role !== 'leader' || context.closed) return false;
  return deps.world.clock.monotonic() < context.receivedAt + request.timeoutMs;
}

/** Checks that the partition has exactly one complete batch with magic 2 and a codec that the API version allows. */
export function checkBatchFormat({ records, header }: PartitionAppend, version: number): BatchError | undefined {
  if (records === null || header === undefined) return invalid('the partition data contains no record batch');
  if (header.magic !== 2) return invalid(`the record batch has magic ${header.magic}, but only magic 2 is supported`);
  if (header.sizeInBytes > records.byteLength) return invalid('the record batch is truncated');
  if (header.sizeInBytes < records.byteLength) return invalid('only one record batch per partition is allowed');
  if (header.codec === 'zstd' && version < zstdSince) {
    return { error: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, detail: 'zstd compression requires Produce v7 or later' };
  }
  return undefined;
}

function invalid(detail: string): BatchError {
  return { error: ErrorCode.INVALID_RECORD, detail };
}
