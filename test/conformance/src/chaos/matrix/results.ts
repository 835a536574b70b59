/** The recorded results of the partial fault matrix, and their Markdown table. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot, type Runtime } from '@tidelog/harness';

export const defaultResultsFile: string = join(repositoryRoot, 'test/conformance/partial-fault-results.json');

const maxOutageMs = 20_000;

export const targets = ['broker', 'controller'] as const;

export interface Cell {
  readonly system: Runtime['name'];
  readonly fault: string;
  /** The active controller, or a broker that is not the active controller. */
  readonly target: (typeof targets)[number];
}

export interface DoctorFinding {
  readonly cause: string;
  readonly severity: string;
  readonly problem: string;
  readonly nodeId?: number | undefined;
}

export interface Measurement {
  /** The faulty node. */
  readonly nodeId: number;
  readonly faultMs: number;
  /** The total time during the fault in which the worst partition acknowledged no record from librdkafka. */
  readonly outageMs: number;
  /** True if that outage had not ended when the fault did. */
  readonly isUnresolved: boolean;
  /** The outage that `@tidelog/client` had with its default settings. Absent for Apache Kafka. */
  readonly clientOutageMs?: number;
  readonly acknowledged: number;
  /** The lost, duplicated and reordered records. */
  readonly anomalies: readonly string[];
  /** The errors that `tidelog doctor` reported at the end of the fault. Absent for Apache Kafka. */
  readonly doctor?: readonly DoctorFinding[] | undefined;
}

export interface CellResult extends Cell, Measurement {
  /** Tidelog's commit, or Apache Kafka's release. */
  readonly version: string;
  readonly date: string;
}

export function readResults(file: string): CellResult[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as CellResult[]) : [];
}

/** Adds a result to the file, or replaces the previous result of the same cell. */
export function recordResult(file: string, result: CellResult): void {
  const results = readResults(file);
  const index = results.findIndex((other) => isSameCell(other, result));
  results[index < 0 ? results.length : index] = result;
  writeFileSync(file, `${JSON.stringify(results, undefined, 2)}\n`);
}

/** Lists the broken promises. Apache Kafka promises only that it loses no record. */
export function violationsOf(result: Cell & Measurement): string[] {
  const { system, anomalies, outageMs, isUnresolved, clientOutageMs = 0, doctor = [], nodeId } = result;
  const violations = [...anomalies];
  if (system === 'kafka') return violations;
  if (outageMs > maxOutageMs || isUnresolved) violations.push(`librdkafka had an outage of ${formatOutage(result)}`);
  if (clientOutageMs > maxOutageMs) violations.push(`@tidelog/client had an outage of ${seconds(clientOutageMs)}`);
  if (!doctor.some((finding) => namesNode(finding, nodeId) && finding.severity === 'error')) {
    violations.push(`doctor reports no error for node ${nodeId}`);
  }
  return violations;
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function formatOutage({ outageMs, isUnresolved }: Measurement): string {
  return isUnresolved ? `over ${Math.floor(outageMs / 1000)} s` : seconds(outageMs);
}

/** Returns the causes of the findings that name the faulty node. */
export function formatDiagnosis(...measurements: Measurement[]): string {
  const findings = measurements.flatMap(({ doctor = [], nodeId }) => doctor.filter((one) => namesNode(one, nodeId)));
  const causes = new Set(findings.map(({ cause }) => `\`${cause}\``));
  return [...causes].join(', ') || 'nothing';
}

/** Returns one row per fault. A cell has the outage for each of the `targets`. */
export function formatTable(results: readonly CellResult[]): string {
  const clientOutage = ({ clientOutageMs: ms }: Measurement) => (ms === undefined ? undefined : seconds(ms));
  const rows = [...Map.groupBy(results, ({ fault }) => fault)].map(([fault, all]) => {
    const cell = (system: Cell['system'], format: typeof clientOutage = formatOutage): string =>
      targets
        .map((target) => all.find((result) => isSameCell(result, { system, fault, target })))
        .map((result) => (result && format(result)) ?? 'not measured')
        .join('; ');
    return [fault, cell('tidelog'), cell('kafka'), cell('tidelog', clientOutage), formatDiagnosis(...all)];
  });
  const header = ['Fault', 'Tidelog', 'Apache Kafka', 'Tidelog with its own client', '`doctor` reports'];
  return [header, header.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

/** A broken link has two ends, and its finding can belong to the other one. */
function namesNode(finding: DoctorFinding, nodeId: number): boolean {
  if (finding.nodeId === nodeId) return true;
  const isOfLink = ['network-partition', 'node-unresponsive'].includes(finding.cause);
  return isOfLink && new RegExp(`(node|controller) ${nodeId}\\b`).test(finding.problem);
}

function isSameCell(one: Cell, other: Cell): boolean {
  return one.system === other.system && one.fault === other.fault && one.target === other.target;
}
