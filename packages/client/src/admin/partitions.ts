import type { TopicPartition } from '../../../core/src/topic-partition.ts';

/** `{ orders: [0, 1] }` */
export type PartitionsByTopic = Readonly<Record<string, readonly number[]>>;

export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** `{ orders: { 0: value } }` */
export function nested<T>(
  entries: readonly (TopicPartition & { readonly value: T })[],
): Record<string, Record<number, T>> {
  return Object.fromEntries(
    Array.from(
      Map.groupBy(entries, ({ topic }) => topic),
      ([topic, of]) => [topic, Object.fromEntries(of.map(({ partition, value }) => [partition, value]))],
    ),
  );
}
