/** `tidelog cluster`: describes a cluster and unregisters nodes, like kafka-cluster, and grows it. */
import { KafkaError, type Kafka } from '@tidelog/client';
import { addressText } from '@tidelog/base';
import { readReport } from '@tidelog/operations';
import type { Command } from 'commander';
import { printOutcome, runIntention, withIntentionOptions, type IntentionFlags } from '../../balancer/run-intention.ts';
import { describeCluster } from '../../support/admin.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';
import { addFeatures } from './features.ts';
import { addQuorum } from './quorum.ts';

interface GrowFlags extends IntentionFlags {
  readonly replicationFactor: string;
}

const growExamples = `
  tidelog cluster grow --dry-run    show the planned reassignments
  tidelog cluster grow              after a single node has been joined by two others`;

export function addCluster(program: Command): void {
  const cluster = program
    .command('cluster')
    .description('describe and grow the cluster, and manage its nodes, quorum and feature levels');
  withCommonOptions(cluster.command('id').description('print the cluster ID')).action((flags: CommonFlags) =>
    withClient(flags, async (kafka) => {
      const { clusterId } = await describeCluster(kafka);
      if (flags.json === true) printJson({ clusterId });
      else console.log(clusterId);
    }),
  );
  withCommonOptions(cluster.command('describe').description('print the cluster ID and list the brokers')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => showBrokers(kafka, flags)),
  );
  withIntentionOptions(withCommonOptions(cluster.command('grow')), growExamples)
    .description('replicate all topics to the new brokers, spread the leaders, and raise min.insync.replicas')
    .option('-r, --replication-factor <n>', 'minimum number of replicas per partition', wholeNumber, '3')
    .action((flags: GrowFlags) => withClient(flags, (kafka) => grow(kafka, flags)));
  withCommonOptions(cluster.command('unregister').description('unregister a broker that has been permanently removed'))
    .requiredOption('--id <broker>', 'node ID of the broker', wholeNumber)
    .action((flags: CommonFlags & { id: string }) => withClient(flags, (kafka) => unregister(kafka, flags)));
  withCommonOptions(
    cluster.command('unregister-controller').description('unregister a controller that has been permanently removed'),
  )
    .requiredOption('--id <controller>', 'node ID of the controller', wholeNumber)
    .action((flags: CommonFlags & { id: string }) =>
      withClient(flags, async ({ admin }) => {
        await admin.unregisterController(Number(flags.id));
        printDone(`Controller ${flags.id} is no longer registered.`, flags);
      }),
    );
  addQuorum(cluster);
  addFeatures(cluster);
}

export async function showBrokers(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const { clusterId, brokers: all } = await describeCluster(kafka);
  const { report, noReport } = await readReport(kafka.cluster).catch((error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    return { report: undefined, noReport: error.message };
  });
  const brokers = all.map(({ nodeId: brokerId, ...broker }) => {
    return { brokerId, ...broker, demotion: report?.brokers.find(({ id }) => id === brokerId)?.demotion };
  });
  if (flags.json === true) return printJson({ clusterId, brokers });
  console.log(`Cluster ${clusterId}`);
  printTable(brokers, [
    { title: 'BROKER', value: ({ brokerId }) => brokerId, right: true },
    { title: 'ADDRESS', value: addressText },
    { title: 'RACK', value: ({ rack }) => rack ?? '' },
    {
      title: 'STATE',
      value: ({ isFenced, demotion }) => {
        if (isFenced) return 'fenced';
        return demotion === undefined ? 'serving' : `demoted: ${demotion}`;
      },
    },
  ]);
  // Apache Kafka has no health reports and no demotions.
  if (noReport === undefined || noReport === 'unsupported') return;
  console.log(`Demotions are unknown, because the request for the health report failed: ${noReport}`);
}

async function grow(kafka: Kafka, flags: GrowFlags): Promise<void> {
  const factor = Number(flags.replicationFactor);
  if (factor < 2) throw new Error(`invalid --replication-factor ${factor}: expected at least 2`);
  const outcome = await runIntention(kafka, flags, {
    request: { growTo: factor },
    causes: ['replication-factor', 'rebalance'],
    isPending: ({ replicationFactors, isRebalanceRequested, minInsyncReplicas }) =>
      replicationFactors.length > 0 || isRebalanceRequested || minInsyncReplicas > 0,
  });
  if (outcome === undefined) return;
  printOutcome(outcome, `All topics now have at least ${factor} replicas, and the brokers are balanced.`, flags);
}

async function unregister(kafka: Kafka, flags: CommonFlags & { id: string }): Promise<void> {
  const brokerId = Number(flags.id);
  await kafka.admin.unregisterBroker(brokerId);
  printDone(`Broker ${brokerId} is no longer registered.`, flags);
}
