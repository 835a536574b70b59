/**
 * Parses topic arguments as `kafka-consumer-groups` does: `orders` means all partitions, `orders:0,2` only those two.
 */
import type { Kafka } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { lookUpTopics } from '../support/admin.ts';

export interface TopicSpec {
  readonly topic: string;
  /** The selected partitions, or undefined for all partitions. */
  readonly partitions: readonly number[] | undefined;
}

export function topicSpec(text: string): TopicSpec {
  const match = /^([A-Za-z0-9._-]+)(?::(\d+(?:,\d+)*))?$/.exec(text);
  if (match === null) throw new Error(`invalid topic "${text}": expected <name> or <name>:<partition>,<partition>,...`);
  return { topic: match[1] ?? '', partitions: match[2]?.split(',').map(Number) };
}

/** Expands topic arguments to a list of partitions. Throws if a topic or partition does not exist. */
export async function partitionsOf(kafka: Kafka, texts: readonly string[]): Promise<TopicPartition[]> {
  const { partitions, errors } = await findPartitions(kafka, texts);
  if (errors[0] !== undefined) throw errors[0];
  return partitions;
}

/** Expands topic arguments to the partitions that exist, and an error for each topic or partition that does not. */
export async function findPartitions(
  { cluster }: Kafka,
  texts: readonly string[],
): Promise<{ partitions: TopicPartition[]; errors: Error[] }> {
  const specs = texts.map(topicSpec);
  await lookUpTopics(
    cluster,
    specs.map(({ topic }) => topic),
  );
  const errors: Error[] = [];
  const found = specs.flatMap(({ topic, partitions }) => {
    const existing = cluster.metadata.topic(topic)?.partitions.map(({ partition }) => partition);
    if (existing === undefined) {
      errors.push(new Error(`topic ${topic} does not exist`));
      return [];
    }
    return (partitions ?? existing).flatMap((partition) => {
      if (partition < existing.length) return [{ topic, partition }];
      errors.push(
        new Error(`partition ${partition} of topic ${topic} does not exist: expected 0 to ${existing.length - 1}`),
      );
      return [];
    });
  });
  return { partitions: found, errors };
}
