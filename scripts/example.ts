/** `npm run example -- <name>`: runs one of the applications in examples/ with a temporary cluster. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { createCluster } from '@tidelog/testing';
import { spawn } from 'cross-spawn';

interface Example {
  readonly command: readonly string[];
  /** True if the example starts its own brokers. */
  readonly hasCluster?: boolean;
}

const main = ['node', 'main.ts'];
const tests = ['vitest', 'run'];
const examples: Readonly<Record<string, Example>> = {
  'producer-consumer': { command: main },
  'exactly-once': { command: main },
  'stateful-processing': { command: main },
  'job-queue': { command: main },
  nestjs: { command: ['node', '--import', 'tsx', 'main.ts'] },
  // Debian's pg_virtualenv runs a command with a temporary PostgreSQL server.
  'order-service': {
    command: process.env['PGHOST'] === undefined ? ['pg_virtualenv', '-t', ...tests] : tests,
    hasCluster: true,
  },
  'browser-push': { command: main },
  'application-tests': { command: tests, hasCluster: true },
  'secured-cluster': { command: main, hasCluster: true },
};

const root = resolve(import.meta.dirname, '..');
const name = process.argv[2] ?? '';
const example = examples[name];
if (example === undefined) {
  console.log(`Usage: npm run example -- <name>\n\nExamples: ${Object.keys(examples).join(', ')}`);
  process.exit(name === '--help' ? 0 : 2);
}

const cwd = join(root, 'examples', name);
const bins = [join(root, 'examples/node_modules/.bin'), join(root, 'node_modules/.bin')];
process.env['PATH'] = [...bins, process.env['PATH']].join(delimiter);
const env: NodeJS.ProcessEnv = {
  ...process.env,
  // Load the @tidelog packages from their sources, so that they need no build.
  NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --conditions=source --disable-warning=ExperimentalWarning`,
};
if (existsSync(join(cwd, 'package.json')) && !existsSync(join(cwd, 'node_modules'))) {
  console.log("Installing the example's dependencies...");
  if ((await run(['npm', 'install', '--no-audit', '--no-fund', '--no-package-lock'])) !== 0) process.exit(1);
}
const needsCluster = example.hasCluster !== true && env['KAFKA_BOOTSTRAP_SERVERS'] === undefined;
await using cluster = needsCluster ? await createCluster() : undefined;
if (cluster !== undefined) env['KAFKA_BOOTSTRAP_SERVERS'] = cluster.bootstrap;
process.exitCode = await run(example.command);

async function run([program = '', ...args]: readonly string[]): Promise<number> {
  const child = spawn(program, args, { cwd, env, stdio: 'inherit' });
  // On Windows, the console sends Ctrl-C to the child too, and kill() would end it at once.
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => process.platform === 'win32' || child.kill(signal));
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    return code ?? 128 + constants.signals[signal];
  } catch (error) {
    console.error(`Cannot run ${program}: ${String(error)}. See examples/${name}/README.md.`);
    return 1;
  }
}
