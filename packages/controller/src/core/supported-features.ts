/**
 * The features that a node supports (KIP-584), and the check that a registering node supports all of the cluster's
 * finalized levels.
 */
import type { Settings } from '@tidelog/config';
import {
  baseFeatures,
  knownFeatures,
  remoteStorageFeature,
  type FeaturesImage,
  type SupportedFeature,
} from '@tidelog/metadata';

const requiredFeature = 'metadata.version';

/** The metadata.version levels that enable a behavior. */
export const MetadataLevel = {
  /** 4.4-IV1 */
  CIDR_ACLS: 32,
  /** 4.4-IV2 */
  UNREGISTER_CONTROLLER: 33,
} as const;

/**
 * Returns the features that a node supports. Only a node with a bucket supports tiered storage. A node without one
 * therefore cannot join a cluster that uses it, and it cannot be enabled while such a node is registered.
 */
export function managedFeatures(settings: Settings): readonly SupportedFeature[] {
  return settings.current['remote.storage.url'] === null ? baseFeatures : knownFeatures;
}

export function metadataLevelOf(finalized: FeaturesImage): number {
  return finalized.get(requiredFeature) ?? 0;
}

/** Returns the reason why a node with these supported features cannot register, or undefined if it can. */
export function unsupportedFeature(
  finalized: FeaturesImage,
  features: readonly SupportedFeature[],
): string | undefined {
  const byName = new Map(features.map((feature) => [feature.name, feature]));
  if (!byName.has(requiredFeature)) return `the node does not declare a supported ${requiredFeature} range`;
  for (const [name, level] of finalized) {
    const range = byName.get(name);
    const supports =
      range === undefined ? level === 0 : level >= range.minSupportedVersion && level <= range.maxSupportedVersion;
    if (supports) continue;
    const supported = range === undefined ? 'none' : `${range.minSupportedVersion} to ${range.maxSupportedVersion}`;
    const advice = name === remoteStorageFeature ? '. Upgrade the node and set remote.storage.url on it' : '';
    return `the cluster uses ${name} level ${level}, but the node supports ${supported}${advice}`;
  }
  return undefined;
}
