/**
 * Resolves the few topic configs that the controller itself uses. The precedence is the topic override, the dynamic
 * cluster default, server.properties, then Kafka's default. Per-broker configs do not apply.
 */
import type { Settings } from '@tidelog/config';
import { type MetadataImage } from '@tidelog/metadata';
import type { DecisionContext } from './decision.ts';

type SettingsContext = Pick<DecisionContext, 'image' | 'settings'>;

export const elrFeature = 'eligible.leader.replicas.version';
export const minInSyncReplicasKey = 'min.insync.replicas';
const uncleanElectionKey = 'unclean.leader.election.enable';

/** Returns true if the eligible leader replicas feature (KIP-966) is enabled. */
export function isElrEnabled(image: MetadataImage): boolean {
  return (image.features.get(elrFeature) ?? 0) > 0;
}

export function minInSyncReplicas(context: SettingsContext, topic: string): number {
  const value = Number(settingOf(context, topic, minInSyncReplicasKey) ?? 1);
  return Number.isInteger(value) && value > 0 ? value : 1;
}

/** Returns the value that applies if neither the topic nor the cluster sets one. */
export function staticMinInSyncReplicas(settings: Settings): number {
  return Number(settings.staticConfig.get(minInSyncReplicasKey) ?? 1);
}

export function uncleanElectionEnabled(context: SettingsContext, topic: string): boolean {
  return settingOf(context, topic, uncleanElectionKey)?.trim().toLowerCase() === 'true';
}

function settingOf({ image, settings }: SettingsContext, topic: string, key: string): string | undefined {
  return (
    image.configs.topic(topic).get(key) ?? image.configs.clusterDefault().get(key) ?? settings.staticConfig.get(key)
  );
}
