/**
 * `npm test`, `npm run check` and `npm run conformance`: runs the test suite, or a part of it, and prints a summary.
 *
 * The suite is deterministic: it uses fixed seeds and has no time limits that a busy machine could exceed.
 */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { finish, project, runStep, type Step } from './test/steps.ts';
import { combine, type Results } from './test/summary.ts';

const help = `npm test                       the whole suite, as CI runs it
npm run check                  types, lint, format, unused exports, terminology and the unit tests
npm run check -- packages/log  the same, with only the lint, format and unit tests of one folder or file
npm run conformance            fixed simulator seeds, and short scenarios with third-party clients
npm run conformance -- --all   the same at full size, and then the long scenarios
npm run long                   the long scenarios; records their results
npm run explore                random seeds for the simulator, model tests, chaos tests and fuzzing
npm run setup                  installs the third-party tools that some tests need

To run one test file of any kind: npx vitest run packages/core/src/chunks.test.ts`;

function staticSteps(paths: readonly string[]): Step[] {
  const formatted = paths.length > 0 ? paths : ['packages', 'test', 'bench', 'scripts', 'examples'];
  return [
    { name: 'types', command: ['tsc', '-p', '.'] },
    { name: 'console types', command: ['tsc', '-p', 'packages/console'] },
    { name: 'lint', command: ['oxlint', '--quiet', ...paths] },
    { name: 'format', command: ['oxfmt', '--check', ...formatted] },
    { name: 'unused exports', command: ['knip', '--no-progress', '--no-config-hints'] },
    { name: 'terminology', command: ['node', 'scripts/terminology/main.ts'] },
  ];
}

/** The unit tests take longer than the static checks, so they start first and use every core. */
function checkSteps(paths: readonly string[]): Step[] {
  const filter = paths.length > 0 ? [...paths, '--passWithNoTests'] : [];
  return [{ ...project('unit', '--maxWorkers=100%', ...filter), background: true, nice: 5 }, ...staticSteps(paths)];
}

/** The conformance tests take longest and mostly wait, so they start first and the other steps yield to them. */
function conformanceSteps(...options: readonly string[]): Step[] {
  return [
    { ...project('conformance', ...options), background: true },
    { ...project('simulation', '--maxWorkers=1'), background: true, nice: 5 },
  ];
}

const excluding = (files: readonly string[]): string[] => files.map((file) => `--exclude=${file}`);

/** These conformance tests start many processes. They run with `npm run conformance`, to keep CI below 15 minutes. */
const slowConformanceFiles = [
  'test/conformance/src/examples.conformance.ts',
  'test/conformance/src/groups-command.conformance.ts',
  'test/conformance/src/process-options.conformance.ts',
];

/** The slowest integration tests. They run with `npm run conformance -- --all`, to keep CI below 15 minutes. */
const slowIntegrationFiles = [
  'packages/cli/src/commands/schemas.integration.test.ts',
  'packages/cli/src/doctor/health-model.integration.test.ts',
  'packages/client/src/producer/unresponsive-broker.integration.test.ts',
  'packages/console/src/admin/request-quotas.integration.test.ts',
  'packages/console/src/worker/backend-proxy.integration.test.ts',
  'packages/server/src/backup/compacted-gaps.integration.test.ts',
  'packages/server/src/backup/gap-transactions.integration.test.ts',
  'packages/server/src/backup/lost-transactions.integration.test.ts',
  'packages/server/src/backup/partial-loss.integration.test.ts',
  'packages/server/src/backup/rebuild.integration.test.ts',
  'packages/server/src/backup/recovery-point.integration.test.ts',
  'packages/server/src/recovery/lost-segment.integration.test.ts',
  'packages/server/src/restore/restore-cluster.integration.test.ts',
  'packages/server/src/restore/restore-schemas.integration.test.ts',
];

async function runSteps(steps: readonly Step[]): Promise<Results> {
  const results: Promise<Results>[] = [];
  for (const step of steps) {
    const result = runStep(step);
    results.push(result);
    if (step.background !== true) await result;
  }
  return combine(await Promise.all(results));
}

/** Converts a path that the user typed in any directory into one that is relative to the repository's root. */
function fromRoot(path: string): string {
  return relative('.', resolve(process.env['INIT_CWD'] ?? '.', path)) || '.';
}

const [suite, ...args] = process.argv.slice(2);
if (suite === 'test' && args.length === 0) {
  // The integration tests often wait, so they run while the simulator can use the idle time. The unit tests are
  // CPU-bound, and keep every core busy after the background steps have ended.
  const options = ['--maxWorkers=100%', ...excluding(slowIntegrationFiles)];
  const tests = ['integration', 'unit'].map((name) => ({ ...project(name, ...options), nice: 5 }));
  const results = await runSteps([
    ...conformanceSteps(...excluding(slowConformanceFiles)),
    ...staticSteps([]),
    ...tests,
  ]);
  console.log('\nNot part of this run: the long scenarios and the slowest tests (npm run conformance -- --all).');
  finish(results);
} else if (suite === 'check' && args.map(fromRoot).every((path) => existsSync(path))) {
  finish(await runSteps(checkSteps(args.map(fromRoot))));
} else if (suite === 'conformance' && args.length === 0) {
  finish(await runSteps(conformanceSteps()));
} else if (suite === 'conformance' && args.join() === '--all') {
  process.env['TIDELOG_CONFORMANCE'] = 'all';
  const slowSteps = [project('integration', ...slowIntegrationFiles), project('long')];
  finish(combine([await runSteps(conformanceSteps()), await runSteps(slowSteps)]));
} else if (args.includes('--help') || args.includes('-h')) {
  console.log(help);
} else {
  console.error(`Unknown option or path: ${args.join(' ')}\n\n${help}`);
  process.exitCode = 2;
}
