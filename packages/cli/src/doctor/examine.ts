/** Examines a cluster from this machine, with the user's credentials. */
import { KafkaError, parseBrokers } from '@tidelog/client';
import { addressText, errorMessage, runSteps } from '@tidelog/base';
import {
  examineCluster,
  summarizePartitions,
  type Address,
  type AddressReport,
  type Examination,
} from '@tidelog/operations';
import { createClient } from '../support/admin.ts';
import type { CommonFlags } from '../support/common-options.ts';
import { probeAddress } from './probe-address.ts';

export async function examine(flags: CommonFlags): Promise<Examination> {
  const addresses = parseBrokers(flags.bootstrapServer);
  const examination = await examineCluster(
    addresses,
    async (address) => (await probeProvider(address, flags)) ?? probeAddress(address, flags),
  );
  const entrance = examination.bootstrap.find(({ probe }) => probe.kind === 'ok');
  if (examination.reports.length > 0 || entrance === undefined) return examination;
  // Without a report, the Metadata response still shows the partitions that the user may describe.
  await using kafka = createClient(addressText(entrance.address), Number(flags.timeout), flags);
  const { metadata } = kafka.cluster;
  try {
    await metadata.refreshAll();
  } catch (error) {
    if (error instanceof KafkaError) return examination;
    throw error;
  }
  const topics = Array.from(metadata.image.topics.values(), ({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partition, leaderId, replicas, inSyncReplicas }) => {
      return [partition, { leader: leaderId, replicas, isr: inSyncReplicas }] as const;
    }),
  }));
  return { ...examination, partitions: runSteps(summarizePartitions(topics, () => 1)) };
}

/** Obtains the OAuth token beforehand. During a probe, a silent provider would look like a silent broker. */
async function probeProvider(address: Address, { sasl }: CommonFlags): Promise<AddressReport | undefined> {
  try {
    if (sasl !== undefined && 'token' in sasl) await sasl.token(address);
    return undefined;
  } catch (error) {
    return { probe: { kind: 'noToken', message: errorMessage(error) } };
  }
}
