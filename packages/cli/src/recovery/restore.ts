/** Runs `tidelog restore` and explains the result and the next steps. */
import { splitList } from '@tidelog/config';
import { counted, createNodeWorld } from '@tidelog/core';
import { restoreCluster, type NodeConfig, type RestoredCluster, type RestoreProgress } from '@tidelog/server';
import { bytesText } from '../support/bytes-text.ts';
import { wholeNumber } from '../support/common-options.ts';
import { readConfig } from '../support/node-config.ts';
import { printJson } from '../support/output.ts';
import { PhaseProgress } from '../support/phase-progress.ts';

export interface RestoreFlags {
  readonly config?: string;
  readonly override: readonly string[];
  readonly brokers?: string;
  readonly clusterId?: string;
  readonly readOnly?: boolean;
  readonly fromGeneration?: string;
  readonly skipCorrupt?: boolean;
  readonly force?: boolean;
  readonly json?: boolean;
}

const phaseTitles: Readonly<Record<RestoreProgress['phase'], string>> = {
  headers: 'Reading the list of tails',
  segments: "Loading this node's partitions",
  tails: 'Downloading their latest records',
  finishing: 'Ending transactions and syncing',
};

export async function restore(flags: RestoreFlags): Promise<void> {
  const config = readConfig(flags.config, flags.override);
  using progress = new PhaseProgress();
  const report = await restoreCluster({
    world: createNodeWorld(),
    logger: progress.logger,
    config,
    brokers: flags.brokers === undefined ? undefined : splitList(flags.brokers).map((id) => Number(wholeNumber(id))),
    clusterId: flags.clusterId ?? process.env['CLUSTER_ID'],
    isReadOnly: flags.readOnly,
    isForced: flags.force,
    skipsCorrupt: flags.skipCorrupt,
    fromGeneration: flags.fromGeneration === undefined ? undefined : Number(flags.fromGeneration),
    onProgress: ({ phase, done, total }) =>
      progress.report(phaseTitles[phase], done, total, phase === 'tails' ? bytesText : String),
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
          'empty the log directories of all nodes' +
          (flags.fromGeneration === undefined ? '.' : ` and use --from-generation ${report.generation}.`),
      );
    case 'restored':
      return printRestored(report, config);
  }
}

function printRestored(report: RestoredCluster, { nodeId, metadataLogDir, quorum }: NodeConfig): void {
  const { clusterId, generation, isReadOnly, brokers, partitions, aclCount, credentialCount } = report;
  const content = [
    counted(new Set(partitions.map(({ topic }) => topic)).size, 'topic'),
    counted(partitions.length, 'partition'),
    counted(aclCount, 'ACL'),
    counted(credentialCount, 'SCRAM credential'),
  ];
  console.log(`Restored cluster ${clusterId} into ${metadataLogDir}: ${content.join(', ')}`);
  console.log(`Last upload of the backed-up cluster: ${new Date(report.recoveryPoint).toISOString()}`);
  console.log(isReadOnly ? 'Read-only: this cluster never changes the bucket' : `Generation: ${generation}`);
  printList('Topics that were not tiered and are empty', report.emptyTopics);
  printList(`Topics whose replication factor was lowered to ${brokers.length}`, report.reducedTopics);
  printList('Transactional IDs whose last transactions may be visible in part', report.uncertainTransactions);
  for (const { key, problem } of report.damage) console.log(`Skipped ${key}: ${problem}`);
  const others = brokers.filter((id) => id !== nodeId);
  const steps = [
    'Start this node.',
    others.length > 0 && `Start the brokers ${others.join(', ')} with empty log directories and this cluster ID.`,
    quorum.kind !== 'static' && 'Add further controllers with "tidelog quorum add-controller".',
    'Then restart the clients.',
  ];
  console.log(`\n${steps.filter((step) => step !== false).join(' ')}`);
}

function printList(title: string, names: readonly string[]): void {
  if (names.length > 0) console.log(`${title}: ${names.join(', ')}`);
}
