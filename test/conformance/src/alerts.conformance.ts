/**
 * Tests deploy/alerts.yml with promtool. All scenarios run at the same time as separate clusters, so a rule that mixes
 * up clusters fails. Every rule is checked every minute, so an alert that a scenario does not list fails too.
 */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { alertScenarios, finding, type ExpectedAlert, type Scenario } from './alert-scenarios.ts';
import { requireTools } from './support/requirements.ts';
import { runProgram } from './support/run-program.ts';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string };
}

const file = join(repositoryRoot, 'deploy/alerts.yml');
const { groups } = parse(readFileSync(file, 'utf8')) as { groups: { rules: Rule[] }[] };
const rules = groups.flatMap((group) => group.rules);
const scenarios = [...rules.flatMap(healthScenarios), ...alertScenarios];
const byDuration = [...Map.groupBy(scenarios, ({ minutes = 60 }) => minutes)];

const healthyNodes = Object.fromEntries(
  ['a', 'b'].flatMap((instance) => [
    [`up{instance="${instance}"}`, '1x180'],
    [finding('unknown', instance), '0x180'],
  ]),
);

/** Returns the scenarios of a rule for a cause of the health model, or none for any other rule. */
function healthScenarios({ alert, expr, for: delay = '0s', annotations }: Rule): Scenario[] {
  const cause = /cause="([\w-]+)"/.exec(expr)?.[1];
  if (cause === undefined) return [];
  const delayMinutes = Math.ceil(Number.parseInt(delay) / (delay.endsWith('s') ? 60 : 1));
  const labels: Record<string, string> = annotations.summary.includes('$labels.instance') ? { instance: 'a' } : {};
  const firing = { alert, labels, from: 5 + delayMinutes, until: 40 };
  return [
    { name: `${cause} is found and repaired`, series: { [finding(cause)]: '0x4 1x34 0x20' }, alerts: [firing] },
    {
      name: `${cause} is in the first scrape, and vanishes with its node`,
      series: { [finding(cause)]: '_x5 1x34 stale', 'up{instance="a"}': '_x5 1x34 0x20' },
      alerts: [firing, { alert: 'TidelogBrokerDown', labels: { job: 'tidelog', instance: 'a' }, from: 41 }],
    },
  ];
}

/** Returns promtool's checks of one rule for each minute. */
function checksOf(rule: Rule, alerts: readonly ExpectedAlert[], length: number): object[] {
  const own = alerts.filter(({ alert }) => alert === rule.alert);
  // A range includes the sample at its start in Prometheus 2 but not in 3, where an alert can change a minute earlier.
  const ambiguous = /\[\d+m\]/.test(rule.expr) ? own.flatMap(({ from, until = 0 }) => [from - 1, until - 1]) : [];
  const minutes = Array.from({ length }, (_, minute) => minute).filter((minute) => !ambiguous.includes(minute));
  return minutes.map((minute) => ({
    alertname: rule.alert,
    eval_time: `${minute}m`,
    exp_alerts: own
      .filter(({ from, until = Infinity }) => from <= minute && minute < until)
      .map(({ labels = {}, value = '' }) => {
        const summary = rule.annotations.summary
          .replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, (template, name: string) => labels[name] ?? template)
          .replace(/\{\{ \$value.*?\}\}/, value);
        return { exp_labels: { ...rule.labels, ...labels }, exp_annotations: { ...rule.annotations, summary } };
      }),
  }));
}

function seriesOf({ series }: Scenario, targetLabels: string): object[] {
  return Object.entries({ ...healthyNodes, ...series }).map(([name, values]) => ({
    series: name.replace('{', `{${targetLabels},`),
    values,
  }));
}

async function promtool(series: readonly object[], alerts: readonly ExpectedAlert[], minutes = 60): Promise<string> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-alerts-'));
  const suite = join(directory.path, 'suite.json');
  const checks = rules.flatMap((rule) => checksOf(rule, alerts, minutes));
  const tests = [{ interval: '1m', input_series: series, alert_rule_test: checks }];
  writeFileSync(suite, JSON.stringify({ rule_files: [file], evaluation_interval: '1m', tests }));
  return await runProgram({ program: 'promtool', args: ['test', 'rules', suite] });
}

test('every alert fires in a scenario', () => {
  const tested = new Set(scenarios.flatMap(({ alerts }) => alerts.map(({ alert }) => alert)));
  expect(tested).toEqual(new Set(rules.map(({ alert }) => alert)));
});

test('the alerts for an outage or for lost records are critical', () => {
  const critical = rules.filter(({ labels }) => labels.severity === 'critical').map(({ alert }) => alert);
  const outages = ['ClusterDown', 'NoActiveController', 'OfflinePartitions', 'CommitStalled', 'DiskFull'];
  const losses = ['UncleanElection', 'UnreadRecordsDeleted', 'BucketUnavailable', 'HealthMetricsMissing'];
  for (const name of [...outages, ...losses]) expect(critical).toContain(`Tidelog${name}`);
});

test('each scenario raises exactly its alerts', requireTools('prometheus'), async () => {
  for (const [minutes, group] of byDuration) {
    const series = group.flatMap((one) => seriesOf(one, `job="tidelog",kafka_cluster="${one.name}"`));
    const expected = group.flatMap(({ name, alerts }) =>
      alerts.map((alert) => ({ ...alert, labels: { ...alert.labels, kafka_cluster: name } })),
    );
    expect(await promtool(series, expected, minutes)).toContain('SUCCESS');
  }
});

test('the targets of another job raise no alert, and do not count as nodes', requireTools('prometheus'), async () => {
  const series = scenarios.flatMap((one) => seriesOf(one, `job="kafka",kafka_cluster="${one.name}"`));
  const noTargets = { alert: 'TidelogClusterDown', labels: { job: 'tidelog' }, from: 1 };
  expect(await promtool(series, [noTargets])).toContain('SUCCESS');
});
