/**
 * `npm run check`, `npm test` and `npm run test:all`: runs one level of the test suite and prints a summary.
 *
 * The first two levels are deterministic: they use fixed seeds and no time limits that a busy machine could exceed.
 */
import { parseArgs } from 'node:util';
import { toError } from '@tidelog/core';
import { runLongTests } from './test/long-tests.ts';
import { select, sourcePathsOf, type Kind, type Level, type Selection } from './test/selection.ts';
import { finish, project, runStep, type Step } from './test/steps.ts';
import { combine, type Results } from './test/summary.ts';

const help = `npm run check      the static checks (types, lint, format, unused exports, terminology) and the unit tests
npm test           also the integration, simulation and conformance tests and the documentation site; CI runs this level
npm run test:all   the same at full size, and then the long scenarios, which take about two hours

Each level accepts filters: a kind (static, unit, integration, simulation, conformance, site, long), a path, or a part
of a test file's path.

npm run check -- packages/log             limits lint, format and the unit tests to one folder
npm test -- conformance                   one kind
npm test -- integration packages/server   one kind in one folder
npm run test:all -- long chaos helm       the long scenarios with these names
npm run test:all -- long --minutes 20     the least recently run long scenarios that fit into 20 minutes

"npm run explore" tries random seeds. "npm run setup" installs the third-party tools that some tests need.`;

function staticSteps(paths: readonly string[]): Step[] {
  return [
    { name: 'types', command: ['tsc', '-p', '.'] },
    { name: 'console types', command: ['tsc', '-p', 'packages/console'] },
    { name: 'lint', command: ['oxlint', '--quiet', ...paths] },
    { name: 'format', command: ['oxfmt', '--check', ...paths] },
    { name: 'unused exports', command: ['knip', '--no-progress', '--no-config-hints'] },
    { name: 'terminology', command: ['node', 'scripts/terminology/main.ts'] },
  ];
}

const siteStep: Step = { name: 'site', command: ['node', 'scripts/run.mjs', 'site'], nice: 5 };

/** Returns the selected steps in the order in which they start, without the long scenarios. */
function stepsOf({ kinds, patterns }: Selection): Step[] {
  const tests = (kind: Kind, options: readonly string[], scheduling: Pick<Step, 'background' | 'nice'>): Step[] =>
    kinds.includes(kind) ? [{ ...project(kind, ...options, ...patterns), ...(kinds.length > 1 && scheduling) }] : [];
  return [
    // The conformance tests run one file at a time and mostly wait, so they start first and the others yield to them.
    ...tests('conformance', [], { background: true }),
    ...tests('simulation', ['--maxWorkers=1'], { background: true, nice: 5 }),
    // The integration tests often wait, so they overlap with each other and with the CPU-bound steps.
    ...tests('integration', ['--maxWorkers=100%'], { background: true, nice: 5 }),
    ...tests('unit', ['--maxWorkers=100%'], { background: true, nice: 5 }),
    ...(kinds.includes('static') ? staticSteps(sourcePathsOf(patterns)) : []),
    ...(kinds.includes('site') ? [siteStep] : []),
  ];
}

async function runSteps(steps: readonly Step[]): Promise<Results> {
  const results: Promise<Results>[] = [];
  for (const step of steps) {
    const result = runStep(step);
    results.push(result);
    if (step.background !== true) await result;
  }
  return combine(await Promise.all(results));
}

/** Exits after printing the help, with code 2 if the arguments are invalid. */
function readArguments(level: Level, args: string[]): Selection & { readonly minutes: number } {
  try {
    const options = { minutes: { type: 'string' }, help: { type: 'boolean', short: 'h' } } as const;
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    if (values.help === true) {
      console.log(help);
      process.exit(0);
    }
    const selection = select(level, positionals, process.env['INIT_CWD']);
    const minutes = Number(values.minutes ?? Infinity);
    if (values.minutes !== undefined && !(minutes > 0 && selection.kinds.includes('long')))
      throw new Error('--minutes requires a positive number, and applies only to the long scenarios.');
    return { ...selection, minutes };
  } catch (error) {
    console.error(`${toError(error).message}\n\n${help}`);
    return process.exit(2);
  }
}

const level = process.argv[2] as Level;
const { minutes, ...selection } = readArguments(level, process.argv.slice(3));
if (level === 'test:all') process.env['TIDELOG_CONFORMANCE'] = 'all';
const results = [await runSteps(stepsOf(selection))];
if (selection.kinds.includes('long')) results.push(await runLongTests(selection.patterns, 60 * minutes));
finish(combine(results));
