/**
 * `tidelog dev` (also `npm start`): runs a local cluster with one combined broker and controller process per node. It
 * prints example commands when the cluster is ready. Ctrl-C shuts the cluster down cleanly.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { checkAdvertisedHost, parseStartupTopics } from '@tidelog/config';
import { counted, createNodeWorld, MultilineError, randomUuid, shellWord } from '@tidelog/base';
import { InvalidArgumentError, type Command } from 'commander';
import { BrokerProcess } from '../dev/broker-process.ts';
import { layoutOf, type Layout } from '../dev/core/layout.ts';
import type { BrokerPorts, PortPlan } from '../dev/core/port-plan.ts';
import {
  brokerDirectory,
  createDirectories,
  findCluster,
  maxBrokers,
  type FoundCluster,
} from '../dev/data-directory.ts';
import { findPorts, skippedPortMessages } from '../dev/port-probe.ts';
import { collect } from '../support/common-options.ts';
import { stopsOnHangup } from '../node/hangup.ts';
import { invocation } from '../support/invocation.ts';
import { holderText, portHolder } from '../node/port-holder.ts';
import { StatusLine } from '../support/status-line.ts';

interface DevFlags {
  readonly brokers?: number;
  readonly data: string;
  readonly port?: number;
  readonly advertisedHost?: string;
  readonly ephemeral?: boolean;
  readonly topic: string[];
  readonly override: string[];
}

const highestPort = 65_535;

export function addDev(program: Command): void {
  program
    .command('dev')
    .description('run a local development cluster (same as "npm start")')
    .option(
      '--brokers <n>',
      'number of brokers (default: 3, or as many as the existing data has)',
      numberUpTo(maxBrokers),
    )
    .option(
      '--port <n>',
      'first port; all other ports follow it (default: 9092, or the next free port)',
      numberUpTo(highestPort),
    )
    .option(
      '--advertised-host <host>',
      'also listen on all interfaces, for containers that reach this machine as <host>',
    )
    .option('--data <directory>', 'data directory', 'data')
    .option('--ephemeral', 'store data in a temporary directory that is deleted on exit, without fsync')
    .option(
      '--topic <name[:partitions[:replicas[:policy]]]>',
      'create a topic if it is missing (repeatable)',
      collect,
      [],
    )
    .option('--override <key=value>', 'set a configuration key on every broker (repeatable)', collect, [])
    .addHelpText('after', `\nExamples:\n  ${invocation('dev')}\n  ${invocation('dev', '--brokers 1 --ephemeral')}`)
    .action(runDev);
}

async function runDev(flags: DevFlags): Promise<void> {
  if (flags.advertisedHost !== undefined) checkAdvertisedHost(flags.advertisedHost);
  const ephemeral = flags.ephemeral === true ? mkdtempSync(join(tmpdir(), 'tidelog-')) : undefined;
  try {
    await runCluster(flags, ephemeral ?? resolve(flags.data));
  } finally {
    if (ephemeral !== undefined) rmSync(ephemeral, { recursive: true, force: true });
  }
}

async function runCluster(flags: DevFlags, data: string): Promise<void> {
  const found = findCluster(data);
  if (found?.runningPort !== undefined) throw new MultilineError(alreadyRunning(found, found.runningPort, data));
  const layout = layoutOf({ requested: flags.brokers, found: found?.brokers });
  if (layout.kind === 'mismatch') throw new MultilineError(layoutMismatch(layout, data));
  // Reject an invalid entry once, before any broker starts.
  parseStartupTopics(flags.topic, layout.brokers);
  const plan = await findPorts(layout.brokers, flags.port);
  for (const line of skippedPortMessages(plan)) console.log(line);
  createDirectories(data, layout.brokers);
  const status = new StatusLine();
  const clusterId = found?.clusterId ?? randomUuid(createNodeWorld().random);
  const brokers = plan.brokers.map((_, i) => {
    const onLine = (line: string): void => status.printAbove(...line.split('\n'));
    return new BrokerProcess({
      nodeId: i + 1,
      ports: plan.brokers,
      data,
      clusterId,
      advertisedHost: flags.advertisedHost,
      topics: flags.topic,
      isEphemeral: flags.ephemeral,
      overrides: flags.override,
      onLine,
    });
  });
  const isStopping = stopOnSignals(brokers, status);
  for (const broker of brokers) {
    void reportExit(broker, (line) => {
      if (isStopping()) return;
      status.printAbove(`${line}; see its log file in ${displayPath(brokerDirectory(data, broker.nodeId))}`);
      if (!brokers.some(({ isRunning }) => isRunning)) return;
      const command = invocation('server', broker.serverArguments.map(shellWord).join(' '));
      status.printAbove('To restart it, run this in another terminal:', `  ${command}`);
    });
  }
  const all = Promise.all(brokers.map(({ ended }) => ended));
  await showProgress(brokers, status);
  if (!isStopping() && brokers.every(({ isRunning }) => isRunning)) console.log(welcome(plan, data, flags));
  const codes = await all;
  status.clear();
  process.exitCode = codes.every((code) => code === 0) ? 0 : 1;
}

/** Shows startup progress until every broker is ready or has exited. */
async function showProgress(brokers: readonly BrokerProcess[], status: StatusLine): Promise<void> {
  let ready = 0;
  const show = (): void => status.show(`Starting: ${ready} of ${counted(brokers.length, 'broker')} ready`);
  show();
  await Promise.all(
    brokers.map(async (broker) => {
      await Promise.race([broker.ready, broker.ended]);
      if (!broker.isRunning) return;
      ready++;
      show();
    }),
  );
  status.clear();
}

