/** The tests of the published packages that are too slow for packages.conformance.ts. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkManifest } from '../../../scripts/release/check-manifest.ts';
import { packAll } from '../../../scripts/release/pack.ts';
import { installWithTestTools, root, runIn } from './support/installed-packages.ts';
import { requireTools } from './support/requirements.ts';
import { runTestFile } from './support/runtimes.ts';
import { passedTestsIn, writeRecipes } from './support/test-kit-recipes.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-packages-'));
const project = join(directory, 'project');

let tarballs: readonly string[];

beforeAll(async () => {
  tarballs = [...(await packAll(join(directory, 'release'))).values()];
  installWithTestTools(project, tarballs);
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each([
  ['node:test', '@tidelog/client'],
  ['vitest', 'kafkajs'],
  ['jest', '@tidelog/client'],
  ['node:test', 'kafkajs'],
] as const)("the test kit's recipes pass in %s with %s", (runner, client) => {
  const where = join(project, `recipes-${runner}-${client}`.replaceAll(/\W/g, '-'));
  const { args, tests } = writeRecipes(where, runner, client);
  expect(passedTestsIn(runIn(where, process.execPath, ...args))).toBe(tests);
});

describe.for(['bun', 'deno'] as const)('on %s', (runtime) => {
  test("the test kit's recipes pass", requireTools(runtime), async () => {
    const where = join(project, `recipes-${runtime}`);
    const { tests } = writeRecipes(where, 'node:test', '@tidelog/client');
    expect(await runTestFile(runtime, join(where, 'recipes.test.cjs'))).toBe(tests);
  });
});

test('publint and arethetypeswrong accept every package', () => {
  expect(tarballs.flatMap(checkManifest)).toEqual([]);
});

test('one command installs the packages into an empty directory', () => {
  const empty = mkdtempSync(join(directory, 'empty-'));
  runIn(empty, 'npm', '--prefix', root, 'run', 'install-packages', '--', 'client', 'kafkajs');
  const program = `console.log(typeof require('@tidelog/client').Kafka, typeof require('kafkajs').Kafka)`;
  expect(runIn(empty, process.execPath, '-e', program)).toBe('function function\n');
});
