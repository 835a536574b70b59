import { effectiveTopicConfig, topicConfigValues, type Settings } from '@tidelog/config';
import { logConfigOf } from '@tidelog/log';
import { isInternalTopic } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { TopicSettings } from './replication/replication-deps.ts';

/** Resolves the settings of a topic's replicas on one broker. */
export function topicSettingsOf(settings: Settings, { configs }: MetadataImage, topic: string): TopicSettings {
  const effective = effectiveTopicConfig(settings.contextOf(configs), topic);
  const log = { ...logConfigOf(effective), ...(isInternalTopic(topic) && { keepsWholeLog: true }) };
  return { log, minInsyncReplicas: topicConfigValues(effective)['min.insync.replicas'] };
}
