/**
 * Applies CommitLoss. A replica whose log is about to lose records wins an unclean election, even if it already leads.
 * Followers, consumers, the backup and the schema registry then treat the loss like that of any unclean election.
 */
import { must, sameList, zeroUuid } from '@tidelog/base';
import { LeaderRecoveryState, localLossKey, type MetadataRecord } from '@tidelog/metadata';
import { ErrorCode, type CommitLoss, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch } from '../broker-epoch.ts';
import type { Decision, DecisionContext } from '../decision.ts';
import { noLeader } from '../partition-change.ts';
import { minInSyncReplicas } from '../topics/topic-settings.ts';

const reject = (errorCode: number) => ({ records: [], response: { errorCode } });

export function decideCommitLoss(
  context: DecisionContext,
  request: RequestOf<typeof CommitLoss>,
): Decision<ResponseInputOf<typeof CommitLoss>> {
  const { image } = context;
  const { brokerId, topicId, partitionIndex: partitionId, directoryId } = request;
  const failure = checkBrokerEpoch(context, request);
  if (failure !== undefined) return reject(failure.errorCode);
  const partition = image.topics.partition(topicId, partitionId);
  if (partition?.replicas.includes(brokerId) !== true) return reject(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  if (partition.leaderEpoch !== request.leaderEpoch) return reject(ErrorCode.FENCED_LEADER_EPOCH);
  const accepted = image.acceptedLosses.get(topicId)?.objects ?? [];
  const objects = [
    ...accepted.filter((one) => one.partition !== partitionId || one.key === localLossKey),
    ...request.objects.map(({ key, from, to }) => ({ partition: partitionId, key, from, to })),
  ];
  const records: MetadataRecord[] = request.objects.length === 0 ? [] : [{ type: 'acceptedLoss', topicId, objects }];
  if (directoryId !== zeroUuid) {
    const isLastCopy = partition.leader === noLeader || sameList(partition.isr, [brokerId]);
    // A follower may replace only a leader that cannot have committed records since their logs were compared.
    const { name } = must(image.topics.getById(topicId));
    const mayTakeOver = partition.isr.length === 1 && minInSyncReplicas(context, name) > 1;
    if (!(isLastCopy || mayTakeOver) || !image.cluster.isActive(brokerId)) return reject(ErrorCode.INELIGIBLE_REPLICA);
    records.push({
      type: 'partitionChange',
      topicId,
      partitionId,
      leader: brokerId,
      leaderRecoveryState: LeaderRecoveryState.RECOVERING,
      isr: [brokerId],
      eligibleLeaderReplicas: [],
      lastKnownElr: [],
      directories: partition.directories.with(partition.replicas.indexOf(brokerId), directoryId),
    });
  }
  return { records, response: { errorCode: ErrorCode.NONE } };
}
