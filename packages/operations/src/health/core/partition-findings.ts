/** Diagnoses partitions, reassignments and replication settings, and relates them to the problems of the nodes. */
import { counted, offsetsTopic, shareStateTopic, transactionTopic } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { finding, type Cause } from './causes.ts';
import { hasQuorum, newestReport, type Examination } from './examination.ts';
import type { NodeReport, PartitionSet, ReassignmentReport } from './node-report.ts';
import { duration, joined, numbered, someOf } from './phrases.ts';
import { redundancyFindings } from './redundancy.ts';

/** The node problems that take replicas out of the ISR, each as a phrase that follows the broker's name. */
const replicaFailures: Readonly<Record<string, string>> = {
  'node-down': 'is down',
  'node-unresponsive': 'does not respond',
  'network-partition': 'is isolated from other nodes',
  'broker-fenced': 'is fenced',
  'disk-failed': 'cannot use a log directory',
  'disk-full': 'has a full disk',
  'disk-hung': 'has a hung disk',
  'disk-slow': 'has a slow disk',
  'descriptors-exhausted': 'has run out of file descriptors',
  'metadata-stale': 'has stale metadata',
  'replication-stalled': 'does not replicate',
  'corrupt-log': 'has a corrupt log',
} satisfies Partial<Record<Cause, string>>;

const uncleanElectionAdvice =
  'All their brokers are running, but no replica is known to have every record. Put back any files that were ' +
  'removed. Otherwise "tidelog topics leader-election --election-type unclean" continues without the missing records.';

/** `ofNodes` are the findings about nodes, which can explain missing replicas. */
export function partitionFindings(examination: Examination, ofNodes: readonly Finding[]): Finding[] {
  const newest = newestReport(examination);
  const partitions = newest?.metadata.partitions ?? examination.partitions;
  if (partitions === undefined) return [];
  const isRunning = (id: number): boolean =>
    examination.reports.some((one) => one.nodeId === id && one.brokerState === 'running' && hasQuorum(one));
  const report = (cause: Cause, { count, examples, brokers }: PartitionSet, state: string): Finding[] => {
    if (count === 0) return [];
    const reasons = failuresOf(brokers, ofNodes);
    const lagging = `: the replicas on ${numbered('broker', brokers)} are not in sync`;
    const why = reasons.length > 0 ? `, because ${joined(reasons)}` : lagging;
    const subject = `${count} of ${counted(partitions.all, 'partition')} ${count === 1 ? 'is' : 'are'}`;
    const throttles = reasons.length > 0 ? '' : throttleText(brokers, examination.reports);
    const found = finding(cause, `${subject} ${state}${why}. Affected: ${someOf(examples, count)}.${throttles}`);
    // An unclean election would discard the records of a replica that can still return.
    const isLost = cause === 'offline-partitions' && reasons.length === 0 && brokers.every(isRunning);
    return [isLost ? { ...found, remedy: uncleanElectionAdvice } : found];
  };
  // Without eligible leader replicas, each broker can have its own min.insync.replicas. The leader's applies.
  const { underMinIsr, underReplicated } = examination.reports
    .filter(({ metadata }) => metadata.offset === newest?.metadata.offset)
    .filter(({ nodeId, metadata }) => metadata.partitions.underMinIsrLeaders?.includes(nodeId) === true)
    .map(({ metadata }) => metadata.partitions)
    .reduce((largest, one) => (one.underMinIsr.count > largest.underMinIsr.count ? one : largest), partitions);
  return [
    ...report('offline-partitions', partitions.offline, 'offline'),
    ...report('under-min-isr', underMinIsr, 'below min.insync.replicas (writes with acks=all fail)'),
    ...report('under-replicated', underReplicated, 'under-replicated'),
    ...(newest === undefined ? [] : reassignmentFindings(newest, examination.reports, ofNodes)),
    ...(newest === undefined ? [] : [...settingFindings(newest, ofNodes), ...redundancyFindings(newest)]),
  ];
}

function failuresOf(brokers: readonly number[], ofNodes: readonly Finding[]): string[] {
  return brokers.flatMap((id) => {
    const found = ofNodes.find(({ nodeId, cause }) => nodeId === id && Object.hasOwn(replicaFailures, cause));
    return found === undefined ? [] : [`broker ${id} ${replicaFailures[found.cause]}`];
  });
}

function throttleText(brokers: readonly number[], reports: readonly NodeReport[]): string {
  const throttled = reports.find((one) => brokers.includes(one.nodeId) && one.replicationThrottle !== undefined);
  if (throttled === undefined) return '';
  const { nodeId, replicationThrottle } = throttled;
  return ` Replication on broker ${nodeId} is throttled to ${replicationThrottle} bytes per second.`;
}

