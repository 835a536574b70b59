/** Moves of partitions to other replicas (KIP-455). The brokers copy; these functions begin, watch and call off. */
import { AlterPartitionReassignments, ListPartitionReassignments } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { brokerTimeout, resultsOf, type AdminOptions } from './items.ts';
import { nameOf, nested } from './partitions.ts';

/** By topic and partition: the brokers that shall have it, the one that should lead first. Null calls a move off. */
export type NewReplicas = Readonly<Record<string, Readonly<Record<number, readonly number[] | null>>>>;

export interface ReassignmentOptions extends AdminOptions {
  /** False rejects moves that change the number of replicas (KIP-860). Default is true. */
  readonly allowReplicationFactorChange?: boolean | undefined;
}

export interface Reassignment {
  /** All that have the partition now or will have it. */
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export async function alterPartitionReassignments(
  cluster: Cluster,
  wanted: NewReplicas,
  options: ReassignmentOptions,
): Promise<void> {
  const topics = Object.entries(wanted).map(([name, partitions]) => ({
    name,
    partitions: Object.entries(partitions).map(([partition, replicas]) => {
      return { partitionIndex: Number(partition), replicas: replicas === null ? null : [...replicas] };
    }),
  }));
  const { allowReplicationFactorChange = true } = options;
  const request = { topics, allowReplicationFactorChange, timeoutMs: brokerTimeout(options) };
  const answer = await cluster.request(routeTo.controller, AlterPartitionReassignments, request, options);
  throwIfError('Cannot move partitions', answer.errorCode, answer.errorMessage);
  const answers = answer.responses.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, ...outcome }) => {
      return { name: nameOf({ topic, partition }), ...outcome, result: undefined };
    }),
  );
  resultsOf('Cannot move partition', answers);
}

export async function listPartitionReassignments(
  cluster: Cluster,
  options: AdminOptions,
): Promise<Record<string, Record<number, Reassignment>>> {
  const request = { topics: null, timeoutMs: brokerTimeout(options) };
  const answer = await cluster.request(routeTo.controller, ListPartitionReassignments, request, options);
  throwIfError('Cannot list the moves of partitions', answer.errorCode, answer.errorMessage);
  const moves = answer.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, ...value }) => ({ topic, partition, value })),
  );
  return nested(moves);
}
