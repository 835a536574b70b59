/** Reads the CPU use of this process and, on Linux, its cgroup's quota and its waits for a CPU. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { CpuReading } from '@tidelog/base';

type Quota = Pick<CpuReading, 'quotaCores' | 'throttledMs'>;
const noQuota: Quota = { quotaCores: Infinity, throttledMs: 0 };

/** `root` is the directory that contains `proc` and `sys`. Reading these files involves no disk. */
export function cpuReader(root = '/'): () => CpuReading {
  const cgroups = cgroupDirectories(root);
  let waitedMs = 0;
  return () => {
    const all = process.cpuUsage();
    const eventLoop = process.threadCpuUsage();
    const [, waitedNanos] = numbersIn(posix.join(root, 'proc/self/schedstat'));
    if (waitedNanos !== undefined) waitedMs = waitedNanos / 1e6;
    // The quota can change while the process runs.
    const quota = cgroups.map(quotaOf).reduce((a, b) => (a.quotaCores < b.quotaCores ? a : b), noQuota);
    return { processMs: millisOf(all), eventLoopMs: millisOf(eventLoop), waitedMs, ...quota };
  };
}

/**
 * Returns the directories of the process's cgroup and of its ancestors, whose quotas also apply. A container can have
 * its own cgroup mounted in the place of the topmost one, and the others then do not exist.
 */
function cgroupDirectories(root: string): string[] {
  const memberships = textOf(posix.join(root, 'proc/self/cgroup'));
  const version1 = /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m.exec(memberships)?.[1];
  const path = version1 ?? /^0::(.*)$/m.exec(memberships)?.[1];
  if (path === undefined) return [];
  const mount = posix.join(root, version1 === undefined ? 'sys/fs/cgroup' : 'sys/fs/cgroup/cpu');
  const names = path.split('/').filter((name) => name !== '');
  return Array.from({ length: names.length + 1 }, (_, depth) => posix.join(mount, ...names.slice(0, depth)));
}

/** Without a limit, the quota is `max` in cgroup v2 and -1 in v1. */
function quotaOf(directory: string): Quota {
  const files = ['cpu.max', 'cpu.cfs_quota_us', 'cpu.cfs_period_us'];
  const [quota = NaN, period = NaN] = files.flatMap((name) => numbersIn(posix.join(directory, name)));
  if (!(quota > 0 && period > 0)) return noQuota;
  const periods = /^nr_throttled (\d+)/m.exec(textOf(posix.join(directory, 'cpu.stat')))?.[1];
  // A failed read must not look like a counter of 0, which would then seem to jump.
  return { quotaCores: quota / period, throttledMs: (Number(periods) * period) / 1000 };
}

function numbersIn(path: string): number[] {
  return (textOf(path).match(/\S+/g) ?? []).map(Number);
}

/** Returns an empty string if the system lacks the file, or if the process cannot open it. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

function millisOf({ user, system }: NodeJS.CpuUsage): number {
  return (user + system) / 1000;
}
