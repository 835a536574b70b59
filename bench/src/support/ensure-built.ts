import { spawnSync } from 'node:child_process';
import { repositoryRoot } from '@tidelog/harness';

/** Builds the bundle from the current source, so that benchmarks measure what users would install. */
export function ensureBuilt(): void {
  const args = ['--conditions=source', 'scripts/build.ts', '--bundle'];
  const result = spawnSync(process.execPath, args, { cwd: repositoryRoot, stdio: ['ignore', 2, 2] });
  if (result.status !== 0) throw new Error('npm run build failed');
}
