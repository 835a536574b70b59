/**
 * Enforces the `topic.policy.*` settings, which replace Kafka's CreateTopicPolicy and AlterConfigPolicy classes. Only
 * the values that a request changes are checked, so a topic that predates the policy can still be managed. The
 * coordinators' internal topics are exempt, because broker settings determine their layout.
 */
import {
  ConfigResourceType,
  effectiveTopicConfig,
  parseTopicConfigRules,
  type ConfigTexts,
  type TopicConfigRule,
} from '@tidelog/config';
import { isInternalTopic } from '@tidelog/base';
import { ConfigsImage, resourceKey } from '@tidelog/metadata';
import { batchHeaderLength, ErrorCode, type Rejection } from '@tidelog/protocol';
import { rejection, type MaybeRejection } from '../rejection.ts';
import { topicDefaults, type DefaultsContext } from './topic-defaults.ts';

/** Returns the effective value of a topic config. */
type ValueOf = (name: string) => string | null;

/** The time index has the larger entries, so it fills first. */
const timeIndexEntryBytes = 12;
const offsetGapsKey = 'message.offset.gaps.enable';

export function checkReplicationPolicy({ settings }: DefaultsContext, topic: string, replicas: number): MaybeRejection {
  const min = settings.current['topic.policy.min.replication.factor'];
  if (replicas >= min || isInternalTopic(topic)) return undefined;
  return violation(`Replication factor ${replicas} is below the minimum of ${min}`, 'min.replication.factor');
}

/** Checks the number of partitions that the topic and the cluster would have after the request. */
export function checkPartitionPolicy(
  { settings }: DefaultsContext,
  topic: string,
  { inTopic, inCluster }: { readonly inTopic: number; readonly inCluster: number },
): MaybeRejection {
  if (isInternalTopic(topic)) return undefined;
  const maxPartitions = settings.current['topic.policy.max.partitions'];
  const maxClusterPartitions = settings.current['topic.policy.max.cluster.partitions'];
  if (inTopic > maxPartitions) {
    return violation(`The topic would have ${inTopic} partitions; the maximum is ${maxPartitions}`, 'max.partitions');
  }
  if (inCluster <= maxClusterPartitions) return undefined;
  const detail = `The cluster would have ${inCluster} partitions; the maximum is ${maxClusterPartitions}`;
  return violation(detail, 'max.cluster.partitions');
}

export interface ConfigUpdate {
  readonly resourceType: number;
  readonly resourceName: string;
  /** All dynamic configs of the resource after the request. They must be valid. */
  readonly texts: ConfigTexts;
  /** True if the request creates the topic, in which case inherited defaults are checked too. */
  readonly isNew: boolean;
}

/**
 * Checks the effective topic configs that result from an update. This covers a deleted override, which exposes the
 * default, and a broker config, which changes the default of existing topics.
 */
export function checkConfigPolicy({ settings, image }: DefaultsContext, update: ConfigUpdate): MaybeRejection {
  const { resourceType, resourceName, isNew } = update;
  const configRules = rulesOf(settings.current['topic.policy.allowed.configs']);
  const isTopic = resourceType === ConfigResourceType.TOPIC;
  const applies = isTopic ? !isInternalTopic(resourceName) : resourceType === ConfigResourceType.BROKER;
  if (!applies || configRules.length === 0) return undefined;
  const current = isNew ? undefined : image.configs.get(resourceType, resourceName);
  const before = current && effectiveValues({ settings, image }, { ...update, texts: current });
  const after = effectiveValues({ settings, image }, update);
  for (const rule of configRules) {
    const previous = before === undefined ? [] : violationsOf(rule, before);
    const added = violationsOf(rule, after).find((detail) => !previous.includes(detail));
    if (added !== undefined) return violation(added, 'allowed.configs');
  }
  return undefined;
}

/** Returns a description of each way in which the configs violate the rule, also through other settings. */
function violationsOf(rule: TopicConfigRule, valueOf: ValueOf): string[] {
  const names = rule.name === 'segment.bytes' ? [rule.name, 'internal.segment.bytes'] : [rule.name];
  const details = names.flatMap((name) => {
    const value = valueOf(name);
    if (value === null || rule.allows(value)) return [];
    return [`${name} would be ${value}, but the allowed values are ${rule.allowed}`];
  });
  const early = earlyRollOf(rule.name, valueOf);
  if (early !== undefined && early.at < rule.min)
    details.push(`${early.cause} could roll a segment at ${early.at}, but the minimum ${rule.name} is ${rule.min}`);
  return details;
}

/** Returns the smallest size or age at which other settings than `name` can roll a segment. See `shouldRoll`. */
function earlyRollOf(name: string, valueOf: ValueOf): { readonly at: number; readonly cause: string } | undefined {
  if (name === 'segment.bytes') {
    const indexBytes = Number(valueOf('segment.index.bytes'));
    const intervalBytes = Number(valueOf('index.interval.bytes'));
    const entries = Math.max(0, Math.floor(indexBytes / timeIndexEntryBytes) - 1);
    const cause = `segment.index.bytes=${indexBytes} with index.interval.bytes=${intervalBytes}`;
    return { at: entries * Math.max(intervalBytes, batchHeaderLength), cause };
  }
  const jitterMs = Number(valueOf('segment.jitter.ms'));
  if (name !== 'segment.ms' || jitterMs === 0) return undefined;
  return { at: Math.max(0, Number(valueOf(name)) - jitterMs), cause: `segment.jitter.ms=${jitterMs}` };
}

/** Returns a lookup of the effective topic configs if the topic or broker had the dynamic configs `texts`. */
function effectiveValues(context: DefaultsContext, { resourceType, resourceName, texts }: ConfigUpdate): ValueOf {
  if (resourceType === ConfigResourceType.TOPIC) {
    const defaults = topicDefaults(context);
    return (name) => texts.get(name) ?? defaults.get(name)?.value ?? null;
  }
  const configs = new ConfigsImage(
    context.image.configs.byResource.set(resourceKey(resourceType, resourceName), texts),
  );
  const brokerId = resourceName === '' ? -1 : Number(resourceName);
  const effective = effectiveTopicConfig({ configs, brokerId, staticConfig: context.settings.staticConfig }, '');
  return (name) => effective.get(name)?.value ?? null;
}

/** The parsed rules are cached, because one request can name 10,000 topics. */
const parsedRules = new WeakMap<readonly string[], readonly TopicConfigRule[]>();

function rulesOf(entries: readonly string[]): readonly TopicConfigRule[] {
  const rules = parsedRules.get(entries) ?? withImpliedRules(parseTopicConfigRules(entries));
  parsedRules.set(entries, rules);
  return rules;
}

/** A producer that skips offsets can force a roll, so a minimum segment size forbids that unless a rule allows it. */
function withImpliedRules(rules: readonly TopicConfigRule[]): readonly TopicConfigRule[] {
  const hasMinSegment = rules.some(({ name, min }) => name === 'segment.bytes' && min > 0);
  if (!hasMinSegment || rules.some(({ name }) => name === offsetGapsKey)) return rules;
  return [...rules, ...parseTopicConfigRules([`${offsetGapsKey}=false`])];
}

function violation(detail: string, setting: string): Rejection {
  return rejection(ErrorCode.POLICY_VIOLATION, `${detail} (topic.policy.${setting}).`);
}
