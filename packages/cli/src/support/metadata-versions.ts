/**
 * Maps Apache Kafka releases to feature levels. Each metadata.version level has a name such as 4.2-IV1. A release such
 * as 4.2 stands for its highest metadata.version level and the default levels of the other features in that release.
 */

/** The metadata.version names in order, starting at level 7. */
const names = [
  '3.3-IV3',
  '3.4-IV0',
  '3.5-IV0',
  '3.5-IV1',
  '3.5-IV2',
  '3.6-IV0',
  '3.6-IV1',
  '3.6-IV2',
  '3.7-IV0',
  '3.7-IV1',
  '3.7-IV2',
  '3.7-IV3',
  '3.7-IV4',
  '3.8-IV0',
  '3.9-IV0',
  '4.0-IV0',
  '4.0-IV1',
  '4.0-IV2',
  '4.0-IV3',
  '4.1-IV0',
  '4.1-IV1',
  '4.2-IV0',
  '4.2-IV1',
  '4.3-IV0',
  '4.4-IV0',
  '4.4-IV1',
  '4.4-IV2',
];
const firstLevel = 7;
/**
 * The features other than metadata.version. `since` lists, for level 1, 2 and so on, the metadata.version level from
 * which that level is the default.
 */
const features = [
  { feature: 'group.version', since: [22] },
  { feature: 'transaction.version', since: [24, 24] },
  { feature: 'eligible.leader.replicas.version', since: [26] },
  { feature: 'share.version', since: [28, 31] },
];

/** Returns the name of a metadata.version level, or undefined if the level is unknown. */
export function metadataVersionName(level: number): string | undefined {
  return names[level - firstLevel];
}

/** Returns the feature levels of a release. Throws if the release is unknown. */
export function levelsOfRelease(release: string): { feature: string; level: number }[] {
  const at = names.findLastIndex((name) => name === release || name.split('-')[0] === release);
  if (at < 0) {
    const known = [...new Set(names.map((name) => name.split('-')[0]))].join(', ');
    throw new Error(`unknown --release-version ${release}: expected one of ${known}`);
  }
  const level = firstLevel + at;
  const others = features.map(({ feature, since }) => ({
    feature,
    level: since.filter((from) => level >= from).length,
  }));
  return [{ feature: 'metadata.version', level }, ...others];
}
