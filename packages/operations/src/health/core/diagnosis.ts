/** From what was found to what is wrong, and which setting or command mends it. */
import { counted } from '@tidelog/core';
import { addressFindings } from '@tidelog/metadata';
import type { Finding } from '../../views/cluster.ts';
import {
  addressText,
  type Answer,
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

function bootstrapFinding({ address, answer }: BootstrapServer): Diagnosis[] {
  switch (answer.kind) {
    case 'serves':
      return [];
    case 'rejected':
      return error(
        `Nothing listens at ${addressText(address)}.`,
        'Start the cluster there, or name where it is with --bootstrap-server (a broker has its ports in "listeners").',
      );
    case 'unknownHost':
      return error(`This machine knows no host ${address.host}.`, 'Check the name after --bootstrap-server.');
    default:
      return error(`${addressText(address)} ${behavior(answer)}.`, connectRemedy(answer));
  }
}

function brokerFinding(broker: ExaminedBroker, { clusterId, bootstrap }: Examination): Diagnosis[] {
  const { id, address, isFenced, answer, isItself } = broker;
  const told = `Broker ${id} tells clients to connect to ${addressText(address)}`;
  if (isFenced) {
    return error(
      `Broker ${id} is registered, but does not serve: it is down, cut off from the controllers, or still starting.`,
      `Start it and read its log; if it is gone for good: tidelog cluster unregister --id ${id}`,
    );
  }
  if (answer.kind === 'serves') {
    if (answer.clusterId !== clusterId) {
      return error(`${told}, where another cluster answers (${answer.clusterId}).`, advertise(broker, bootstrap));
    }
    return isItself === false ? error(`${told}, where another broker answers.`, advertise(broker, bootstrap)) : [];
  }
  const isOfConnection = ['tls', 'sasl', 'rejectsLogin'].includes(answer.kind);
  const remedy = isOfConnection ? connectRemedy(answer) : advertise(broker, bootstrap);
  return error(`${told}, which ${behavior(answer)}.`, remedy);
}

/** They answer from here, and will not for clients elsewhere. */
function unlikelyAddresses(brokers: readonly ExaminedBroker[]): Diagnosis[] {
  const serving = brokers.filter(({ isFenced }) => !isFenced);
  const answering = serving.filter(({ answer, isItself }) => answer.kind === 'serves' && isItself !== false);
  return addressFindings(serving.map(({ id, address }) => ({ nodeId: id, ...address })))
    .filter(({ nodeId }) => answering.some(({ id }) => id === nodeId))
    .map(({ problem, remedy }) => ({ severity: 'warning', problem, remedy }));
}

/** As the end of a sentence about an address. */
function behavior(answer: Answer): string {
  switch (answer.kind) {
    case 'unknownHost':
      return 'is no name that this machine knows';
    case 'rejected':
      return 'rejects connections: nothing listens there';
    case 'silent':
      return 'does not answer: a firewall may drop what is sent there, or the process hangs';
    case 'controller':
      return 'is the port of a controller, which clients do not use';
    case 'http':
      return 'speaks HTTP, not Kafka';
    case 'tls':
      return 'speaks TLS, and was asked in plaintext';
    case 'sasl':
      return `wants to know who connects (SASL: ${answer.mechanisms.join(', ')})`;
    case 'rejectsLogin':
      return `rejects this login (${answer.message})`;
    case 'serves':
      return 'serves';
    default:
      return `does not speak as a broker does (${answer.message})`;
  }
}

function connectRemedy(answer: Answer): string {
  switch (answer.kind) {
    case 'tls':
      return 'Connect with security.protocol=SSL (in a file for --command-config), or to a listener without TLS.';
    case 'sasl':
      return 'Give security.protocol, sasl.mechanism and sasl.jaas.config in a file for --command-config.';
    case 'rejectsLogin':
      return 'Check sasl.mechanism and sasl.jaas.config in the file for --command-config; "tidelog users" lists users.';
    case 'controller':
    case 'http':
      return 'Name the port that the "listeners" of a broker has for clients: 9092 unless it was changed.';
    default:
      return 'Look into the log of the broker, and at what stands between it and this machine.';
  }
}

/** The setting behind most first evenings with containers: brokers name an address that only they can reach. */
function advertise({ id, address }: ExaminedBroker, bootstrap: readonly BootstrapServer[]): string {
  const reached = bootstrap.find(({ answer }) => answer.kind === 'serves')?.address;
  const setting = `advertised.listeners of broker ${id} (KAFKA_ADVERTISED_LISTENERS in a container)`;
  const isAnother = reached !== undefined && reached.host !== address.host;
  const own = isAnother
    ? `an address such as ${addressText({ host: reached.host, port: address.port })}`
    : 'the host and port under which clients reach it';
  return (
    `Set ${setting} to ${own}. Clients inside and outside of a network of containers need a listener each, ` +
    'with an address of its own.'
  );
}

function partitionFindings({ partitions }: Examination): Diagnosis[] {
  const { all, offline, underReplicated } = partitions;
  const findings: Diagnosis[] = [];
  if (offline > 0) {
    findings.push({
      severity: 'error',
      problem: `${offline} of ${all} partitions have no leader: nobody can read or write them.`,
      remedy: 'Bring back the brokers that "tidelog topics describe --unavailable-partitions" names.',
    });
  }
  if (underReplicated > offline) {
    findings.push({
      severity: 'warning',
      problem: `${underReplicated - offline} of ${all} partitions have fewer replicas in sync than they should.`,
      remedy: 'They catch up when all brokers run; "tidelog topics describe --under-replicated-partitions" names them.',
    });
  }
  return findings;
}

/** They are made when first needed: with more replicas than brokers they never are, and clients just wait. */
const internalTopics = [
  { topic: '__consumer_offsets', key: 'offsets.topic.replication.factor', without: 'Consumer groups' },
  { topic: '__transaction_state', key: 'transaction.state.log.replication.factor', without: 'Transactions' },
] as const;

function factorFindings({ brokers, partitions, settings }: Examination): Diagnosis[] {
  const serving = brokers.filter(({ isFenced }) => !isFenced).length;
  const findings: Diagnosis[] = [];
  for (const { topic, key, without } of internalTopics) {
    const factor = Number(settings.get(key) ?? 0);
    if (partitions.internal.includes(topic) || factor <= serving) continue;
    findings.push({
      severity: 'error',
      problem: `${without} cannot work: ${key} is ${factor}, with ${counted(serving, 'broker')}.`,
      remedy: `Set ${key}=${serving} on every broker and start them again, or start more brokers.`,
    });
  }
  const inSync = Number(settings.get('min.insync.replicas') ?? 1);
  const replicas = Number(settings.get('default.replication.factor') ?? 1);
  if (inSync > replicas) {
    const why = `min.insync.replicas is ${inSync}, and they have ${counted(replicas, 'replica')}`;
    findings.push({
      // A partition needs no more replicas in sync than it has.
      severity: 'warning',
      problem: `New topics acknowledge records with fewer copies than are asked for: ${why}.`,
      remedy: 'Raise default.replication.factor, or lower min.insync.replicas.',
    });
  }
  return findings;
}
