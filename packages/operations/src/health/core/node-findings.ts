/**
 * Diagnoses the quorum and each node by combining the observer's probes with those of the other nodes. One probe alone
 * is ambiguous: a closed port can mean a dead broker or a wrong advertised address, and without an active
 * controller the metadata lists a dead broker as unfenced.
 */
import { addressText } from '@tidelog/core';
import type { Finding } from '../../views/health.ts';
import { causes, finding, type Cause } from './causes.ts';
import { connectRemedy } from './connection-findings.ts';
import { hasQuorum, newestReport, type Examination, type ExaminedBroker } from './examination.ts';
import { failedLinks, linkFindings, peersOf, type FailedLink } from './link-findings.ts';
import type { BrokerPeer, NodeReport, Peer } from './node-report.ts';
import { joined, numbered } from './phrases.ts';
import { behavior, isSecurityFailure, type Address, type ProbeResult } from './probe.ts';

/** What the observer and the other nodes know about one node. */
interface Evidence {
  readonly id: number;
  readonly report: NodeReport | undefined;
  /** The registration, or undefined for a node that is only a controller. */
  readonly broker: Pick<BrokerPeer, 'address' | 'isFenced'> | undefined;
  /** The observer's own probe of the broker. */
  readonly direct: ExaminedBroker | undefined;
  readonly asBroker: readonly Sighting<BrokerPeer>[];
  readonly asVoter: readonly Sighting<Peer>[];
}

type Sighting<P extends Peer> = P & { readonly probe: ProbeResult; readonly from: number };

const isOk = ({ probe }: { readonly probe: ProbeResult }): boolean => probe.kind === 'ok';

/** What applies to all nodes. */
interface Context {
  readonly examination: Examination;
  readonly isQuorumLost: boolean;
  readonly links: readonly FailedLink[];
  /** The nodes with a fault of their own that can also keep them from responding. */
  readonly stalled: ReadonlySet<number | undefined>;
}

const stallingCauses: readonly string[] = ['disk-hung', 'disk-slow', 'descriptors-exhausted'] satisfies Cause[];

/** `ofDisks` are the findings about disks, which can explain symptoms that otherwise suggest a network fault. */
export function nodeFindings(examination: Examination, ofDisks: readonly Finding[]): Finding[] {
  const newest = newestReport(examination);
  const known = [...examination.brokers, ...(newest?.brokers ?? []), ...(newest?.voters ?? [])];
  const ids = [...new Set(known.map(({ id }) => id))].toSorted((a, b) => a - b);
  const nodes = ids.map((id) => evidenceOf(id, examination, newest));
  const isQuorumLost = newest !== undefined && !hasQuorum(newest);
  const links = failedLinks(examination.reports);
  const stalled = new Set(ofDisks.filter(({ cause }) => stallingCauses.includes(cause)).map(({ nodeId }) => nodeId));
  const context = { examination, isQuorumLost, links, stalled };
  const hasFaultyDisk = (id: number): boolean => ofDisks.some((one) => one.nodeId === id && one.severity === 'error');
  const found = nodes.flatMap((node) => nodeFinding(node, context, { hasFaultyDisk: hasFaultyDisk(node.id) }) ?? []);
  const explained = new Set([...stalled, ...found.map(({ nodeId }) => nodeId)]);
  const unexplained = links.filter(({ from, to, cause }) => {
    if (cause === 'replication-stalled' && (hasFaultyDisk(from) || hasFaultyDisk(to))) return false;
    return !explained.has(from) && !explained.has(to);
  });
  return [...(isQuorumLost ? [quorumFinding(newest, examination)] : []), ...found, ...linkFindings(unexplained)];
}

function evidenceOf(id: number, { brokers, reports }: Examination, newest: NodeReport | undefined): Evidence {
  const sightings = <P extends Peer>(listOf: (report: NodeReport) => readonly P[]): Sighting<P>[] =>
    reports.flatMap((report) =>
      listOf(report).flatMap((peer) =>
        peer.id === id && peer.probe !== undefined ? [{ ...peer, probe: peer.probe, from: report.nodeId }] : [],
      ),
    );
  const direct = brokers.find((broker) => broker.id === id);
  return {
    id,
    direct,
    report: reports.find(({ nodeId }) => nodeId === id),
    broker: newest?.brokers.find((broker) => broker.id === id) ?? direct,
    asBroker: sightings((report) => report.brokers),
    asVoter: sightings((report) => report.voters),
  };
}

