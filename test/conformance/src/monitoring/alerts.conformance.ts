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
import { alertScenarios, finding, twoIncidents, type ExpectedAlert, type Scenario } from './alert-scenarios.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

interface Rule {
  /** Absent in a recording rule. */
  readonly alert?: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string };
}

const text = readFileSync(join(repositoryRoot, 'deploy/alerts.yml'), 'utf8');
const { groups } = parse(text) as { groups: { rules: Rule[] }[] };
const rules = groups.flatMap((group) => group.rules).filter(({ alert }) => alert !== undefined);
const critical = rules.filter(({ labels }) => labels.severity === 'critical').map(({ alert }) => alert);
const scenarios = [...alertScenarios, twoIncidents];
const byDuration = [...Map.groupBy(scenarios, ({ minutes = 60 }) => minutes)];

const healthyNodes = Object.fromEntries(
  ['a', 'b'].flatMap((instance) => [
    [`up{instance="${instance}"}`, '1x200'],
    [finding('no-quorum', instance), '0x200'],
  ]),
);

function selector(labels: Readonly<Record<string, string>>): string {
  const matchers = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  return `ALERTS{alertstate="firing",${matchers.join(',')}}`;
}

/** Returns queries for each minute that are empty if each expected alert fires once, and no other alert fires. */
function checksOf(alerts: readonly ExpectedAlert[], length = 60): object {
  const checks = Array.from({ length }, (_, minute) => {
    const expected = alerts
      .filter(({ from, until = Infinity }) => from <= minute && minute < until)
      .map(({ alert, labels }) => selector({ alertname: alert, ...labels }));
    const unexpected = [selector({}), ...expected].join(' unless ');
    const queries = [unexpected, ...expected.map((one) => `absent(count(${one}) == 1)`)];
    return queries.map((expr) => ({ expr, eval_time: `${minute}m`, exp_samples: [] }));
  });
  return { promql_expr_test: checks.flat() };
}

function seriesOf({ name: cluster, series }: Scenario, job = 'tidelog'): object[] {
  return Object.entries({ ...healthyNodes, ...series }).map(([name, values]) => ({
    series: name.replace('{', `{job="${job}",kafka_cluster="${cluster}",`),
    values,
  }));
}

async function promtool(series: readonly object[], checks: object): Promise<string> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-alerts-'));
  const file = join(directory.path, 'alerts.yml');
  const suite = join(directory.path, 'suite.json');
  // A range includes the sample at its start in Prometheus 2 but not in 3. With another second, both include it.
  writeFileSync(file, text.replaceAll('m]', 'm1s]'));
  const tests = [{ interval: '1m', input_series: series, ...checks }];
  writeFileSync(suite, JSON.stringify({ rule_files: [file], evaluation_interval: '1m', tests }));
  return await runProgram({ program: 'promtool', args: ['test', 'rules', suite] });
}

test('every alert fires in a scenario', () => {
  const tested = new Set(scenarios.flatMap(({ alerts }) => alerts.map(({ alert }) => alert)));
  expect(tested).toEqual(new Set(rules.map(({ alert }) => alert)));
});

test('the alerts for an outage or for lost records are critical', () => {
  const outages = ['ClusterDown', 'ClusterNotStarting', 'NoActiveController', 'PartitionsUnavailable', 'DiskFull'];
  const losses = ['UncleanElection', 'UnreadRecordsDeleted', 'BackupStopped'];
  for (const name of [...outages, ...losses]) expect(critical).toContain(`Tidelog${name}`);
});

test('no incident raises two different critical alerts', () => {
  for (const { name, alerts } of alertScenarios) {
    const pages = alerts.filter(({ alert }) => critical.includes(alert));
    const distinct = new Set(pages.map(({ alert, labels }) => JSON.stringify([alert, labels])));
    expect(distinct.size, name).toBeLessThanOrEqual(1);
  }
});

test('a page lists the causes in its own cluster', requireTools('prometheus'), async () => {
  const rule = rules.find(({ alert }) => alert === 'TidelogPartitionsUnavailable');
  const other = { name: 'other', series: { [finding('clock-skew')]: '1x60' }, alerts: [] };
  const page = {
    exp_labels: { ...rule?.labels, kafka_cluster: twoIncidents.name },
    exp_annotations: { ...rule?.annotations, causes: 'disk-full, offline-partitions' },
  };
  const checks = { alert_rule_test: [{ alertname: rule?.alert, eval_time: '20m', exp_alerts: [page] }] };
  expect(await promtool([...seriesOf(twoIncidents), ...seriesOf(other)], checks)).toContain('SUCCESS');
});

test('each scenario raises exactly its alerts', requireTools('prometheus'), async () => {
  for (const [minutes, group] of byDuration) {
    const series = group.flatMap((one) => seriesOf(one));
    const expected = group.flatMap(({ name, alerts }) =>
      alerts.map((alert) => ({ ...alert, labels: { ...alert.labels, kafka_cluster: name } })),
    );
    expect(await promtool(series, checksOf(expected, minutes))).toContain('SUCCESS');
  }
});

test('the targets of another job raise no alert, and do not count as nodes', requireTools('prometheus'), async () => {
  const series = scenarios.flatMap((one) => seriesOf(one, 'kafka'));
  const noTargets = { alert: 'TidelogClusterDown', labels: { job: 'tidelog' }, from: 1 };
  expect(await promtool(series, checksOf([noTargets]))).toContain('SUCCESS');
});
