import { spawnSync } from 'node:child_process';
import { availableParallelism, cpus, release, totalmem, type } from 'node:os';
import { kafkaVersion, repositoryRoot } from '@tidelog/harness';
import type { Environment } from './results.ts';

/** Describes this machine and the code that is measured. */
export function currentEnvironment(): Environment {
  const git = (...args: string[]) =>
    spawnSync('git', args, { cwd: repositoryRoot, encoding: 'utf8' }).output?.[1]?.trim();
  const hasChanges = Boolean(git('status', '--porcelain', '--', 'packages', 'bench/src'));
  const processor = `${availableParallelism()} cores (${cpus()[0]?.model.trim()})`;
  return {
    date: new Date().toISOString().slice(0, 10),
    commit: `${git('rev-parse', '--short=8', 'HEAD') || 'unknown'}${hasChanges ? '-dirty' : ''}`,
    machine: `${processor}, ${Math.round(totalmem() / 2 ** 30)} GiB of memory, ${type()} ${release().split('-')[0]}`,
    node: process.versions.node,
    kafka: kafkaVersion,
  };
}
