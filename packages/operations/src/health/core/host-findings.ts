/** Diagnoses the resources of each node: logs, limits, certificates, the clock, and what it recently logged. */
import type { Finding } from '../../views/health.ts';
import { causes, finding, type Cause } from './causes.ts';
import type { LogEntry, NodeReport } from './node-report.ts';
import { acceptLossAdvice, duration, numbered, someOf } from './phrases.ts';

const repeatedCrashes = 3;
const repeatedRejections = 4;
const maxClockSkewMs = 10_000;

export function hostFindings(reports: readonly NodeReport[]): Finding[] {
  return [
    ...reports.flatMap((report) => [
      ...corruptionFindings(report),
      ...limitFindings(report),
      ...certificateFindings(report),
    ]),
    ...crashFindings(reports),
    ...clockFindings(reports),
    ...logFindings(reports),
  ];
}

function corruptionFindings({ nodeId, corruptReplicas }: NodeReport): Finding[] {
  const problem = `The log of ${someOf(corruptReplicas)} on broker ${nodeId} is corrupt or unreadable.`;
  const remedy = `${causes['corrupt-log'].advice} ${acceptLossAdvice(corruptReplicas)}`;
  return corruptReplicas.length > 0 ? [finding('corrupt-log', problem, { nodeId, remedy })] : [];
}

function limitFindings({ nodeId, limits = [] }: NodeReport): Finding[] {
  return limits.map(({ setting, unit, used, max }) => {
    const usage = `${Math.floor((100 * used) / max)}% of ${setting} (${used} of ${max} ${unit})`;
    return finding('limit-nearly-reached', `Node ${nodeId} uses ${usage}.`, { nodeId });
  });
}

function certificateFindings({ nodeId, certificates }: NodeReport): Finding[] {
  return certificates.map(({ listener, subject: name = '', expiresInMs }) => {
    const subject = `The certificate "${name}" of listener ${listener} on node ${nodeId}`;
    return expiresInMs > 0
      ? finding('certificate-expiring', `${subject} expires in ${duration(expiresInMs)}.`, { nodeId })
      : finding('certificate-expired', `${subject} expired ${duration(expiresInMs)} ago.`, { nodeId });
  });
}

/** Uses the longest history, because a restarted node knows only the crashes since its last snapshot. */
function crashFindings(reports: readonly NodeReport[]): Finding[] {
  const [ids = []] = reports.map(({ crashedBrokers = [] }) => crashedBrokers).toSorted((a, b) => b.length - a.length);
  return [...Map.groupBy(ids, (id) => id)].flatMap(([nodeId, { length }]) => {
    const problem = `Broker ${nodeId} keeps crashing: it had ${length} unclean shutdowns in the last hour.`;
    return length < repeatedCrashes ? [] : finding('broker-crashing', problem, { nodeId });
  });
}

/** Compares each clock with the median, using the report that has read the most clocks. */
function clockFindings(reports: readonly NodeReport[]): Finding[] {
  const readings = reports.map(({ nodeId, brokers }) => [
    { id: nodeId, leadMs: 0 },
    ...brokers.flatMap(({ id, clockLeadMs }) => (clockLeadMs === undefined ? [] : [{ id, leadMs: clockLeadMs }])),
  ]);
  const clocks = (readings.toSorted((a, b) => b.length - a.length)[0] ?? []).toSorted((a, b) => a.leadMs - b.leadMs);
  const median = clocks[(clocks.length - 1) >> 1];
  return clocks.flatMap(({ id: nodeId, leadMs }) => {
    const skewMs = leadMs - (median?.leadMs ?? 0);
    if (Math.abs(skewMs) <= maxClockSkewMs) return [];
    const skew = `${duration(skewMs)} ${skewMs > 0 ? 'ahead of' : 'behind'}`;
    return [
      finding('clock-skew', `The clock of broker ${nodeId} is ${skew} that of broker ${median?.id}.`, { nodeId }),
    ];
  });
}

const rejectionPattern = /^\w+ was rejected with [A-Z_]+$/;

/** Returns true for the log message about a client's request that a retry cannot fix. */
export const isRejection = (message: string): boolean => rejectionPattern.test(message);