function welcome({ brokers }: PortPlan, data: string, { advertisedHost }: DevFlags): string {
  const ports = brokers.map(({ kafka }) => kafka);
  const where = ports[0] === 9092 ? '' : ` --bootstrap-server localhost:${ports[0]}`;
  return `
${counted(brokers.length, 'broker')} ready. Bootstrap: ${ports.map((port) => `localhost:${port}`).join(',')}
Console: http://localhost:${brokers[0]?.admin}
Schema registry: http://localhost:${brokers[0]?.registry}
Data and logs: ${data}     Metrics: http://localhost:${brokers[0]?.http}/metrics
${advertisedHost === undefined ? '' : containerAddresses(brokers, advertisedHost)}
Try it in another terminal:
  ${invocation('produce', `hello "hello, world"${where}`)}
  ${invocation('consume', `hello${where}`)}

Press Ctrl-C to stop the cluster.`;
}

function containerAddresses(brokers: readonly BrokerPorts[], host: string): string {
  return `
Bootstrap for containers: ${brokers.map(({ external }) => `${host}:${external}`).join(',')}
Schema registry for containers: http://${host}:${brokers[0]?.registry}
Other machines can also connect to these ports, without authentication.
`;
}

function alreadyRunning({ bootstrap }: FoundCluster, port: number, data: string): string[] {
  return [
    `a cluster is already running in ${displayPath(data)}, started by ${holderText(portHolder(port))}.`,
    `  To use it, connect to ${bootstrap}.`,
    `  To run a second cluster: ${invocation('dev', '--ephemeral')}`,
  ];
}

function layoutMismatch({ requested, found }: Layout & { kind: 'mismatch' }, data: string): string[] {
  const existingOptions = data === resolve('data') ? '' : `--data ${shellWord(displayPath(data))}`;
  const newOptions = `--brokers ${requested} --data ${shellWord(`${displayPath(data)}-${requested}`)}`;
  return [
    `${displayPath(data)} contains a cluster of ${counted(found, 'broker')}, but --brokers is ${requested}.`,
    `  To start the existing cluster: ${invocation('dev', existingOptions)}`,
    `  To create a new cluster: ${invocation('dev', newOptions)}`,
  ];
}

async function reportExit({ nodeId, ended }: BrokerProcess, report: (line: string) => void): Promise<void> {
  const code = await ended;
  report(code === null ? `Broker ${nodeId} was killed` : `Broker ${nodeId} exited with code ${code}`);
}

function displayPath(path: string): string {
  const near = relative('', path);
  return near === '' || near.startsWith('..') ? path : near;
}

function numberUpTo(highest: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (Number.isInteger(value) && value >= 1 && value <= highest) return value;
    throw new InvalidArgumentError(`Expected an integer from 1 to ${highest}.`);
  };
}

/** npm forwards the Ctrl-C that the terminal has already delivered, so signals within this time count as one. */
const duplicateSignalMs = 500;
/** If the shutdown takes longer than this, a status line is shown. */
const statusDelayMs = 1500;

/**
 * Shuts all brokers down gracefully on Ctrl-C, SIGTERM or when the terminal closes. A second signal kills them. Returns
 * a function that reports whether the shutdown has begun.
 */
function stopOnSignals(brokers: readonly BrokerProcess[], status: StatusLine): () => boolean {
  let stoppedAt: number | undefined;
  const stop = (): void => {
    const now = performance.now();
    if (stoppedAt !== undefined && now - stoppedAt < duplicateSignalMs) return;
    for (const broker of brokers) broker.stop({ now: stoppedAt !== undefined });
    if (stoppedAt === undefined) {
      status.clear();
      setTimeout(() => status.show('Shutting down. Press Ctrl-C again to force it.'), statusDelayMs).unref();
    }
    stoppedAt ??= now;
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, stop);
  process.on('SIGHUP', stopsOnHangup() ? stop : () => undefined);
  // Ignore write errors. Writes fail once the terminal is closed, and that must not interrupt the shutdown.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  return () => stoppedAt !== undefined;
}
