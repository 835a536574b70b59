/** `tidelog balancer`: shows why the controller moves replicas, and what it waits for. */
import { bytesText } from '@tidelog/base';
import { describeBalancer, type BalancerStatus } from '@tidelog/operations';
import type { Command } from 'commander';
import { printWaits, requestsOf } from '../balancer/plan-output.ts';
import { withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';

export function addBalancer(program: Command): void {
  const balancer = program.command('balancer').description('show the replica moves of the controller');
  withCommonOptions(balancer.command('status'))
    .description("show the balancer's requests, remaining work and waits")
    .addHelpText('after', '\n"tidelog reassign list" shows the moves in progress.')
    .action(async (flags: CommonFlags) => {
      const status = await withClient(flags, ({ cluster }) => describeBalancer(cluster));
      if (flags.json === true) printJson(status);
      else printStatus(status);
    });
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
