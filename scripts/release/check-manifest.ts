/** Checks a tarball's manifest and type declarations with publint and arethetypeswrong. */
import { join, resolve } from 'node:path';
import { spawnSync } from 'cross-spawn';

const bin = resolve(import.meta.dirname, '../../node_modules/.bin');

/** Returns the reports of the checks that failed. */
export function checkManifest(tarball: string): string[] {
  const checks = [
    ['publint', 'run', '--strict', tarball],
    // The global setup files are named in a test runner's configuration and are never imported, so they have no types.
    ['attw', tarball, '--format', 'ascii', '--exclude-entrypoints', 'global-setup', 'global-teardown'],
  ];
  return checks.flatMap(([program = '', ...args]) => {
    const { status, stdout, stderr } = spawnSync(join(bin, program), args, { encoding: 'utf8' });
    return status === 0 ? [] : [`${program} rejected ${tarball}:\n${stdout}${stderr}`];
  });
}
