/** Creates the projects in which the tests of the published packages run. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const root = resolve(import.meta.dirname, '../../../..');
/** The directory of the original kafkajs. */
export const kafkajs = join(root, 'test/conformance/node_modules/kafkajs');

/** Creates a project, and installs the tarballs in it. */
export function install(project: string, packages: readonly string[]): void {
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{"private":true}');
  // Omit optional dependencies, because they would be downloaded from the registry and the packages must work without
  // them.
  const flags = ['--offline', '--omit=optional', '--no-audit', '--no-fund', '--no-package-lock'];
  runIn(project, 'npm', 'install', ...flags, ...packages);
  symlinkSync(join(root, 'node_modules/@types'), join(project, 'node_modules/@types'));
}

/** Like {@link install}, but also adds vitest and the original kafkajs. */
export function installWithTestTools(project: string, packages: readonly string[]): void {
  install(project, packages);
  symlinkSync(kafkajs, join(project, 'node_modules/kafkajs'));
  symlinkSync(join(root, 'node_modules/vitest'), join(project, 'node_modules/vitest'));
}

export function runIn(cwd: string, program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}
