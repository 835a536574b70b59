/** Checks which tests each job of the GitHub workflows selects, without running them. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { glob } from '../portable.ts';
import { filesOf, remainingOf, select, type Level } from './selection.ts';

interface Job {
  readonly strategy?: { readonly matrix: { readonly filters?: readonly string[] } };
  readonly steps?: readonly { readonly run?: string; readonly with?: Record<string, unknown> }[];
}

/** One test command of a job, with one entry of the job's matrix. */
interface Run {
  /** The workflow and the job, as in `ci/test`. */
  readonly name: string;
  readonly job: Job;
  readonly tests: readonly string[];
}

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Returns the files that a command selects. The static checks and the site appear under the name of their kind. */
function selectedBy(level: Level, args: readonly string[] = []): string[] {
  const filters = args.filter((argument) => argument !== '--remaining');
  const selected = select(level, filters);
  const selections = args.includes('--remaining') ? remainingOf(selected) : selected;
  const tests = selections.flatMap(({ kind, patterns, excluded = [] }) => {
    if (kind === 'static' || kind === 'site') return kind;
    return filesOf(kind, patterns).filter((file) => !excluded.includes(file));
  });
  return tests.sort();
}

function* runsOf(workflow: string): Generator<Run> {
  const { jobs } = parse(read(workflow)) as { jobs: Record<string, Job> };
  for (const [id, job] of Object.entries(jobs)) {
    const script = (job.steps ?? []).map(({ run = '' }) => run).join('\n');
    for (const filters of job.strategy?.matrix.filters ?? ['']) {
      const commands = script.replace(/\$\{\{ matrix\.filters \}\}/g, filters);
      for (const [, level, args] of commands.matchAll(/npm (?:run )?(test\S*)(?: -- (.*))?/g))
        yield { name: `${basename(workflow, '.yml')}/${id}`, job, tests: selectedBy(level as Level, args?.split(' ')) };
    }
  }
}

const runs = glob('.github/workflows/*.yml', { cwd: root }).flatMap((workflow) => [...runsOf(workflow)]);

function testsOf(...jobs: readonly string[]): string[] {
  return runs.flatMap(({ name, tests }) => (jobs.includes(name) ? tests : [])).sort();
}

test('the Linux jobs of CI run each test of test:ci once', () => {
  expect(testsOf('ci/test', 'ci/remaining')).toEqual(selectedBy('test:ci'));
});

test('macOS and Windows run only npm test, because the other tests assume Linux', () => {
  expect(testsOf('ci/quick-start')).toEqual(selectedBy('test'));
});

test('the nightly jobs run each test of test:all once', () => {
  expect(testsOf('nightly/test-all')).toEqual(selectedBy('test:all'));
});

test.each([
  ['release/packages', ['arm64.long.ts', 'packages.long.ts', 'release.long.ts']],
  [
    'kubernetes/kind',
    [
      'helm.long.ts',
      ...filesOf('long', ['src/kubernetes/'])
        .map((file) => basename(file))
        .sort(),
    ],
  ],
])('%s runs only the long tests whose tools it installs', (job, files) => {
  expect(testsOf(job).map((file) => basename(file))).toEqual(files);
});

test('the job that builds an earlier commit checks out the history', () => {
  const { job } = must(runs.find(({ tests }) => tests.some((file) => file.endsWith('/upgrade.long.ts'))));
  expect(job.steps?.[0]?.with).toMatchObject({ 'fetch-depth': 0 });
});

test('no job relies on sudo to preserve its environment', () => {
  for (const workflow of glob('.github/**/*.yml', { cwd: root }))
    expect(read(workflow), workflow).not.toMatch(/sudo (-E|--preserve-env)|sudo .*npm/);
});

test("every action other than GitHub's own is pinned to a commit", () => {
  const text = glob('.github/**/*.yml', { cwd: root }).map(read).join('\n');
  const thirdParty = must(text.match(/(?<=uses: )(?!actions\/|\.\/).*/g) ?? undefined);
  for (const action of thirdParty) expect(action).toMatch(/@[0-9a-f]{40} # v\d+\.\d+\.\d+$/);
});
