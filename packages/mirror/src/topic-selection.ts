/** Selects the topics to copy, and loads their metadata on both clusters. */
import type { AdminOptions, Topic } from '@tidelog/client';
import { isInternalTopic, zeroUuid } from '@tidelog/base';
import { describeSettings, type SettingsOf } from './admin-requests.ts';
import { journalPrefix } from './core/names.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { copiedKeys } from './core/topic-settings.ts';
import type { MirrorOptions } from './options.ts';

export interface TopicSelection {
  /** The names of all selected source topics. */
  readonly names: string[];
  /** The selected topics that can be copied. Each other one has a problem or a warning. */
  readonly topics: Topic[];
  readonly settingsOf: SettingsOf;
  readonly problems: Problem[];
  readonly warnings: Problem[];
}

const vendorPrefixes = ['__', '_confluent', '_redpanda'];
const queueKey = 'job.queue.enable';

export function isSelected({ topics }: MirrorOptions, name: string): boolean {
  if (isInternalTopic(name) || name.startsWith(journalPrefix)) return false;
  if (topics !== undefined) return topics(name);
  return name !== '_schemas' && !vendorPrefixes.some((prefix) => name.startsWith(prefix));
}

export async function selectTopics(options: MirrorOptions, attempts: AdminOptions = {}): Promise<TopicSelection> {
  const { admin, cluster } = options.source;
  const listed = await admin.listTopics(attempts);
  const names = listed.filter((name) => isSelected(options, name));
  await cluster.connect({ topics: names });
  const settingsOf = await describeSettings(options.source, names, [...copiedKeys, queueKey]);

  const topics: Topic[] = [];
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  for (const name of names) {
    try {
      const isQueue = settingsOf(name)[queueKey]?.value === 'true';
      if (isQueue) warnings.push({ subject: name, reason: 'job queues are not copied. Let their workers finish' });
      else topics.push(await cluster.topicMetadata(name));
    } catch (error) {
      problems.push(problemOf(name, error, name));
    }
  }
  if (topics.some(({ topicId }) => topicId === zeroUuid)) {
    warnings.push(problemOf('source', 'before Kafka 2.8, only "tidelog mirror verify" detects a recreated topic'));
  }
  if (names.length === 0) problems.push({ subject: 'source', reason: 'no topic matches. Check --topic and the ACLs' });
  return { names, topics, settingsOf, problems, warnings };
}

/** Refreshes the target's metadata. Throws if the target is the source, whose metadata must be loaded. */
export async function connectTarget({ source, target }: MirrorOptions, topics: string[], attempts: AdminOptions = {}) {
  await target.cluster.connect({ topics, ...attempts });
  // Clusters that were started from the same image or example can have the same ID, so an address must match too.
  const { brokers, clusterId } = target.cluster.metadata.image;
  for (const { host, port } of brokers.values()) {
    const sourceBroker = source.cluster.metadata.image.identityAt(host, port);
    if (sourceBroker?.clusterId === clusterId) throw new Error('--from and --to are the same cluster');
  }
}
