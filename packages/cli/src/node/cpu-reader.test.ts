import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { cpuReader } from './cpu-reader.ts';

type Files = Readonly<Record<string, string>>;

function write(root: string, files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${content}\n`);
  }
}

function systemWith(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'tidelog-cpu-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  write(root, files);
  return root;
}

const version1 = (directory: string, quota: number): Files => ({
  [`sys/fs/cgroup/cpu/${directory}/cpu.cfs_quota_us`]: `${quota}`,
  [`sys/fs/cgroup/cpu/${directory}/cpu.cfs_period_us`]: '100000',
});
const version2 = (directory: string, max: string): Files => ({ [`sys/fs/cgroup/${directory}/cpu.max`]: max });

test.each<[string, string, Files, number]>([
  ['a container with cgroup v2', '0::/', version2('', '10000 100000'), 0.1],
  ['cgroup v2 without a limit', '0::/', version2('', 'max 100000'), Infinity],
  ['a limited parent', '0::/a/b', { ...version2('a', '25000 50000'), ...version2('a/b', '200000 100000') }, 0.5],
  ['a container with cgroup v1', '3:cpuset:/\n2:cpu,cpuacct:/docker/c0ffee', version1('', 150_000), 1.5],
  ['both versions', '2:cpuacct:/\n1:cpu:/a\n0::/b', { ...version1('', -1), ...version1('a', 20_000) }, 0.2],
  ['cgroup v1 without a limit', '1:cpu:/', version1('', -1), Infinity],
  ['no cgroups', '', {}, Infinity],
])('reads the quota of %s', (_, memberships, files, quotaCores) => {
  expect(cpuReader(systemWith({ 'proc/self/cgroup': memberships, ...files }))()).toMatchObject({ quotaCores });
});

test('follows a changed quota, and keeps the waiting time while its file cannot be read', () => {
  const root = systemWith({ 'proc/self/cgroup': '0::/', 'proc/self/schedstat': '9000000 5000000 7' });
  const read = cpuReader(root);
  expect(read()).toMatchObject({ quotaCores: Infinity, waitedMs: 5 });
  write(root, version2('', '50000 100000'));
  rmSync(join(root, 'proc/self/schedstat'));
  expect(read()).toMatchObject({ quotaCores: 0.5, waitedMs: 5 });
});

test('reads the throttled periods of the cgroup that has the lowest quota', () => {
  const root = systemWith({
    'proc/self/cgroup': '0::/a/b',
    ...version2('a', '25000 50000'),
    ...version2('a/b', '200000 100000'),
    'sys/fs/cgroup/a/cpu.stat': 'nr_periods 90\nnr_throttled 30\nthrottled_usec 7',
    'sys/fs/cgroup/a/b/cpu.stat': 'nr_periods 45\nnr_throttled 1',
  });
  expect(cpuReader(root)()).toMatchObject({ quotaCores: 0.5, throttledMs: 1500 });
});
