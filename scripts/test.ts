/**
 * The whole suite, in the order in which a mistake shows soonest: types, lint, format, unit and tidy tests, then the
 * simulator and the real clients (conformance). Ends with one line `N passed, N failed`, and `, N skipped` where tests
 * were; exits 1 when anything failed. In CI (CI=true) a skipped test is a failure, unless skipped-tests.ts has a reason
 * for it.
 *
 * It judges the commit and nothing else: the same seeds every time, and no limit that a busy machine would pass.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { judgeSkipped, type TestResult } from './skipped-tests.ts';

interface Step {
  readonly name: string;
  readonly command: readonly string[];
  /** Whether the command is a vitest run that reports its own counts. */
  readonly counts?: boolean;
  readonly fast: boolean;
  /** Runs beside the steps that follow, which mostly wait for other processes; its output comes when it is done. */
  readonly beside?: boolean;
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
  { name: 'types', command: ['tsc', '-p', '.'], fast: true },
  { name: 'types of the console', command: ['tsc', '-p', 'packages/console'], fast: true },
  { name: 'lint', command: ['oxlint', '--quiet'], fast: true },
  { name: 'format', command: ['oxfmt', '--check', 'packages', 'test', 'bench', 'scripts'], fast: true },
  { name: 'unit', command: ['vitest', 'run', '--exclude', 'test/simulation/**'], counts: true, fast: true },
  {
    name: 'simulation',
    command: ['vitest', 'run', '--maxWorkers', '1', 'test/simulation'],
    counts: true,
    fast: false,
    beside: true,
  },
  {
    name: 'conformance',
    command: ['vitest', 'run', '--config', 'vitest.conformance.config.ts'],
    counts: true,
    fast: false,
  },
];

const help = `npm test                  everything, as CI runs it
npm run check             the fast part only: types, lint, format, unit and tidy tests
npm run conformance       the rest: fixed seeds of the simulator, and the real clients, a short scenario each
npm run conformance -- --all
                          with the long ones: kills under load, a million records, containers, fuzzing
npm run explore           fresh seeds for the simulator, the models, the chaos and the fuzzing

Single tests: npx vitest run packages/core/src/chunks.test.ts
              npx vitest run --config vitest.conformance.config.ts test/conformance/src/kcat.conformance.ts`;

const known = ['--fast', '--conformance', '--all'];
const strange = process.argv.slice(2).filter((argument) => !known.includes(argument));
if (strange.length > 0) {
  console.log(help);
  process.exit(strange.every((argument) => argument === '--help' || argument === '-h') ? 0 : 2);
}

const only = process.argv.includes('--fast') ? true : process.argv.includes('--conformance') ? false : undefined;
if (process.argv.includes('--all')) process.env['TIDELOG_CONFORMANCE'] = 'all';
const total: Counts = { passed: 0, failed: 0, skipped: 0 };
const beside: Promise<void>[] = [];
for (const step of steps) {
  if (only !== undefined && step.fast !== only) continue;
  const done = take(step);
  if (step.beside === true) beside.push(done);
  else await done;
}
await Promise.all(beside);
const skipped = total.skipped === 0 ? '' : `, ${total.skipped} skipped`;
console.log(`\n${total.passed} passed, ${total.failed} failed${skipped}`);
process.exit(total.failed === 0 ? 0 : 1);

async function take(step: Step): Promise<void> {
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

/** Counts every test; a run that dies without a report counts as one failure. */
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

function run({ command, beside }: Step): Promise<boolean> {
  const [program = '', ...args] = command;
  const output = beside === true ? 'pipe' : 'inherit';
  const child = spawn(join('node_modules/.bin', program), args, { stdio: ['inherit', output, output] });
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
