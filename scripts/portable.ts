/** Runs programs and finds files in the same way on Linux, macOS and Windows. */
import type { SpawnSyncOptions } from 'node:child_process';
import { globSync, type GlobOptionsWithoutFileTypes } from 'node:fs';
import { sep } from 'node:path';
import { spawnSync } from 'cross-spawn';

/** Runs a program, which may be a Windows batch file, and returns its captured output. Throws if it fails. */
export function run(program: string, args: readonly string[], options: SpawnSyncOptions): string {
  const { status, error, stdout, stderr } = spawnSync(program, args, { ...options, encoding: 'utf8' });
  if (status === 0) return stdout ?? '';
  throw new Error(`${program} ${args.join(' ')} failed:\n${error?.message ?? [stdout, stderr].join('')}`);
}

export function withSlashes(path: string): string {
  return path.replaceAll(sep, '/');
}

/** Like `globSync`, but the paths always have forward slashes. */
export function glob(patterns: string | readonly string[], options: GlobOptionsWithoutFileTypes = {}): string[] {
  return globSync(patterns, options).map(withSlashes);
}
