/** The admin client's reassignments: which brokers have the replicas of a partition. */
import { AlterPartitionReassignments, ListPartitionReassignments, routeTo } from '@tidelog/client';
import { requireList, requireThat, requireTopics } from '../check.ts';
import type { TopicPartitions } from '../consumer/paused-partitions.ts';
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from '../errors.ts';
import { explaining, protocolError } from '../explain.ts';
import type { OpenClient } from './open-client.ts';
import type { ReplicaAssignment } from './topics.ts';

export interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}

export interface OngoingPartitionReassignment {
  partitionIndex: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
}

export interface OngoingTopicReassignment {
  topic: string;
  partitions: OngoingPartitionReassignment[];
}

export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[];
}

export interface ReassignmentAdmin {
  alterPartitionReassignments(request: { topics: PartitionReassignment[]; timeout?: number }): Promise<void>;
  listPartitionReassignments(request: {
    topics?: TopicPartitions[];
    timeout?: number;
  }): Promise<ListPartitionReassignmentsResponse>;
}

export function reassignmentAdmin(open: OpenClient): ReassignmentAdmin {
  return {
    async alterPartitionReassignments({ topics, timeout: timeoutMs = 5000 }) {
      checkReassignments(topics);
      const request = topics.map(({ topic: name, partitionAssignment }) => {
        return { name, partitions: partitionAssignment.map(({ partition, replicas }) => placeOf(partition, replicas)) };
      });
      const { cluster } = await open();
      const answer = await explaining(() => {
        return cluster.request(routeTo.controller, AlterPartitionReassignments, { topics: request, timeoutMs });
      });
      if (answer.errorCode !== 0) throw protocolError(answer.errorCode, answer.errorMessage ?? 'Reassignment rejected');
      const errors = answer.responses.flatMap(({ name, partitions }) => {
        const failed = partitions.filter(({ errorCode }) => errorCode !== 0);
        return failed.map(({ partitionIndex, errorCode, errorMessage }) => {
          const reason = protocolError(errorCode, errorMessage ?? `Cannot reassign ${name}-${partitionIndex}`);
          return new KafkaJSAlterPartitionReassignmentsError(reason, name, partitionIndex);
        });
      });
      if (errors.length > 0) throw new KafkaJSAggregateError('some partitions could not be moved', errors);
    },
    async listPartitionReassignments({ topics, timeout: timeoutMs = 5000 }) {
      if (topics) requireTopics('topics', topics);
      for (const { topic, partitions } of topics ?? []) checkPartitions(topic, partitions);
      const wanted =
        topics?.map(({ topic: name, partitions: partitionIndexes }) => ({ name, partitionIndexes })) ?? null;
      const { cluster } = await open();
      const answer = await explaining(() => {
        return cluster.request(routeTo.controller, ListPartitionReassignments, { topics: wanted, timeoutMs });
      });
      if (answer.errorCode !== 0) throw protocolError(answer.errorCode, answer.errorMessage ?? 'The list was rejected');
      return { topics: answer.topics.map(({ name: topic, partitions }) => ({ topic, partitions: [...partitions] })) };
    },
  };
}

function placeOf(partitionIndex: number, replicas: number[]) {
  return { partitionIndex, replicas };
}

function checkReassignments(topics: readonly PartitionReassignment[]): void {
  requireTopics('topics', topics);
  for (const { topic, partitionAssignment } of topics) {
    requireThat(Array.isArray(partitionAssignment), `Invalid partitions array for topic: ${topic}`);
    for (const { partition, replicas } of partitionAssignment) {
      checkPartitions(topic, [partition]);
      requireList(`replica assignment of topic ${topic}`, replicas);
      requireThat(replicas.every(isIndex), `Invalid replica assignment: ${String(replicas)} for topic: ${topic}`);
    }
  }
}

function checkPartitions(topic: string, partitions: readonly number[]): void {
  const isRight = Array.isArray(partitions) && partitions.every(isIndex);
  requireThat(isRight, `Invalid partition array: ${String(partitions)} for topic: ${topic}`);
}

function isIndex(value: unknown): boolean {
  return typeof value === 'number' && value >= 0;
}