/** The log messages that have their own cause. `undefined` marks those whose condition the model observes directly. */
const loggedCauses: readonly (readonly [RegExp, Cause | undefined])[] = [
  [rejectionPattern, 'requests-rejected'],
  [/^access denied/, 'access-denied'],
  [/^(SASL authentication|TLS handshake) failed/, 'authentication-failed'],
  [/^rejected a request because .* would exceed|^connection rejected/, 'limit-reached'],
  [/^a limit is nearly reached|^a dynamic default overrides/, undefined],
  [/^the metadata quorum has no|^the certificate "|^the disk is (nearly full|not completing)/, undefined],
  [/^cannot write Raft state|^failed to append to the metadata log|^out of file descriptors/, undefined],
  [/log director(y|ies are) offline|^cannot (back up|check who owns) .*; retrying$/, undefined],
];

/** Returns one finding per message, however many nodes logged it. */
function logFindings(reports: readonly NodeReport[]): Finding[] {
  const entries = reports.flatMap(({ nodeId, recentLog }) => recentLog.map((entry) => ({ nodeId, ...entry })));
  const briefMs = Math.min(...reports.map(({ stallMs }) => stallMs)) / 6;
  const same = Map.groupBy(
    entries.toSorted((a, b) => a.agoMs - b.agoMs),
    (entry) => logEntryKey(entry),
  );
  const latest = [...same.values()].flatMap((all) => all.slice(0, 1).map((entry) => ({ ...entry, all })));
  const denials = latest.map((entry) => denialOf(entry, latest));
  return latest.flatMap((entry, index) => {
    if (denials.includes(entry)) return [];
    const { all, message, fields } = entry;
    const ids = all.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b);
    const found = logFinding(denials[index] ?? entry, numbered('node', ids));
    if (!isRejection(message)) return found;
    // A brief rejection is only a note, as when a deploy fences the previous instance or an operator mistypes a name.
    // The console has shown each of its rejections to the operator who caused it.
    const isBrief =
      fields['clientId'] === 'tidelog-console' ||
      all.every(({ repeatedMs = 0, count = 1 }) => repeatedMs < briefMs || count < repeatedRejections);
    const effect = denials[index] === undefined ? '' : ` ${message} (clientId=${fields['clientId'] ?? ''}).`;
    return found.map((one): Finding => ({
      ...one,
      problem: one.problem + effect,
      severity: isBrief ? 'info' : 'warning',
    }));
  });
}

/** Returns the ACL denial or failed authentication that explains a rejection. The two make one finding. */
function denialOf({ message, fields, agoMs }: LogEntry, entries: readonly LogEntry[]): LogEntry | undefined {
  const matching = entries.filter(({ message: text, fields: { principal, host, remoteAddress, resource = '' } }) => {
    if ((host ?? remoteAddress) !== fields['remoteAddress']) return false;
    if (text.startsWith('SASL authentication failed')) return message.endsWith('with SASL_AUTHENTICATION_FAILED');
    const [type, name = ''] = resource.split(':');
    if (text !== 'access denied' || !message.endsWith(`with ${type}_AUTHORIZATION_FAILED`)) return false;
    return principal === fields['principal'] && (type === 'CLUSTER' || fields['resource']?.includes(name) === true);
  });
  return matching.toSorted((a, b) => Math.abs(a.agoMs - agoMs) - Math.abs(b.agoMs - agoMs))[0];
}

/** Entries with the same key are repetitions of one problem. */
export function logEntryKey({ message, fields }: Pick<LogEntry, 'message' | 'fields'>): string {
  const names = isRejection(message) ? ['remoteAddress', 'clientId'] : ['user', 'operation', 'resource'];
  return [message, fields['principal'], ...names.map((name) => fields[name])].join('\n');
}

function logFinding({ level, message, fields, agoMs }: LogEntry, nodes: string): Finding[] {
  const known = loggedCauses.find(([pattern]) => pattern.test(message));
  const generalCause = level === 'error' ? 'logged-error' : 'logged-warning';
  const cause = known === undefined ? generalCause : known[1];
  if (cause === undefined) return [];
  const when = `on ${nodes}, ${duration(agoMs)} ago`;
  if (cause === 'access-denied') {
    const { principal, host, operation, resource, rule } = fields;
    return [finding(cause, `${principal} at ${host} was denied ${operation} on ${resource} ${when} (rule: ${rule}).`)];
  }
  const context = Object.entries(fields).map(([name, value]) => `${name}=${value}`);
  return [finding(cause, `Logged ${when}: ${message}${context.length === 0 ? '' : ` (${context.join(', ')})`}.`)];
}
