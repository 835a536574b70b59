/** Checks an import against the order of the packages in rules.ts. */
import { posix } from 'node:path';
import { mayImport } from './rules.ts';

/** A test of any package may start a cluster and connect a client to it. */
const testPackages = ['testing', 'harness', 'client'];

export const isTest = (path: string): boolean => /\.(test|conformance|long)\.ts$|-contract\.ts$/.test(path);

export function packageOf(path: string): string {
  return path.split('/')[/^(packages|test)\//.test(path) ? 1 : 0] ?? '';
}

/** Returns why the file at `path`, relative to the repository's root, must not import `specifier`, or undefined. */
export function checkImport(path: string, specifier: string): string | undefined {
  const owner = packageOf(path);
  const allowed = mayImport[owner] ?? (path.startsWith('packages/') ? [] : 'anything');
  if (specifier.startsWith('.')) {
    const target = posix.join(path, '..', specifier);
    const involvesProduct = path.startsWith('packages/') || target.startsWith('packages/');
    return involvesProduct && packageOf(target) !== owner ? 'import another package by its name' : undefined;
  }
  const target = specifier === 'tidelog' ? 'cli' : /^@tidelog\/([a-z-]+)/.exec(specifier)?.[1];
  if (target === undefined || allowed === 'anything' || target === owner) return undefined;
  const isTestCode = isTest(path) || /\/src\/(.*\/)?testing\//.test(path);
  if (isTestCode && testPackages.includes(target)) return undefined;
  if (!isTestCode && specifier.startsWith(`@tidelog/${target}/testing`)) return 'only tests may import fixtures';
  return allowed.includes(target) ? undefined : `${target} is not below ${owner} in scripts/tidy/rules.ts`;
}
