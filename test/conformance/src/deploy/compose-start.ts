/**
 * Starts each service of compose-services.json in a container of the given image and prints the outcome: `ready`,
 * `waiting` (for controllers that are not running here), or the first logged error. Requires Docker and an image built
 * from deploy/Dockerfile. A single node must also serve a consumer group and a transaction if its original image does.
 * Exits with code 1 if an outcome contradicts docs/start/compatibility.md.
 *
 *    node --conditions=source test/conformance/src/deploy/compose-start.ts [image [service name filter]]
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, must } from '@tidelog/base';
import { buildSync } from 'esbuild';
import { composeServices, type ComposeService } from './compose-services.ts';
import { createSecrets } from '../support/deploy/compose-secrets.ts';

const waitTimeoutMs = 300_000;
const [, , image = 'tidelog:local', part = ''] = process.argv;
const services = composeServices().filter(({ name }) => name.includes(part));
const secrets = createSecrets(services.map(({ environment }) => environment));
const { outputFiles } = buildSync({
  entryPoints: [join(import.meta.dirname, 'compose-client.ts')],
  bundle: true,
  write: false,
  format: 'esm',
  platform: 'node',
  conditions: ['source'],
});
const clientProgram = must(outputFiles[0]).text;

function docker(...args: readonly string[]): string {
  return execFileSync('docker', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();
}

/** Returns the value of `KAFKA_<name>` or of Bitnami's form of that variable. */
function variableOf({ environment }: ComposeService, name: string): string | undefined {
  return environment[`KAFKA_CFG_${name}`] ?? environment[`KAFKA_${name}`];
}

/** Returns true if the service lists at most one controller, so that one container can form a quorum. */
function isAlone(service: ComposeService): boolean {
  const servers =
    variableOf(service, 'CONTROLLER_QUORUM_VOTERS') ?? variableOf(service, 'CONTROLLER_QUORUM_BOOTSTRAP_SERVERS') ?? '';
  return !servers.includes(',');
}

/** Returns the address of a non-TLS broker listener inside the container. */
function bootstrapServer(service: ComposeService): string {
  const [, host = '', port = '9092'] =
    /(?:^|,)(?!CONTROLLER|SSL)[\w-]+:\/\/([^:,]*):(\d+)/.exec(variableOf(service, 'LISTENERS') ?? '') ?? [];
  return `${host === '' || host === '0.0.0.0' ? 'localhost' : host}:${port}`;
}

/**
 * Returns true if all these variables are 1 in the service's original image. That is their default in Bitnami's image,
 * and in the single-node configuration that applies without roles.
 */
function needsOneReplica(service: ComposeService, ...names: readonly string[]): boolean {
  const { KAFKA_PROCESS_ROLES: roles } = service.environment;
  const defaultValue = roles === undefined ? '1' : '3';
  return names.every((name) => (variableOf(service, name) ?? defaultValue) === '1');
}

/** Runs a usual health check and an application against a broker that is ready, and returns the outcome. */
function useBroker(container: string, service: ComposeService): string {
  const address = bootstrapServer(service);
  for (const tool of ['kafka-topics', 'kafka-topics.sh', '/opt/bitnami/kafka/bin/kafka-topics.sh']) {
    docker('exec', container, 'sh', '-c', `${tool} --bootstrap-server ${address} --list`);
  }
  if (!needsOneReplica(service, 'OFFSETS_TOPIC_REPLICATION_FACTOR')) return 'ready';
  const hasTransactions = needsOneReplica(
    service,
    'TRANSACTION_STATE_LOG_REPLICATION_FACTOR',
    'TRANSACTION_STATE_LOG_MIN_ISR',
  );
  const program = ['node', '--input-type=module', '-', address, hasTransactions ? 'transaction' : 'plain'];
  execFileSync('docker', ['exec', '-i', container, ...program], {
    input: clientProgram,
    stdio: 'pipe',
    timeout: waitTimeoutMs,
  });
  return hasTransactions ? 'ready, with a group and a transaction' : 'ready, with a group';
}

async function outcomeOf(service: ComposeService): Promise<string> {
  const variables = Object.entries(service.environment).flatMap(([name, value]) => ['-e', `${name}=${value}`]);
  const mounted = ['-v', `${secrets}:/etc/kafka/secrets:ro`];
  const container = docker('run', '-d', '--hostname', service.service, ...mounted, ...variables, image);
  try {
    const deadline = Date.now() + waitTimeoutMs;
    for (;;) {
      const isRunning = docker('inspect', '-f', '{{.State.Running}}', container) === 'true';
      const log = docker('logs', container);
      const error = log.split('\n').find((line) => line.includes('"level":50'));
      if (error !== undefined) return (JSON.parse(error) as { message: string }).message;
      if (log.includes('"message":"ready"')) {
        return variableOf(service, 'PROCESS_ROLES') === 'controller' ? 'ready' : useBroker(container, service);
      }
      if (!isRunning) return `exited: ${log.slice(-500)}`;
      if (!isAlone(service) && log.includes('"level"')) return 'waiting';
      if (Date.now() > deadline) return `not ready: ${log.slice(-500)}`;
      await sleep(200);
    }
  } finally {
    docker('rm', '-f', '-v', container);
  }
}

let failures = 0;
for (const service of services) {
  const outcome = await outcomeOf(service).catch((error: unknown) => `failed: ${errorMessage(error).slice(-500)}`);
  const { missing } = service;
  const isRight = missing === undefined ? /^(ready|waiting)/.test(outcome) : outcome.includes(missing);
  if (!isRight) failures += 1;
  console.log(`${isRight ? 'ok   ' : 'WRONG'} ${service.name}: ${outcome}`);
}
console.log(`${failures} of ${services.length} services had an unexpected outcome`);
rmSync(secrets, { recursive: true });
process.exitCode = failures === 0 ? 0 : 1;
