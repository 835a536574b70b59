/**
 * Parses topic arguments as `kafka-consumer-groups` does: `orders` means all partitions, `orders:0,2` only those two.
 */
import type { Kafka } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';

export interface TopicSpec {
  readonly topic: string;
  /** The selected partitions, or undefined for all partitions. */
  readonly partitions: readonly number[] | undefined;
}

export function topicSpec(text: string): TopicSpec {
  const match = /^([A-Za-z0-9._-]+)(?::(\d+(?:,\d+)*))?$/.exec(text);
  if (match === null)
    throw new Error(`invalid --topic "${text}": expected <name> or <name>:<partition>,<partition>,...`);
  return { topic: match[1] ?? '', partitions: match[2]?.split(',').map(Number) };
}

/** Expands topic arguments to a list of partitions. Throws if a topic or partition does not exist. */
export async function partitionsOf({ cluster }: Kafka, texts: readonly string[]): Promise<TopicPartition[]> {
  const specs = texts.map(topicSpec);
  await cluster.metadata.refresh(specs.map(({ topic }) => topic));
  return specs.flatMap(({ topic, partitions }) => {
    const known = cluster.metadata.topic(topic);
    if (known === undefined) throw new Error(`topic ${topic} does not exist`);
    const existing = known.partitions.map(({ partition }) => partition);
    const missing = partitions?.find((partition) => !existing.includes(partition));
    if (missing !== undefined)
      throw new Error(`partition ${missing} of topic ${topic} does not exist: expected 0 to ${existing.length - 1}`);
    return (partitions ?? existing).map((partition) => ({ topic, partition }));
  });
}
