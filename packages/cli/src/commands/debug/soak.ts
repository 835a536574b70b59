/** `tidelog debug soak`: checks the promises of any Kafka cluster from outside, for as long as the user wants. */
import { randomBytes } from 'node:crypto';
import { counted, type Millis } from '@tidelog/base';
import type { Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import { violationKinds, type AuditCounts } from '../../soak/core/read-audit.ts';
import { partitionsPerTopic, Soak, topicsOf, type SoakEvent, type SoakTotals } from '../../soak/soak.ts';
import { collect, keyValues, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printError } from '../../support/escaped-console.ts';
import { StatusLine } from '../../support/status-line.ts';
import { onStopSignal } from '../../support/stop-signal.ts';
import { milliseconds } from '../../support/units.ts';

interface SoakFlags extends CommonFlags {
  readonly duration?: string;
  readonly config: readonly string[];
}

type Verdict = 'passed' | 'failed' | 'incomplete';

interface TopicSettings {
  readonly replicationFactor: number;
  readonly minInsyncReplicas: number;
  readonly retentionBytes: number;
}

type Report =
  | SoakEvent
  | ({ readonly event: 'started'; readonly topics: readonly string[]; readonly group: string } & TopicSettings)
  | ({ readonly event: 'progress' } & SoakTotals)
  | ({ readonly event: 'finished'; readonly verdict: Verdict } & SoakTotals);

const mebibyte = 1024 * 1024;
/** With three replicas, the twelve partitions take about 750 MiB at most. */
const defaultConfig = { 'retention.bytes': `${16 * mebibyte}`, 'segment.bytes': `${4 * mebibyte}` };
/** The checks rely on retention by size being the only way in which records disappear. */
const fixedConfig = { 'cleanup.policy': 'delete', 'retention.ms': '-1' };
const exitCodes: Readonly<Record<Verdict, number>> = { passed: 0, failed: 1, incomplete: 2 };
const finalChecksTimeoutMs: Millis = 600_000;
const tickMs: Millis = 1000;
const ticksPerProgressReport = 60;
/** One fault can cause a violation for each record. The totals still count all of them. */
const maxPrintedViolations = 100;

const help = `
Creates two topics, writes up to 500 numbered records per second with and without transactions, and reads them through
a consumer group. At the end, it reads the topics again. It injects no faults, and works with Apache Kafka too.

Exits with 1 after a violation, and with 2 if the checks could not be completed. It then keeps its topics.

Examples:
  tidelog debug soak                                         run until Ctrl-C
  tidelog debug soak --duration 7d --json > soak.jsonl       print one JSON object per line
  tidelog debug soak --config flush.before.ack=true          use a topic setting`;

export function addSoak(debug: Command): void {
  withCommonOptions(debug.command('soak').description('check that a cluster loses, repeats and reorders no record'))
    .option('--duration <ms>', 'how long to write, such as 2h (default: until Ctrl-C)', milliseconds)
    .option('--config <key=value>', 'setting of the topics (repeatable)', collect, [])
    .addHelpText('after', help)
    .action((flags: SoakFlags) => withClient(flags, (kafka) => runSoak(kafka, flags)));
}

async function runSoak(kafka: Kafka, flags: SoakFlags): Promise<void> {
  const name = `tidelog-soak-${randomBytes(4).toString('hex')}`;
  const settings = await createTopics(kafka, name, flags);
  const status = new StatusLine();
  const print = printerOf(flags, status);
  const soak = new Soak(kafka, { name, retentionBytes: settings.retentionBytes, onEvent: print });
  print({ event: 'started', topics: soak.topics, group: name, ...settings });

  const stop = new AbortController();
  const abandon = new AbortController();
  const startedAt = performance.now();
  let stopsAt = startedAt + Number(flags.duration ?? Infinity);
  using _signal = onStopSignal(() => (stopsAt = Math.min(stopsAt, performance.now())));
  let ticks = 0;
  // One timer serves all deadlines, because setTimeout cannot wait for more than 24 days.
  using _timer = setInterval(() => {
    const now = performance.now();
    if (now >= stopsAt) stop.abort();
    if (now >= stopsAt + finalChecksTimeoutMs) abandon.abort();
    status.show(stop.signal.aborted ? 'Completing the checks. Press Ctrl-C to quit at once.' : statusOf(soak));
    if (++ticks % ticksPerProgressReport === 0) print({ event: 'progress', ...soak.totals });
  }, tickMs);
  const isComplete = await soak.run({ stop: stop.signal, abandon: abandon.signal });

  status.clear();
  const verdict = verdictOf(soak.totals, isComplete);
  print({ event: 'finished', verdict, ...soak.totals });
  process.exitCode = exitCodes[verdict];
  if (verdict !== 'passed') return;
  try {
    await kafka.admin.deleteConsumerGroups([name]);
    await kafka.admin.deleteTopics(soak.topics);
  } catch (error) {
    // The exit code states the verdict, which this does not change.
    printError(error, 'tidelog: cannot clean up: ');
  }
}

/** Uses the replication that the fault model assumes, if the cluster is large enough. */
async function createTopics(kafka: Kafka, name: string, flags: SoakFlags): Promise<TopicSettings> {
  const given = Object.fromEntries(keyValues(flags.config, '--config').map((one) => [one.name, one.value]));
  const fixed = Object.keys(given).find((key) => key in fixedConfig);
  if (fixed !== undefined) throw new Error(`--config cannot set ${fixed}, because the checks depend on it`);
  const { brokers } = await kafka.admin.describeCluster();
  const replicationFactor = Math.min(3, brokers.length);
  const minInsyncReplicas = replicationFactor === 3 ? '2' : '1';
  const config = { 'min.insync.replicas': minInsyncReplicas, ...defaultConfig, ...given, ...fixedConfig };
  const settings = { partitions: partitionsPerTopic, replicationFactor, config };
  await kafka.admin.createTopics(Object.fromEntries(topicsOf(name).map((topic) => [topic, settings])));
  return {
    replicationFactor,
    minInsyncReplicas: Number(config['min.insync.replicas']),
    retentionBytes: Number(config['retention.bytes']),
  };
}

function verdictOf({ checks }: SoakTotals, isComplete: boolean): Verdict {
  if (violationsIn(checks.group) + violationsIn(checks.reread) > 0) return 'failed';
  return isComplete ? 'passed' : 'incomplete';
}

function violationsIn(counts: AuditCounts): number {
  return violationKinds.reduce((sum, kind) => sum + counts[kind], 0);
}

function printerOf({ json }: SoakFlags, status: StatusLine): (report: Report) => void {
  let violations = 0;
  return (report) => {
    if (report.event === 'violation' && ++violations > maxPrintedViolations) return;
    const time = new Date().toISOString();
    status.clear();
    if (json === true) console.log(JSON.stringify({ time, ...report }));
    else for (const line of linesOf(report, time)) console.log(line);
  };
}

function linesOf(report: Report, time: string): string[] {
  switch (report.event) {
    case 'started':
      return [
        `Writing to ${report.topics.join(' and ')}. Press Ctrl-C to finish.`,
        `Replication factor: ${report.replicationFactor}, min.insync.replicas: ${report.minInsyncReplicas}`,
      ];
    case 'pause':
      return [`${report.start.toISOString()} ${report.activity} paused for ${secondsText(report.durationMs)}`];
    case 'violation':
      return [
        `${time} VIOLATION (${report.kind}) in ${report.partition}, ${checkNames[report.check]}: ${report.detail}`,
      ];
    case 'error':
      return [`${time} ${report.activity} failed, and will be retried: ${report.message}`];
    case 'progress':
      return [`${time} ${progressOf(report)}`];
    default:
      return [...summaryOf(report), verdictTexts[report.verdict]];
  }
}

const checkNames = { group: 'consumer group', reread: 'final reread' } as const;
const verdictTexts: Readonly<Record<Verdict, string>> = {
  passed: 'Passed: no checked record has a violation.',
  failed: 'FAILED: the cluster has violated its promises. The topics are kept as evidence.',
  incomplete: 'Incomplete: writes were failing at the end, or a partition could not be read. The topics are kept.',
};

function summaryOf({ acknowledged, checks, pauses }: SoakTotals): string[] {
  const ofChecks = (['group', 'reread'] as const).map((check) => {
    const counts = (['checked', 'unchecked', ...violationKinds] as const).map(
      (key) => `${numberText(checks[check][key])} ${key}`,
    );
    return `  ${checkNames[check]}: ${counts.join(', ')}`;
  });
  const ofPauses = Object.entries(pauses).map(([activity, { count, longestMs, totalMs }]) => {
    const times = count === 0 ? '' : `, longest ${secondsText(longestMs)}, ${secondsText(totalMs)} in total`;
    return `  ${activity}: ${counted(count, 'pause')}${times}`;
  });
  return [`${numberText(acknowledged)} records were acknowledged.`, ...ofChecks, ...ofPauses];
}

function statusOf(soak: Soak): string {
  const pausedMs = soak.pausedMs();
  return progressOf(soak.totals) + (pausedMs === 0 ? '' : `, paused for ${secondsText(pausedMs)}`);
}

function progressOf({ acknowledged, checks: { group } }: SoakTotals): string {
  const violations = counted(violationsIn(group), 'violation');
  return `${numberText(acknowledged)} acknowledged, ${numberText(group.checked)} checked, ${violations}`;
}

const numberText = (count: number): string => count.toLocaleString('en-US');
const secondsText = (ms: Millis): string => `${(ms / 1000).toFixed(1)} s`;
