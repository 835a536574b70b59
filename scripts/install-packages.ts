/** `npm run install-packages`: builds packages from this clone and installs them into another project. */
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { checkPackageManager, checkTarball, packageManagerOf, workspaceRootOf } from './target-project.ts';
import { run } from './portable.ts';
import { packAll } from './release/pack.ts';

const help = `Builds packages from this clone and installs them into the project in the current directory.
The project can be the root or a package of an npm, pnpm or Yarn workspace.

Usage:
  npm --prefix <path to the clone> run install-packages -- [package]...

Packages (default: client and testing):
  client    @tidelog/client
  testing   @tidelog/testing, as a development dependency
  schemas   @tidelog/schemas
  kafkajs   @tidelog/kafkajs, installed under the name kafkajs
  cli       the tidelog command, as a development dependency

The tarballs are copied to vendor/. Commit them, so that others can install your project.`;

const choices: Readonly<Record<string, { name: string; installAs?: string; isDev?: boolean }>> = {
  client: { name: '@tidelog/client' },
  testing: { name: '@tidelog/testing', isDev: true },
  schemas: { name: '@tidelog/schemas' },
  kafkajs: { name: '@tidelog/kafkajs', installAs: 'kafkajs' },
  cli: { name: 'tidelog', isDev: true },
};

const root = resolve(import.meta.dirname, '..');
// npm runs a script in the clone, and passes the directory that it was started from in INIT_CWD.
const project = resolve(process.env['INIT_CWD'] ?? root);
const names = process.argv.length > 2 ? process.argv.slice(2) : ['client', 'testing'];
const wanted = names.flatMap((name) => choices[name] ?? []);
if (wanted.length < names.length || project === root) {
  console.log(help);
  process.exit(names.includes('--help') ? 0 : 2);
}

const manager = await packageManagerOf(project);
const missing = await checkPackageManager(project);
if (missing !== undefined) {
  console.error(missing);
  process.exit(1);
}

console.log(`Building ${wanted.map(({ name }) => name).join(', ')}...`);
const staging = mkdtempSync(join(tmpdir(), 'tidelog-release-'));
const warnings: string[] = [];
try {
  const files = await packAll(staging, (name) => wanted.some((one) => one.name === name));
  // Without a manifest of its own, the directory would install into the nearest parent that has one.
  if (!existsSync(join(project, 'package.json'))) writeFileSync(join(project, 'package.json'), '{ "private": true }\n');
  for (const { name, installAs = name, isDev = false } of wanted) {
    const file = files.get(name) ?? '';
    const tarball = `vendor/${basename(file)}`;
    cpSync(file, join(project, tarball));
    add([...(isDev ? ['-D'] : []), `${installAs}@file:${tarball}`]);
    const warning = checkTarball(project, tarball);
    if (warning !== undefined) warnings.push(warning);
  }
} finally {
  rmSync(staging, { recursive: true, force: true });
}
console.log(`Installed into ${project}.`);
for (const warning of warnings) console.warn(warning);

/** Adds a dependency with the package manager that the project uses. */
function add(args: readonly string[]): void {
  // Drop the variables that npm derived from --prefix, because they would make it install into the clone.
  const env = Object.fromEntries(Object.entries(process.env).filter(([key]) => !/^npm_config_.*prefix$/i.test(key)));
  run(manager, ['add', ...managerFlags(), ...args], { cwd: project, env, stdio: 'inherit' });
}

function managerFlags(): string[] {
  if (manager === 'npm') return ['--no-audit', '--no-fund'];
  if (workspaceRootOf(project) !== project) return [];
  // pnpm and Yarn 1 need this flag in the root of a workspace. Later versions of Yarn reject it.
  const needsFlag = manager === 'pnpm' || run('yarn', ['--version'], { cwd: project }).startsWith('1.');
  return needsFlag ? ['--ignore-workspace-root-check'] : [];
}
