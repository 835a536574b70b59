/** `npm run mutate`: runs Stryker on a copy of the sources, and lists the mutants that the unit tests do not detect. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { spawn } from 'cross-spawn';
import workspace from '../../package.json' with { type: 'json' };
import { run } from '../portable.ts';
import { formatReport, type MutationReport } from './report.ts';
import { selectRuns, type Selection } from './selection.ts';

const help = `Usage: npm run mutate -- [group or path]... [options]

Plants one small bug at a time in a copy of the sources, and lists those that no unit test detects.
Without arguments, it runs every group of files in scripts/mutate/safety-rules.ts, which takes hours.
A path is a file, a folder or a glob under packages/. A file can have a line or a range of lines.

  --tests <path>      the unit tests to run, from the same package; repeatable (default: each file's folder)
  --incremental       reuse the previous results for unchanged code and tests
  --concurrency <n>   the number of test processes (default: 1)

Examples:
  npm run mutate -- replication
  npm run mutate -- packages/log/src/core/retention.ts
  npm run mutate -- packages/broker/src/replication/core/leader-state.ts:260-280
  npm run mutate -- packages/raft/src/core/election.ts --tests packages/raft/src/core/scenarios.test.ts`;

const installation = 'scripts/mutate/stryker';
const modules = resolve(installation, 'node_modules/@stryker-mutator');
const output = '.cache/mutate';
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const { runs, incremental, concurrency } = readArguments();
console.log('Installing Stryker...');
run('npx', ['--yes', workspace.packageManager, 'install', '--frozen-lockfile'], { cwd: installation });
mkdirSync(output, { recursive: true });
const files: MutationReport['files'] = {};
for (const [name, selection] of runs) {
  console.log(`Mutating ${name}...`);
  const report = await runStryker(name, selection);
  Object.assign(files, report.files);
}
console.log(formatReport({ files }));

/** Exits if Stryker fails or is interrupted. */
async function runStryker(name: string, selection: Selection): Promise<MutationReport> {
  const config = configOf(name, selection);
  // An interrupted run leaves its copy behind.
  rmSync(config.tempDirName, { recursive: true, force: true });
  writeFileSync(`${output}/stryker.json`, JSON.stringify(config));
  const stryker = spawn(process.execPath, [`${modules}/core/bin/stryker.js`, 'run', `${output}/stryker.json`], {
    stdio: 'inherit',
    env: { ...process.env, TIDELOG_MUTATION_TESTS: JSON.stringify(selection.tests) },
  });
  const forward = (signal: NodeJS.Signals): void => void stryker.kill(signal);
  for (const signal of stopSignals) process.on(signal, forward);
  await once(stryker, 'exit');
  for (const signal of stopSignals) process.off(signal, forward);
  if (stryker.exitCode !== 0) process.exit(stryker.exitCode ?? 1);
  return JSON.parse(readFileSync(config.jsonReporter.fileName, 'utf8')) as MutationReport;
}

function configOf(name: string, { sources, packages }: Selection) {
  return {
    mutate: sources,
    incremental,
    concurrency,
    plugins: [`${modules}/vitest-runner/dist/src/index.js`],
    testRunner: 'vitest',
    vitest: { configFile: 'scripts/mutate/vitest.config.ts', related: false },
    // Stryker copies only these files. Imports of other packages resolve to the originals.
    ignorePatterns: [
      '**',
      '!/package.json',
      '!/scripts/mutate/*.ts',
      ...packages.flatMap((folder) => [`!/${folder}/package.json`, `!/${folder}/src/**`]),
    ],
    disableTypeChecks: false,
    // A reused worker loads each module only once, so mutants in top-level code would have no effect.
    ignoreStatic: true,
    // Each run imports the test files again, and Node never frees a module.
    maxTestRunnerReuse: 300,
    // A timeout counts as a detection, so a busy machine must not cause one. Stryker ends most loops by a counter.
    timeoutMS: 60_000,
    // These mutants mostly change messages, or would not pass the type check.
    mutator: {
      excludedMutations: ['ArrayDeclaration', 'ArrowFunction', 'ObjectLiteral', 'OptionalChaining', 'StringLiteral'],
    },
    reporters: ['progress', 'json', 'html'],
    jsonReporter: { fileName: `${output}/${name}.json` },
    htmlReporter: { fileName: `${output}/${name}.html` },
    incrementalFile: `${output}/${name}.incremental.json`,
    tempDirName: `${output}/sandboxes`,
    cleanTempDir: 'always',
  };
}

function readArguments(): { runs: Map<string, Selection>; incremental: boolean; concurrency: number } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        tests: { type: 'string', multiple: true, default: [] },
        incremental: { type: 'boolean', default: false },
        concurrency: { type: 'string', default: '1' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) {
      console.log(help);
      process.exit(0);
    }
    const runs = selectRuns(positionals, values.tests);
    return { runs, incremental: values.incremental, concurrency: Number(values.concurrency) };
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : String(error)}\n\n${help}`);
    return process.exit(2);
  }
}