function reassignmentFindings(
  newest: NodeReport,
  reports: readonly NodeReport[],
  ofNodes: readonly Finding[],
): Finding[] {
  const reasonOf = ({ partition, leaderId, adding }: ReassignmentReport): string | undefined => {
    if (leaderId < 0) return 'there is no leader to replicate from.';
    const failures = failuresOf(adding, ofNodes);
    if (failures.length > 0) return `target ${joined(failures)}.`;
    for (const { nodeId, stallMs, reassignments } of reports) {
      const stalledMs = reassignments.find((one) => one.partition === partition)?.stalledMs ?? 0;
      if (stalledMs < stallMs) continue;
      const throttle = throttleText([nodeId, leaderId], reports);
      return `broker ${nodeId} has replicated nothing for ${duration(stalledMs)}.${throttle}`;
    }
    return undefined;
  };
  const stuck = newest.reassignments.filter((one) => reasonOf(one) !== undefined);
  if (stuck[0] === undefined) return [];
  const names = someOf(stuck.map(({ partition }) => partition));
  return [finding('stuck-reassignment', `The reassignment of ${names} is stuck: ${reasonOf(stuck[0])}`)];
}

/**
 * The internal topics are created on first use. If the replication factor exceeds the broker count, creation fails and
 * clients wait indefinitely.
 */
const internalTopics = [
  { topic: offsetsTopic, key: 'offsets.topic.replication.factor', feature: 'Consumer groups' },
  { topic: transactionTopic, key: 'transaction.state.log.replication.factor', feature: 'Transactions' },
  { topic: shareStateTopic, key: 'share.coordinator.state.topic.replication.factor', feature: 'Share groups' },
] as const;

function settingFindings(report: NodeReport, ofNodes: readonly Finding[]): Finding[] {
  const { brokers, metadata, brokerState } = report;
  const { settings, addressProblems, brokerCount = brokers.length } = metadata;
  const findings = addressProblems
    .filter(({ nodeId }) => !ofNodes.some((one) => one.nodeId === nodeId && one.cause === 'advertised-listener'))
    .map(({ problem, ...more }) => finding('misconfiguration', problem, more));
  // Only brokers use these settings, and the broker count is meaningful only with current metadata.
  if (brokerState !== 'running' || !hasQuorum(report)) return findings;
  for (const { topic, key, feature } of internalTopics) {
    const factor = settings[key] ?? 0;
    if (Object.hasOwn(metadata.internalTopics, topic) || factor <= brokerCount) continue;
    const size = counted(brokerCount, 'broker');
    const problem = `${feature} cannot work: ${key} is ${factor}, but the cluster has ${size}.`;
    const remedy = `Start more brokers, or set ${key}=${brokerCount} on every broker and restart them.`;
    findings.push(finding('internal-topic', problem, { remedy }));
  }
  for (const { topic, actual, expected } of metadata.lowMinIsrs ?? []) {
    const problem = `${topic} has min.insync.replicas=${actual}, but the broker's settings require ${expected}.`;
    const remedy = `Run "tidelog configs alter ${topic} --add-config min.insync.replicas=${expected}".`;
    findings.push(finding('misconfiguration', problem, { remedy }));
  }
  const inSync = settings['min.insync.replicas'] ?? 1;
  const replicas = settings['default.replication.factor'] ?? 1;
  const { syncingTopicWithLowMinIsr: syncing } = metadata;
  if (syncing !== undefined) {
    const problem = `After a power cut, ${syncing} can stay offline until all nodes return: min.insync.replicas is 1.`;
    const entity = inSync > 1 ? syncing : '--entity-type brokers --entity-default';
    const remedy = `Run "tidelog configs alter ${entity} --add-config min.insync.replicas=2".`;
    findings.push(finding('misconfiguration', problem, { remedy }));
  }
  const isReported = syncing !== undefined || metadata.hiddenSettings?.some(({ key }) => key === 'min.insync.replicas');
  const isSet = metadata.isMinIsrAutomatic !== true;
  if (isSet && inSync === 1 && Math.min(replicas, brokers.length) >= 3 && isReported !== true) {
    // This is Kafka's default and can be deliberate, so it raises no alert.
    const problem = 'The default min.insync.replicas is 1, so a write with acks=all can succeed with one replica.';
    const command = 'tidelog configs alter --entity-type brokers --entity-default --add-config min.insync.replicas=2';
    findings.push({ ...finding('low-redundancy', problem, { remedy: `Run "${command}".` }), severity: 'info' });
  }
  if (isSet && inSync > replicas) {
    // Writes still succeed, because the effective minimum ISR size is capped at the replication factor.
    const why = `min.insync.replicas is ${inSync}, but default.replication.factor is ${replicas}`;
    const problem = `New topics will acknowledge writes with fewer replicas than configured: ${why}.`;
    const remedy = 'Set default.replication.factor to at least min.insync.replicas.';
    findings.push(finding('misconfiguration', problem, { remedy }));
  }
  return findings;
}
