/**
 * Runs the test suite, fastest steps first: types, lint, format, terminology and unit tests. The conformance tests with
 * third-party clients mostly wait, so they run in the background. So does the simulator, which uses the idle CPU time.
 *
 * The last line is `N passed, N failed`, followed by `, N skipped` if tests were skipped. The exit status is 1 if
 * anything failed. In CI (CI=true), a skipped test is a failure unless skipped-tests.ts allows it.
 *
 * The suite is deterministic: it uses fixed seeds and has no time limits that a busy machine could exceed.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { getPriority, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { judgeSkipped, type TestResult } from './skipped-tests.ts';

interface Step {
  readonly name: string;
  readonly command: readonly string[];
  /** Whether the command is a vitest run that reports its own counts. */
  readonly counts?: boolean;
  readonly fast: boolean;
  /** The Unix nice value. The conformance tests take longest, so the other long steps yield to them. */
  readonly nice?: number;
  /** Runs concurrently with the following steps. Its output is printed when it finishes. */
  readonly background?: boolean;
}

interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

interface Report {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly testResults: readonly { readonly assertionResults: readonly TestResult[] }[];
}

const steps: readonly Step[] = [
  {
    name: 'simulation',
    command: ['vitest', 'run', '--config', 'vitest.simulation.config.ts'],
    counts: true,
    fast: false,
    background: true,
    nice: 5,
  },
  {
    name: 'conformance',
    command: ['vitest', 'run', '--config', 'vitest.conformance.config.ts'],
    counts: true,
    fast: false,
    background: true,
  },
  { name: 'types', command: ['tsc', '-p', '.'], fast: true },
  { name: 'console types', command: ['tsc', '-p', 'packages/console'], fast: true },
  { name: 'lint', command: ['oxlint', '--quiet'], fast: true },
  { name: 'format', command: ['oxfmt', '--check', 'packages', 'test', 'bench', 'scripts', 'examples'], fast: true },
  { name: 'terminology', command: ['node', 'scripts/terminology/main.ts'], fast: true },
  { name: 'unit', command: ['vitest', 'run', '--exclude', 'test/simulation/**'], counts: true, fast: true, nice: 5 },
];

const help = `npm test                  the whole suite, as CI runs it
npm run check             the fast steps: types, lint, format, terminology and unit tests
npm run conformance       the slow steps: fixed simulator seeds and short scenarios with third-party clients
npm run conformance -- --all
                          also the long scenarios: failures under load, containers and fuzzing
npm run explore           random seeds for the simulator, model tests, chaos tests and fuzzing

Single tests: npx vitest run packages/core/src/chunks.test.ts
              npx vitest run --config vitest.conformance.config.ts test/conformance/src/kcat.conformance.ts`;

const known = ['--fast', '--conformance', '--all'];
const unknown = process.argv.slice(2).filter((argument) => !known.includes(argument));
if (unknown.length > 0) {
  console.log(help);
  process.exit(unknown.every((argument) => argument === '--help' || argument === '-h') ? 0 : 2);
}

const only = process.argv.includes('--fast') ? true : process.argv.includes('--conformance') ? false : undefined;
if (process.argv.includes('--all')) process.env['TIDELOG_CONFORMANCE'] = 'all';
const total: Counts = { passed: 0, failed: 0, skipped: 0 };
const concurrent: Promise<void>[] = [];
for (const step of steps) {
  if (only !== undefined && step.fast !== only) continue;
  const done = runStep(step);
  if (step.background === true) concurrent.push(done);
  else await done;
}
await Promise.all(concurrent);
const skipped = total.skipped === 0 ? '' : `, ${total.skipped} skipped`;
console.log(`\n${total.passed} passed, ${total.failed} failed${skipped}`);
process.exit(total.failed === 0 ? 0 : 1);

async function runStep(step: Step): Promise<void> {
  const startedAt = performance.now();
  console.log(`\n── ${step.name}: ${step.command.join(' ')}`);
  const counts = step.counts === true ? await runVitest(step) : await runTool(step);
  total.passed += counts.passed;
  total.failed += counts.failed;
  total.skipped += counts.skipped;
  console.log(`── ${step.name}: ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
}

async function runTool(step: Step): Promise<Counts> {
  const ok = await run(step);
  return { passed: ok ? 1 : 0, failed: ok ? 0 : 1, skipped: 0 };
}

/** Runs vitest and returns its test counts. A run that crashes without a report counts as one failure. */
async function runVitest(step: Step): Promise<Counts> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-test-'));
  const report = join(directory, 'report.json');
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const ok = await run({ ...step, command: [...step.command, ...reporters] });
  try {
    const { numPassedTests, numFailedTests, testResults } = readReport(report);
    const results = testResults.flatMap(({ assertionResults }) => assertionResults);
    const { lines, skipped, rejected } = judgeSkipped(results, { isCi: process.env['CI'] === 'true' });
    for (const line of lines) console.log(line);
    return { passed: numPassedTests, failed: Math.max(numFailedTests, ok ? 0 : 1) + rejected, skipped };
  } catch {
    return { passed: 0, failed: 1, skipped: 0 };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function readReport(path: string): Report {
  return JSON.parse(readFileSync(path, 'utf8')) as Report;
}

function run({ command, background, nice }: Step): Promise<boolean> {
  const [program = '', ...args] = command;
  const output = background === true ? 'pipe' : 'inherit';
  const child = spawn(join('node_modules/.bin', program), args, { stdio: ['inherit', output, output] });
  if (nice !== undefined && child.pid !== undefined) setPriority(child.pid, Math.max(nice, getPriority()));
  const pieces: Buffer[] = [];
  const keep = (piece: Buffer): void => void pieces.push(piece);
  child.stdout?.on('data', keep);
  child.stderr?.on('data', keep);
  return new Promise((resolve) => {
    child.on('error', () => resolve(false));
    child.on('close', (status) => {
      process.stdout.write(Buffer.concat(pieces));
      resolve(status === 0);
    });
  });
}
