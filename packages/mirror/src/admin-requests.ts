/** Admin requests for many items at once, in which one item's error does not hide the results of the others. */
import { brokerError, nestPartitions, settle, type Kafka } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { problemOf, type Problem } from './core/problems.ts';
import { copiedKeys, gapsKey, type Settings } from './core/topic-settings.ts';

/** The limit on concurrent work that needs its own requests for each topic or group. */
export const concurrentRequests = 16;

/** Returns the settings of a topic, or throws the error that describing them gave. */
export type SettingsOf = (topic: string) => Settings;
/** Returns undefined for a partition whose offset could not be listed. */
export type OffsetOf = (partition: TopicPartition) => number | undefined;

/** Returns the results of the items that succeeded, and adds the others to `problems`. `kind` precedes their names. */
export async function partialResults<T>(operation: Promise<T>, problems: Problem[], kind?: string): Promise<T> {
  const { results, failures } = await settle(operation);
  for (const [name, error] of Object.entries(failures)) {
    problems.push(problemOf(kind === undefined ? name : `${kind} ${name}`, error));
  }
  return results;
}

export async function describeSettings(
  { admin }: Kafka,
  topics: readonly string[],
  keys: readonly string[] | 'all' = [...copiedKeys, gapsKey],
): Promise<SettingsOf> {
  const resources = topics.map((topic) => ({ topic }));
  const { results, failures } = await settle(admin.describeConfigs(resources, keys === 'all' ? {} : { keys }));
  const byTopic = new Map<string, Settings>();
  for (const { resource, entries } of results) {
    if ('topic' in resource) byTopic.set(resource.topic, entries);
  }
  return (topic) => {
    const settings = byTopic.get(topic);
    if (settings !== undefined) return settings;
    throw failures[`topic ${topic}`] ?? brokerError(`Cannot describe ${topic}`, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  };
}

/** Lists log start offsets, high watermarks or last stable offsets, and adds the failed partitions to `problems`. */
export async function listOffsets(
  { admin }: Kafka,
  partitions: readonly TopicPartition[],
  spec: 'earliest' | 'latest' | 'stable',
  problems: Problem[],
): Promise<OffsetOf> {
  const specs = nestPartitions(partitions, () => (spec === 'stable' ? 'latest' : spec));
  const isolation = spec === 'stable' ? 'read_committed' : 'read_uncommitted';
  const offsets = await partialResults(admin.listOffsets(specs, { isolation }), problems);
  return ({ topic, partition }) => offsets[topic]?.[partition];
}
