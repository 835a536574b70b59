/** Resolves the settings that apply to one share group (KIP-932, KIP-1191), and the share settings of one topic. */
import type { ConfigValue } from './config-definition.ts';
import { configDefinitions, type ConfigTable } from './config-tables.ts';
import { defaultValue } from './config-value.ts';
import { effectiveBrokerValue, effectiveGroupConfig, type ConfigContext } from './effective-config.ts';
import { parsedOrDefault } from './log-config.ts';
import { parseOffsetReset, type OffsetReset } from './offset-reset.ts';
import { must } from '@tidelog/core';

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

/** Takes tens of microseconds, so keep the result until `context.configs` changes. */
export function shareGroupConfigOf(context: ConfigContext, groupId: string): ShareGroupConfig {
  const effective = effectiveGroupConfig(context, groupId);
  const ofGroup = (key: string): ConfigValue => parse(configDefinitions.group, key, effective.get(key)?.value);
  const ofBroker = (key: string): ConfigValue =>
    parse(configDefinitions.broker, key, effectiveBrokerValue(context, key));
  const retryBackoffMs = Number(ofGroup('share.retry.backoff.ms'));
  const deadLetters = {
    topic: String(ofGroup('errors.deadletterqueue.topic.name')),
    copyRecord: ofGroup('errors.deadletterqueue.copy.record.enable') === true,
    requiredPrefix: String(ofBroker('errors.deadletterqueue.topic.name.prefix')),
    autoCreate: ofBroker('errors.deadletterqueue.auto.create.topics.enable') === true,
  };
  return {
    sessionTimeoutMs: Number(ofGroup('share.session.timeout.ms')),
    heartbeatIntervalMs: Number(ofGroup('share.heartbeat.interval.ms')),
    assignmentIntervalMs: Number(ofGroup('share.assignment.interval.ms')),
    autoOffsetReset: must(parseOffsetReset(String(ofGroup('share.auto.offset.reset'))), 'a validated offset reset'),
    readCommitted: ofGroup('share.isolation.level') === 'read_committed',
    recordLockDurationMs: Number(ofGroup('share.record.lock.duration.ms')),
    deliveryCountLimit: Number(ofGroup('share.delivery.count.limit')),
    maxRecordLocks: Number(ofGroup('share.partition.max.record.locks')),
    renewEnabled: ofGroup('share.renew.acknowledge.enable') === true,
    retryBackoffMs,
    retryBackoffMaxMs: Math.max(retryBackoffMs, Number(ofGroup('share.retry.backoff.max.ms'))),
    deadLetters: deadLetters.topic === '' ? undefined : deadLetters,
  };
}

export function shareTopicConfigOf({ configs }: Pick<ConfigContext, 'configs'>, topic: string): ShareTopicConfig {
  const isEnabled = (key: string): boolean =>
    parse(configDefinitions.topic, key, configs.topic(topic).get(key)) === true;
  return {
    deliverAtTimestamp: isEnabled('share.deliver.at.timestamp'),
    acceptsDeadLetters: isEnabled('errors.deadletterqueue.group.enable'),
  };
}

function parse(table: ConfigTable, key: string, text: string | null | undefined): ConfigValue {
  const definition = must(table.get(key), key);
  return text === undefined || text === null ? defaultValue(definition) : parsedOrDefault(definition, text);
}
