/** Moves the offsets of a group that has no members, or tells where they would go. */
import { KafkaError, type Kafka, type PartitionOffsets } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';
import type { MovedOffset, OffsetReset } from '../views/groups.ts';
import { offsetAfter } from './core/reset-offset.ts';
import { committedBy } from './groups.ts';
import { answersAt, earliest, latest, nameOf, offsetsAt, timestampOf } from './offsets.ts';
import { topicNow } from './topics.ts';
import type { Sight } from './visibility.ts';

export async function resetOffsets(
  kafka: Kafka,
  { groupId, reset }: { readonly groupId: string; readonly reset: OffsetReset },
  viewer: Sight & { may(operation: 'READ', topic: { type: 'TOPIC'; name: string }): boolean },
): Promise<MovedOffset[]> {
  const { cluster } = kafka;
  const { to } = reset;
  if (to !== 'earliest' && to !== 'latest' && reset[to] === undefined) {
    throw new KafkaError('INVALID_REQUEST', `Say where to: beside "to": "${to}" there has to be a number as "${to}"`);
  }
  await cluster.metadata.refreshAll();
  const committed = (await committedBy(cluster, groupId)).filter(({ topic }) => viewer.sees('TOPIC', topic));
  const topics = [...new Set(reset.topics ?? committed.map(({ topic }) => topic))];
  const denied = topics.find((name) => !viewer.may('READ', { type: 'TOPIC', name }));
  if (denied !== undefined) {
    const text = `Moving offsets takes the operation READ on topic ${denied}`;
    throw new KafkaError('TOPIC_AUTHORIZATION_FAILED', text);
  }
  const partitions = (await Promise.all(topics.map((name) => partitionsOf(kafka, name)))).flat();
  const before = new Map(committed.map((one) => [nameOf(one), one.offset]));
  const [starts, ends] = await Promise.all([
    offsetsAt(cluster, partitions, earliest),
    offsetsAt(cluster, partitions, latest),
  ]);
  const atTime = to === 'time' ? await answersAt(cluster, partitions, timestampOf(reset.time ?? 0)) : ends;
  const moved = partitions.map((one): MovedOffset => {
    const name = nameOf(one);
    const [start, end, found] = [starts.get(name), ends.get(name), atTime.get(name)];
    if (start === undefined || end === undefined || found === undefined) {
      const text = `Nobody leads ${name} now, so nobody knows where it ends: try again when it has a leader`;
      throw new KafkaError('LEADER_NOT_AVAILABLE', text, { retriable: true });
    }
    const was = before.get(name);
    const after = offsetAfter(reset, { start, end, atTime: found < 0 ? undefined : found, committed: was });
    return { ...one, before: was ?? null, after, end };
  });
  if (!reset.dryRun && moved.length > 0) await kafka.admin.resetOffsets(groupId, byTopic(moved));
  return moved;
}

async function partitionsOf(kafka: Kafka, topic: string): Promise<TopicPartition[]> {
  const { partitions } = await topicNow(kafka.cluster, topic);
  return partitions.map(({ partition }) => ({ topic, partition }));
}

function byTopic(moved: readonly MovedOffset[]): Record<string, PartitionOffsets> {
  const topics = Map.groupBy(moved, ({ topic }) => topic);
  const offsets = Array.from(topics, ([topic, of]) => {
    return [topic, Object.fromEntries(of.map(({ partition, after }) => [partition, after]))] as const;
  });
  return Object.fromEntries(offsets);
}
