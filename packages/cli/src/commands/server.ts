/** `tidelog server`: one node, in the foreground, until SIGTERM or SIGINT. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { collectProperties, SettingsError } from '@tidelog/config';
import { createNodeWorld } from '@tidelog/core';
import { createLogger, logLevelOf, MetricsRegistry, nodeIdOf, TidelogNode, type ServerLogger } from '@tidelog/server';
import type { Command } from 'commander';
import { optimizeSooner } from '../support/compilation.ts';
import { collectLessOften, receivedBuffersCollector } from '../support/garbage-collection.ts';
import { holderText, portHolder } from '../support/port-holder.ts';

interface ServerFlags {
  readonly override: string[];
  readonly format: boolean;
  readonly clusterId?: string;
}

/** What those who start Kafka in a container wait for in its log; they know no other sign of a broker that serves. */
function kafkaStarted(nodeId: number): string {
  return `[KafkaServer id=${nodeId}] started: Kafka Server started, Transitioning from RECOVERY to RUNNING`;
}

/** A start that takes longer has something to say. */
const logDueAfterMs = 1000;

export function addServer(program: Command): void {
  program
    .command('server')
    .description('run one node: broker, controller or both')
    .argument(
      '[server.properties]',
      'settings, under the keys of Kafka; KAFKA_* variables and --override win over them',
    )
    .option('--override <key=value>', 'set one key (repeatable)', (value: string, all: string[]) => [...all, value], [])
    .option('--no-format', 'reject to start on storage that is not formatted')
    .option('--cluster-id <id>', 'format new storage for this cluster (or set CLUSTER_ID)')
    .addHelpText('after', '\nExample:\n  tidelog server config/server.properties --override node.id=2')
    .action(runServer);
}

export async function runServer(file: string | undefined, flags: ServerFlags): Promise<void> {
  collectLessOften();
  optimizeSooner();
  const sources = {
    file: file === undefined ? undefined : readFileSync(file, 'utf8'),
    path: file,
    environment: process.env,
    overrides: flags.override,
  };
  const texts = collectProperties(sources);
  const isText = process.stdout.isTTY;
  const logger = createLogger({ level: logLevelOf(texts), base: { node: nodeIdOf(texts) }, isText });
  const signal = stopSignal(logger);
  try {
    const start = TidelogNode.start({
      world: createNodeWorld({ onReceived: receivedBuffersCollector() }),
      texts,
      logger,
      metrics: new MetricsRegistry(),
      format: flags.format,
      clusterId: flags.clusterId ?? process.env['CLUSTER_ID'],
      signal,
      onFatal: (error) => void die(logger, error),
    });
    const openLog = setTimeout(() => void logger.open(), logDueAfterMs);
    const node = await start;
    clearTimeout(openLog);
    if (node.broker !== undefined) logger.info({}, kafkaStarted(node.config.nodeId));
    await logger.open();
    tellParent('ready');
    if (!signal.aborted) await once(signal, 'abort');
    await node.stop();
  } catch (error) {
    const told = error instanceof SettingsError ? error.withOrigins(sources) : error;
    if (!signal.aborted || error !== signal.reason) await die(logger, told);
  }
  await logger.open();
  process.exit(0);
}

/** To a process that has started this one with a channel between them, as `tidelog dev` does. */
function tellParent(message: string): void {
  // It may be gone by now; then the channel's end is what stops this node.
  process.send?.(message, () => undefined);
}

/**
 * Aborted by the first signal, from the first moment on: a process that is number 1 in its container would otherwise
 * ignore one that comes while it starts. The end of its terminal stops a node too, and that of a parent with a channel.
 */
function stopSignal(logger: ServerLogger): AbortSignal {
  const stopping = new AbortController();
  const stop = (reason: string): void => {
    if (stopping.signal.aborted) return;
    logger.info({ reason }, 'stopping');
    stopping.abort();
  };
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, stop);
  process.on('disconnect', () => stop('the process that started this one has ended'));
  return stopping.signal;
}

async function die(logger: ServerLogger, error: unknown): Promise<void> {
  const told = sentenceOf(error);
  if (told instanceof SettingsError) {
    for (const { key, message } of told.errors) logger.error({ key }, message);
    for (const warning of told.warnings) logger.warn({}, warning);
  } else logger.error({ err: told }, told.message);
  await logger.open();
  process.exit(1);
}

/** What happened and what to do, for the error that a start meets most and Node words for itself. */
function sentenceOf(error: unknown): Error {
  if (!(error instanceof Error)) return new Error(String(error));
  const { code, port } = error as NodeJS.ErrnoException & { readonly port?: number };
  if (code !== 'EADDRINUSE' || port === undefined) return error;
  const text = `port ${port} is taken by ${holderText(portHolder(port))}: stop it, or change "listeners"`;
  return new Error(text, { cause: error });
}
