/** Parses the feature levels given by `--feature name=level` or `--release-version`. */
import { keyValues } from './common-options.ts';
import { levelsOfRelease } from './metadata-versions.ts';

export interface FeatureLevel {
  readonly feature: string;
  readonly level: number;
}

/** Returns the requested levels, or an empty array if neither option is given. */
export function wantedLevels(flags: {
  readonly feature: readonly string[];
  readonly releaseVersion?: string;
}): FeatureLevel[] {
  const { feature, releaseVersion } = flags;
  if (releaseVersion !== undefined && feature.length > 0) {
    throw new Error('--feature and --release-version cannot be combined');
  }
  if (releaseVersion !== undefined) return levelsOfRelease(releaseVersion);
  return keyValues(feature, '--feature').map(({ name, value }) => {
    if (!/^\d+$/.test(value))
      throw new Error(`invalid level "${value}" for --feature ${name}: expected a whole number`);
    return { feature: name, level: Number(value) };
  });
}
