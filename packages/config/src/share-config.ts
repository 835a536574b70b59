/** Resolves the settings that apply to one share group (KIP-932, KIP-1191), and the share settings of one topic. */
import { must } from '@tidelog/core';
import type { DynamicConfigs } from './config-resource.ts';
import { configDefinitions, type TopicConfigValues } from './config-tables.ts';
import { parsedOrDefault } from './config-value.ts';
import { groupConfigValues, type ConfigContext } from './effective-config.ts';
import { parseOffsetReset, type OffsetReset } from './offset-reset.ts';
import type { Settings } from './settings.ts';

/** Durations are in milliseconds. */
export interface ShareGroupConfig {
  /** share.session.timeout.ms */
  readonly sessionTimeoutMs: number;
  /** share.heartbeat.interval.ms */
  readonly heartbeatIntervalMs: number;
  /** share.assignment.interval.ms */
  readonly assignmentIntervalMs: number;
  /** share.auto.offset.reset */
  readonly autoOffsetReset: OffsetReset;
  /** True if share.isolation.level is read_committed. */
  readonly readCommitted: boolean;
  /** share.record.lock.duration.ms */
  readonly recordLockDurationMs: number;
  /** share.delivery.count.limit */
  readonly deliveryCountLimit: number;
  /** share.partition.max.record.locks */
  readonly maxRecordLocks: number;
  /** share.renew.acknowledge.enable */
  readonly renewEnabled: boolean;
  /** share.retry.backoff.ms */
  readonly retryBackoffMs: number;
  /** share.retry.backoff.max.ms, raised to `retryBackoffMs` if it is lower. */
  readonly retryBackoffMaxMs: number;
  /** Undefined if the group has no dead-letter topic. Applies only if `share.version` is 2 or higher. */
  readonly deadLetters: DeadLetterConfig | undefined;
}

export interface DeadLetterConfig {
  /** errors.deadletterqueue.topic.name */
  readonly topic: string;
  /** errors.deadletterqueue.copy.record.enable */
  readonly copyRecord: boolean;
  /** The broker's errors.deadletterqueue.topic.name.prefix. `topic` has not been checked against it. */
  readonly requiredPrefix: string;
  /** The broker's errors.deadletterqueue.auto.create.topics.enable. */
  readonly autoCreate: boolean;
}

export interface ShareTopicConfig {
  /** share.deliver.at.timestamp */
  readonly deliverAtTimestamp: boolean;
  /** errors.deadletterqueue.group.enable */
  readonly acceptsDeadLetters: boolean;
}

/** Takes tens of microseconds, so keep the result until `configs` changes. */
export function shareGroupConfigOf(settings: Settings, configs: DynamicConfigs, groupId: string): ShareGroupConfig {
  const group = groupConfigValues(settings.contextOf(configs), groupId);
  const retryBackoffMs = group['share.retry.backoff.ms'];
  const deadLetters = {
    topic: group['errors.deadletterqueue.topic.name'],
    copyRecord: group['errors.deadletterqueue.copy.record.enable'],
    requiredPrefix: settings.current['errors.deadletterqueue.topic.name.prefix'],
    autoCreate: settings.current['errors.deadletterqueue.auto.create.topics.enable'],
  };
  return {
    sessionTimeoutMs: group['share.session.timeout.ms'],
    heartbeatIntervalMs: group['share.heartbeat.interval.ms'],
    assignmentIntervalMs: group['share.assignment.interval.ms'],
    autoOffsetReset: must(parseOffsetReset(group['share.auto.offset.reset']), 'a validated offset reset'),
    readCommitted: group['share.isolation.level'] === 'read_committed',
    recordLockDurationMs: group['share.record.lock.duration.ms'],
    deliveryCountLimit: group['share.delivery.count.limit'],
    maxRecordLocks: group['share.partition.max.record.locks'],
    renewEnabled: group['share.renew.acknowledge.enable'],
    retryBackoffMs,
    retryBackoffMaxMs: Math.max(retryBackoffMs, group['share.retry.backoff.max.ms']),
    deadLetters: deadLetters.topic === '' ? undefined : deadLetters,
  };
}

export function shareTopicConfigOf({ configs }: Pick<ConfigContext, 'configs'>, topic: string): ShareTopicConfig {
  const isEnabled = (key: keyof TopicConfigValues): boolean =>
    parsedOrDefault(must(configDefinitions.topic.get(key)), configs.topic(topic).get(key)) === true;
  return {
    deliverAtTimestamp: isEnabled('share.deliver.at.timestamp'),
    acceptsDeadLetters: isEnabled('errors.deadletterqueue.group.enable'),
  };
}
