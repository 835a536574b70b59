/** Returns a BrokerView that always reads the latest metadata image. */
import { hasDirectory, type MetadataImage } from '@tidelog/metadata';
import type { BrokerView } from './core/partition-events.ts';

export function brokerViewOf(image: () => MetadataImage): BrokerView {
  return {
    isEligible: (id) => image().cluster.isActive(id),
    isAlive: (id) => image().cluster.broker(id)?.fenced === false,
    epochOf: (id) => image().cluster.brokerEpoch(id),
    rackOf: (id) => image().cluster.broker(id)?.rack ?? undefined,
  };
}

/**
 * Narrows a BrokerView to one partition. A follower whose log directory has failed (KIP-858) is not eligible for the
 * ISR: it no longer fetches, even though it may still appear to be caught up.
 */
export function brokersOfPartition(
  brokers: BrokerView,
  { image, topicId, partition }: { image: () => MetadataImage; topicId: string; partition: number },
): BrokerView {
  const isEligible = (id: number): boolean => {
    const { cluster, topics } = image();
    const broker = cluster.broker(id);
    const assignedPartition = topics.partition(topicId, partition);
    return (
      brokers.isEligible(id) &&
      (broker === undefined || assignedPartition === undefined || hasDirectory(assignedPartition, broker))
    );
  };
  return { ...brokers, isEligible };
}
