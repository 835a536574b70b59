/** Triggers preferred and unclean leader elections (KIP-460). */
import { partitionName, type TopicPartition } from '@tidelog/base';
import { ElectLeaders, ErrorCode } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { asList, brokerTimeout, outcomeOf, unwrap, type AdminOptions } from './items.ts';
import type { PartitionsByTopic } from './partitions.ts';

/**
 * `preferred` moves leadership back to the partition's first replica. `unclean` elects an out-of-sync replica for a
 * partition that has no leader, which can lose committed records.
 */
export type ElectionType = 'preferred' | 'unclean';

/** Options for `Admin.electLeaders`. */
export interface ElectLeadersOptions extends AdminOptions {
  /**
   * The partitions to elect leaders for.
   * @defaultValue all partitions that need an election
   */
  readonly partitions?: PartitionsByTopic | undefined;
}

const electionTypes = { preferred: 0, unclean: 1 } as const;

export async function electLeaders(
  cluster: Cluster,
  type: ElectionType,
  options: ElectLeadersOptions,
): Promise<TopicPartition[]> {
  const { partitions: wanted } = options;
  const named = wanted && Object.entries(wanted).map(([topic, partitions]) => ({ topic, partitions: [...partitions] }));
  const request = {
    electionType: electionTypes[type],
    topicPartitions: named ?? null,
    timeoutMs: brokerTimeout(options),
  };
  const response = await cluster.request(routeTo.controller, ElectLeaders, request, options);
  throwIfError('Cannot elect leaders', response.errorCode);
  const needed = response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult
      .filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED)
      .map(({ partitionId: partition, ...outcome }) => {
        return { name: partitionName({ topic, partition }), ...outcome, result: { topic, partition } };
      }),
  );
  return unwrap(outcomeOf('Cannot elect a leader for', needed), asList);
}
