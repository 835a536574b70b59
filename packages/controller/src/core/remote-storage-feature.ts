/**
 * Finalizes remote.storage.version when the last node of an existing cluster registers with `remote.storage.url`. Only
 * a registration triggers this, so an operator can downgrade the feature and then restart the nodes without the URL.
 */
import { ConfigResourceType } from '@tidelog/config';
import { internalTopics, isProtectedTopic } from '@tidelog/base';
import {
  isRemoteStorageEnabled,
  remoteStorageFeature,
  type MetadataRecord,
  type SupportedFeature,
} from '@tidelog/metadata';
import type { Decision, DecisionContext } from './decision.ts';
import { managedFeatures } from './supported-features.ts';
import { isTopicTiered, planTieringDisabled, tieringKey, topicsToTier } from './topics/tiering-rules.ts';

/** Adds the feature level to the decision for a registration, if every broker and controller now supports it. */
export function withRemoteStorageEnabled<D extends Decision<unknown>>(
  context: DecisionContext,
  decision: D,
  voterIds: readonly number[],
): D {
  const { image, settings } = context;
  const record = decision.records.at(-1);
  if (record === undefined || isRemoteStorageEnabled(image) || !supports(managedFeatures(settings))) return decision;
  const brokers = new Map<number, { readonly features: readonly SupportedFeature[] }>(image.cluster.brokers);
  const controllers = new Map<number, { readonly features: readonly SupportedFeature[] }>(image.cluster.controllers);
  if (record.type === 'registerBroker') brokers.set(record.brokerId, record);
  if (record.type === 'registerController') controllers.set(record.controllerId, record);
  const isSupported =
    voterIds.every((id) => controllers.has(id)) &&
    [...brokers.values(), ...controllers.values()].every(({ features }) => supports(features));
  if (!isSupported) return decision;
  const level: MetadataRecord = { type: 'featureLevel', name: remoteStorageFeature, featureLevel: 1 };
  return { ...decision, records: [...decision.records, ...planInitialTiering(context), level] };
}

/**
 * Returns the records that tier the existing topics when the feature is enabled. Except for the internal topics, that
 * waits for the cluster's first claim to its prefix, so that a wrong URL does not affect them.
 */
export function planInitialTiering(context: DecisionContext): MetadataRecord[] {
  const { topics, remoteOwner } = context.image;
  const internal = internalTopics.filter((topic) => topics.get(topic) !== undefined);
  return [...new Set([...internal, ...(remoteOwner === undefined ? [] : topicsToTier(context))])].map(tieringRecord);
}

/** Tiers the existing topics in the same batch as the cluster's first claim, so that every checkpoint has them. */
export function withExistingTopicsTiered(context: DecisionContext, batch: readonly MetadataRecord[]): MetadataRecord[] {
  const isFirstClaim = context.image.remoteOwner === undefined && batch.some(({ type }) => type === 'remoteOwner');
  const topics = isFirstClaim && isRemoteStorageEnabled(context.image) ? topicsToTier(context) : [];
  return [...batch, ...topics.map(tieringRecord)];
}

function tieringRecord(resourceName: string): MetadataRecord {
  return { type: 'config', resourceType: ConfigResourceType.TOPIC, resourceName, name: tieringKey, value: 'true' };
}

/** Returns the records that remove the protected topics from the backup, which no config change can do. */
export function planProtectedUntiered(context: DecisionContext): MetadataRecord[] {
  const tiered = internalTopics.filter((topic) => isProtectedTopic(topic) && isTopicTiered(context.image, topic));
  return tiered.flatMap((topic): MetadataRecord[] => [
    { type: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: topic, name: tieringKey, value: null },
    ...planTieringDisabled(context, { topic, current: context.image.configs.topic(topic), next: new Map() }),
  ]);
}

function supports(features: readonly SupportedFeature[]): boolean {
  return features.some(({ name, maxSupportedVersion }) => name === remoteStorageFeature && maxSupportedVersion > 0);
}
