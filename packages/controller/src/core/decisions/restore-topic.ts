/** Applies RestoreTopic. The new topic passes the checks of CreateTopics, and its leaders then download its records. */
import { isInternalTopic, must, runSteps, type Uuid } from '@tidelog/base';
import { LeaderRecoveryState, type MetadataRecord, type TopicImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import type { Decision, DecisionContext } from '../decision.ts';
import { obsoleteConfigs, targetOf } from '../restore-plan.ts';
import { decideCreateTopics } from './create-topics.ts';

export interface TopicRestore {
  readonly name: string;
  /** The topic in the checkpoint. */
  readonly origin: TopicImage;
  readonly configs: ReadonlyMap<string, string>;
  /** The first leader epoch of the new partitions. */
  readonly leaderEpoch: number;
  /** Returns the records that attach the backup to the new topic. */
  readonly backupRecords: (topicId: Uuid) => readonly MetadataRecord[];
}

export function decideRestoreTopic(
  context: DecisionContext,
  restore: TopicRestore,
): Decision<{ readonly errorCode: number; readonly errorMessage: string }> {
  const { name, origin, leaderEpoch } = restore;
  if (isInternalTopic(name)) {
    return {
      records: [],
      response: {
        errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION,
        errorMessage: `${name} is an internal topic. Choose another name with --as.`,
      },
    };
  }
  const topic = {
    name,
    numPartitions: origin.partitions.size,
    replicationFactor: Math.min(targetOf(must(origin.partitions.get(0))).length, context.image.cluster.brokers.size),
    assignments: [],
    configs: [...restore.configs].flatMap(([key, value]) => (obsoleteConfigs.has(key) ? [] : { name: key, value })),
  };
  // The topic may predate the policy, and its retention is unlimited. The request needs ALTER on the cluster.
  const created = runSteps(
    decideCreateTopics(context, { topics: [topic], timeoutMs: 0, validateOnly: false }, { checksPolicy: false }),
  );
  const { errorCode, errorMessage, topicId } = must(created.response.topics[0]);
  const response = { errorCode, errorMessage: errorMessage ?? '' };
  if (errorCode !== ErrorCode.NONE) return { records: [], response };
  // The followers are not in sync until they have replicated what the leader downloads.
  const records = created.records.map((record) =>
    record.type === 'partition'
      ? { ...record, leaderEpoch, isr: [record.leader], leaderRecoveryState: LeaderRecoveryState.RECOVERING }
      : record,
  );
  return { records: [...records, ...restore.backupRecords(must(topicId))], response };
}
