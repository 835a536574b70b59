/** Diagnoses the disks of each node from its pending appends, its write tests and the state of its metadata log. */
import { bytesText, shellWord } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { causes, finding } from './causes.ts';
import { isAtLimit } from './cpu-findings.ts';
import { hasQuorum, isClusterWide, newestReport, type Examination } from './examination.ts';
import type { DirectoryReport, DiskReport, NodeReport } from './node-report.ts';
import { duration, joined } from './phrases.ts';

/** A write test that has been pending for this long is no evidence of a working disk. */
const maxPendingTestMs = 1000;
/** A shorter stall of the metadata disk does not take a node out of the quorum. */
const minStallMs = 2000;
/** The threshold of the alert TidelogDiskSpaceLow. */
const lowSpaceRatio = 0.1;

interface NodeDisks extends DiskReport, Pick<NodeReport, 'nodeId' | 'stallMs' | 'healingTimeoutMs'> {
  /** True if the node is demoted or out of the quorum, so that a smaller delay is already the likely cause. */
  readonly isImpaired: boolean;
}

export function diskFindings(examination: Examination): Finding[] {
  return disksOf(examination).flatMap((node) => {
    const { directories, metadataDisk } = node;
    const ofMetadata = metadataDiskFinding(node);
    const found = directories.map((one) => ({ path: one.path, found: directoryFinding(one, node) }));
    const isReported = found.some((one) => one.path === metadataDisk?.path && one.found?.severity === 'error');
    const ofStrays = directories.map((one) => strayFinding(one, node.nodeId));
    const all = [...found.map((one) => one.found), isReported ? undefined : ofMetadata, ...ofStrays];
    // The lack of file descriptors affects all directories in the same way.
    return [...new Map(all.flatMap((one) => (one === undefined ? [] : [[one.problem, one]]))).values()];
  });
}

/** Uses a node's own report or, for a controller or a broker that the observer cannot query, that of another node. */
function disksOf(examination: Examination): NodeDisks[] {
  const registered = newestReport(examination)?.brokers ?? [];
  const isDemoted = (nodeId: number): boolean => registered.some((one) => one.id === nodeId && one.demotion);
  const nodes = new Map<number, NodeDisks>();
  for (const { voters, brokers, stallMs, healingTimeoutMs } of isClusterWide(examination) ? examination.reports : []) {
    for (const { id: nodeId, disks } of [...voters, ...brokers]) {
      if (disks) nodes.set(nodeId, { ...disks, nodeId, stallMs, healingTimeoutMs, isImpaired: isDemoted(nodeId) });
    }
  }
  for (const report of examination.reports) {
    nodes.set(report.nodeId, { ...report, isImpaired: isDemoted(report.nodeId) || !hasQuorum(report) });
  }
  return [...nodes.values()].toSorted((a, b) => a.nodeId - b.nodeId);
}

function directoryFinding(directory: DirectoryReport, node: NodeDisks): Finding | undefined {
  const { path, error, isFull, usableBytes, totalBytes = 0, pendingWriteMs, pendingReadMs = 0, writeTest } = directory;
  const { nodeId, stallMs } = node;
  const subject = `The disk of node ${nodeId} (${path})`;
  if (error !== undefined) {
    const remedy = `${adviceFor(error)} After the repair, restart the node.`;
    return finding('disk-failed', `Log directory ${path} of node ${nodeId} is offline: ${error}.`, { nodeId, remedy });
  }
  const { latencyMs = 0, pendingMs = 0 } = writeTest ?? {};
  const testMs = pendingMs >= maxPendingTestMs ? pendingMs : 0;
  const waitMs = Math.max(pendingWriteMs, testMs, pendingReadMs);
  const operation = pendingReadMs > Math.max(pendingWriteMs, testMs, latencyMs) ? 'read' : 'write';
  if (waitMs >= stallMs / 3) {
    return finding('disk-hung', `${subject} has not completed a ${operation} for ${duration(waitMs)}.`, { nodeId });
  }
  if (isFull) return spaceFinding(subject, directory, nodeId);
  if (writeTest?.error !== undefined) return writeErrorFinding(subject, writeTest.error, nodeId);
  const slowestMs = Math.max(waitMs, latencyMs);
  // A single late test is inconclusive. If the previous one was late too, checking again would add nothing.
  const isLateAgain = testMs > 0 && latencyMs >= maxPendingTestMs && !isAtLimit(node.cpu?.recent);
  if (isLateAgain || slowestMs >= slowDiskMs(node)) {
    return finding('disk-slow', `${subject} needs at least ${duration(slowestMs)} to complete a ${operation}.`, {
      nodeId,
    });
  }
  const isLow = usableBytes >= 0 && usableBytes < lowSpaceRatio * totalBytes;
  if (testMs === 0) return isLow ? spaceFinding(subject, directory, nodeId) : undefined;
  const problem = `${subject} may be slow or hung: a test write has been pending for ${duration(testMs)}.`;
  return finding('unknown', problem, { nodeId, remedy: 'Check again in a few seconds, and check the device.' });
}

