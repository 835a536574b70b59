import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkPackageManager, checkTarball } from './target-project.ts';
import { run } from './portable.ts';

function projectWith(name: string, text: string): string {
  const project = mkdtempSync(join(tmpdir(), 'tidelog-project-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  writeFileSync(join(project, name), text);
  return project;
}

test('a missing package manager is named with its fix', async () => {
  const project = projectWith('yarn.lock', '');
  expect(await checkPackageManager(project, { PATH: project })).toMatch(
    /uses yarn, which is not on the PATH.*corepack/,
  );
  expect(await checkPackageManager(projectWith('package-lock.json', ''))).toBeUndefined();
});

test.for([
  ['vendor/', true],
  ['*.tgz', true],
  ['node_modules/', false],
] as const)('with %s in .gitignore, the tarball causes a warning: %s', ([pattern, warns]) => {
  const project = projectWith('.gitignore', pattern);
  expect(checkTarball(project, 'vendor/client.tgz')).toBeUndefined();
  run('git', ['init'], { cwd: project });
  expect(checkTarball(project, 'vendor/client.tgz')?.includes('git add --force vendor/client.tgz') ?? false).toBe(
    warns,
  );
});
