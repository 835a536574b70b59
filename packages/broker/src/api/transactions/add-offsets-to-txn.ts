/** Handles AddOffsetsToTxn v0-4, which adds the group's `__consumer_offsets` partition to the transaction. */
import { offsetsTopic } from '@tidelog/base';
import { handler } from '@tidelog/net';
import { AddOffsetsToTxn, ErrorCode } from '@tidelog/protocol';
import { authorizeGroup } from '../../groups/group-authorization.ts';
import { compatibleError } from './add-partitions-to-txn.ts';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

const fencedSince = 2;

export const addOffsetsToTxn = handler(AddOffsetsToTxn, [0, 4], async (deps: TransactionDeps, request, context) => {
  const { authorizer, transactions, groups, topicCreation } = deps;
  const { transactionalId, producerId, producerEpoch, groupId } = request;
  if (!authorizeTransaction(authorizer, context, { operation: 'WRITE', transactionalId })) {
    return { errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED };
  }
  if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
    return { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED };
  }
  await topicCreation.ensure(deps.offsetsTopic);
  const partition = groups.partitionOf(groupId);
  if (partition === undefined) return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE };
  const topics = [{ name: offsetsTopic, partitions: [partition] }];
  const producer = { transactionalId, producerId, producerEpoch };
  const error = await transactions.addPartitions({ ...producer, topics, verifyOnly: false, clientVersion: 0 });
  return { errorCode: compatibleError(error, context.apiVersion >= fencedSince) };
});
