/** Generates the bootstrap records of a new cluster: the feature levels and the configs that ELR requires (KIP-966). */
import { ConfigResourceType, type Settings } from '@tidelog/config';
import { elrFeature, type MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext } from '../decision.ts';
import { managedFeatures } from '../supported-features.ts';
import { initialMinIsrConfigs } from '../topics/default-replication.ts';
import { minInSyncReplicasKey } from '../topics/topic-settings.ts';

/** The Raft layer stores this feature's level in its own control records. */
const quorumFeature = 'kraft.version';

export interface BootstrapOptions {
  /** Additional records to write. */
  readonly records?: readonly MetadataRecord[] | undefined;
  /** Overrides the initial feature levels, by feature name. */
  readonly featureLevels?: ReadonlyMap<string, number> | undefined;
}

/** Returns the bootstrap records, or none if the cluster already has feature levels. */
export function decideBootstrap(
  { image, settings }: Pick<DecisionContext, 'image' | 'settings'>,
  options: BootstrapOptions = {},
): MetadataRecord[] {
  if (image.features.size > 0) return [];
  const records: MetadataRecord[] = [...(options.records ?? [])];
  for (const { name, maxSupportedVersion } of managedFeatures(settings)) {
    const featureLevel = options.featureLevels?.get(name) ?? maxSupportedVersion;
    if (featureLevel === 0 || name === quorumFeature) continue;
    records.push({ type: 'featureLevel', name, featureLevel });
    if (name === elrFeature) records.push(...planInitialMinIsr(settings));
  }
  return records;
}

function planInitialMinIsr(settings: Settings): MetadataRecord[] {
  const resource = { type: 'config', resourceType: ConfigResourceType.BROKER, resourceName: '' } as const;
  return Array.from(initialMinIsrConfigs(settings), ([name, value]) => ({ ...resource, name, value }));
}

/** Returns the records that set a cluster-level min.insync.replicas and delete per-broker values, as ELR requires. */
export function planElrSafety({ image, settings }: Pick<DecisionContext, 'image' | 'settings'>): MetadataRecord[] {
  const { configs } = image;
  const resource = { type: 'config', resourceType: ConfigResourceType.BROKER, name: minInSyncReplicasKey } as const;
  const records: MetadataRecord[] = [];
  if (!configs.clusterDefault().has(minInSyncReplicasKey)) {
    const value = String(settings.staticValues[minInSyncReplicasKey]);
    records.push({ ...resource, resourceName: '', value });
  }
  for (const resourceName of configs.resourcesOf(ConfigResourceType.BROKER)) {
    if (resourceName === '' || !configs.get(resource.resourceType, resourceName).has(minInSyncReplicasKey)) continue;
    records.push({ ...resource, resourceName, value: null });
  }
  return records;
}
