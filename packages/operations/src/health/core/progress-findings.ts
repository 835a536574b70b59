/**
 * Diagnoses whether the partitions can commit. The absence of errors does not show that, so a cluster counts as healthy
 * only if every unfenced broker reports that its commits and replica fetches make progress. Followers fetch even
 * if a partition is idle, and the write tests (disk-findings.ts) cover idle disks.
 */
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import { isClusterWide, newestReport, type Examination } from './examination.ts';
import type { NodeReport, PartitionDelay } from './node-report.ts';
import { duration, joined, numbered, someOf } from './phrases.ts';

/** `ofNodes` are the findings about nodes. A node with an error needs no second finding for its missing evidence. */
export function progressFindings(examination: Examination, ofNodes: readonly Finding[]): Finding[] {
  const failed = new Set(ofNodes.filter(({ severity }) => severity === 'error').map(({ nodeId }) => nodeId));
  // A fenced broker leads nothing, even if its own outdated metadata says otherwise.
  const fenced = newestReport(examination)?.brokers.filter(({ isFenced }) => isFenced) ?? [];
  const leaders = examination.reports.filter(({ nodeId }) => !fenced.some(({ id }) => id === nodeId));
  return [
    ...demotionFindings(examination),
    ...leaders.flatMap(commitFindings),
    ...leaders.flatMap(inactiveLeaderFindings),
    ...examination.reports.flatMap((report) => (failed.has(report.nodeId) ? [] : fetchFindings(report, failed))),
    ...(isClusterWide(examination) ? missingReportFindings(examination, failed) : []),
  ];
}

function demotionFindings(examination: Examination): Finding[] {
  return (newestReport(examination)?.brokers ?? []).flatMap(({ id: nodeId, demotion, isFenced }) => {
    if (demotion === undefined || isFenced) return [];
    const problem = `Broker ${nodeId} is demoted because ${demotion}. It leads only where no other broker can.`;
    return [finding('broker-demoted', problem, { nodeId })];
  });
}

function commitFindings({ nodeId, progress, healingTimeoutMs }: NodeReport): Finding[] {
  const stalled = summarize(progress?.commits ?? [], healingTimeoutMs);
  if (stalled === undefined) return [];
  const { partitions, awaited, delayMs } = stalled;
  const age = `Records of ${partitions} on broker ${nodeId} have been uncommitted for ${duration(delayMs)}.`;
  const followers = awaited.filter((id) => id !== nodeId);
  const waits = [
    ...(awaited.includes(nodeId) ? ['its own disk'] : []),
    ...(followers.length === 0 ? [] : [numbered('broker', followers)]),
  ];
  const why = waits.length === 0 ? '' : ` The leader waits for ${joined(waits)}.`;
  return [finding('commit-stalled', `${age}${why}`, { nodeId: awaited.length === 1 ? awaited[0] : undefined })];
}

function inactiveLeaderFindings({ nodeId, progress, healingTimeoutMs }: NodeReport): Finding[] {
  const inactive = summarize(progress?.inactiveLeaders ?? [], healingTimeoutMs);
  if (inactive === undefined) return [];
  const { partitions, delayMs } = inactive;
  const problem = `Broker ${nodeId} is the leader of ${partitions}, but has rejected writes for ${duration(delayMs)}.`;
  const remedy = `Check the log of broker ${nodeId} for errors about its disks, the bucket or the controller.`;
  return [finding('commit-stalled', problem, { nodeId, remedy })];
}

/** Reports the replica fetches that are late, but not late enough for an error or not attributable to a link. */
function fetchFindings(report: NodeReport, failed: ReadonlySet<number | undefined>): Finding[] {
  const { nodeId, progress, healingTimeoutMs } = report;
  const late = progress?.responses.find((one) => one.delayMs >= healingTimeoutMs / 2 && !failed.has(one.leaderId));
  if (late !== undefined) {
    const why = `the replica fetches of broker ${nodeId} have had no response for ${duration(late.delayMs)}`;
    const problem = `It is unknown whether the partitions of broker ${late.leaderId} can commit: ${why}.`;
    return [finding('unknown', problem, { nodeId: late.leaderId })];
  }
  const unfetched = summarize(progress?.firstFetches ?? [], healingTimeoutMs);
  const awaited = unfetched?.awaited.filter((id) => !failed.has(id)) ?? [];
  if (unfetched === undefined || awaited.length === 0) return [];
  // The cause `unknown` is not redacted, so the text names no partition.
  const why = `${numbered('broker', awaited)} did not start to fetch some of them in ${duration(unfetched.delayMs)}`;
  const problem = `It is unknown whether all partitions of broker ${nodeId} can commit: ${why}.`;
  return [finding('unknown', problem, { nodeId: awaited[0] })];
}

function missingReportFindings(examination: Examination, failed: ReadonlySet<number | undefined>): Finding[] {
  const { bootstrap, brokers, reports } = examination;
  // The bootstrap server's list of brokers can be stale.
  const ids = new Set([...brokers, ...(newestReport(examination)?.brokers ?? [])].map(({ id }) => id));
  if (ids.size === 0 && bootstrap.some(({ probe }) => probe.kind === 'ok')) {
    return [finding('unknown', 'The state of the cluster is unknown, because it lists no brokers.')];
  }
  return [...ids].flatMap((nodeId) => {
    // `unknownStateFindings` reports the brokers that have given a reason.
    if (failed.has(nodeId) || brokers.some(({ id, noReport }) => id === nodeId && noReport !== undefined)) return [];
    const { progress, brokerState } = reports.find((one) => one.nodeId === nodeId) ?? {};
    if (progress !== undefined && brokerState === 'running') return [];
    const why = progress === undefined ? 'it has not reported its progress' : `its state is ${brokerState}`;
    const problem = `It is unknown whether the partitions on broker ${nodeId} can commit, because ${why}.`;
    return [finding('unknown', problem, { nodeId })];
  });
}

/** Combines the delays of at least `minMs`. Returns undefined if there are none. */
function summarize(delays: readonly PartitionDelay[], minMs: number) {
  const long = delays.filter(({ delayMs }) => delayMs >= minMs);
  if (long[0] === undefined) return undefined;
  return {
    delayMs: long[0].delayMs,
    partitions: someOf(long.map(({ partition }) => partition)),
    awaited: [...new Set(long.flatMap(({ awaited }) => awaited))].toSorted((a, b) => a - b),
  };
}
