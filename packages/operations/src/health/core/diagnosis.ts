/**
 * The health model. It turns observations into findings, each with its cause and the fix. `tidelog doctor` and the
 * console pass the reports of all brokers. `/readyz` and the metrics pass the report of one node.
 */
import type { BrokerView } from '../../views/cluster.ts';
import type { Finding } from '../../views/health.ts';
import { balancerFindings, withDrainAdvice } from './balancer-findings.ts';
import { causes, finding, type Cause } from './causes.ts';
import { clientFindings } from './client-findings.ts';
import { bootstrapFindings, unknownStateFindings } from './connection-findings.ts';
import { cpuFindings, withCpuAdvice } from './cpu-findings.ts';
import { diskFindings } from './disk-findings.ts';
import type { Examination } from './examination.ts';
import { hiddenSettingFindings } from './hidden-settings.ts';
import { hostFindings } from './host-findings.ts';
import { nodeFindings } from './node-findings.ts';
import type { NodeReport } from './node-report.ts';
import { partitionFindings } from './partition-findings.ts';
import { progressFindings } from './progress-findings.ts';
import { withProviderFindings } from './provider-findings.ts';
import { remoteFindings } from './remote-storage.ts';
import { retentionFindings } from './retention-findings.ts';
import { shareFindings } from './share-findings.ts';
import { voterFindings } from './voter-findings.ts';

const severities: readonly string[] = ['error', 'unknown', 'warning', 'info'];
const causeOrder = Object.keys(causes);

/** Returns the findings sorted by severity, with root causes first. The list is empty for a healthy cluster. */
export function diagnose(examination: Examination): Finding[] {
  const ofDisks = diskFindings(examination);
  const ofNodes = [
    ...ofDisks,
    ...withProviderFindings(examination.reports, nodeFindings(examination, ofDisks)),
    ...hostFindings(examination.reports),
  ];
  const findings = [
    ...bootstrapFindings(examination),
    ...unknownStateFindings(examination),
    ...ofNodes.map((found) => withDrainAdvice(found, examination)),
    ...cpuFindings(examination),
    ...voterFindings(examination, ofNodes),
    ...hiddenSettingFindings(examination.reports),
    ...progressFindings(examination, ofNodes),
    ...partitionFindings(examination, ofNodes),
    ...balancerFindings(examination),
    ...clientFindings(examination),
    ...remoteFindings(examination.reports),
    ...retentionFindings(examination.reports),
    ...shareFindings(examination.reports),
    ...findingsOfOtherVersions(examination.reports),
  ];
  return withCpuAdvice(findings, examination).toSorted(
    (a, b) =>
      severities.indexOf(a.severity) - severities.indexOf(b.severity) ||
      causeOrder.indexOf(a.cause) - causeOrder.indexOf(b.cause),
  );
}

/** Returns the nodes' own findings whose causes this version cannot diagnose, without duplicates. */
function findingsOfOtherVersions(reports: readonly NodeReport[]): Finding[] {
  const found = reports.flatMap(({ findings = [] }) => findings.filter(({ cause }) => !(cause in causes)));
  return [...new Map(found.map((one) => [one.problem, one])).values()];
}

/** Diagnoses the cluster as one node sees it. */
export function diagnoseNode(report: NodeReport): Finding[] {
  return diagnose({ bootstrap: [], brokers: [], reports: [report] });
}

const brokerStates: Readonly<Record<string, BrokerView['state']>> = {
  'node-down': 'down',
  'node-unresponsive': 'unresponsive',
  'network-partition': 'isolated',
  'advertised-listener': 'unreachable',
  'cannot-connect': 'unreachable',
  'broker-fenced': 'fenced',
  'broker-demoted': 'demoted',
  unknown: 'unknown',
} satisfies Partial<Record<Cause, BrokerView['state']>>;

/** Summarizes the findings about a broker in one word. */
export function brokerState(brokerId: number, findings: readonly Finding[]): BrokerView['state'] {
  const worst = findings.find(
    ({ nodeId, severity }) => nodeId === brokerId && (severity === 'error' || severity === 'unknown'),
  );
  return worst === undefined ? 'up' : (brokerStates[worst.cause] ?? 'degraded');
}

/** Keeps the first `max` findings of each cause, and replaces the others with one finding that counts them. */
export function abridged(findings: readonly Finding[], max: number): Finding[] {
  return [...Map.groupBy(findings, ({ cause, severity }) => `${severity} ${cause}`).values()].flatMap((same) => {
    const next = same[max];
    if (next === undefined || same.length === max + 1 || !(next.cause in causes)) return same;
    const cause = next.cause as Cause;
    const rest = finding(cause, `${causes[cause].summary} (${same.length - max} more cases).`);
    return [...same.slice(0, max), { ...rest, severity: next.severity }];
  });
}
