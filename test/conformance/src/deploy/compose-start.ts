/**
 * Starts each service of compose-services.json in a container of the given image and prints the outcome: `ready`,
 * `waiting` (for controllers that are not running here), or the first logged error. Requires Docker and an image built
 * from deploy/Dockerfile. Exits with code 1 if an outcome contradicts docs/start/compatibility.md.
 *
 *    node --conditions=source test/conformance/src/deploy/compose-start.ts [image [service name filter]]
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { composeServices, type ComposeService } from './compose-services.ts';
import { createSecrets } from '../support/compose-secrets.ts';

const waitTimeoutMs = 300_000;
const [, , image = 'tidelog:local', part = ''] = process.argv;
const services = composeServices().filter(({ name }) => name.includes(part));
const secrets = createSecrets(services.map(({ environment }) => environment));

function docker(...args: readonly string[]): string {
  return execFileSync('docker', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();
}

/** Returns true if the service lists at most one controller, so that one container can form a quorum. */
function isAlone({ environment }: ComposeService): boolean {
  const servers =
    environment['KAFKA_CONTROLLER_QUORUM_VOTERS'] ?? environment['KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS'] ?? '';
  return !servers.includes(',');
}

/** Returns the address of a non-TLS broker listener inside the container. */
function bootstrapServer({ environment }: ComposeService): string {
  const [, host = '', port = '9092'] =
    /(?:^|,)(?!CONTROLLER|SSL)[\w-]+:\/\/([^:,]*):(\d+)/.exec(environment['KAFKA_LISTENERS'] ?? '') ?? [];
  return `${host === '' || host === '0.0.0.0' ? 'localhost' : host}:${port}`;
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
        if (service.environment['KAFKA_PROCESS_ROLES'] !== 'controller') {
          docker('exec', container, 'kafka-topics', '--bootstrap-server', bootstrapServer(service), '--list');
        }
        return 'ready';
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
  const outcome = await outcomeOf(service);
  const { missing } = service;
  const isRight = missing === undefined ? ['ready', 'waiting'].includes(outcome) : outcome.includes(missing);
  if (!isRight) failures += 1;
  console.log(`${isRight ? 'ok   ' : 'WRONG'} ${service.name}: ${outcome}`);
}
console.log(`${failures} of ${services.length} services had an unexpected outcome`);
rmSync(secrets, { recursive: true });
process.exitCode = failures === 0 ? 0 : 1;
