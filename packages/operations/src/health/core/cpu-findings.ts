/** Names a lack of CPU time, which otherwise looks like slow disks and unresponsive peers. */
import type { Finding } from '../../views/health.ts';
import { finding, type Cause } from './causes.ts';
import { isClusterWide, type Examination } from './examination.ts';
import type { CpuReport, CpuUsage } from './node-report.ts';
import { numbered } from './phrases.ts';

/** A process that is throttled in most periods uses more than this part of its quota. */
const busyShare = 0.85;
/** Shorter waits for a CPU cannot explain a delay of seconds. */
const minWaitingShare = 0.5;

/** The causes that the CPU of the named node can explain. */
const ownDelays: readonly string[] = ['disk-hung', 'disk-slow'] satisfies Cause[];
/** The causes that the CPU of any node can explain, because the observer can be the slow one. */
const delaysBetweenNodes: readonly string[] = [
  'no-quorum',
  'network-partition',
  'node-unresponsive',
  'metadata-stale',
  'replication-stalled',
  'broker-demoted',
  'commit-stalled',
  'unknown',
] satisfies Cause[];

export function isAtLimit(usage: CpuUsage | undefined): usage is CpuUsage {
  return usage !== undefined && usage.share >= busyShare;
}

export function cpuFindings(examination: Examination): Finding[] {
  // A node's own findings raise the alerts, which must name a busy node only once.
  const isReported = (id: number): boolean =>
    isClusterWide(examination) || examination.reports.some(({ nodeId }) => nodeId === id);
  return [...new Map(cpusOf(examination))].flatMap(([nodeId, { sustained }]) => {
    if (!isAtLimit(sustained) || !isReported(nodeId)) return [];
    const { share, quotaCores } = sustained;
    const uses = `Node ${nodeId} uses ${Math.min(100, Math.round(100 * share))}% of`;
    if (quotaCores === undefined) {
      const remedy = 'Add a broker, or reduce the load (docs/operate/troubleshooting.md#overloaded-broker).';
      return finding('broker-busy', `${uses} the one CPU core that handles its requests.`, { nodeId, remedy });
    }
    const cores = `${Number(quotaCores.toFixed(3))} ${quotaCores === 1 ? 'core' : 'cores'}`;
    return finding('broker-busy', `${uses} its CPU limit of ${cores}.`, { nodeId });
  });
}

/** Returns the nodes that have recently been short of CPU. The reports are not simultaneous, so each of them counts. */
export function starvedNodes(examination: Examination): number[] {
  const isStarved = ({ recent, waitingShare }: CpuReport): boolean =>
    isAtLimit(recent) || waitingShare >= minWaitingShare;
  return [...new Set(cpusOf(examination).flatMap(([nodeId, cpu]) => (isStarved(cpu) ? [nodeId] : [])))];
}

/** Mentions the nodes that are short of CPU in the findings about delays. It neither adds nor removes a finding. */
export function withCpuAdvice(findings: readonly Finding[], examination: Examination): Finding[] {
  const starved = starvedNodes(examination);
  return findings.map((found) => {
    const { cause, nodeId, remedy } = found;
    const ids = starved.filter(
      (id) => delaysBetweenNodes.includes(cause) || (ownDelays.includes(cause) && id === nodeId),
    );
    if (ids.length === 0) return found;
    const advice = `${numbered('Node', ids)} recently had to wait for a CPU, which can cause such delays.`;
    return { ...found, remedy: `${remedy} ${advice}` };
  });
}

/** Returns the readings in the order of the node IDs. A node's own reading follows those that its peers received. */
function cpusOf({ reports }: Examination): (readonly [number, CpuReport])[] {
  const ofPeers = reports.flatMap(({ voters, brokers }) => [...voters, ...brokers]);
  return [...ofPeers.map(({ id, disks }) => ({ nodeId: id, cpu: disks?.cpu })), ...reports]
    .flatMap(({ nodeId, cpu }) => (cpu === undefined ? [] : [[nodeId, cpu] as const]))
    .toSorted(([a], [b]) => a - b);
}
