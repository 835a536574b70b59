/** The feature levels that this build knows (KIP-584). They determine its formats; see docs/operate/stability.md. */
import { offsetGapsFeature } from '@tidelog/protocol';
import { remoteStorageFeature, type FeaturesImage } from './image/metadata-image.ts';
import type { SupportedFeature } from './metadata-record.ts';
import { MetadataRecordError, supportedMetadataLevel } from './record-codec.ts';

/** The features of every node: Kafka 4.4's and Tidelog's own. A new cluster starts at the highest level of each. */
export const baseFeatures: readonly SupportedFeature[] = [
  { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: supportedMetadataLevel },
  { name: 'group.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: 'transaction.version', minSupportedVersion: 0, maxSupportedVersion: 2 },
  { name: 'eligible.leader.replicas.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: 'share.version', minSupportedVersion: 0, maxSupportedVersion: 2 },
  { name: offsetGapsFeature, minSupportedVersion: 0, maxSupportedVersion: 1 },
];

export const knownFeatures: readonly SupportedFeature[] = [
  ...baseFeatures,
  { name: remoteStorageFeature, minSupportedVersion: 0, maxSupportedVersion: 1 },
];

/** Returns an error if this build does not know a finalized level, and so may not know the cluster's formats. */
export function unknownFeatureLevel(finalized: FeaturesImage): MetadataRecordError | undefined {
  for (const [name, level] of finalized) {
    const max = knownFeatures.find((feature) => feature.name === name)?.maxSupportedVersion ?? 0;
    if (level <= max) continue;
    const problem = `the cluster uses ${name} level ${level}, but this version of Tidelog supports at most ${max}`;
    return new MetadataRecordError('upgradeRequired', `${problem}. Upgrade Tidelog`);
  }
  return undefined;
}
