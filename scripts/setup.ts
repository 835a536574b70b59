/** `npm run setup`: installs the third-party tools that the tests use. No other command installs a system package. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { findTool, isDownloadPending, missingPrograms, toolNames, type ToolName } from '@tidelog/harness';

const help = `Installs the third-party tools that the tests use. Without them, those tests are skipped.

npm run setup            the tools for test:ci: kcat, Java, Kafka, Chromium, PostgreSQL, Prometheus, Python and Go
npm run setup -- --all   also the tools for the long tests

As root on Debian or Ubuntu, it installs system packages with apt-get. Otherwise, it prints what to install.
Other downloads are kept in ~/.cache/tidelog.`;

const forLongTestsOnly: readonly ToolName[] = [
  'aiokafka',
  'arm64-node',
  'bun',
  'confluent-node-serializers',
  'confluent-python-serializers',
  'debezium',
  'deno',
  'fish',
  'helm',
  'jq',
  'kafka-2.8',
  'kafka-3.6',
  'kafka-connect',
  'kafka-mirror-maker',
  'kafka-streams',
  'keycloak',
  'kubernetes-schemas',
  'minio',
  'minio-client',
  'monitoring-schemas',
  'nginx',
  'qemu-arm64',
  'rclone',
  'seaweedfs',
  'systemd-nspawn',
  'testcontainers-node',
  'testcontainers-python',
  'verdaccio',
  'windows-node',
  'wine',
  'wrangler',
  'zsh',
];
const aptAttempts = 3;

const args = process.argv.slice(2);
if (args.some((argument) => argument !== '--all')) {
  console.log(help);
  process.exit(args.includes('--help') || args.includes('-h') ? 0 : 2);
}
const wanted = toolNames.filter((name) => args.includes('--all') || !forLongTestsOnly.includes(name));

const hasApt = spawnSync('apt-get', ['--version'], { stdio: 'ignore' }).status === 0;
let hasPackageLists = false;

// Each download starts as soon as its installer is available, and continues while apt-get installs the other packages.
const pending = wanted.filter(isDownloadPending);
const blocked = pending.filter((name) => missingPrograms(name).length > 0);
const downloads = [download(pending.filter((name) => !blocked.includes(name)))];
installDebianPackages(blocked);
downloads.push(download(blocked));
installDebianPackages(wanted);
await Promise.all(downloads);

const missing = wanted.filter((name) => {
  const isFound = typeof findTool(name) === 'string';
  console.log(`${name}: ${isFound ? 'ready' : 'missing'}`);
  return !isFound;
});
if (missing.length > 0) {
  printInstructions();
  process.exit(1);
}

/** Downloads tools in a child process, because `findTool` blocks. The final check retries and reports any failure. */
async function download(names: readonly ToolName[]): Promise<void> {
  if (names.length === 0) return;
  const program = `import { findTool } from '@tidelog/harness'; ${JSON.stringify(names)}.forEach(findTool);`;
  const flags = [...process.execArgv, '--input-type=module', '--eval', program];
  await once(spawn(process.execPath, flags, { stdio: 'inherit' }), 'exit');
}

function missingPackages(names: readonly ToolName[], manager: 'debian' | 'homebrew'): string[] {
  return [...new Set(names.flatMap(missingPrograms).flatMap((program) => program[manager] ?? []))];
}

function installDebianPackages(names: readonly ToolName[]): void {
  if (!hasApt || process.getuid?.() !== 0) return;
  const patiently = ['-qq', '-o', 'DPkg::Lock::Timeout=300', '-o', 'Acquire::Retries=3'];
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const aptGet = (...command: string[]): void =>
    void spawnSync('apt-get', [...patiently, ...command], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  for (let attempt = 1; attempt <= aptAttempts; attempt++) {
    const packages = missingPackages(names, 'debian');
    if (packages.length === 0) return;
    console.log(`Installing ${packages.join(', ')} with apt-get`);
    if (!hasPackageLists || attempt > 1) aptGet('update');
    hasPackageLists = true;
    aptGet('install', '-y', '--no-install-recommends', ...packages);
  }
}

function printInstructions(): void {
  const programs = new Set(missing.flatMap(missingPrograms).map(({ probe }) => probe[0]));
  if (programs.size === 0) {
    console.log('\nA download failed. Check the network connection, and run this command again.');
    return;
  }
  console.log(`\nInstall these programs, and run this command again: ${[...programs].join(', ')}`);
  const packages = missingPackages(wanted, hasApt ? 'debian' : 'homebrew').join(' ');
  if (packages === '') return;
  if (hasApt) console.log(`\n  sudo apt-get install ${packages}`);
  else if (process.platform === 'darwin') console.log(`\n  brew install ${packages}`);
}
