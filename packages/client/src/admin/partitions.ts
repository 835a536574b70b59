/** Converts between lists of partitions and the nested objects that `Admin` methods take and return. */
import { partitionName, type TopicPartition } from '@tidelog/base';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import type { ItemResponse } from './items.ts';

/** Partition numbers by topic name, for example `{ orders: [0, 1] }`. */
export type PartitionsByTopic = Readonly<Record<string, readonly number[]>>;

/** A value for each partition, by topic name and partition number, for example `{ orders: { 0: 42, 1: 17 } }`. */
export type ByPartition<T> = Readonly<Record<string, Readonly<Record<number, T>>>>;

/** A partition together with a value. */
export interface PartitionValue<T> extends TopicPartition {
  /** The value for this partition. */
  readonly value: T;
}

/** Converts a list of partitions to `{ orders: { 0: value } }`. */
export function nestPartitions<P extends TopicPartition, T>(
  partitions: Iterable<P>,
  valueOf: (partition: P) => T,
): ByPartition<T> {
  const topics = groupByTopic(partitions, (one) => [one.partition, valueOf(one)] as const);
  return Object.fromEntries(topics.map(({ name, partitions: entries }) => [name, Object.fromEntries(entries)]));
}

/** Converts `{ orders: { 0: value } }` to `[{ topic: 'orders', partition: 0, value }]`. */
export function flattenPartitions<T>(values: ByPartition<T>): PartitionValue<T>[] {
  return Object.entries(values).flatMap(([topic, partitions]) =>
    Object.entries(partitions).map(([partition, value]) => ({ topic, partition: Number(partition), value })),
  );
}

/** Converts a list of partitions to `{ orders: [0, 1] }`. */
export function partitionsByTopic(partitions: Iterable<TopicPartition>): PartitionsByTopic {
  const topics = groupByTopic(partitions, ({ partition }) => partition);
  return Object.fromEntries(topics.map(({ name, partitions: numbers }) => [name, numbers]));
}

/** Converts `{ orders: [0, 1] }` to a list of partitions. */
export function topicPartitions(topics: PartitionsByTopic): TopicPartition[] {
  return Object.entries(topics).flatMap(([topic, numbers]) => numbers.map((partition) => ({ topic, partition })));
}

/** Builds the `topics` array of a request. */
export function groupByTopic<P extends TopicPartition, T>(
  partitions: Iterable<P>,
  entryOf: (partition: P) => T,
): { name: string; partitions: T[] }[] {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  return Array.from(topics, ([name, ofTopic]) => ({ name, partitions: ofTopic.map(entryOf) }));
}

interface WirePartition {
  readonly partitionIndex: number;
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/** Flattens the `topics` array of a response to one item per partition. */
export function partitionResponses<P extends WirePartition, T>(
  topics: readonly { readonly name: string; readonly partitions: readonly P[] }[],
  valueOf: (partition: P) => T,
): ItemResponse<PartitionValue<T>>[] {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map((one) => {
      const result = { topic, partition: one.partitionIndex, value: valueOf(one) };
      return { name: partitionName(result), errorCode: one.errorCode, errorMessage: one.errorMessage, result };
    }),
  );
}

export const leaderOf = ({ topic, partition }: TopicPartition): RequestTarget => routeTo.leader(topic, partition);

export const asNested = <T>(results: Map<string, PartitionValue<T>>): ByPartition<T> =>
  nestPartitions(results.values(), ({ value }) => value);
