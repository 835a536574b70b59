/** The key hash of the Java producer, so that a key maps to the same partition in both clients. */
const seed = 0x9747b28c;
const m = 0x5bd1e995;

/** Returns Kafka's murmur2 hash of the bytes as a signed 32-bit integer. Useful in custom partitioners. */
export function murmur2(bytes: Uint8Array): number {
  const { length } = bytes;
  let hash = seed ^ length;
  let at = 0;
  for (; at + 4 <= length; at += 4) {
    let k =
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    k = Math.imul(k, m);
    k ^= k >>> 24;
    hash = Math.imul(hash, m) ^ Math.imul(k, m);
  }
  if (at < length) {
    if (at + 2 < length) hash ^= (bytes[at + 2] as number) << 16;
    if (at + 1 < length) hash ^= (bytes[at + 1] as number) << 8;
    hash = Math.imul(hash ^ (bytes[at] as number), m);
  }
  hash ^= hash >>> 13;
  hash = Math.imul(hash, m);
  return hash ^ (hash >>> 15);
}

/** Returns the partition that Java's default partitioner chooses for a key. */
export function partitionOfKey(key: Uint8Array, partitionCount: number): number {
  return (murmur2(key) & 0x7fffffff) % partitionCount;
}