/** A write takes several event loop iterations, so a node at its CPU limit sees seconds of delay on a healthy disk. */
function slowDiskMs({ healingTimeoutMs, isImpaired, cpu }: NodeDisks): number {
  if (isAtLimit(cpu?.recent)) return healingTimeoutMs;
  return healingTimeoutMs / (isImpaired ? 4 : 2);
}

function spaceFinding(subject: string, directory: DirectoryReport, nodeId: number): Finding {
  const { isFull, usableBytes, totalBytes = 0, usage } = directory;
  const cause = isFull ? 'disk-full' : 'disk-space-low';
  const state = isFull ? 'is nearly full, so the broker rejects writes (log.min.free.space)' : 'is low on space';
  const problem = `${subject} ${state}: ${bytesText(usableBytes)} of ${bytesText(totalBytes)} are free.`;
  if (usage === undefined) return finding(cause, problem, { nodeId });
  const otherBytes = totalBytes - usableBytes - usage.bytes;
  const largest = joined(usage.largestTopics.map(({ topic, bytes }) => `${topic} (${bytesText(bytes)})`));
  const users = `Topics use ${bytesText(usage.bytes)}. Largest: ${largest}.`;
  const option =
    usage.bytes > otherBytes
      ? "Lowering a topic's retention.bytes or retention.ms deletes records from every replica. It frees only whole " +
        'segments, so a small partition is freed entirely or not at all ' +
        '(docs/operate/troubleshooting-storage.md#disk-full).'
      : 'Most of the space is not used by topics, so check the other files first.';
  return finding(cause, `${problem} ${users}`, { nodeId, remedy: `${causes[cause].advice} ${option}` });
}

function strayFinding({ path, strays }: DirectoryReport, nodeId: number): Finding | undefined {
  if (strays === undefined || strays.count === 0) return undefined;
  const { count, bytes, largest } = strays;
  const unlisted = count - largest.length;
  const names = largest.map((one) => `${one.path} (${bytesText(one.bytes)})`);
  if (unlisted > 0) names.push(`${unlisted} more, which "tidelog storage strays" lists`);
  const targets = unlisted > 0 ? [`${shellWord(path)}/*-stray`] : largest.map((one) => shellWord(one.path));
  const problem = `Node ${nodeId} keeps ${bytesText(bytes)} in stray directories: ${joined(names)}.`;
  const remedy =
    'They may have the only copy of some records (docs/operate/disaster-recovery.md#adopting-stray-directories). ' +
    `To remove them, run this on node ${nodeId}: rm -r ${targets.join(' ')}`;
  return finding('stray-logs', problem, { nodeId, remedy });
}

/** `error` contains a `DiskErrorCode`, in which EACCES also stands for EPERM and EROFS. */
function adviceFor(error: string): string {
  return error.includes('EACCES')
    ? "Give the node's user access to the files: check their owner and mode, and that the mount is not read-only."
    : causes['disk-failed'].advice;
}

function writeErrorFinding(
  subject: string,
  { code, message }: { readonly code: string; readonly message: string },
  nodeId: number,
): Finding {
  if (code === 'EMFILE') {
    const problem = `Node ${nodeId} has run out of file descriptors, so it cannot open files or accept connections.`;
    return finding('descriptors-exhausted', problem, { nodeId });
  }
  if (code === 'ENOSPC') {
    const problem = `${subject} has free space but cannot create a file. It is out of inodes or over its quota.`;
    return finding('disk-full', problem, { nodeId, remedy: 'Check "df -i" and the quota.' });
  }
  return finding('disk-failed', `${subject} rejects writes: ${message}.`, { nodeId, remedy: adviceFor(code) });
}

function metadataDiskFinding({ nodeId, stallMs, isImpaired, metadataDisk: fault }: NodeDisks): Finding | undefined {
  if (fault === undefined) return undefined;
  const subject = `The metadata disk of node ${nodeId} (${fault.path})`;
  if (fault.kind === 'stalled') {
    if (fault.stalledMs < Math.min(stallMs / 3, isImpaired ? minStallMs : Infinity)) return undefined;
    const problem = `${subject} has not completed an operation for ${duration(fault.stalledMs)}.`;
    return finding('disk-hung', problem, { nodeId });
  }
  const problem = `${subject} rejects writes, so the node cannot replicate metadata: ${fault.detail}.`;
  const remedy = `On node ${nodeId}, ${fault.remedy}.`;
  return finding(fault.kind === 'full' ? 'disk-full' : 'disk-failed', problem, { nodeId, remedy });
}
