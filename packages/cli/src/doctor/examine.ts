/** Connects as a client does: to the bootstrap servers first, and then to every broker's advertised address. */
import { parseBrokers, type Topic } from '@tidelog/client';
import { addressText, type Examination, type PartitionCounts } from '@tidelog/operations';
import { withClient, type CommonFlags } from '../support/common-options.ts';
import { probeAddress, type AddressReport } from './probe-address.ts';

export async function examine(flags: CommonFlags): Promise<Examination> {
  const addresses = parseBrokers(flags.bootstrapServer);
  const reports = await Promise.all(addresses.map((address) => probeAddress(address, flags)));
  const bootstrap = addresses.map((address, i) => ({ address, probe: (reports[i] as AddressReport).probe }));
  const at = reports.findIndex(({ described }) => described !== undefined);
  const [described, entrance] = [reports[at]?.described, addresses[at]];
  if (described === undefined || entrance === undefined) {
    return { bootstrap, brokers: [], partitions: countsOf([]), settings: new Map() };
  }
  const settings = new Map<string, string>();
  const brokers = await Promise.all(
    described.brokers.map(async ({ brokerId: id, host, port, isFenced }) => {
      const report = await probeAddress({ host, port }, flags, id);
      if (report.matchesId === true) for (const [key, value] of report.settings ?? []) settings.set(key, value);
      return { id, address: { host, port }, isFenced, probe: report.probe, matchesId: report.matchesId };
    }),
  );
  const topics = await withClient({ ...flags, bootstrapServer: addressText(entrance) }, async ({ cluster }) => {
    await cluster.metadata.refreshAll();
    return [...cluster.metadata.image.topics.values()];
  });
  return {
    bootstrap,
    clusterId: described.clusterId,
    brokers: brokers.toSorted((a, b) => a.id - b.id),
    partitions: countsOf(topics),
    settings,
  };
}

function countsOf(topics: readonly Topic[]): PartitionCounts {
  const partitions = topics.flatMap((topic) => topic.partitions);
  return {
    all: partitions.length,
    offline: partitions.filter(({ leaderId }) => leaderId < 0).length,
    underReplicated: partitions.filter((one) => one.inSyncReplicas.length < one.replicas.length).length,
    internal: topics.filter(({ isInternal }) => isInternal).map(({ name }) => name),
  };
}
