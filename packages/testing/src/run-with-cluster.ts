/**
 * Runs a command against a temporary cluster, for tests in any language:
 *
 *    npx @tidelog/testing -- pytest
 *
 * The command receives the cluster's address in KAFKA_BOOTSTRAP_SERVERS. When it exits, the cluster is deleted and the
 * command's exit code is returned.
 */
import { constants } from 'node:os';
import { parseArgs } from 'node:util';
import { errorMessage } from '@tidelog/base';
import { parseStartupTopics } from '@tidelog/config';
import { spawn } from 'cross-spawn';
import type { TopicOptions } from './records.ts';
import { createCluster } from './test-cluster.ts';

const help = `Starts a temporary Kafka-compatible cluster, runs a command, and deletes the cluster.

Usage:
  npx @tidelog/testing [options] -- <command> [arguments]

Options:
  --brokers <n>          Number of brokers (default: 1)
  --port <n>             Port of broker 1; each further broker uses the next port (default: free ports)
  --topic <topic>        Create a topic, given as name[:partitions[:replicas[:policy]]] (repeatable)
  --advertised-host <h>  Also listen on all interfaces for containers, which reach this machine as <h>. The command
                         receives those addresses in KAFKA_ADVERTISED_BOOTSTRAP_SERVERS
  --schema-registry      Also serve a schema registry. The command receives its address in SCHEMA_REGISTRY_URL
  --env <name>           Also pass the bootstrap servers in this variable, besides KAFKA_BOOTSTRAP_SERVERS (repeatable)
  --setting <key=value>  Broker configuration for every node (repeatable)
  --operation-timeout-ms <ms>
                         How long the cluster may take to start (default: 60000)

Examples:
  npx @tidelog/testing --port 9092 -- npm test
  npx @tidelog/testing --topic orders:6 -- pytest
  npx @tidelog/testing --port 19092 --advertised-host host.docker.internal -- docker compose run tests
  npx @tidelog/testing --brokers 3 --env SPRING_KAFKA_BOOTSTRAP_SERVERS -- ./gradlew test`;

export interface RunOptions {
  readonly brokers: number;
  readonly port?: number | undefined;
  readonly advertisedHost?: string | undefined;
  readonly topics?: Readonly<Record<string, TopicOptions>>;
  readonly schemaRegistry?: boolean | undefined;
  readonly operationTimeoutMs?: number | undefined;
  /** Names of the environment variables that receive the bootstrap servers. */
  readonly variables: readonly string[];
  readonly settings: Readonly<Record<string, string>>;
  readonly command: readonly string[];
}

/** Parses the options that precede the command. Throws if one of them is invalid. */
export function readArguments(args: readonly string[]): RunOptions | 'help' {
  const options = {
    brokers: { type: 'string', default: '1' },
    port: { type: 'string' },
    topic: { type: 'string', multiple: true },
    'advertised-host': { type: 'string' },
    'schema-registry': { type: 'boolean' },
    env: { type: 'string', multiple: true },
    setting: { type: 'string', multiple: true },
    'operation-timeout-ms': { type: 'string' },
    help: { type: 'boolean', short: 'h', default: false },
  } as const;
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true } as const);
  // Treat the first positional argument as the start of the command even without "--", because npx strips a "--" that
  // directly follows the package name.
  const first = tokens.find(({ kind }) => kind === 'positional' || kind === 'option-terminator');
  const end = first?.index ?? args.length;
  const { values } = parseArgs({ args: args.slice(0, end), options });
  const command = args.slice(first?.kind === 'option-terminator' ? end + 1 : end);
  if (values.help || command.length === 0) return 'help';
  const brokers = Number(values.brokers);
  if (!Number.isInteger(brokers) || brokers < 1)
    throw new Error(`invalid --brokers "${values.brokers}": expected a positive integer`);
  const settings = (values.setting ?? []).map((text) => {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`invalid --setting "${text}": expected key=value`);
    return [text.slice(0, at), text.slice(at + 1)];
  });
  const variables = ['KAFKA_BOOTSTRAP_SERVERS', ...(values.env ?? [])];
  const topics = parseStartupTopics(values.topic ?? [], brokers);
  return {
    brokers,
    port: numberOf('--port', values.port),
    operationTimeoutMs: numberOf('--operation-timeout-ms', values['operation-timeout-ms']),
    topics: Object.fromEntries(topics.map(({ name, ...topic }) => [name, topic])),
    advertisedHost: values['advertised-host'],
    schemaRegistry: values['schema-registry'],
    variables,
    settings: Object.fromEntries(settings) as Record<string, string>,
    command,
  };
}

function numberOf(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (Number.isNaN(Number(text))) throw new Error(`invalid ${option} "${text}": expected a number`);
  return Number(text);
}

/**
 * Starts a cluster, runs the command, and returns the command's exit code (128 plus the signal number if it was
 * killed).
 */
export async function runWithCluster({ variables, command, ...options }: RunOptions): Promise<number> {
  await using cluster = await createCluster(options);
  const environment = {
    ...process.env,
    KAFKA_ADVERTISED_BOOTSTRAP_SERVERS: cluster.advertisedBootstrap,
    ...(options.schemaRegistry === true && { SCHEMA_REGISTRY_URL: cluster.schemaRegistryUrl }),
    ...Object.fromEntries(variables.map((name) => [name, cluster.bootstrap])),
  };
  const [program = '', ...args] = command;
  // cross-spawn also runs Windows batch files.
  const child = spawn(program, args, { stdio: 'inherit', env: environment });
  // On Windows, the console sends Ctrl-C to the child too, and kill() would end it at once.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => process.platform === 'win32' || child.kill(signal));
  return await new Promise((done, fail) => {
    child.once('error', (error: NodeJS.ErrnoException) => {
      fail(error.code === 'ENOENT' ? new Error(`command not found: ${program}`) : error);
    });
    child.once('exit', (code, signal) => done(code ?? 128 + constants.signals[signal ?? 'SIGKILL']));
  });
}

export async function main(args: readonly string[]): Promise<void> {
  try {
    const run = readArguments(args);
    if (run === 'help') console.log(help);
    process.exitCode = run === 'help' ? 2 : await runWithCluster(run);
  } catch (error) {
    console.error(`@tidelog/testing: ${errorMessage(error)}`);
    process.exitCode = 2;
  }
}
