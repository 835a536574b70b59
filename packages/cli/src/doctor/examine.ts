/** Examines a cluster from this machine, with the user's credentials. */
import { KafkaError, parseBrokers } from '@tidelog/client';
import { addressText, errorMessage, runSteps } from '@tidelog/base';
import {
  balancerSource,
  examineCluster,
  queryBalancer,
  summarizePartitions,
  type Address,
  type AddressReport,
  type Examination,
} from '@tidelog/operations';
import { createClient } from '../support/admin.ts';
import type { CommonFlags } from '../support/common-options.ts';
import { probeAddress, probeTimeoutMs } from './probe-address.ts';

export async function examine(flags: CommonFlags): Promise<Examination> {
  const addresses = parseBrokers(flags.bootstrapServer);
  const examination = await examineCluster(
    addresses,
    async (address) => (await probeProvider(address, flags)) ?? probeAddress(address, flags),
  );
  return await (examination.reports.length > 0 ? withBalancer : withPartitions)(examination, flags);
}

async function withBalancer(examination: Examination, flags: CommonFlags): Promise<Examination> {
  const source = balancerSource(examination);
  if (source === undefined) return examination;
  await using kafka = createClient(addressText(source), Math.min(probeTimeoutMs, Number(flags.timeout)), flags);
  return { ...examination, balancer: await queryBalancer(kafka.cluster) };
}

/** Without a report, the Metadata response still shows the partitions that the user may describe. */
async function withPartitions(examination: Examination, flags: CommonFlags): Promise<Examination> {
  const entrance = examination.bootstrap.find(({ probe }) => probe.kind === 'ok');
  if (entrance === undefined) return examination;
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
