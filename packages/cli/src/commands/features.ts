/**
 * `tidelog features`: what Kafka's kafka-features does: shows the levels of the cluster's features, raises and lowers
 * them. All features of one command change together, or none does.
 */
import type { Kafka, UpdateFeaturesOptions } from '@tidelog/client';
import type { Command } from 'commander';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { wantedLevels, type FeatureLevel } from '../support/feature-levels.ts';
import { metadataVersionName } from '../support/metadata-versions.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

interface ChangeFlags extends CommonFlags {
  readonly feature: string[];
  readonly releaseVersion?: string;
  readonly unsafe?: boolean;
  readonly dryRun?: boolean;
}

export function addFeatures(program: Command): void {
  const features = program.command('features').description('show, raise and lower the levels of features');
  withCommonOptions(features.command('describe').description('show what is supported, and what is in force')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => describe(kafka, flags)),
  );
  withChangeOptions(features.command('upgrade').description('raise features'))
    .addHelpText('after', '\nExample:\n  tidelog features upgrade --release-version 4.3')
    .action((flags: ChangeFlags) => change(flags, neededLevels(flags), undefined));
  withChangeOptions(features.command('downgrade').description('lower features'))
    .option('--unsafe', 'also where metadata may be lost')
    .action((flags: ChangeFlags) => change(flags, neededLevels(flags), downgradeOf(flags)));
  withCommonOptions(features.command('disable').description('lower features to 0, which turns them off'))
    .requiredOption('--feature <name>', 'which (repeatable)', collect, [])
    .option('--unsafe', 'also where metadata may be lost')
    .option('--dry-run', 'only say whether it would be done')
    .action((flags: ChangeFlags) => {
      const levels = flags.feature.map((feature) => ({ feature, level: 0 }));
      return change(flags, levels, downgradeOf(flags));
    });
}

function withChangeOptions(command: Command): Command {
  return withCommonOptions(command)
    .option('--feature <name=level>', 'which, and to what (repeatable)', collect, [])
    .option('--release-version <release>', 'all features to the levels of that release of Kafka, such as 4.3')
    .option('--dry-run', 'only say whether it would be done');
}

const downgradeOf = ({ unsafe }: ChangeFlags): 'safe' | 'unsafe' => (unsafe === true ? 'unsafe' : 'safe');

function neededLevels(flags: ChangeFlags): FeatureLevel[] {
  const levels = wantedLevels(flags);
  if (levels.length === 0) throw new Error('say either --feature name=level or --release-version');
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
      { title: 'LOWEST', value: ({ feature, minVersion }) => levelName(feature, minVersion) },
      { title: 'HIGHEST', value: ({ feature, maxVersion }) => levelName(feature, maxVersion) },
      { title: 'IN FORCE', value: ({ feature, level }) => levelName(feature, level) },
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
  printDone(lines.join('\n'), flags);
}

function levelName(feature: string, level: number): string {
  const name = feature === 'metadata.version' ? metadataVersionName(level) : undefined;
  return name === undefined ? String(level) : `${level} (${name})`;
}
