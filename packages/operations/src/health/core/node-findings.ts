/**
 * Diagnoses the quorum and each node by combining the observer's probes with those of the other nodes. One probe alone
 * is ambiguous: a closed port can mean a dead broker or a wrong advertised address, and without an active
 * controller the metadata lists a dead broker as unfenced.
 */
import { addressText } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { causes, finding, type Cause } from './causes.ts';
import { connectRemedy } from './connection-findings.ts';
import { starvedNodes } from './cpu-findings.ts';
import { hasQuorum, isElecting, newestReport, type Examination, type ExaminedBroker } from './examination.ts';
import { failedLinks, findingFor, linkFindings, peersOf, type FailedLink } from './link-findings.ts';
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
  const links = failedLinks(examination);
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
  const failed = voters.filter(({ probe }) => probe !== undefined && probe.kind !== 'ok');
  const needed = Math.floor(voters.length / 2) + 1;
  const hasReported = ({ id }: Peer): boolean => reports.some((one) => one.nodeId === id);
  const isDown = ({ probe }: Peer): boolean => probe?.kind === 'connectionRefused';
  // The voters whose state is unknown may have a leader on the other side of a network partition.
  const problem =
    voters.filter((one) => !hasReported(one) && !isDown(one)).length >= needed
      ? `Node ${nodeId} has no contact with an active controller, so its partition states may be outdated`
      : 'There is no active controller. Leader elections and metadata changes are impossible';
  if (voters.length - failed.length >= needed || voters.length === 0) {
    const newestFirst = recentLog.toSorted((a, b) => a.agoMs - b.agoMs);
    const logged = newestFirst.find(({ message }) => message.startsWith('the metadata quorum has no'))?.message;
    const remedy =
      logged === undefined
        ? "An election normally takes a few seconds. If this persists, check the controllers' logs."
        : `Node ${nodeId} reports that ${logged}.`;
    // Every rolling restart has an election, so a brief one is only a note.
    return { ...finding('no-quorum', `${problem}.`, { remedy }), ...(isElecting(report) && { severity: 'info' }) };
  }
  const reach = `node ${nodeId} can reach only ${voters.length - failed.length} of ${voters.length} controllers`;
  const ids = failed.map(({ id }) => id);
  const nodes = numbered('node', ids);
  const fix = failed.every(isDown) ? `Start ${nodes}.` : `Check ${nodes}, and the network from node ${nodeId}.`;
  const remedy = failed.every(hasReported)
    ? `Repair the network between node ${nodeId} and the running ${nodes}.`
    : `${fix} If a majority is lost permanently, see docs/operate/disaster-recovery.md.`;
  return finding('no-quorum', `${problem}: ${reach}, and a majority is ${needed}.`, { remedy });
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
  if (report !== undefined && !isQuorumLost && !hasFaultyDisk && !isElecting(report)) {
    // If several nodes cannot reach the active controller, the fault is the controller's.
    const isLeaderFaulty = peersOf(report.leaderId, links).length > Math.max(1, peersOf(nodeId, links).length);
    const found = hasQuorum(report) ? staleFinding(report, examination) : isolationFinding(report, context);
    if (found !== undefined && !isLeaderFaulty) return found;
  }
  // A controlled shutdown closes the listener once the broker is fenced, which the metadata can show later.
  const hasShutDown =
    asBroker.some(({ isShuttingDown }) => isShuttingDown === true) &&
    probes.some((one) => !responds(one) && one.probe.kind !== 'timeout');
  if (broker?.isFenced === true || hasShutDown) {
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
  const orAdvertised = isUnconfirmed ? ' If it is running normally, check its advertised.listeners.' : '';
  const cause = probe.kind === 'timeout' ? 'node-unresponsive' : 'node-down';
  const failedState = isUnconfirmed ? 'unreachable' : 'down';
  const state = probe.kind === 'timeout' ? 'unresponsive' : failedState;
  return finding(cause, `${name} is ${state}: ${detail}.`, { nodeId, remedy: causes[cause].advice + orAdvertised });
}

function isolationFinding({ nodeId, voters }: NodeReport, { examination, links }: Context): Finding {
  const failures = voters.flatMap(({ id, address, probe }) =>
    probe === undefined || probe.kind === 'ok'
      ? []
      : [`controller ${id} at ${addressText(address)} ${behavior(probe)}`],
  );
  // Only the link to the active controller matters, unless the node is that controller or does not know it.
  const leader = voters.find(({ id }) => id === newestReport(examination)?.leaderId && id !== nodeId);
  const needed = links.filter(
    ({ from, to, cause }) => from === nodeId && cause === 'network-partition' && to === (leader?.id ?? to),
  );
  if (failures.length === 0 || needed.length === 0) {
    const problem = `Node ${nodeId} can reach the active controller, but it receives no metadata from it.`;
    return finding('metadata-stale', problem, { nodeId });
  }
  const problem = `Node ${nodeId} is running but cannot reach the active controller: ${joined(failures)}.`;
  return findingFor(nodeId, problem, needed);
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
  { address, probe }: Pick<ExaminedBroker, 'address' | 'probe'>,
  examination: Examination,
): Finding {
  const problem = `Broker ${nodeId} is running but advertises ${addressText(address)}, which ${behavior(probe)}.`;
  // An overloaded broker serves its established connections, such as those of its peers, before a new one.
  const isUnserved = probe.kind === 'timeout' && probe.isConnected === true;
  const isStarved = starvedNodes(examination).includes(nodeId);
  if (isUnserved || (isStarved && (probe.kind === 'timeout' || probe.kind === 'failed'))) {
    const remedy = 'If this persists, check the load of the broker, its advertised.listeners and the network.';
    return finding('node-unresponsive', problem, { nodeId, remedy });
  }
  const remedy =
    `Make that address reachable, or correct advertised.listeners of broker ${nodeId} (KAFKA_ADVERTISED_LISTENERS ` +
    'in a container). Clients inside and outside a container network need separate listeners.';
  return finding('advertised-listener', problem, { nodeId, remedy });
}
