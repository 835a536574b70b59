/** `npm run setup`: installs the third-party tools that the tests use. No other command installs a system package. */
import { spawnSync } from 'node:child_process';
import { findTool, missingPrograms, toolNames, type ToolName } from '@tidelog/harness';

const help = `Installs the third-party tools that the tests use. Without them, those tests are skipped.

npm run setup            the tools for npm test: kcat, Java and Apache Kafka, Chromium, Prometheus, Python, Bun and Deno
npm run setup -- --all   also the tools for the long tests

As root on Debian or Ubuntu, it installs system packages with apt-get. Otherwise, it prints what to install.
Other downloads are kept in ~/.cache/tidelog.`;

const forLongTestsOnly: readonly ToolName[] = [
  'helm',
  'kafka-connect',
  'kafka-streams',
  'kubernetes-schemas',
  'librdkafka',
  'monitoring-schemas',
  'postgres',
  'rclone',
  'seaweedfs',
];
const aptAttempts = 3;

const args = process.argv.slice(2);
if (args.some((argument) => argument !== '--all')) {
  console.log(help);
  process.exit(args.includes('--help') || args.includes('-h') ? 0 : 2);
}
const wanted = toolNames.filter((name) => args.includes('--all') || !forLongTestsOnly.includes(name));

const hasApt = spawnSync('apt-get', ['--version'], { stdio: 'ignore' }).status === 0;
if (hasApt && process.getuid?.() === 0) installDebianPackages();
const missing = wanted.filter((name) => {
  const isFound = typeof findTool(name) === 'string';
  console.log(`${name}: ${isFound ? 'ready' : 'missing'}`);
  return !isFound;
});
if (missing.length > 0) {
  printInstructions();
  process.exit(1);
}

function missingPackages(manager: 'debian' | 'homebrew'): string[] {
  return [...new Set(wanted.flatMap(missingPrograms).flatMap((program) => program[manager] ?? []))];
}

function installDebianPackages(): void {
  const patiently = ['-qq', '-o', 'DPkg::Lock::Timeout=300', '-o', 'Acquire::Retries=3'];
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const aptGet = (...command: string[]): void =>
    void spawnSync('apt-get', [...patiently, ...command], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  for (let attempt = 1; attempt <= aptAttempts; attempt++) {
    const packages = missingPackages('debian');
    if (packages.length === 0) return;
    console.log(`Installing ${packages.join(', ')} with apt-get`);
    aptGet('update');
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
  const packages = missingPackages(hasApt ? 'debian' : 'homebrew').join(' ');
  if (packages === '') return;
  if (hasApt) console.log(`\n  sudo apt-get install ${packages}`);
  else if (process.platform === 'darwin') console.log(`\n  brew install ${packages}`);
}
