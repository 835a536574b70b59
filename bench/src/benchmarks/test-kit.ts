/** Measures the start of @tidelog/testing from its installed tarball, in a new vitest or jest process. */
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import type { Measurement } from '../support/measurement.ts';

const runners = [
  { name: 'vitest', program: 'node_modules/vitest/vitest.mjs', args: ['run', '--globals'], load: 'await import' },
  { name: 'jest', program: 'test/conformance/node_modules/jest/bin/jest.js', args: [], load: 'require' },
];

const testFile = (load: string): string => `
async function millisecondsToFirstRecord() {
  const startedAt = performance.now();
  const { createCluster } = ${load}('@tidelog/testing');
  const cluster = await createCluster({ topics: { orders: { records: [{ value: 'first' }] } } });
  const elapsed = performance.now() - startedAt;
  await cluster.close();
  return elapsed;
}

test('starts two clusters', async () => {
  const times = { first: await millisecondsToFirstRecord(), second: await millisecondsToFirstRecord() };
  (${load}('node:fs')).writeFileSync('times.json', JSON.stringify(times));
}, 60_000);
`;

export const testKit: Benchmark = {
  name: 'test-kit',
  description: 'the time to import @tidelog/testing and start a cluster in a new vitest or jest process',
  async run({ rounds }) {
    using project = mkdtempDisposableSync(join(tmpdir(), 'project-'));
    const options = {
      cwd: project.path,
      env: { ...process.env, INIT_CWD: project.path, XDG_CACHE_HOME: join(project.path, '.cache') },
    };
    const node = (...args: string[]) => promisify(execFile)(process.execPath, args, options);
    await node(join(repositoryRoot, 'scripts/run.mjs'), 'install-packages', 'testing');
    const measurements: Measurement[] = [];
    for (const { name, program, args, load } of runners) {
      writeFileSync(join(project.path, 'start.test.js'), testFile(load));
      const runTest = async () => {
        await node(join(repositoryRoot, program), ...args);
        return JSON.parse(readFileSync(join(project.path, 'times.json'), 'utf8')) as Record<'first' | 'second', number>;
      };
      const uncached = await runTest();
      const later = [];
      while (later.length < rounds) later.push(await runTest());
      measurements.push(
        { name: `${name}: import and first cluster, first run`, unit: 'ms', values: [uncached.first] },
        { name: `${name}: import and first cluster, later runs`, unit: 'ms', values: later.map(({ first }) => first) },
        { name: `${name}: second cluster in the same file`, unit: 'ms', values: later.map(({ second }) => second) },
      );
    }
    return measurements;
  },
};
