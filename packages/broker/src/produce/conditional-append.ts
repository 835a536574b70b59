/** Handles ConditionalAppend v0, the only way to write to the schema registry's topic. */
import { schemaRegistryTopic } from '@tidelog/base';
import { handler } from '@tidelog/net';
import { acksAll, ConditionalAppend, ErrorCode, readBatchHeader, type RequestOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import { noEpoch } from '../replication/core/partition-events.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import { PendingProduce } from './pending-produce.ts';

interface Deps {
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

type Request = RequestOf<typeof ConditionalAppend>;

export const conditionalAppend = handler(ConditionalAppend, [0, 0], async (deps: Deps, request, context) => {
  const { replicas, authorizer } = deps;
  const { records } = request;
  if (!authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource))
    return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED };
  context.exemptFromQuotas();
  const replica = replicas.get(schemaRegistryTopic, 0);
  if (replica === undefined) return { errorCode: replicas.errorOf(schemaRegistryTopic, 0) };
  const errorCode = replica.checkEpoch(noEpoch, { leaderOnly: true });
  if (errorCode !== ErrorCode.NONE) return { errorCode };
  // Readers can skip a lost segment, so no writer has read the whole log.
  if (replica.hasLostSegment) {
    const errorMessage =
      'the log has lost a segment; see docs/operate/troubleshooting-clients.md#corrupt-schema-registry';
    return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage };
  }
  const header = readBatchHeader(records);
  const isPlain = header?.magic === 2 && header.codec === 'none' && header.producerId < 0 && !header.isTransactional;
  if (!isPlain || header.sizeInBytes !== records.byteLength) {
    return { errorCode: ErrorCode.INVALID_RECORD, errorMessage: 'expected one uncompressed batch without a producer' };
  }
  // The check and the append are in one synchronous step, so at most one of two concurrent writers succeeds.
  if (!hasReadAll(replica, request) || request.schemaIdFloor < replicas.image.schemaIdFloor)
    return { errorCode: ErrorCode.NONE, isConflict: true };
  const pending = new PendingProduce(replicas.deadlines);
  const result = pending.add(0);
  const outcome = replica.append(records, {
    acks: acksAll,
    origin: 'client',
    header,
    waiter: pending.waiterOf(result),
  });
  if (outcome.kind === 'rejected') return { errorCode: outcome.error, errorMessage: outcome.detail };
  if (!pending.isDone) await pending.wait(request.timeoutMs);
  return { errorCode: result.errorCode };
});

/** After a truncation, other records can end at the same offset. They have a later leader epoch. */
function hasReadAll({ topicId, nextOffset, log }: Replica, request: Request): boolean {
  if (request.topicId !== topicId || request.expectedOffset !== nextOffset) return false;
  return request.lastEpoch < 0 || (log?.endOffsetForEpoch(request.lastEpoch).endOffset ?? -1) >= nextOffset;
}
