/** Runs `tidelog backup restore` and explains the result and the next steps. */
import { splitList } from '@tidelog/config';
import { counted, createNodeWorld } from '@tidelog/base';
import { restoreCluster, type NodeConfig, type RestoredCluster } from '@tidelog/server';
import type { CheckpointFlags } from '../support/checkpoint-options.ts';
import { wholeNumber } from '../support/common-options.ts';
import { printLines } from '../support/escaped-console.ts';
import { readConfig } from '../node/node-config.ts';
import { printJson } from '../support/output.ts';
import { PhaseProgress } from '../support/phase-progress.ts';
import { printCheckpoint } from './inspect-backup.ts';

export interface RestoreFlags extends CheckpointFlags {
  readonly config?: string;
  readonly override: readonly string[];
  readonly brokers?: string;
  readonly clusterId?: string;
  readonly promote?: boolean;
  readonly fromGeneration?: string;
  readonly skipCorrupt?: boolean;
  readonly force?: boolean;
  readonly json?: boolean;
}

export async function restore(flags: RestoreFlags): Promise<void> {
  const config = readConfig(flags.config, flags.override);
  using progress = new PhaseProgress();
  progress.begin('Reading the checkpoints');
  const report = await restoreCluster({
    world: createNodeWorld(),
    logger: progress.logger,
    config,
    brokers: flags.brokers === undefined ? undefined : splitList(flags.brokers).map((id) => Number(wholeNumber(id))),
    clusterId: flags.clusterId ?? process.env['CLUSTER_ID'],
    at: flags.at,
    acceptsPartial: flags.newest,
    promotes: flags.promote,
    isForced: flags.force,
    skipsCorrupt: flags.skipCorrupt,
    fromGeneration: flags.fromGeneration === undefined ? undefined : Number(flags.fromGeneration),
    onProgress: (done, total) => progress.report('Checking the backup', done, total),
  });
  if (flags.json === true) return printJson(report);
  switch (report.kind) {
    case 'otherNode':
      return console.log(
        `Nothing to do on node ${config.nodeId}. Run the restore on node ${report.nodeId}, and start this node with ` +
          'empty log directories.',
      );
    case 'alreadyRestored':
      return console.log(
        `Nothing to do: the cluster has already been restored as generation ${report.generation}. To restore again, ` +
          'move the log directories of all nodes aside' +
          (flags.fromGeneration === undefined ? '.' : ` and use --from-generation ${report.generation}.`),
      );
    case 'restored':
      return printRestored(report, config, flags);
  }
}

function printRestored(
  report: RestoredCluster,
  { nodeId, metadataLogDir, quorum }: NodeConfig,
  flags: RestoreFlags,
): void {
  const { clusterId, generation, isReadOnly, brokers, partitions, aclCount, credentialCount } = report;
  const content = [
    counted(new Set(partitions.map(({ topic }) => topic)).size, 'topic'),
    counted(partitions.length, 'partition'),
    counted(aclCount, 'ACL'),
    counted(credentialCount, 'SCRAM credential'),
  ];
  console.log(`Restored cluster ${clusterId} into ${metadataLogDir}: ${content.join(', ')}`);
  printCheckpoint(report, flags);
  if (!isReadOnly) console.log(`Promoted as generation ${generation}`);
  const keptSettings = Object.entries(report.keptSettings).map(([name, value]) => `${name}=${value}`);
  printList("Settings that keep the old cluster's values, as dynamic defaults", keptSettings);
  printList('Topics that were not tiered and are empty', report.emptyTopics);
  printList(`Topics whose replication factor was lowered to ${brokers.length}`, report.reducedTopics);
  for (const { key, problem } of report.damage) console.log(`Skipped ${key}: ${problem}`);
  const others = brokers.filter((id) => id !== nodeId);
  const steps = [
    'Start this node.',
    others.length > 0 && `Start the brokers ${others.join(', ')} with empty log directories and this cluster ID.`,
    quorum.kind !== 'static' && 'Add further controllers with "tidelog cluster quorum add-controller".',
    isReadOnly && 'Check the data. Unless this is a drill, run "tidelog backup promote" to resume the backup.',
    'Restart the clients.',
  ];
  printLines(['', 'Next steps:']);
  steps.filter((step) => step !== false).forEach((step, index) => console.log(`${index + 1}. ${step}`));
}

function printList(title: string, names: readonly string[]): void {
  if (names.length > 0) console.log(`${title}: ${names.join(', ')}`);
}
