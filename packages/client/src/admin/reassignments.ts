/** Starts, lists and cancels partition reassignments (KIP-455). */
import { partitionName } from '@tidelog/base';
import { AlterPartitionReassignments, ListPartitionReassignments } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { checkBrokerIds, checkedPartitions } from './arguments.ts';
import { asVoid, brokerTimeout, outcomeOf, unwrap, type AdminOptions } from './items.ts';
import {
  groupByTopic,
  nestPartitions,
  partitionResponses,
  type ByPartition,
  type PartitionsByTopic,
} from './partitions.ts';

/** The target replicas of each partition, preferred leader first. `null` cancels the partition's reassignment. */
export type NewPartitionReassignments = ByPartition<readonly number[] | null>;

/** Options for `Admin.alterPartitionReassignments`. */
export interface AlterPartitionReassignmentsOptions extends AdminOptions {
  /**
   * If `false`, the controller rejects reassignments that change the replication factor (KIP-860).
   * @defaultValue `true`
   */
  readonly allowReplicationFactorChange?: boolean | undefined;
}

/** Options for `Admin.listPartitionReassignments`. */
export interface ListPartitionReassignmentsOptions extends AdminOptions {
  /**
   * The partitions to list.
   * @defaultValue all partitions
   */
  readonly partitions?: PartitionsByTopic | undefined;
}

/** A reassignment in progress. */
export interface PartitionReassignment {
  /** The current replicas, including those being added and removed. */
  readonly replicas: readonly number[];
  /** The node IDs of the replicas being added. */
  readonly addingReplicas: readonly number[];
  /** The node IDs of the replicas being removed. */
  readonly removingReplicas: readonly number[];
}

export async function alterPartitionReassignments(
  cluster: Cluster,
  reassignments: NewPartitionReassignments,
  { allowReplicationFactorChange = true, ...options }: AlterPartitionReassignmentsOptions,
): Promise<void> {
  const topics = groupByTopic(checkedPartitions('Cannot reassign', reassignments), ({ topic, partition, value }) => {
    const action = `Cannot reassign partition ${partitionName({ topic, partition })}`;
    if (value !== null) checkBrokerIds({ action, name: 'replicas', value });
    return { partitionIndex: partition, replicas: value === null ? null : [...value] };
  });
  const request = { topics, allowReplicationFactorChange, timeoutMs: brokerTimeout(options) };
  const response = await cluster.request(routeTo.controller, AlterPartitionReassignments, request, options);
  throwIfError('Cannot reassign partitions', response.errorCode, response.errorMessage);
  unwrap(outcomeOf('Cannot reassign partition', partitionResponses(response.responses, asVoid)), asVoid);
}

export async function listPartitionReassignments(
  cluster: Cluster,
  { partitions: wanted, ...options }: ListPartitionReassignmentsOptions,
): Promise<ByPartition<PartitionReassignment>> {
  const topics = wanted && Object.entries(wanted).map(([name, numbers]) => ({ name, partitionIndexes: [...numbers] }));
  const request = { topics: topics ?? null, timeoutMs: brokerTimeout(options) };
  const response = await cluster.request(routeTo.controller, ListPartitionReassignments, request, options);
  throwIfError('Cannot list the partition reassignments', response.errorCode, response.errorMessage);
  const found = response.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, ...value }) => ({ topic, partition, value })),
  );
  return nestPartitions(found, ({ value }) => value);
}
