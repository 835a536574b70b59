/** `tidelog cluster`: what the cluster is made of. */
import { KafkaError } from '@tidelog/client';
import { DescribeCluster, type ResponseOf } from '@tidelog/protocol';
import type { Command } from 'commander';
import { check, type Admin } from '../support/admin.ts';
import { cordonBrokers } from '../support/alter-configs.ts';
import { wholeNumber, withAdmin, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

export function addCluster(program: Command): void {
  const cluster = program.command('cluster').description('tell about the cluster, remove a broker from it');
  withCommonOptions(cluster.command('id').description('print the id of the cluster')).action((flags: CommonFlags) =>
    withAdmin(flags, async (admin) => {
      const { clusterId } = await describeCluster(admin);
      if (flags.json === true) printJson({ clusterId });
      else console.log(clusterId);
    }),
  );
  withCommonOptions(cluster.command('describe').description('show the brokers')).action((flags: CommonFlags) =>
    withAdmin(flags, (admin) => showBrokers(admin, flags)),
  );
  withCommonOptions(cluster.command('unregister').description('forget a broker that is gone for good'))
    .requiredOption('--id <broker>', 'its node.id', wholeNumber)
    .action((flags: CommonFlags & { id: string }) => withAdmin(flags, (admin) => unregister(admin, flags)));
}

export async function describeCluster(admin: Admin): Promise<ResponseOf<typeof DescribeCluster>> {
  const response = await admin.send(DescribeCluster, {
    includeClusterAuthorizedOperations: false,
    includeFencedBrokers: true,
  });
  check(response.errorCode, response.errorMessage, 'cannot describe the cluster');
  return response;
}

export async function showBrokers(admin: Admin, flags: CommonFlags): Promise<void> {
  const { clusterId, brokers } = await describeCluster(admin);
  if (flags.json === true) return printJson({ clusterId, brokers });
  console.log(`Cluster ${clusterId}`);
  printTable(
    brokers.toSorted((a, b) => a.brokerId - b.brokerId),
    [
      { title: 'BROKER', value: ({ brokerId }) => brokerId, right: true },
      { title: 'ADDRESS', value: ({ host, port }) => `${host}:${port}` },
      { title: 'RACK', value: ({ rack }) => rack ?? '' },
      { title: 'STATE', value: ({ isFenced }) => (isFenced ? 'fenced' : 'serving') },
    ],
  );
}

async function unregister(admin: Admin, flags: CommonFlags & { id: string }): Promise<void> {
  const brokerId = Number(flags.id);
  // Of a broker that was drained. Another one with this id is to get replicas.
  // It comes first because only a registered broker can be configured.
  await cordonBrokers(admin, [brokerId], false);
  await admin.kafka.admin.unregisterBroker(brokerId).catch((error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    const lifted = `If broker ${brokerId} was drained, it is no longer cordoned and may get replicas when it runs.`;
    const todo = `Unregister it again, or: tidelog brokers drain ${brokerId}`;
    throw new Error(`${error.message}\n  ${lifted}\n  ${todo}`, { cause: error });
  });
  printDone(`Broker ${brokerId} is no longer registered.`, flags);
}
