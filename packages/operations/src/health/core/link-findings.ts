/**
 * Diagnoses the links between running nodes. A failed link has two ends, so one failure does not show which node is
 * faulty. A node is named as the cause if its links with several other nodes fail, in either direction.
 *
 * A timeout has two explanations too: the network, or an overloaded node. For example, a probe waits behind the
 * handshakes of clients that connect together. The network is named only if the timeouts last and neither node is short
 * of CPU. That is unknown for a node that responds on none of its listeners. A lack of CPU also explains a connection
 * that breaks, because a listener drops slow handshakes, and one closed port, because a stop then takes seconds.
 */
import { addressText } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import { starvedNodes } from './cpu-findings.ts';
import type { Examination } from './examination.ts';
import type { Peer } from './node-report.ts';
import { duration, joined, numbered } from './phrases.ts';
import { behavior } from './probe.ts';
import { isProviderBlockingLinks } from './provider-findings.ts';

export interface FailedLink {
  readonly from: number;
  readonly to: number;
  readonly cause: 'network-partition' | 'replication-stalled';
  readonly detail: string;
  readonly isTimeout: boolean;
  /** True for a failed probe that an overload of either node can explain. */
  readonly mayBeOverload?: boolean;
}

/** Returns the failed probes, followed by the replica fetches that get no response although the probes do. */
export function failedLinks(examination: Examination): FailedLink[] {
  const { reports } = examination;
  const starved = starvedNodes(examination);
  const mayLackCpu = (id: number): boolean => starved.includes(id) || !hasResponded(id, examination);
  // `withProviderFindings` replaces the findings about the network.
  const isExplained = isProviderBlockingLinks(reports);
  const probes = reports.flatMap(({ nodeId: from, brokers, voters, healingTimeoutMs }) =>
    [...brokers, ...voters].flatMap(({ id: to, address, probe, timedOutMs = Infinity }): FailedLink[] => {
      if (probe === undefined || probe.kind === 'ok') return [];
      const detail = `${addressText(address)} ${behavior(probe)}`;
      const isTimeout = probe.kind === 'timeout';
      const isSlow = isTimeout && (timedOutMs < healingTimeoutMs || [from, to].some(mayLackCpu));
      const isDropped = probe.kind === 'failed' && [from, to].some((id) => starved.includes(id));
      const mayBeStopping = probe.kind === 'connectionRefused' && starved.includes(to);
      const mayBeOverload = !isExplained && (isSlow || isDropped || mayBeStopping);
      return [{ from, to, cause: 'network-partition', detail, isTimeout, mayBeOverload }];
    }),
  );
  const fetches = reports.flatMap(({ nodeId: from, progress, healingTimeoutMs }) =>
    (progress?.responses ?? []).flatMap(({ leaderId: to, delayMs }): FailedLink[] => {
      if (delayMs < healingTimeoutMs || probes.some((one) => one.from === from && one.to === to)) return [];
      const detail = `replica fetches have had no response for ${duration(delayMs)}`;
      return [{ from, to, cause: 'replication-stalled', detail, isTimeout: true }];
    }),
  );
  return [...probes, ...fetches];
}

/** Returns true if the node has sent its report, or has responded to a probe of another node. */
function hasResponded(id: number, { reports }: Examination): boolean {
  const isResponse = (peer: Peer): boolean => peer.id === id && peer.probe?.kind === 'ok';
  return reports.some(({ nodeId, brokers, voters }) => nodeId === id || [...brokers, ...voters].some(isResponse));
}

/** Returns the nodes at the other end of a node's failed links. */
export function peersOf(id: number, links: readonly FailedLink[]): number[] {
  return [
    ...new Set(
      links.flatMap(({ from, to }) => {
        if (from === id) return [to];
        return to === id ? [from] : [];
      }),
    ),
  ];
}

export function linkFindings(links: readonly FailedLink[]): Finding[] {
  const targets = [...new Set(links.map(({ to }) => to))].toSorted((a, b) => a - b);
  const ends = [...new Set([...targets, ...links.map(({ from }) => from)])];
  const [worst] = ends.toSorted((a, b) => peersOf(b, links).length - peersOf(a, links).length);
  if (worst === undefined || peersOf(worst, links).length < 2) {
    return targets.flatMap((id) =>
      linkFinding(
        id,
        links.filter(({ to }) => to === id),
      ),
    );
  }
  const isOwn = ({ from, to }: FailedLink): boolean => from === worst || to === worst;
  return [...linkFinding(worst, links.filter(isOwn)), ...linkFindings(links.filter((one) => !isOwn(one)))];
}

function linkFinding(nodeId: number, links: readonly FailedLink[]): Finding[] {
  const first = links.find(({ mayBeOverload }) => mayBeOverload !== true) ?? links[0];
  if (first === undefined) return [];
  const verb = first.cause === 'network-partition' ? 'reach' : 'fetch from';
  const [sources, targets] = [links.map(({ from }) => from), links.map(({ to }) => to)].map((ids) => {
    const others = [...new Set(ids)].filter((id) => id !== nodeId);
    return others.length === 0 ? undefined : numbered('node', others);
  });
  const failures = [
    ...(sources === undefined ? [] : [`${sources} cannot ${verb} it`]),
    ...(targets === undefined ? [] : [`it cannot ${verb} ${targets}`]),
  ];
  return [findingFor(nodeId, `Node ${nodeId} is running, but ${joined(failures)}: ${first.detail}.`, links)];
}

/** Returns the finding for a problem of a node, with the cause that its failed links prove. */
export function findingFor(nodeId: number, problem: string, links: readonly FailedLink[]): Finding {
  const proof = links.find(({ mayBeOverload }) => mayBeOverload !== true);
  if (proof !== undefined) return finding(proof.cause, problem, { nodeId });
  const remedy = 'If this persists, check the load of these nodes, and the network and firewalls between them.';
  return finding('node-unresponsive', problem, { nodeId, remedy });
}
