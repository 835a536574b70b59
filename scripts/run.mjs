// Every npm script of the workspace starts here, on whatever Node (18 or newer) the machine has: it installs what is
// missing with the pinned pnpm, then runs the task on the pinned Node from node_modules. Plain JavaScript, no imports
// but Node's own, because nothing is installed yet when it starts.
//
// The command line runs bundled, which takes a tenth of the time to load that its source takes. The bundle is made
// again when a source file has changed.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const pnpm = 'pnpm@12.21.0';
const root = dirname(dirname(fileURLToPath(import.meta.url)));
const node = join(root, 'node_modules/node/bin/node');
const stamp = join(root, 'node_modules/.tidelog-installed');

const cache = join(root, 'packages/cli/.cache');
const flags = ['--conditions=source', '--disable-warning=ExperimentalWarning'];

const tasks = {
  start: ['packages/cli/src/main.ts', 'dev'],
  tidelog: ['packages/cli/src/main.ts'],
  test: ['scripts/test.ts'],
  check: ['scripts/test.ts', '--fast'],
  build: ['scripts/build.ts'],
  generate: ['scripts/metadata-codec/main.ts'],
  release: ['scripts/release.ts'],
  format: ['scripts/format.ts'],
  bench: ['bench/src/main.ts'],
  simulate: ['test/simulation/src/main.ts'],
  chaos: ['test/conformance/src/chaos/main.ts'],
  fuzz: ['test/conformance/src/fuzz/main.ts'],
  conformance: ['scripts/test.ts', '--conformance'],
  explore: ['test/conformance/src/explore/main.ts'],
};

const [task, ...args] = process.argv.slice(2);
const command = tasks[task];
if (command === undefined) {
  console.error(`Unknown task "${task ?? ''}". One of: ${Object.keys(tasks).join(', ')}.`);
  process.exit(2);
}
await installWhatIsMissing();
const isTidelog = task === 'start' || task === 'tidelog';
if (isTidelog) command[0] = bundled() ?? join(root, command[0]);
// A simulated cluster makes much that is short-lived: with room for it a run costs a tenth less.
if (task === 'simulate') flags.push('--min-semi-space-size=64', '--max-semi-space-size=64');
const child = spawn(node, [...flags, ...command, ...args], {
  // Files that are named on the command line are where the caller is.
  cwd: isTidelog ? process.cwd() : root,
  stdio: 'inherit',
  env: {
    ...process.env,
    PATH: `${dirname(node)}:${process.env.PATH ?? ''}`,
    ...((isTidelog || task === 'simulate') && { NODE_COMPILE_CACHE: join(cache, 'compiled') }),
    ...(isTidelog && { TIDELOG_CHECKOUT: root }),
  },
});
// A terminal sends Ctrl-C to the child as well, which stops once; a supervisor knows only this process.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
stopWithNpm();
child.on('error', (error) => {
  console.error(`${node} cannot be started: ${error.message}`);
  process.exit(1);
});
child.on('exit', (code) => process.exit(code ?? 1));

/** A SIGTERM to npm ends the shell between npm and this process, which passes on nothing: only the parent changes. */
function stopWithNpm() {
  if (process.env.npm_lifecycle_event === undefined) return;
  const parent = process.ppid;
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    child.kill('SIGTERM');
  }, 250);
  watch.unref();
}

async function installWhatIsMissing() {
  const wanted = fingerprint();
  if (existsSync(node) && existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return;
  console.error('Installing what is missing: the pinned Node and the libraries. This happens once and takes a minute.');
  const { status, output } = await install();
  if (status !== 0) {
    console.error(`${output}\nThe installation failed. Run "npx ${pnpm} install" to try again.`);
    process.exit(1);
  }
  writeFileSync(stamp, wanted);
}

/** Of what pnpm prints, how far it is goes over one line of the terminal; the rest is for when it fails. */
function install() {
  const args = ['--yes', pnpm, 'install', '--frozen-lockfile', '--reporter=append-only'];
  const child = spawn('npx', args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32',
  });
  showProgress('  fetching pnpm');
  let output = '';
  const keep = (chunk) => {
    output += chunk;
    const progress = output.match(/Progress: .*/g)?.pop();
    if (progress !== undefined) showProgress(`  ${progress.slice('Progress: '.length)}`);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  return new Promise((done) => {
    child.on('error', (error) => done({ status: 1, output: error.message }));
    child.on('close', (status) => {
      showProgress('');
      done({ status, output });
    });
  });
}

/** On the last line of a terminal, in place of what stood there. */
function showProgress(text) {
  if (process.stderr.isTTY) process.stderr.write(`\r${text}\u001b[K`);
}

/** The bundle of the source as it is now; undefined when it cannot be made, and then the source itself says why. */
function bundled() {
  const directory = join(cache, `bundle-${sourceFingerprint()}`);
  const main = join(directory, 'main.js');
  if (existsSync(main)) return main;
  removeOldBundles();
  showProgress('  building the command');
  const { status } = spawnSync(node, [...flags, 'scripts/build.ts', '--bundle', directory], { cwd: root });
  showProgress('');
  return status === 0 ? main : undefined;
}

/** Those of a day ago: a cluster that runs may still load a part of a younger one. */
function removeOldBundles() {
  if (!existsSync(cache)) return;
  const yesterday = Date.now() - 24 * 60 * 60 * 1000;
  for (const name of readdirSync(cache)) {
    const path = join(cache, name);
    if (name.startsWith('bundle-') && statSync(path).mtimeMs < yesterday)
      rmSync(path, { recursive: true, force: true });
  }
}

function sourceFingerprint() {
  const hash = createHash('sha256').update(fingerprint());
  const visit = (directory) => {
    for (const entry of readdirSync(directory, { withFileTypes: true })) {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) visit(path);
      else if (/\.(tsx?|css|html|svg)$/.test(entry.name))
        hash.update(`${path} ${statSync(path).size} ${statSync(path).mtimeMs}\n`);
    }
  };
  visit(join(root, 'scripts'));
  for (const name of readdirSync(join(root, 'packages'))) {
    if (existsSync(join(root, 'packages', name, 'src'))) visit(join(root, 'packages', name, 'src'));
  }
  return hash.digest('hex').slice(0, 16);
}

/** What the installation depends on: the lock file and every package.json. */
function fingerprint() {
  const files = ['package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml', 'bench/package.json'];
  for (const parent of ['packages', 'test']) {
    for (const name of readdirSync(join(root, parent))) files.push(`${parent}/${name}/package.json`);
  }
  const hash = createHash('sha256');
  for (const file of files) if (existsSync(join(root, file))) hash.update(file).update(readFileSync(join(root, file)));
  return hash.digest('hex');
}
