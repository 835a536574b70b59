/** Elections of leaders that an operator asks for (KIP-460). */
import type { TopicPartition } from '@tidelog/core';
import { ElectLeaders, ErrorCode } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { brokerTimeout, resultsOf, type AdminOptions } from './items.ts';
import { nameOf, type PartitionsByTopic } from './partitions.ts';

/**
 * `preferred` gives partitions back to their first replica. `unclean` gives one without a leader to a replica that may
 * lack records, which are then lost.
 */
export type ElectionType = 'preferred' | 'unclean';

export interface ElectionOptions extends AdminOptions {
  /** `{ orders: [0, 1] }`; default is every partition that needs it. */
  readonly partitions?: PartitionsByTopic | undefined;
}

const electionTypes = { preferred: 0, unclean: 1 } as const;

/** Gives those that have another leader now. One that has the leader it should have is no failure. */
export async function electLeaders(
  cluster: Cluster,
  type: ElectionType,
  options: ElectionOptions,
): Promise<TopicPartition[]> {
  const { partitions: wanted } = options;
  const named = wanted && Object.entries(wanted).map(([topic, partitions]) => ({ topic, partitions: [...partitions] }));
  const request = {
    electionType: electionTypes[type],
    topicPartitions: named ?? null,
    timeoutMs: brokerTimeout(options),
  };
  const answer = await cluster.request(routeTo.controller, ElectLeaders, request, options);
  throwIfError('Cannot elect leaders', answer.errorCode);
  const needed = answer.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult
      .filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED)
      .map(({ partitionId: partition, ...outcome }) => {
        return { name: nameOf({ topic, partition }), ...outcome, result: { topic, partition } };
      }),
  );
  return Object.values(resultsOf('Cannot elect a leader of', needed));
}
