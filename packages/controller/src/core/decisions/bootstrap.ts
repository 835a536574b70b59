/** Generates the bootstrap records of a new cluster: the feature levels and the configs that ELR requires (KIP-966). */
import { ConfigResourceType } from '@tidelog/config';
import type { MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext } from '../decision.ts';
import { elrFeature, minInSyncReplicasKey } from '../topic-settings.ts';

/** The Raft layer stores this feature's level in its own control records. */
const quorumFeature = 'kraft.version';

/** Returns the bootstrap records, or none if the cluster already has feature levels. */
export function decideBootstrap({ image, config }: Pick<DecisionContext, 'image' | 'config'>): MetadataRecord[] {
  if (image.features.size > 0) return [];
  const records: MetadataRecord[] = [...config.bootstrapRecords];
  for (const { name, maxSupportedVersion } of config.supportedFeatures) {
    const featureLevel = config.bootstrapFeatures.get(name) ?? maxSupportedVersion;
    if (featureLevel === 0 || name === quorumFeature) continue;
    records.push({ type: 'featureLevel', name, featureLevel });
    if (name === elrFeature) records.push(...planElrSafety({ image, config }));
  }
  return records;
}

/** Returns the records that set a cluster-level min.insync.replicas and delete per-broker values, as ELR requires. */
export function planElrSafety({ image, config }: Pick<DecisionContext, 'image' | 'config'>): MetadataRecord[] {
  const { configs } = image;
  const resource = { type: 'config', resourceType: ConfigResourceType.BROKER, name: minInSyncReplicasKey } as const;
  const records: MetadataRecord[] = [];
  if (!configs.clusterDefault().has(minInSyncReplicasKey)) {
    const value = config.staticConfigs.get(minInSyncReplicasKey) ?? '1';
    records.push({ ...resource, resourceName: '', value });
  }
  for (const resourceName of configs.resourcesOf(ConfigResourceType.BROKER)) {
    if (resourceName === '' || !configs.get(resource.resourceType, resourceName).has(minInSyncReplicasKey)) continue;
    records.push({ ...resource, resourceName, value: null });
  }
  return records;
}
