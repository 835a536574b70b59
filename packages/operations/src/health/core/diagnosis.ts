/** Turns the observations of `tidelog doctor` into problems, each with the setting or command that fixes it. */
import { counted } from '@tidelog/core';
import { addressFindings } from '@tidelog/metadata';
import type { Finding } from '../../views/cluster.ts';
import {
  addressText,
  type ProbeResult,
  type BootstrapServer,
  type Examination,
  type ExaminedBroker,
} from './examination.ts';

/** A finding of `tidelog doctor`. */
export interface Diagnosis extends Finding {
  /** An error prevents clients from working now. A warning is a future problem or reduces durability. */
  readonly severity: 'error' | 'warning';
}

export function diagnose(examination: Examination): Diagnosis[] {
  const { bootstrap, brokers } = examination;
  return [
    ...bootstrap.flatMap(bootstrapFinding),
    ...brokers.flatMap((broker) => brokerFinding(broker, examination)),
    ...unlikelyAddresses(brokers),
    ...partitionFindings(examination),
    ...factorFindings(examination),
  ];
}

function error(problem: string, remedy: string): Diagnosis[] {
  return [{ severity: 'error', problem, remedy }];
}

function bootstrapFinding({ address, probe }: BootstrapServer): Diagnosis[] {
  switch (probe.kind) {
    case 'ok':
      return [];
    case 'connectionRefused':
      return error(
        `Connection refused at ${addressText(address)}.`,
        'Start the cluster, or set --bootstrap-server to an address from a broker\'s "listeners" setting.',
      );
    case 'unknownHost':
      return error(`Cannot resolve host ${address.host}.`, 'Check the host name in --bootstrap-server.');
    default:
      return error(`${addressText(address)} ${behavior(probe)}.`, connectRemedy(probe));
  }
}

function brokerFinding(broker: ExaminedBroker, { clusterId, bootstrap }: Examination): Diagnosis[] {
  const { id, address, isFenced, probe, matchesId } = broker;
  const subject = `Broker ${id} advertises ${addressText(address)}`;
  if (isFenced) {
    return error(
      `Broker ${id} is registered but fenced: it is down, cannot reach the controllers, or is still starting.`,
      `Start it and check its log. If it was decommissioned, run: tidelog cluster unregister --id ${id}`,
    );
  }
  if (probe.kind === 'ok') {
    if (probe.clusterId !== clusterId) {
      return error(
        `${subject}, but that address belongs to another cluster (${probe.clusterId}).`,
        advertisedListenersRemedy(broker, bootstrap),
      );
    }
    return matchesId === false
      ? error(`${subject}, but that address belongs to another broker.`, advertisedListenersRemedy(broker, bootstrap))
      : [];
  }
  const isOfConnection = ['tls', 'sasl', 'authenticationFailed'].includes(probe.kind);
  const remedy = isOfConnection ? connectRemedy(probe) : advertisedListenersRemedy(broker, bootstrap);
  return error(`${subject}, which ${behavior(probe)}.`, remedy);
}

/** Warns about advertised addresses that work from this machine but will fail for remote clients. */
function unlikelyAddresses(brokers: readonly ExaminedBroker[]): Diagnosis[] {
  const serving = brokers.filter(({ isFenced }) => !isFenced);
  const reachable = serving.filter(({ probe, matchesId }) => probe.kind === 'ok' && matchesId !== false);
  return addressFindings(serving.map(({ id, address }) => ({ nodeId: id, ...address })))
    .filter(({ nodeId }) => reachable.some(({ id }) => id === nodeId))
    .map(({ problem, remedy }) => ({ severity: 'warning', problem, remedy }));
}

/** Describes a probe result as a phrase that completes a sentence starting with the address. */
function behavior(probe: ProbeResult): string {
  switch (probe.kind) {
    case 'unknownHost':
      return 'cannot be resolved from this machine';
    case 'connectionRefused':
      return 'is not listening (connection refused)';
    case 'timeout':
      return 'does not respond: a firewall may be dropping packets, or the process is stalled';
    case 'controller':
      return 'is a controller listener, not a client listener';
    case 'http':
      return 'serves HTTP, not the Kafka protocol';
    case 'tls':
      return 'requires TLS, but the connection used plaintext';
    case 'sasl':
      return `requires SASL authentication (${probe.mechanisms.join(', ')})`;
    case 'authenticationFailed':
      return `rejected the credentials (${probe.message})`;
    case 'ok':
      return 'responds normally';
    default:
      return `did not respond like a Kafka broker (${probe.message})`;
  }
}

