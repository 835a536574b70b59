/** Diagnoses the disks of each node from its pending appends, its write tests and the state of its metadata log. */
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import { hasQuorum, isClusterWide, newestReport, type Examination } from './examination.ts';
import type { DirectoryReport, DiskReport, NodeReport } from './node-report.ts';
import { duration } from './phrases.ts';

/** A write test that has been pending for this long is no evidence of a working disk. */
const maxPendingTestMs = 1000;
/** A shorter stall of the metadata disk does not take a node out of the quorum. */
const minStallMs = 2000;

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
    const all = [...found.map((one) => one.found), isReported ? undefined : ofMetadata];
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
  const { path, error, isFull, usableBytes, pendingWriteMs, pendingReadMs = 0, writeTest } = directory;
  const { nodeId, stallMs, healingTimeoutMs, isImpaired } = node;
  const subject = `The disk of node ${nodeId} (${path})`;
  if (error !== undefined) return finding('disk-failed', `${subject} has failed: ${error}.`, { nodeId });
  const { latencyMs = 0, pendingMs = 0 } = writeTest ?? {};
  const testMs = pendingMs >= maxPendingTestMs ? pendingMs : 0;
  const waitMs = Math.max(pendingWriteMs, testMs, pendingReadMs);
  const operation = pendingReadMs > Math.max(pendingWriteMs, testMs, latencyMs) ? 'read' : 'write';
  if (waitMs >= stallMs / 3) {
    return finding('disk-hung', `${subject} has not completed a ${operation} for ${duration(waitMs)}.`, { nodeId });
  }
  if (isFull) {
    const free = `${Math.floor(usableBytes / 2 ** 20)} MiB free, see log.min.free.space`;
    const problem = `${subject} is nearly full (${free}), so the broker rejects produce requests.`;
    return finding('disk-full', problem, { nodeId });
  }
  if (writeTest?.error !== undefined) return writeErrorFinding(subject, writeTest.error, nodeId);
  const slowestMs = Math.max(waitMs, latencyMs);
  if (slowestMs >= healingTimeoutMs / (isImpaired ? 4 : 2)) {
    return finding('disk-slow', `${subject} needs at least ${duration(slowestMs)} to complete a ${operation}.`, {
      nodeId,
    });
  }
  if (testMs === 0) return undefined;
  const problem = `${subject} may be slow or hung: a test write has been pending for ${duration(testMs)}.`;
  return finding('unknown', problem, { nodeId, remedy: 'Check again in a few seconds, and check the device.' });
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
    return finding('disk-full', problem, { nodeId, remedy: 'Check "df -i" and the quota, and delete files.' });
  }
  const remedy = 'Check the kernel log, the permissions of the directory, and whether the file system is read-only.';
  return finding('disk-failed', `${subject} rejects writes: ${message}.`, { nodeId, remedy });
}

function metadataDiskFinding({ nodeId, stallMs, isImpaired, metadataDisk: fault }: NodeDisks): Finding | undefined {
  if (fault === undefined) return undefined;
  const subject = `The metadata disk of node ${nodeId} (${fault.path})`;
  if (fault.kind === 'stalled') {
    if (fault.stalledMs < Math.min(stallMs / 3, isImpaired ? minStallMs : Infinity)) return undefined;
    const problem = `${subject} has not completed an operation for ${duration(fault.stalledMs)}.`;
    return finding('disk-hung', problem, { nodeId, remedy: 'Check the device or network volume.' });
  }
  const problem = `${subject} rejects writes, so the node cannot replicate metadata: ${fault.detail}.`;
  const remedy = `On node ${nodeId}, ${fault.remedy}.`;
  return finding(fault.kind === 'full' ? 'disk-full' : 'disk-failed', problem, { nodeId, remedy });
}