function quorumFinding(report: NodeReport, { reports }: Examination): Finding {
  const { nodeId, voters, recentLog } = report;
  const effect = 'Leader elections and metadata changes are impossible, and partition states may be outdated.';
  const failed = voters.filter(({ probe }) => probe !== undefined && probe.kind !== 'ok');
  const needed = Math.floor(voters.length / 2) + 1;
  if (voters.length - failed.length >= needed || voters.length === 0) {
    const newestFirst = recentLog.toSorted((a, b) => a.agoMs - b.agoMs);
    const logged = newestFirst.find(({ message }) => message.startsWith('the metadata quorum has no'))?.message;
    const remedy =
      logged === undefined
        ? "An election normally takes a few seconds. If this persists, check the controllers' logs and disks."
        : `Node ${nodeId} reports that ${logged}.`;
    return finding('no-quorum', `There is no active controller. ${effect}`, { remedy });
  }
  const reach = `can reach only ${voters.length - failed.length} of ${voters.length} controllers`;
  const problem = `There is no active controller: node ${nodeId} ${reach}, and a majority is ${needed}. ${effect}`;
  const ids = failed.map(({ id }) => id);
  const areRunning = ids.every((id) => reports.some((one) => one.nodeId === id));
  const areDown = failed.every(({ probe }) => probe?.kind === 'connectionRefused');
  const nodes = numbered('node', ids);
  const fix = areRunning
    ? `Repair the network between node ${nodeId} and ${nodes}, which ${ids.length === 1 ? 'is' : 'are'} running.`
    : areDown
      ? `Start ${nodes}.`
      : `Start or resume ${nodes}, or repair the network if node ${nodeId} is isolated.`;
  return finding('no-quorum', problem, {
    remedy: `${fix} If a majority is lost permanently, see docs/disaster-recovery.md.`,
  });
}

function nodeFinding(
  node: Evidence,
  context: Context,
  { hasFaultyDisk }: { hasFaultyDisk: boolean },
): Finding | undefined {
  const { examination, isQuorumLost, links, stalled } = context;
  const { id: nodeId, report, broker, direct, asBroker, asVoter } = node;
  const probes = [...(direct === undefined ? [] : [direct]), ...asBroker];
  const responds = ({ probe }: { readonly probe: ProbeResult }): boolean =>
    probe.kind === 'ok' || probe.kind === 'starting' || isSecurityFailure(probe);
  const isServedAtBootstrap = examination.reports.length === 0 && examination.brokers.length === 1;
  const isRunning =
    report !== undefined ||
    isServedAtBootstrap ||
    [...probes, ...asVoter].some(responds) ||
    (!isQuorumLost && asBroker.some(({ isFenced, outlivedSession }) => !isFenced && outlivedSession === true));
  if (!isRunning) return unreachableFinding(node, [...probes, ...asVoter][0]);
  // A stalling event loop explains only timeouts between running nodes.
  const timeouts = links.filter(
    ({ to, isTimeout }) => isTimeout && examination.reports.some((one) => one.nodeId === to),
  );
  if (report?.progress?.eventLoopStalled === true && !hasFaultyDisk && peersOf(nodeId, timeouts).length > 0) {
    const problem = `Broker ${nodeId} responds only at times, because its event loop keeps stalling.`;
    return finding('node-unresponsive', problem, { nodeId, remedy: 'Check its CPU limit, its host and its disks.' });
  }
  // A node that cannot write its Raft state leaves the quorum although the network works.
  if (report !== undefined && !isQuorumLost && !hasFaultyDisk) {
    // If several nodes cannot reach the active controller, the fault is the controller's.
    const isLeaderFaulty = peersOf(report.leaderId, links).length > Math.max(1, peersOf(nodeId, links).length);
    const found = hasQuorum(report) ? staleFinding(report, examination) : isolationFinding(report);
    if (found !== undefined && !isLeaderFaulty) return found;
  }
  if (broker?.isFenced === true) {
    const state = report?.brokerState === undefined ? '' : ` (state: ${report.brokerState})`;
    return finding('broker-fenced', `Broker ${nodeId} is running${state} but fenced, so it serves no clients.`, {
      nodeId,
    });
  }
  if (direct !== undefined && isSecurityFailure(direct.probe)) {
    const problem = `Broker ${nodeId} at ${addressText(direct.address)} ${behavior(direct.probe)}.`;
    return finding('cannot-connect', problem, { nodeId, remedy: connectRemedy(direct.probe) });
  }
  if (stalled.has(nodeId)) return undefined;
  // A timeout between nodes, or the failure of an address that used to work, suggests a network fault rather than a
  // wrong address. `linkFindings` reports it.
  if (asBroker.some(({ probe, wasReachable }) => probe.kind === 'timeout' || wasReachable === true)) return undefined;
  const fromPeers = asBroker.some(responds) ? undefined : asBroker[0];
  const failed = direct !== undefined && !responds(direct) ? direct : fromPeers;
  return failed && advertisedFinding(nodeId, failed, examination);
}

