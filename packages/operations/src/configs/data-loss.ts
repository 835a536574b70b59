/** Finds the existing records that a change of a topic's or a broker's configuration can delete. */
import { configSources, KafkaError, partitionName, routeTo, type Kafka, type Topic } from '@tidelog/client';
import { counted } from '@tidelog/base';
import { DescribeConfigs, ErrorCode, type ResponseOf } from '@tidelog/protocol';
import { checkAllTopicsVisible } from '../cluster/current-metadata.ts';
import { readLogDirs } from '../cluster/log-dirs.ts';
import { dateOf, readOffsets } from '../cluster/offsets.ts';
import { fetchTopic, partitionsOfTopic } from '../cluster/topics.ts';
import type { Visibility } from '../cluster/visibility.ts';
import {
  affectsCleanup,
  cleanupKeys,
  stricterRules,
  type CleanupEntries,
  type ConfigChange,
  type StricterRule,
} from './core/cleanup-change.ts';
import { imminentMs, lossWarning } from './core/loss-estimate.ts';

export interface LossOptions {
  readonly visibility: Visibility;
}

interface AffectedTopic {
  readonly topic: Topic;
  readonly rule: StricterRule;
  readonly isTiered: boolean;
}

const maxWarnings = 10;
const topicResourceType = 2;
const hiddenTopicsWarning = 'The change can delete records of topics that you may not describe.';

/**
 * Returns a sentence for each loss that the change can cause, or none if it keeps all existing records. A request that
 * fails results in a warning without a figure.
 */
export async function readLossWarnings(kafka: Kafka, change: ConfigChange, options: LossOptions): Promise<string[]> {
  if (!affectsCleanup(change)) return [];
  try {
    const affected = await findAffected(kafka, change);
    const visible = affected.filter(({ topic }) => options.visibility.canDescribe('TOPIC', topic.name));
    const warnings = await estimate(kafka, visible);
    const omitted = warnings.splice(maxWarnings).length;
    if (omitted > 0) warnings.push(`The change has ${counted(omitted, 'more such effect')} on other topics.`);
    if (visible.length < affected.length) warnings.push(hiddenTopicsWarning);
    return warnings;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return [`The change may delete existing records. The estimate failed: ${error.message.replace(/\.$/, '')}.`];
  }
}

/** Each broker can have its own defaults, so this reads a topic's settings from every broker that has a replica. */
async function findAffected(kafka: Kafka, change: ConfigChange): Promise<AffectedTopic[]> {
  const { resource } = change;
  const topics = 'topic' in resource ? [await fetchTopic(kafka.cluster, resource.topic)] : await allTopics(kafka);
  const onlyBroker = 'broker' in resource ? resource.broker : null;
  const brokersOf = ({ partitions }: Topic): number[] =>
    [...new Set(partitions.flatMap(({ replicas }) => replicas))].filter((id) => id === (onlyBroker ?? id));
  const placements = topics.flatMap((topic) => brokersOf(topic).map((broker) => ({ broker, name: topic.name })));
  const reads = Array.from(
    Map.groupBy(placements, ({ broker }) => broker),
    ([broker, placed]) =>
      readEntries(
        kafka,
        broker,
        placed.map(({ name }) => name),
      ),
  );
  const entriesByBroker = await Promise.all(reads);
  return topics
    .filter((topic) => brokersOf(topic).length > 0)
    .flatMap((topic) => {
      const known = entriesByBroker.map((entries) => entries.get(topic.name)).filter((one) => one !== undefined);
      const isTiered = known.some((entries) => entries['remote.storage.enable']?.value === 'true');
      const rules: StricterRule[] = known.flatMap((entries) => stricterRules(entries, change));
      if (known.length === 0) rules.push({ kind: 'unknown' });
      const distinct = new Map(rules.map((rule) => [JSON.stringify(rule), rule]));
      return Array.from(distinct.values(), (rule) => ({ topic, rule, isTiered }));
    });
}

async function allTopics(kafka: Kafka): Promise<Topic[]> {
  await checkAllTopicsVisible(kafka);
  await kafka.cluster.metadata.refreshAll();
  return [...kafka.cluster.metadata.image.topics.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the cleanup settings by topic, as one broker applies them. Omits the topics that it does not describe. */
async function readEntries({ cluster }: Kafka, broker: number, names: string[]): Promise<Map<string, CleanupEntries>> {
  const entries = new Map<string, CleanupEntries>();
  const configurationKeys = [...cleanupKeys];
  const resources = names.map((resourceName) => ({ resourceType: topicResourceType, resourceName, configurationKeys }));
  try {
    const request = { resources, includeSynonyms: true };
    const { results } = await cluster.requestOnce(routeTo.broker(broker), DescribeConfigs, request);
    for (const { errorCode, resourceName, configs } of results) {
      if (errorCode !== ErrorCode.NONE) continue;
      entries.set(resourceName, Object.fromEntries(configs.map((config) => [config.name, configEntryOf(config)])));
    }
  } catch (error) {
    // The other replicas' brokers stand in for one that is down.
    if (!(error instanceof KafkaError)) throw error;
  }
  return entries;
}

function configEntryOf(config: ResponseOf<typeof DescribeConfigs>['results'][number]['configs'][number]) {
  const sourceOf = (code: number) => configSources[code] ?? 'UNKNOWN';
  const synonyms = config.synonyms.map((synonym) => ({ ...synonym, source: sourceOf(synonym.source) }));
  return { value: config.value, source: sourceOf(config.configSource), synonyms };
}

async function estimate(kafka: Kafka, affected: readonly AffectedTopic[]): Promise<string[]> {
  if (affected.length === 0) return [];
  const { admin, cluster } = kafka;
  const partitionsOf = (some: readonly AffectedTopic[]) =>
    [...new Set(some.map(({ topic }) => topic))].flatMap(partitionsOfTopic);
  const [disks, starts, ends] = await Promise.all([
    readLogDirs(admin),
    readOffsets(admin, partitionsOf(affected), 'earliest'),
    readOffsets(admin, partitionsOf(affected), 'latest'),
  ]);
  const warnings: string[] = [];
  const byRetention = Map.groupBy(affected, ({ rule }) => (rule.kind === 'age' ? rule.retentionMs : undefined));
  for (const [retentionMs, group] of byRetention) {
    const keptAfter = async (ms: number) => {
      if (retentionMs === undefined) return undefined;
      return await readOffsets(admin, partitionsOf(group), dateOf(cluster.world.clock.wall() + ms - retentionMs));
    };
    const [firstKept, firstLasting] = await Promise.all([keptAfter(0), keptAfter(imminentMs)]);
    for (const { topic, rule, isTiered } of group) {
      const partitions = topic.partitions.map(({ partition, leaderId }) => {
        const name = partitionName({ topic: topic.name, partition });
        // The Kafka protocol reports only the local size of a tiered partition.
        const bytes = isTiered ? undefined : disks.get(leaderId)?.sizes.get(name);
        return {
          startOffset: starts.get(name),
          endOffset: ends.get(name),
          firstKeptOffset: firstKept?.get(name),
          firstLastingOffset: firstLasting?.get(name),
          bytes,
        };
      });
      const warning = lossWarning({ topic: topic.name, rule, partitions });
      if (warning !== undefined) warnings.push(warning);
    }
  }
  return warnings;
}
