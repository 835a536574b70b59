/** Turns the recipes in the test kit's README into test files, for each client and test runner. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { must } from '@tidelog/base';
import { buildSync } from 'esbuild';

export type Runner = 'vitest' | 'jest' | 'node:test';
export type RecipeClient = '@tidelog/client' | 'kafkajs';

const root = resolve(import.meta.dirname, '../../../..');
const readme = readFileSync(join(root, 'packages/testing/README.md'), 'utf8');
const section = readme.slice(readme.indexOf('\n## Recipes'));
const blocks = Array.from(section.matchAll(/```js\n(.*?)```/gs), ([, code = '']) => code);
const isService = (code: string): boolean => code.includes('export async function startBilling');

export const recipeCount = blocks.filter((code) => code.startsWith('test(')).length;

/** Tests of the README's integrations with each runner, which run together with the recipes. */
const integrations: Readonly<Record<Runner, readonly string[]>> = {
  'node:test': [],
  jest: [globalSetupTest(), fakeTimersTest('jest')],
  vitest: [
    globalSetupTest(),
    fakeTimersTest('vi'),
    `test.extend({ cluster: clusterFixture({ topics: topicsWith(order('a')) }) })('fixture', async ({ cluster }) => {
      assert.deepEqual(keysOf(await cluster.records('orders')), ['a']);
    });`,
  ],
};

const imports: Readonly<Record<Runner, string>> = {
  'node:test': "import { test } from 'node:test';",
  jest: '',
  vitest: "import { test, vi } from 'vitest'; import { clusterFixture } from '@tidelog/testing';",
};

/** Writes the tests into `directory`. Returns the arguments for `node` that run them, and the number of tests. */
export function writeRecipes(
  directory: string,
  runner: Runner,
  client: RecipeClient,
): { args: string[]; tests: number } {
  mkdirSync(directory);
  const tests = [imports[runner], ...blocks.filter((code) => !isService(code)), ...integrations[runner]];
  writeFileSync(
    join(directory, 'billing.js'),
    must(blocks.find((code) => isService(code) && code.includes(`'${client}'`))),
  );
  const file = runner === 'vitest' ? 'recipes.test.mjs' : 'recipes.test.cjs';
  buildSync({
    stdin: { contents: tests.join('\n'), resolveDir: directory },
    outfile: join(directory, file),
    format: runner === 'vitest' ? 'esm' : 'cjs',
    bundle: true,
    packages: 'external',
    platform: 'node',
    target: 'node22',
  });
  // The timeout only catches hangs.
  const config = { globalSetup: '@tidelog/testing/global-setup', testTimeout: 300_000 };
  const jestConfig = { ...config, globalTeardown: '@tidelog/testing/global-teardown', transform: {}, testRegex: file };
  writeFileSync(join(directory, 'vitest.config.mjs'), `export default ${JSON.stringify({ test: config })}`);
  writeFileSync(join(directory, 'jest.config.json'), JSON.stringify(jestConfig));
  const args = {
    'node:test': ['--test', '--test-reporter=tap', file],
    jest: [join(root, 'test/conformance/node_modules/jest/bin/jest.js'), '--config', 'jest.config.json', '--json'],
    vitest: [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--reporter=tap-flat'],
  };
  return { args: args[runner], tests: recipeCount + integrations[runner].length };
}

/** Counts the passed tests in a TAP or jest report. */
export function passedTestsIn(output: string): number {
  return Number(/"numPassedTests":(\d+)/.exec(output)?.[1] ?? output.match(/^ok \d+/gm)?.length);
}

function globalSetupTest(): string {
  return `test('global setup', async () => {
    await using billing = await startBilling([process.env.KAFKA_BOOTSTRAP_SERVERS]);
    assert.match(process.env.KAFKA_BOOTSTRAP_SERVERS, /^127.0.0.1:/);
  });`;
}

function fakeTimersTest(api: 'jest' | 'vi'): string {
  return `test('fake timers', async () => {
    ${api}.useFakeTimers();
    try {
      await using cluster = await createCluster({ brokers: 3, topics: topicsWith(order('a')) });
      await cluster.waitForRecords('orders');
      await assert.rejects(cluster.waitForGroup('billing', { timeoutMs: 50 }), /timed out/);
      await cluster.clock.advance({ days: 8 });
      assert.deepEqual(await cluster.records('orders'), []);
      await cluster.reset();
    } finally {
      ${api}.useRealTimers();
    }
  });`;
}
