/** Installs Tidelog outside the checkout in each way that the README describes. It needs the npm registry. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { must } from '@tidelog/base';
import { toolPath } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { afterAll, expect, test } from 'vitest';
import { nativeLibraries } from '../../../../scripts/bundle.ts';
import { packAll } from '../../../../scripts/release/pack.ts';
import { root, runIn } from '../support/installed-packages.ts';
import { requireTools } from '../support/requirements.ts';

type Npm = 'npm-11' | 'npm-12';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-installation-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** An empty project of a user, whose commands see nothing of the checkout or of the npm that runs the tests. */
class Project {
  readonly path = mkdtempSync(join(directory, 'project-'));
  readonly env: NodeJS.ProcessEnv;

  constructor(npm: Npm) {
    writeFileSync(join(this.path, 'package.json'), '{ "private": true }');
    const paths = (process.env['PATH'] ?? '').split(delimiter).filter((path) => !path.includes('node_modules'));
    const { NODE_PATH: _, ...inherited } = process.env;
    const isOfScript = (name: string): boolean => /^npm_(?!config_)|^npm_config_.*(prefix|loglevel)$/.test(name);
    this.env = {
      ...Object.fromEntries(Object.entries(inherited).filter(([name]) => !isOfScript(name))),
      PATH: [toolPath(npm), ...paths].join(delimiter),
      npm_config_audit: 'false',
      npm_config_prefer_offline: 'true',
    };
  }

  async run(program: string, ...args: readonly string[]): Promise<string> {
    return (await promisify(execFile)(program, args, { cwd: this.path, env: this.env })).stdout;
  }
}

/** Commits the working tree to a new repository, because a clone of the whole history would take much longer. */
function gitUrl(): string {
  const repository = join(directory, 'repository');
  mkdirSync(repository);
  const files = runIn(root, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0');
  for (const file of files.filter((one) => one !== '' && existsSync(join(root, one))))
    cpSync(join(root, file), join(repository, file), { recursive: true, verbatimSymlinks: true });
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgSign=false'];
  runIn(repository, 'git', 'init');
  runIn(repository, 'git', 'add', '--all');
  runIn(repository, 'git', ...author, 'commit', '--quiet', '--message', 'snapshot');
  return `git+${pathToFileURL(repository).href}`;
}

let packing: Promise<Map<string, string>> | undefined;
const tarballs = (): Promise<Map<string, string>> => (packing ??= packAll(join(directory, 'release')));

async function expectWorkingCommand(project: Project, packageName: string): Promise<void> {
  const fromBundle = createRequire(join(project.path, 'node_modules', packageName, 'package.json'));
  for (const name of nativeLibraries) {
    expect(fromBundle.resolve(name)).toContain(directory);
    await project.run(process.execPath, '--require', name, '--eval', '');
  }

  const tidelog = join(project.path, 'node_modules/.bin/tidelog');
  const [port = 0] = await freePorts(1);
  const args = ['dev', '--brokers', '1', '--port', String(port), '--ephemeral'];
  const dev = spawn(tidelog, args, { cwd: project.path, env: project.env, stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(dev, 'close');
  try {
    let output = '';
    dev.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    await expect.poll(() => output, { timeout: 300_000 }).toContain('Press Ctrl-C to stop the cluster.');
    const server = ['--bootstrap-server', `localhost:${port}`];
    await project.run(tidelog, 'topics', 'create', 'orders', ...server);
    for (const codec of ['lz4', 'snappy'])
      await project.run(tidelog, 'produce', 'orders', codec, '--key', 'a', '--compression-codec', codec, ...server);
    expect(await project.run(tidelog, 'consume', 'orders', '--exit', ...server)).toBe('lz4\nsnappy\n');

    const consoleUrl = must(/^Console: (\S+)/m.exec(output)?.[1]);
    const page = await (await fetch(consoleUrl)).text();
    const script = await fetch(new URL(must(/<script[^>]* src="([^"]+)"/.exec(page)?.[1]), consoleUrl));
    expect([script.status, script.headers.get('content-type')]).toEqual([200, expect.stringContaining('javascript')]);
  } finally {
    dev.kill('SIGTERM');
    await closed;
  }
}

test('the git URL installs a command that runs a cluster', requireTools('npm-12'), async () => {
  const project = new Project('npm-12');
  await project.run('npm', 'install', '--allow-git=root', gitUrl());
  await expectWorkingCommand(project, 'tidelog-workspace');
});

test('the packed tarball installs a command that runs a cluster', requireTools('npm-11'), async () => {
  const project = new Project('npm-11');
  await project.run('npm', 'install', must((await tarballs()).get('tidelog')));
  await expectWorkingCommand(project, 'tidelog');
});

for (const npm of ['npm-11', 'npm-12'] as const) {
  test(`install-packages works with ${npm}`, requireTools(npm), async () => {
    const project = new Project(npm);
    await project.run('npm', '--prefix', root, 'run', 'install-packages', '--', 'client');
    expect(await project.run(process.execPath, '-p', "typeof require('@tidelog/client').Kafka")).toBe('function\n');
  });
}

test('the libraries work on their oldest Node.js', requireTools('npm-11', 'oldest-node'), async () => {
  const project = new Project('npm-11');
  await project.run('npm', 'install', '--omit=optional', ...(await tarballs()).values());
  cpSync(join(root, 'scripts/release/smoke-test.mjs'), join(project.path, 'smoke-test.mjs'));
  const output = await project.run(toolPath('oldest-node'), '--test', '--test-reporter=tap', 'smoke-test.mjs');
  expect(output).toContain('# pass 7');
});

test('on an older Node.js, an npm script prints one sentence', requireTools('oldest-node'), async () => {
  const started = promisify(execFile)(toolPath('oldest-node'), [join(root, 'scripts/run.mjs'), 'start']);
  const stderr = 'Tidelog requires Node.js 26.15 or later, but the current version is v22.15.0.\n';
  await expect(started).rejects.toMatchObject({ code: 1, stdout: '', stderr });
});
