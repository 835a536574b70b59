/** The supported and finalized feature levels, as reported in ApiVersions responses and broker registrations. */
import { defaultControllerConfig, type ControllerConfig } from '@tidelog/controller';
import type { MetadataImage } from '@tidelog/metadata';
import type { AdvertisedFeatures } from '@tidelog/net';

const quorumFeature = 'kraft.version';

/** The features that the controller manages, plus `kraft.version`, which the Raft layer manages. */
export const supportedFeatures: ControllerConfig['supportedFeatures'] = [
  ...defaultControllerConfig.supportedFeatures,
  { name: quorumFeature, minSupportedVersion: 0, maxSupportedVersion: 1 },
];

export function advertisedFeatures(image: MetadataImage, kraftVersion: number): AdvertisedFeatures {
  const levels = new Map(image.features);
  if (kraftVersion > 0) levels.set(quorumFeature, kraftVersion);
  return {
    supported: supportedFeatures.map(({ name, minSupportedVersion, maxSupportedVersion }) => {
      return { name, minVersion: minSupportedVersion, maxVersion: maxSupportedVersion };
    }),
    finalized: Array.from(levels, ([name, level]) => ({ name, minVersion: level, maxVersion: level })),
    // Report the epoch as unknown until a feature level is finalized. The image can have an offset before then, because
    // the metadata log starts with Raft control records.
    finalizedEpoch: image.features.size === 0 ? -1 : image.offset,
  };
}
