/**
 * `tidelog cluster features`: describes, upgrades and downgrades feature levels, like kafka-features. All changes of
 * one command are applied atomically.
 */
import type { Kafka, UpdateFeaturesOptions } from '@tidelog/client';
import type { Command } from 'commander';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { wantedLevels, type FeatureLevel } from '../../support/feature-levels.ts';
import { metadataVersionName } from '../../support/metadata-versions.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';

interface ChangeFlags extends CommonFlags {
  readonly feature: string[];
  readonly releaseVersion?: string;
  readonly unsafe?: boolean;
  readonly dryRun?: boolean;
}

export function addFeatures(cluster: Command): void {
  const features = cluster.command('features').description('describe, upgrade and downgrade feature levels');
  withCommonOptions(features.command('describe').description('show the supported and finalized feature levels')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => describe(kafka, flags)),
  );
  withChangeOptions(features.command('upgrade').description('upgrade feature levels'))
    .addHelpText('after', '\nExample:\n  tidelog cluster features upgrade --release-version 4.4')
    .action((flags: ChangeFlags) => change(flags, neededLevels(flags), undefined));
  withChangeOptions(features.command('downgrade').description('downgrade feature levels'))
    .option('--unsafe', 'allow a downgrade that may lose metadata')
    .action((flags: ChangeFlags) => change(flags, neededLevels(flags), downgradeOf(flags)));
  withCommonOptions(features.command('disable').description('disable features by setting their level to 0'))
    .requiredOption('--feature <name>', 'feature to disable (repeatable)', collect, [])
    .option('--unsafe', 'allow a downgrade that may lose metadata')
    .option('--dry-run', 'validate the change without applying it')
    .action((flags: ChangeFlags) => {
      const levels = flags.feature.map((feature) => ({ feature, level: 0 }));
      return change(flags, levels, downgradeOf(flags));
    });
}

function withChangeOptions(command: Command): Command {
  return withCommonOptions(command)
    .option('--feature <name=level>', 'feature and its new level (repeatable)', collect, [])
    .option('--release-version <release>', 'set all features to the levels of a Kafka release, such as 4.4')
    .option('--dry-run', 'validate the change without applying it');
}

const downgradeOf = ({ unsafe }: ChangeFlags): 'safe' | 'unsafe' => (unsafe === true ? 'unsafe' : 'safe');

function neededLevels(flags: ChangeFlags): FeatureLevel[] {
  const levels = wantedLevels(flags);
  if (levels.length === 0) throw new Error('specify --feature name=level or --release-version');
  return levels;
}

async function describe(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const found = Object.entries(await kafka.admin.describeFeatures());
  const epoch = found[0]?.[1].epoch ?? -1;
  const rows = found.map(([feature, { lowest: minVersion, highest: maxVersion, level }]) => {
    return { feature, minVersion, maxVersion, level };
  });
  if (flags.json === true) return printJson({ epoch, features: rows });
  printTable(
    rows.toSorted((a, b) => a.feature.localeCompare(b.feature)),
    [
      { title: 'FEATURE', value: ({ feature }) => feature },
      { title: 'MIN SUPPORTED', value: ({ feature, minVersion }) => levelName(feature, minVersion) },
      { title: 'MAX SUPPORTED', value: ({ feature, maxVersion }) => levelName(feature, maxVersion) },
      { title: 'FINALIZED', value: ({ feature, level }) => levelName(feature, level) },
      { title: 'EPOCH', value: () => epoch, right: true },
    ],
  );
}

async function change(
  flags: ChangeFlags,
  levels: readonly FeatureLevel[],
  downgrade: UpdateFeaturesOptions['downgrade'],
): Promise<void> {
  const validateOnly = flags.dryRun === true;
  const wanted = Object.fromEntries(levels.map(({ feature, level }) => [feature, level]));
  await withClient(flags, (kafka) => kafka.admin.updateFeatures(wanted, { downgrade, validateOnly }));
  const lines = levels.map(({ feature, level }) => {
    return `${feature} ${validateOnly ? 'can be set' : 'is set'} to ${levelName(feature, level)}.`;
  });
  printDone(lines, flags);
}

function levelName(feature: string, level: number): string {
  const name = feature === 'metadata.version' ? metadataVersionName(level) : undefined;
  return name === undefined ? String(level) : `${level} (${name})`;
}