/** The kernel accepts connections for a blocked process, which cannot report what it waits for. */
const blockedAdvice =
  'Its process is probably blocked. Run "ps -o stat -p PID" on its host: D means a hung disk, T a paused process and ' +
  'R a lack of CPU time. Otherwise, check the proxies in the network.';

function unreachableFinding(
  { id: nodeId, broker, asBroker, asVoter }: Evidence,
  seen: { readonly address: Address; readonly probe: ProbeResult } | undefined,
): Finding | undefined {
  const name = `${broker === undefined ? 'Controller' : 'Broker'} ${nodeId}`;
  if (seen === undefined) {
    // A node without the broker role does not probe the brokers, so it knows only their registrations.
    return broker?.isFenced === true ? finding('node-down', `${name} is down or unreachable.`, { nodeId }) : undefined;
  }
  // The other nodes use addresses that are known to work, so their probes are better evidence than the observer's.
  const { address, probe } = seen.probe.kind === 'timeout' && seen.probe.isConnected ? seen : (asBroker[0] ?? seen);
  const detail = `${addressText(address)} ${behavior(probe)}`;
  const isUnconfirmed = broker?.isFenced === false && asBroker.length + asVoter.length === 0;
  const orAdvertised = isUnconfirmed ? ' If it is running normally, correct its advertised.listeners.' : '';
  if (probe.kind === 'timeout') {
    const remedy = `${probe.isConnected === true ? blockedAdvice : causes['node-unresponsive'].advice}${orAdvertised}`;
    return finding('node-unresponsive', `${name} is unresponsive: ${detail}.`, { nodeId, remedy });
  }
  const unregister = ` If it was decommissioned, run "tidelog cluster unregister --id ${nodeId}".`;
  const remedy = `${causes['node-down'].advice}${broker?.isFenced === true ? unregister : orAdvertised}`;
  return finding('node-down', `${name} is ${isUnconfirmed ? 'unreachable' : 'down'}: ${detail}.`, { nodeId, remedy });
}

function isolationFinding({ nodeId, voters }: NodeReport): Finding {
  const failures = voters.flatMap(({ id, address, probe }) =>
    probe === undefined || probe.kind === 'ok'
      ? []
      : [`controller ${id} at ${addressText(address)} ${behavior(probe)}`],
  );
  if (failures.length === 0) {
    const problem = `Node ${nodeId} can reach all controllers, but it receives no metadata from the active one.`;
    return finding('metadata-stale', problem, { nodeId });
  }
  const problem = `Node ${nodeId} is running but cannot reach the active controller: ${joined(failures)}.`;
  return finding('network-partition', problem, { nodeId });
}

/** The reports are not simultaneous, so only an offset that another node applied a while ago shows a lag. */
function staleFinding({ nodeId, metadata: { offset } }: NodeReport, { reports }: Examination): Finding | undefined {
  const settled = Math.max(...reports.map(({ metadata }) => metadata.settledOffset ?? -1));
  if (offset >= settled) return undefined;
  const problem = `Node ${nodeId} has stale metadata: it is at offset ${offset}, and others have reached ${settled}.`;
  return finding('metadata-stale', problem, { nodeId });
}

/** An advertised address that only the brokers can reach is the most common mistake when they run in containers. */
function advertisedFinding(
  nodeId: number,
  { address, probe }: { readonly address: Address; readonly probe: ProbeResult },
  { bootstrap }: Examination,
): Finding {
  const reached = bootstrap.find(isOk)?.address;
  const example =
    reached !== undefined && reached.host !== address.host
      ? `an address such as ${addressText({ host: reached.host, port: address.port })}`
      : 'the host and port that clients use to reach it';
  const firewall = probe.kind === 'timeout' ? ' If the address is correct, check the network and the firewalls.' : '';
  const problem = `Broker ${nodeId} is running but advertises ${addressText(address)}, which ${behavior(probe)}.`;
  const remedy =
    `Set advertised.listeners of broker ${nodeId} (KAFKA_ADVERTISED_LISTENERS in a container) to ${example}. ` +
    `Clients inside and outside a container network need separate listeners.${firewall}`;
  return finding('advertised-listener', problem, { nodeId, remedy });
}
