/** `tidelog balancer`: requests, shows, cancels and pauses the replica moves of the controller. */
import { flattenPartitions, type Kafka } from '@tidelog/client';
import { bytesText, counted } from '@tidelog/base';
import {
  alterBalancer,
  alterReplicas,
  describeBalancer,
  findBalancer,
  removeThrottles,
  uncordonCommand,
  type BalancerStatus,
} from '@tidelog/operations';
import { Option, type Command } from 'commander';
import { pause, resume, type ResumeFlags } from '../balancer/mode.ts';
import { printWaits, requestsOf } from '../balancer/plan-output.ts';
import { printOutcome, runIntention, withIntentionOptions, type IntentionFlags } from '../balancer/run-intention.ts';
import { cancelDrain, drain } from '../drain/drain.ts';
import { printResults } from '../reassign/results.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { examples } from '../support/help-examples.ts';
import { printJson, printTable } from '../support/output.ts';

interface CancelFlags extends CommonFlags {
  readonly drain?: readonly number[];
}

const rebalanceExamples = `
  tidelog balancer rebalance --dry-run    show the planned reassignments`;

const drainExamples = `
  tidelog balancer drain 3 --dry-run    show the planned reassignments`;

export function addBalancer(program: Command): void {
  const balancer = program
    .command('balancer')
    .description('rebalance and drain brokers, and follow, cancel or pause replica moves');
  withCommonOptions(balancer.command('status'))
    .description("show the balancer's requests, remaining work and waits")
    .addHelpText('after', '\n"tidelog reassign list" shows the moves in progress.')
    .action(async (flags: CommonFlags) => {
      const status = await withClient(flags, ({ cluster }) => describeBalancer(cluster));
      if (flags.json === true) printJson(status);
      else printStatus(status);
    });
  withIntentionOptions(withCommonOptions(balancer.command('rebalance')), rebalanceExamples)
    .description('spread replicas and leadership evenly over the brokers and racks')
    .action((flags: IntentionFlags) => withClient(flags, (kafka) => rebalance(kafka, flags)));
  withIntentionOptions(withCommonOptions(balancer.command('drain')), drainExamples)
    .description('move all leadership and replicas to other brokers')
    .argument('<id...>', 'broker IDs', addBrokerIds)
    .action((ids: number[], flags: IntentionFlags) => withClient(flags, (kafka) => drain(kafka, ids, flags)));
  withCommonOptions(balancer.command('cancel'))
    .description("cancel the balancer's requests and all reassignments between brokers, and remove their throttles")
    .option(
      '--drain <id...>',
      'cancel only the drains of these brokers, and let them receive replicas again',
      addBrokerIds,
    )
    .addHelpText('after', examples('balancer cancel', 'balancer cancel --drain 3'))
    .action((flags: CancelFlags) =>
      withClient(flags, (kafka) =>
        flags.drain === undefined ? cancelAll(kafka, flags) : cancelDrain(kafka, flags.drain, flags),
      ),
    );
  withCommonOptions(balancer.command('pause'))
    .description("suspend the balancer's moves, including the replacement of a lost broker")
    .action((flags: CommonFlags) => withClient(flags, (kafka) => pause(kafka, flags)));
  withCommonOptions(balancer.command('resume'))
    .description('continue after a pause')
    .addOption(
      new Option('--mode <mode>', "balancer.mode to set (default: the controller's static setting)").choices([
        'auto',
        'requested',
      ]),
    )
    .action((flags: ResumeFlags) => withClient(flags, (kafka) => resume(kafka, flags)));
}

function addBrokerIds(text: string, ids: readonly number[] = []): number[] {
  return [...new Set([...ids, ...text.split(',').map((id) => Number(wholeNumber(id.trim())))])];
}

async function rebalance(kafka: Kafka, flags: IntentionFlags): Promise<void> {
  const outcome = await runIntention(kafka, flags, {
    request: { rebalance: true },
    causes: ['rebalance'],
    isPending: ({ isRebalanceRequested }) => isRebalanceRequested,
    warnings: ({ drainedBrokers }) =>
      drainedBrokers.map((id) => ({
        message: `broker ${id} is drained and gets no replicas. To use it again, run: ${uncordonCommand(id)}`,
      })),
  });
  if (outcome === undefined) return;
  printOutcome(outcome, `The brokers are balanced; ${counted(outcome.moved, 'partition')} reassigned.`, flags);
}

async function cancelAll({ admin, cluster }: Kafka, flags: CommonFlags): Promise<void> {
  const listMoving = async () => flattenPartitions(await admin.listPartitionReassignments());
  const entries = await listMoving();
  // The balancer would restart the moves of an intention that remains.
  const balancer = await findBalancer(cluster);
  if (balancer !== undefined) await alterBalancer(cluster, { cancelAll: true });
  const remaining = (await listMoving()).map((one) => ({ ...one, replicas: null }));
  const errors = Object.entries(await alterReplicas(admin, remaining, { mayResize: true }));
  const rejected = Object.fromEntries(errors.filter(([, { code }]) => code !== 'NO_REASSIGNMENT_IN_PROGRESS'));
  if (entries.length === 0 && flags.json !== true) console.log('No reassignments are in progress.');
  printResults(flags, 'reassignment canceled', { entries, rejected });
  if (balancer !== undefined && flags.json !== true) {
    for (const request of requestsOf(balancer)) console.log(`Canceled the request to ${request}.`);
  }
  if (balancer?.totals.some(({ cause }) => cause === 'lost-broker' || cause === 'disk-usage') === true) {
    console.error('Warning: moves for a lost broker or a full disk restart unless you run "tidelog balancer pause".');
  }
  await removeThrottles(admin, await listMoving());
}

function printStatus(status: BalancerStatus): void {
  const { mode, throttle, drainedBrokers, isPlanned, totals, waits } = status;
  const requests = requestsOf(status);
  console.log(`Mode: ${mode}, at up to ${bytesText(throttle)}/s per broker`);
  for (const request of requests) console.log(`Requested: ${request}`);
  if (drainedBrokers.length > 0) console.log(`Drained brokers: ${drainedBrokers.join(', ')}`);
  if (!isPlanned) console.log('The controller is planning, so the remaining work is not fully known.');
  else if (requests.length + totals.length + waits.length === 0) console.log('No replicas need to move.');
  if (totals.length > 0) {
    console.log('');
    printTable(totals, [
      { title: 'CAUSE', value: ({ cause }) => cause },
      { title: 'PARTITIONS', value: ({ partitions }) => partitions, right: true },
      { title: 'IN PROGRESS', value: ({ inProgress }) => inProgress, right: true },
      { title: 'NEW REPLICAS', value: ({ newReplicas }) => newReplicas, right: true },
      { title: 'TO COPY', value: ({ bytes }) => bytesText(bytes), right: true },
    ]);
  }
  printWaits(waits);
}
