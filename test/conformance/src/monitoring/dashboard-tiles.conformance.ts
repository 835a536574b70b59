/** Evaluates the query of a dashboard tile with promtool. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

const file = join(repositoryRoot, 'deploy/grafana/dashboards/cluster.json');
const { panels } = JSON.parse(readFileSync(file, 'utf8')) as {
  panels: { title: string; targets: { expr: string }[] }[];
};
const expr = panels.find(({ title }) => title === 'Offline log directories')?.targets[0]?.expr;

/** Prometheus has one target, which reports these numbers of brokers and offline log directories. */
const scenarios = [
  { name: 'the only broker is healthy', active: 1, fenced: 0, offline: 0, shown: [0] },
  { name: 'a running broker is not a target', active: 2, fenced: 0, offline: 0, shown: [] },
  { name: 'service discovery has dropped a failed broker', active: 1, fenced: 1, offline: 0, shown: [] },
  { name: 'a problem is shown although a broker is missing', active: 1, fenced: 1, offline: 1, shown: [1] },
];

test('a tile is healthy only if every registered broker is scraped', requireTools('prometheus'), async () => {
  const tests = scenarios.map(({ name, active, fenced, offline, shown }) => ({
    name,
    interval: '1m',
    input_series: Object.entries({
      up: 1,
      kafka_server_replicamanager_leadercount: 5,
      kafka_controller_kafkacontroller_activebrokercount: active,
      kafka_controller_kafkacontroller_fencedbrokercount: fenced,
      kafka_log_logmanager_offlinelogdirectorycount: offline,
    }).map(([metric, value]) => ({ series: `${metric}{job="tidelog",kafka_cluster="$cluster"}`, values: `${value}` })),
    promql_expr_test: [{ expr, eval_time: '0m', exp_samples: shown.map((value) => ({ labels: '{}', value })) }],
  }));
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-tiles-'));
  const suite = join(directory.path, 'suite.json');
  writeFileSync(suite, JSON.stringify({ tests }));
  expect(await runProgram({ program: 'promtool', args: ['test', 'rules', suite] })).toContain('SUCCESS');
});
