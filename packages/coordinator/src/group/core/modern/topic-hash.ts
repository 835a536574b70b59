/** Hashes the metadata of a group's subscribed topics, so that the coordinator can detect that it has changed. */
import type { MetadataImage, TopicImage } from '@tidelog/metadata';

/** Returns a nonzero 53-bit hash of the name, ID, partition count and racks of each existing subscribed topic. */
export function hashOfTopics(image: MetadataImage, names: ReadonlySet<string>): number {
  let high = 0x811c9dc5;
  let low = 0x1000193;
  const mix = (value: number): void => {
    high = Math.imul(high ^ value, 0x01000193);
    low = Math.imul((low << 5) ^ (low >>> 27) ^ value, 0x9e3779b1);
  };
  for (const name of [...names].sort()) {
    const topic = image.topics.get(name);
    if (topic === undefined) continue;
    for (let i = 0; i < topic.id.length; i++) mix(topic.id.charCodeAt(i));
    for (let i = 0; i < name.length; i++) mix(name.charCodeAt(i));
    mix(topic.partitions.size);
    mixRacks(topic, image, mix);
  }
  return (high & 0x1fffff) * 0x1_0000_0000 + (low >>> 0) || 1;
}

/**
 * Adds each partition's replica racks to the hash, because assignment is rack-aware. Skips partitions without racks.
 */
function mixRacks({ partitions }: TopicImage, image: MetadataImage, mix: (value: number) => void): void {
  for (const [partition, { replicas }] of partitions) {
    const racks = new Set(replicas.flatMap((id) => image.cluster.broker(id)?.rack ?? []));
    if (racks.size === 0) continue;
    mix(partition);
    for (const rack of [...racks].sort()) for (let i = 0; i < rack.length; i++) mix(rack.charCodeAt(i));
  }
}