function connectRemedy(probe: ProbeResult): string {
  switch (probe.kind) {
    case 'tls':
      return 'Set security.protocol=SSL in the --command-config file, or connect to a plaintext listener.';
    case 'sasl':
      return 'Set security.protocol, sasl.mechanism and sasl.jaas.config in the --command-config file.';
    case 'authenticationFailed':
      return (
        'Check sasl.mechanism and sasl.jaas.config in the --command-config file. "tidelog users list" shows the ' +
        'SCRAM users.'
      );
    case 'controller':
    case 'http':
      return 'Use the client port from the broker\'s "listeners" setting (9092 by default).';
    default:
      return 'Check the broker log, and any firewall or proxy between the broker and this machine.';
  }
}

/**
 * Returns the fix for an advertised address that only the brokers can reach. This is the most common mistake when
 * brokers run in containers.
 */
function advertisedListenersRemedy({ id, address }: ExaminedBroker, bootstrap: readonly BootstrapServer[]): string {
  const reached = bootstrap.find(({ probe }) => probe.kind === 'ok')?.address;
  const setting = `advertised.listeners of broker ${id} (KAFKA_ADVERTISED_LISTENERS in a container)`;
  const isAnother = reached !== undefined && reached.host !== address.host;
  const own = isAnother
    ? `an address such as ${addressText({ host: reached.host, port: address.port })}`
    : 'the host and port that clients use to reach it';
  return (
    `Set ${setting} to ${own}. Clients inside and outside a container network need separate listeners, each ` +
    'with its own advertised address.'
  );
}

function partitionFindings({ partitions }: Examination): Diagnosis[] {
  const { all, offline, underReplicated } = partitions;
  const findings: Diagnosis[] = [];
  if (offline > 0) {
    findings.push({
      severity: 'error',
      problem: `${offline} of ${all} partitions are offline: they have no leader and cannot be read or written.`,
      remedy:
        'Restart the brokers that host them. To list them, run "tidelog topics describe --unavailable-partitions".',
    });
  }
  if (underReplicated > offline) {
    findings.push({
      severity: 'warning',
      problem: `${underReplicated - offline} of ${all} partitions are under-replicated.`,
      remedy:
        'They catch up once all brokers are running. To list them, run "tidelog topics describe ' +
        '--under-replicated-partitions".',
    });
  }
  return findings;
}

/**
 * The internal topics whose replication factor is checked. They are created on first use. If the replication factor
 * exceeds the broker count, creation fails and clients wait indefinitely.
 */
const internalTopics = [
  { topic: '__consumer_offsets', key: 'offsets.topic.replication.factor', feature: 'Consumer groups' },
  { topic: '__transaction_state', key: 'transaction.state.log.replication.factor', feature: 'Transactions' },
] as const;

function factorFindings({ brokers, partitions, settings }: Examination): Diagnosis[] {
  const serving = brokers.filter(({ isFenced }) => !isFenced).length;
  const findings: Diagnosis[] = [];
  for (const { topic, key, feature } of internalTopics) {
    const factor = Number(settings.get(key) ?? 0);
    if (partitions.internal.includes(topic) || factor <= serving) continue;
    findings.push({
      severity: 'error',
      problem: `${feature} cannot work: ${key} is ${factor}, but the cluster has ${counted(serving, 'broker')}.`,
      remedy: `Set ${key}=${serving} on every broker and restart them, or add brokers.`,
    });
  }
  const inSync = Number(settings.get('min.insync.replicas') ?? 1);
  const replicas = Number(settings.get('default.replication.factor') ?? 1);
  if (inSync > replicas) {
    const why = `min.insync.replicas is ${inSync}, but default.replication.factor is ${replicas}`;
    findings.push({
      // This is only a warning. Writes still succeed, because the effective minimum ISR size is capped at the
      // replication factor.
      severity: 'warning',
      problem: `New topics will acknowledge writes with fewer replicas than configured: ${why}.`,
      remedy: 'Raise default.replication.factor, or lower min.insync.replicas.',
    });
  }
  return findings;
}
