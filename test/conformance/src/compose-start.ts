/**
 * Starts the services of compose-services.json for real, each in a container of the given image, and says what became
 * of it: `ready`, `waits` for controllers that are in no container here, or the first line that says what is missing.
 * Needs a Docker engine and an image (deploy/Dockerfile). Exits with 1 when docs/compatibility.md is wrong about one.
 *
 *   node --conditions=source test/conformance/src/compose-start.ts [image [part of a service's name]]
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { composeServices, type ComposeService } from './compose-services.ts';
import { makeSecrets } from './support/compose-secrets.ts';

const patienceMs = 300_000;
const [, , image = 'tidelog:local', part = ''] = process.argv;
const services = composeServices().filter(({ name }) => name.includes(part));
const secrets = makeSecrets(services.map(({ environment }) => environment));

function docker(...args: readonly string[]): string {
  return execFileSync('docker', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();
}

/** Whether the quorum has its majority in this one container: nobody else among the voters. */
function isAlone({ environment }: ComposeService): boolean {
  const servers =
    environment['KAFKA_CONTROLLER_QUORUM_VOTERS'] ?? environment['KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS'] ?? '';
  return !servers.includes(',');
}

/** An address at which the broker serves inside its container, without TLS. */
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
    const deadline = Date.now() + patienceMs;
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
      if (!isRunning) return `ended: ${log.slice(-500)}`;
      if (!isAlone(service) && log.includes('"level"')) return 'waits';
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
  const isRight = missing === undefined ? ['ready', 'waits'].includes(outcome) : outcome.includes(missing);
  if (!isRight) failures += 1;
  console.log(`${isRight ? 'ok   ' : 'WRONG'} ${service.name}: ${outcome}`);
}
console.log(`${failures} of ${services.length} services did not do as expected`);
rmSync(secrets, { recursive: true });
process.exitCode = failures === 0 ? 0 : 1;
