import { effectiveTopicConfig, logConfigOf } from '@tidelog/config';
import type { MetadataImage } from '@tidelog/metadata';
import type { BrokerConfig } from './broker-config.ts';
import { isInternalTopic } from './internal-topics.ts';
import type { TopicSettings } from './replication/replication-deps.ts';

/** Resolves the settings of a topic's replicas on one broker. */
export function topicSettingsOf(
  { nodeId, staticConfig }: Pick<BrokerConfig, 'nodeId' | 'staticConfig'>,
  { configs }: MetadataImage,
  topic: string,
): TopicSettings {
  const effective = effectiveTopicConfig({ configs, brokerId: nodeId, staticConfig }, topic);
  const log = { ...logConfigOf(effective), ...(isInternalTopic(topic) && { keepsWholeLog: true }) };
  return { log, minInsyncReplicas: Number(effective.get('min.insync.replicas')?.value ?? 1) };
}
