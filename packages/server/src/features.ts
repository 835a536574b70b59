/** The supported and finalized feature levels, as reported in ApiVersions responses and broker registrations. */
import { managedFeatures } from '@tidelog/controller';
import { baseFeatures, type MetadataImage, type SupportedFeature } from '@tidelog/metadata';
import type { AdvertisedFeatures } from '@tidelog/net';
import type { NodeConfig } from './config/node-config.ts';

type Features = readonly SupportedFeature[];

const quorumFeature = 'kraft.version';
const quorumRange = { name: quorumFeature, minSupportedVersion: 0, maxSupportedVersion: 1 };

/** The features of every node: those that the controller manages, plus `kraft.version`, which Raft manages. */
export const supportedFeatures: Features = [...baseFeatures, quorumRange];

/** Returns all features that a node with this configuration supports. */
export function featuresOf(config: NodeConfig): Features {
  return [...managedFeatures(config.settings), quorumRange];
}

export function advertisedFeatures(config: NodeConfig, image: MetadataImage, kraftVersion: number): AdvertisedFeatures {
  const levels = new Map(image.features);
  if (kraftVersion > 0) levels.set(quorumFeature, kraftVersion);
  return {
    supported: featuresOf(config).map(({ name, minSupportedVersion, maxSupportedVersion }) => {
      return { name, minVersion: minSupportedVersion, maxVersion: maxSupportedVersion };
    }),
    finalized: Array.from(levels, ([name, level]) => ({ name, minVersion: level, maxVersion: level })),
    // Report the epoch as unknown until a feature level is finalized. The image can have an offset before then, because
    // the metadata log starts with Raft control records.
    finalizedEpoch: image.features.size === 0 ? -1 : image.offset,
  };
}
