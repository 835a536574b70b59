/** Examines a cluster as a client does: the bootstrap servers first, and then every broker's advertised address. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { KafkaError, routeTo, type Cluster, type RequestTarget } from '@tidelog/client';
import { addressText } from '@tidelog/base';
import {
  allBrokersRequest,
  DescribeBalancer,
  DescribeCluster,
  DescribeNode,
  ErrorCode,
  errorName,
} from '@tidelog/protocol';
import type { BalancerView } from '../views/balancer.ts';
import { diagnose } from './core/diagnosis.ts';
import { hasQuorum, type Examination, type ExaminedBroker } from './core/examination.ts';
import type { NodeReport } from './core/node-report.ts';
import { probeResultOf, type Address, type ProbeResult } from './core/probe.ts';

/** The response of the process at one address. */
export interface AddressReport {
  readonly probe: ProbeResult;
  readonly clusterId?: string;
  readonly brokers?: readonly Pick<ExaminedBroker, 'id' | 'address' | 'rack' | 'isFenced'>[];
  readonly report?: NodeReport;
  readonly noReport?: ExaminedBroker['noReport'];
}

/** Exceeds the time for which a broker reuses its health report. */
export const reportReuseMs: number = 500;

/** A stopped node refuses connections. In a container it also loses its name, and a proxy resets the connection. */
const stoppedKinds = new Set<ProbeResult['kind'] | undefined>(['connectionRefused', 'unknownHost', 'failed']);

type Query = (address: Address) => Promise<AddressReport>;

/**
 * Queries each address once. The reports are not simultaneous, so it queries again to confirm that an
 * unreachable node is running, or that a transaction hangs. `query` must not reject.
 */
export async function examineCluster(addresses: readonly Address[], query: Query): Promise<Examination> {
  const queryAgain = async (): Promise<Examination> => {
    await sleep(reportReuseMs);
    return await queryCluster(addresses, query);
  };
  let examination = await queryCluster(addresses, query);
  if (mayHaveJustStopped(examination)) examination = await queryAgain();
  return mayHang(examination) ? confirmTransactions(examination, await queryAgain()) : examination;
}

/**
 * A node that has just stopped seems to run if the report of a peer predates the stop. Its failed probe then looks like
 * a wrong address, a firewall or a fenced broker.
 */
function mayHaveJustStopped(examination: Examination): boolean {
  const findings = diagnose(examination);
  const hasFinding = (id: number, cause: string): boolean =>
    findings.some((one) => one.nodeId === id && one.cause === cause);
  const peers = examination.reports.flatMap(({ brokers, voters }) => [...brokers, ...voters]);
  const failing = [...examination.brokers, ...peers].filter(({ probe }) => stoppedKinds.has(probe?.kind));
  return (
    failing.some(({ id }) => !hasFinding(id, 'node-down')) ||
    examination.brokers.some(({ id, probe }) => probe.kind !== 'timeout' && hasFinding(id, 'advertised-listener'))
  );
}

function mayHang(examination: Examination): boolean {
  const confirmedNodes = examination.reports.map(({ nodeId }) => nodeId);
  return diagnose({ ...examination, confirmedNodes }).some(({ cause }) => cause === 'hanging-transaction');
}

/**
 * Drops the transactions that ended between the leader's report and the coordinator's. While the metadata changes
 * often, the nodes never report the same offset, so a node counts as current if it has caught up since.
 */
function confirmTransactions(first: Examination, later: Examination): Examination {
  const laterReportOf = ({ nodeId }: NodeReport): NodeReport | undefined =>
    later.reports.find((one) => one.nodeId === nodeId);
  const reports = first.reports.map((report) => {
    const { heldPartitions: again } = laterReportOf(report) ?? report;
    const heldPartitions = report.heldPartitions.filter(({ partition, lastStableOffset }) =>
      again.some((one) => one.partition === partition && one.lastStableOffset === lastStableOffset),
    );
    return { ...report, heldPartitions };
  });
  const newestOffset = Math.max(...reports.map(({ metadata }) => metadata.offset));
  const confirmed = reports.filter((report) => {
    const again = laterReportOf(report);
    if (again === undefined || again.metadata.offset < newestOffset) return false;
    return isDeepStrictEqual(again.transactionShards, report.transactionShards);
  });
  return { ...first, reports, confirmedNodes: confirmed.map(({ nodeId }) => nodeId) };
}

