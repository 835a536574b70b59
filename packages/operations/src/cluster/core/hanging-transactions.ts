import type { ProducerState, TransactionDescription } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';

/** The transactions that the coordinators report, by transactional ID. */
export type KnownTransactions = Readonly<Record<string, TransactionDescription>>;

export type PartitionProducer = TopicPartition & ProducerState;

/** Returns the producers that have an open transaction which no coordinator knows about. */
export function hangingAmong(producers: readonly PartitionProducer[], known: KnownTransactions): PartitionProducer[] {
  const awaited = new Set(
    Object.values(known).flatMap(({ producerId, partitions: topics }) =>
      Object.entries(topics).flatMap(([topic, of]) => of.map((partition) => `${producerId} ${partition} ${topic}`)),
    ),
  );
  return producers.filter(({ producerId, partition, topic, openSinceOffset }) => {
    return openSinceOffset !== null && !awaited.has(`${producerId} ${partition} ${topic}`);
  });
}
