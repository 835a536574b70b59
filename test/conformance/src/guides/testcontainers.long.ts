/** Starts the image with the Kafka modules of Testcontainers, and on data directories that it must reject. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolPath } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { requireDocker, trustProxyInBuilds } from '../support/deploy/docker.ts';
import { runShell } from '../support/documented-commands.ts';
import { requireTools } from '../support/requirements.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const needsDocker = requireDocker();
const { timeout } = needsDocker;
/** The name of the image, and of the container and the volume that the tests create themselves. */
const name = 'tidelog-testcontainers';
const versioned = `${name}:8.0.0`;
let programs: string;

const shell = (commands: string): Promise<string> => runShell(commands, { timeoutMs: timeout });

/** Runs a program of `programs/testcontainers`, and returns the records that it has consumed from its container. */
async function recordsOf(commands: string, variables: Readonly<Record<string, string>> = {}): Promise<unknown> {
  // The programs remove their containers, so they need no reaper, which would be another image to pull.
  const environment = { TESTCONTAINERS_RYUK_DISABLED: 'true', ...variables };
  return (await runShell(commands, { cwd: programs, environment, timeoutMs: timeout })).match(/(?<=^received ).*/gm);
}

const commonVariables = [
  'CLUSTER_ID=MkU3OEVBNTcwNTJENDM2Qk',
  'KAFKA_BROKER_ID=1',
  'KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094',
  'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'KAFKA_INTER_BROKER_LISTENER_NAME=BROKER',
  'KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094',
  'KAFKA_PROCESS_ROLES=broker,controller',
  'KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER',
];
const advertised = 'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,BROKER://localhost:9093';

/** What the modules for other languages do in the container, and the log message that they wait for. */
const startSequences = [
  {
    module: 'Rust',
    variables: [advertised],
    script: 'echo /etc/kafka/docker/run > /opt/kafka/start.sh && chmod 755 /opt/kafka/start.sh && /opt/kafka/start.sh',
    ready: 'Kafka Server started',
  },
  {
    module: '.NET',
    variables: ['KAFKA_NODE_ID=1', `${advertised},`],
    script: 'exec /etc/kafka/docker/run',
    ready: 'Transitioning from RECOVERY to RUNNING',
  },
];

trustProxyInBuilds(name);

describe('the image', { ...needsDocker, ...requireTools('kcat') }, () => {
  beforeAll(async () => {
    programs = mkdtempSync(join(tmpdir(), `${name}-`));
    cpSync(join(import.meta.dirname, '../programs/testcontainers'), programs, { recursive: true });
    await shell(`docker build -f deploy/Dockerfile -t ${name} -t ${versioned} .`);
  }, timeout);
  afterAll(() => rmSync(programs, { recursive: true, force: true }));

  test('starts under Testcontainers for Node.js', requireTools('testcontainers-node'), async () => {
    const variables = { NODE_PATH: join(toolPath('testcontainers-node'), 'node_modules') };
    expect(await recordsOf(`node start.cjs ${versioned}`, variables)).toEqual(['pizza']);
  });

  test('starts under Testcontainers for Python', requireTools('testcontainers-python'), async () => {
    const variables = { PYTHONPATH: toolPath('testcontainers-python') };
    expect(await recordsOf(`python3 start.py ${name}`, variables)).toEqual(['pizza']);
    expect(await recordsOf(`python3 start.py ${versioned} kraft`, variables)).toEqual(['pizza']);
  });

  test('starts under Testcontainers for Java', requireTools('maven'), async () => {
    await shell(`mvn -q -B -f '${programs}' dependency:copy-dependencies`);
    for (const replaced of ['apache/kafka', 'confluentinc/cp-kafka']) {
      expect(await recordsOf(`java -cp 'target/dependency/*' Start.java ${name} ${replaced}`)).toEqual(['pizza']);
    }
  });

  test('starts under Testcontainers for Go', requireTools('go'), async () => {
    await shell(`go build -C '${programs}' -mod=mod`);
    expect(await recordsOf(`./start ${name}`)).toEqual(['pizza']);
    expect(await recordsOf(`./start ${name} test-cluster`)).toEqual(['pizza']);
  });

  test.for(startSequences)(
    'starts with the sequence of the module for $module',
    async ({ variables, script, ready }) => {
      onTestFinished(async () => void (await shell(`docker rm --force --volumes ${name}`)));
      const flags = [...commonVariables, ...variables].map((variable) => `-e ${variable}`).join(' ');
      await shell(`docker run -d --name ${name} ${flags} ${name} bash -c '${script}'`);
      const log = () => shell(`docker logs ${name} 2>&1`);
      await expect.poll(log, { timeout: waitTimeoutMs, interval: 1000 }).toContain(ready);
      expect(await shell(`docker exec ${name} tidelog produce orders pizza`)).toContain('Written to orders');
    },
  );

  test("does not let its user replace Kafka's tools", async () => {
    await expect(shell(`docker run --rm ${name} mv /opt/kafka/bin /opt/kafka/old`)).rejects.toThrow('not permitted');
  });

  const format = 'kafka-storage format -c /etc/kafka/kafka.properties -t';
  const unwritable = /not writable .*user ID 1000.*chown -R 1000/;
  test.for([
    ["another cluster's data", `${format} other; chown -R 1000 .`, /belongs to cluster other/],
    ['an empty directory that belongs to root', 'touch .keep; chown 0 .; chmod 755 .', unwritable],
    ['a formatted directory that belongs to root', `${format} own; chown 0 .; chmod 755 .`, unwritable],
    ['a directory that only root can read', `${format} own; chown 0 .; chmod 700 .`, unwritable],
    ['the files of a node that ran as root', `${format} own; touch .lock`, unwritable],
  ] as const)('rejects %s', async ([, prepare, message]) => {
    onTestFinished(async () => void (await shell(`docker rm --force ${name}; docker volume rm ${name}`)));
    const run = `docker run -v ${name}:/var/lib/kafka/data`;
    await shell(`${run} --rm --user 0 --workdir /var/lib/kafka/data ${name} sh -ec '${prepare}'`);
    await expect(runShell(`${run} --name ${name} -e CLUSTER_ID=own ${name}`)).rejects.toThrow(message);
  });
});
