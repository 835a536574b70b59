import { murmur2 } from '@tidelog/client';

/**
 * Returns the partition that Kafka's default partitioner selects for a key. A search reads it first, but must read the
 * others too, because a producer may partition differently, and partitions may have been added.
 */
export function likelyPartitionOf(key: string, partitionCount: number): number {
  return (murmur2(Buffer.from(key)) & 0x7fff_ffff) % partitionCount;
}