async function queryCluster(addresses: readonly Address[], query: Query): Promise<Examination> {
  const queries = new Map<string, Promise<AddressReport>>();
  const queryOnce = (address: Address): Promise<AddressReport> => {
    const started = queries.get(addressText(address)) ?? query(address);
    queries.set(addressText(address), started);
    return started;
  };
  const entrances = await Promise.all(addresses.map(async (address) => ({ address, ...(await queryOnce(address)) })));
  const bootstrap = entrances.map(({ address, probe }) => ({ address, probe }));
  const { clusterId, brokers: listed = [] } = entrances.find(({ probe }) => probe.kind === 'ok') ?? {};
  const brokers = await Promise.all(
    listed.map(async (broker): Promise<ExaminedBroker> => {
      const { probe, report, noReport, clusterId: theirs = '' } = await queryOnce(broker.address);
      if (probe.kind !== 'ok') return { ...broker, probe };
      if (theirs !== clusterId) return { ...broker, probe: { kind: 'otherCluster', clusterId: theirs } };
      if (report !== undefined && report.nodeId !== broker.id) return { ...broker, probe: { kind: 'otherBroker' } };
      return { ...broker, probe, noReport };
    }),
  );
  const ours = (await Promise.all(queries.values())).filter((one) => one.clusterId === clusterId);
  const reports = new Map(ours.flatMap(({ report }) => (report === undefined ? [] : [[report.nodeId, report]])));
  return {
    bootstrap,
    clusterId,
    brokers: brokers.toSorted((a, b) => a.id - b.id),
    reports: [...reports.values()].toSorted((a, b) => a.nodeId - b.nodeId),
  };
}

/**
 * Reads the broker list and the health report from one address. `cluster` must have only that bootstrap address and
 * must not have fetched metadata, or the requests could go to another broker.
 */
export async function queryBroker(cluster: Cluster): Promise<AddressReport> {
  try {
    const described = await cluster.requestOnce(routeTo.anyBroker, DescribeCluster, allBrokersRequest);
    const { errorCode, errorMessage, clusterId } = described;
    if (errorCode === ErrorCode.MISMATCHED_ENDPOINT_TYPE) return { probe: { kind: 'controller' } };
    if (errorCode !== ErrorCode.NONE)
      return { probe: { kind: 'failed', message: errorMessage ?? errorName(errorCode) } };
    const brokers = described.brokers.map(({ brokerId: id, host, port, rack, isFenced }) => {
      return { id, address: { host, port }, rack, isFenced };
    });
    // A broker whose report is late has still responded. The diagnosis reports its state as unknown.
    const report = await readReport(cluster).catch((error: unknown) => {
      if (probeResultOf(error).kind !== 'timeout') throw error;
    });
    return { probe: { kind: 'ok' }, clusterId, brokers, ...report };
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return { probe: probeResultOf(error) };
  }
}

/** Reads the health report of a broker, by default any. Rejects with KafkaError if the request fails. */
export async function readReport(
  cluster: Cluster,
  to: RequestTarget = routeTo.anyBroker,
): Promise<Pick<AddressReport, 'report' | 'noReport'>> {
  try {
    const { healthReport } = await cluster.requestOnce(to, DescribeNode, { includeHealthReport: true });
    // The broker omits the report only if it denies the request.
    return healthReport === null
      ? { noReport: 'denied' }
      : { report: JSON.parse(healthReport.toString()) as NodeReport };
  } catch (error) {
    // Apache Kafka does not advertise DescribeNode, so the client has not sent the request.
    if (error instanceof KafkaError && error.code === 'UNSUPPORTED_VERSION') return { noReport: 'unsupported' };
    throw error;
  }
}

/** Returns the address of a broker that has reported contact with the active controller. */
export function balancerSource({ brokers, reports }: Examination): Address | undefined {
  const connected = new Set(reports.filter(hasQuorum).map(({ nodeId }) => nodeId));
  return brokers.find(({ id, probe, isFenced }) => probe.kind === 'ok' && !isFenced && connected.has(id))?.address;
}

/**
 * Reads the balancer's state in one attempt, with the same kind of client as {@link queryBroker}. It returns undefined
 * after any error, because other findings report an unavailable controller or a missing permission.
 */
export async function queryBalancer(cluster: Cluster): Promise<BalancerView | undefined> {
  try {
    const response = await cluster.requestOnce(routeTo.anyBroker, DescribeBalancer, {});
    const { errorCode, errorMessage: _message, moves: _moves, ...view } = response;
    return errorCode === ErrorCode.NONE ? view : undefined;
  } catch (error) {
    if (error instanceof KafkaError) return undefined;
    throw error;
  }
}
