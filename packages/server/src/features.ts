/** The supported and finalized feature levels, as reported in ApiVersions responses and broker registrations. */
import { defaultControllerConfig, type ControllerConfig } from '@tidelog/controller';
import { remoteStorageFeature, type MetadataImage } from '@tidelog/metadata';
import type { AdvertisedFeatures } from '@tidelog/net';
import type { NodeConfig } from './config/node-config.ts';

type Features = ControllerConfig['supportedFeatures'];

const quorumFeature = 'kraft.version';
const quorumRange = { name: quorumFeature, minSupportedVersion: 0, maxSupportedVersion: 1 };

/** The features of every node: those that the controller manages, plus `kraft.version`, which Raft manages. */
export const supportedFeatures: Features = [...defaultControllerConfig.supportedFeatures, quorumRange];

/**
 * Returns the features that the controller manages. Only a node with a bucket supports tiered storage. A node without
 * one therefore cannot join a cluster that uses it, and it cannot be enabled while such a node is registered.
 */
export function managedFeatures({ reader }: NodeConfig): Features {
  const always = defaultControllerConfig.supportedFeatures;
  if (reader.optionalString('remote.storage.url') === undefined) return always;
  return [...always, { name: remoteStorageFeature, minSupportedVersion: 0, maxSupportedVersion: 1 }];
}

/** Returns all features that a node with this configuration supports. */
export function featuresOf(config: NodeConfig): Features {
  return [...managedFeatures(config), quorumRange];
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
