/**
 * Computes Java's `String.hashCode()`: h = 31 * h + c over the UTF-16 code units, in 32 bits. Kafka uses it to map a
 * group ID or transactional ID to its coordinator partition.
 */
export function javaStringHash(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}

/**
 * Returns the coordinator partition for a group ID or transactional ID. As in Kafka, a hash of `Integer.MIN_VALUE` is
 * treated as 0.
 */
export function coordinatorPartition(key: string, partitionCount: number): number {
  const hash = javaStringHash(key);
  return (hash === -2_147_483_648 ? 0 : Math.abs(hash)) % partitionCount;
}
