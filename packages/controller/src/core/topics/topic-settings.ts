/**
 * Resolves the few topic configs that the controller itself uses. The precedence is the topic override, the dynamic
 * cluster default, server.properties, then Kafka's default. Per-broker configs do not apply.
 */
import { overrideOf, type BrokerSettings, type TopicConfigValues } from '@tidelog/config';
import type { DecisionContext } from '../decision.ts';

type SettingsContext = Pick<DecisionContext, 'image' | 'settings'>;

export const minInSyncReplicasKey = 'min.insync.replicas';
const uncleanElectionKey = 'unclean.leader.election.enable';

export function minInSyncReplicas(context: SettingsContext, topic: string): number {
  return settingOf(context, topic, minInSyncReplicasKey);
}

export function uncleanElectionEnabled(context: SettingsContext, topic: string): boolean {
  return settingOf(context, topic, uncleanElectionKey);
}

/** Reads the controller's own image, which includes uncommitted changes that `settings.current` does not have yet. */
function settingOf<Key extends typeof minInSyncReplicasKey | typeof uncleanElectionKey>(
  { image: { configs }, settings }: SettingsContext,
  topic: string,
  key: Key,
): TopicConfigValues[Key] | BrokerSettings[Key] {
  return (
    overrideOf('topic', configs.topic(topic), key) ??
    overrideOf('broker', configs.clusterDefault(), key) ??
    settings.staticValues[key]
  );
}
