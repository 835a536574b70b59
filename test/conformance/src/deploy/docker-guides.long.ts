/**
 * Runs the documentation's Docker and Compose commands as printed, against the current Docker engine. They publish
 * fixed ports, so stop any local cluster first.
 */
import { Kafka } from '@tidelog/client';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { requireDocker, trustProxyInBuilds } from '../support/deploy/docker.ts';
import { codeBlocks, runSection, runShell, type ShellOptions } from '../support/documented-commands.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const needsDocker = requireDocker();
const { timeout } = needsDocker;

// The test's own names protect the developer's containers and volumes.
const project = 'tidelog-guides';
const options: ShellOptions = {
  environment: { COMPOSE_PROJECT_NAME: project, TIDELOG_IMAGE: project, ADMIN_TOKEN: '' },
  placeholders: { tidelog_: `${project}_`, '--name tidelog': `--name ${project}` },
  timeoutMs: timeout,
};
const bootstrap = 'localhost:9092,localhost:9094,localhost:9096';

const shell = (commands: string): Promise<string> => runShell(commands, options);
const inBroker = (command: string): Promise<string> => shell(`docker compose exec broker-2 ${command}`);
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: waitTimeoutMs, interval: 1000 });
const removeProject = (): Promise<string> =>
  shell('docker compose -f docker-compose.yml -f docker-compose.tiered.yml down --volumes --timeout 1');

async function countSeries(query: string): Promise<number> {
  const response = await fetch(`http://localhost:9090/api/v1/query?query=${encodeURIComponent(query)}`);
  return ((await response.json()) as { data: { result: unknown[] } }).data.result.length;
}

trustProxyInBuilds(project);

test('a single container serves clients on the host and in the container', needsDocker, async () => {
  onTestFinished(async () => void (await shell(`docker rm --force --volumes ${project}`)));
  await runSection('docs/operate/deployment.md', 'Docker', options);
  await poll(() => shell(`docker inspect --format '{{.State.Health.Status}}' ${project}`)).toBe('healthy\n');
  await shell(`docker exec ${project} tidelog produce numbers 7`);
  await using kafka = new Kafka('localhost:9092');
  expect(await numbersIn(kafka, 'numbers', 1)).toEqual([[7]]);
});

describe('docker-compose.yml', needsDocker, () => {
  afterAll(removeProject);

  test('the commands of the deployment guide work', async () => {
    const output = await runSection('docs/operate/deployment.md', 'Docker Compose', options);
    expect(output).toMatch(/^hello, world$[\s\S]*billing[\s\S]*^[\w-]{43}$/m);
  });

  test.for(['localhost:9092', 'broker-1:9092'])(
    "Kafka's tools in a container reach all brokers via %s",
    async (address) => {
      const output = await inBroker(`kafka-get-offsets --bootstrap-server ${address} --topic orders`);
      expect(output.match(/^orders:\d:\d$/gm)).toHaveLength(3);
    },
  );

  test('Prometheus scrapes all brokers', async () => {
    await runSection('docs/operate/monitoring.md', 'Dashboards', options);
    await poll(() => countSeries('up{job="tidelog",kafka_cluster="compose"} == 1')).toBe(3);
  });

  test('the rolling upgrade replaces every broker and loses no record', async () => {
    await using kafka = new Kafka(bootstrap);
    await kafka.admin.createTopics({ numbers: { partitions: 3 } });
    const writer = new SteadyWriter({ kafka, topic: 'numbers', partitions: 3, pauseMs: 500 });
    // Compose replaces a container only if its image or configuration has changed.
    await shell(
      `export TIDELOG_IMAGE=${project}:next\n${codeBlocks('docs/operate/upgrading.md', 'Rolling upgrade')[0]}`,
    );
    const count = await writer.stop();
    expect((await shell("docker compose ps --format '{{.Image}}'")).match(/:next$/gm)).toHaveLength(3);
    expect(await numbersIn(kafka, 'numbers', 3)).toEqual(numbersBy(3, count));
  });

  test('a total outage raises a critical alert', async () => {
    await shell('docker compose kill broker-1 broker-2 broker-3');
    await poll(() => countSeries('ALERTS{alertname="TidelogClusterDown",alertstate="firing"}')).toBe(1);
  });
});

describe('docker-compose.tiered.yml', needsDocker, () => {
  afterAll(removeProject);

  test('the quick start works', async () => {
    expect(await runSection('docs/operate/tiered-storage.md', 'Quick start', options)).toMatch(/checkpoint age/i);
  });

  test('the restore recovers the records after the loss of all broker volumes', async () => {
    await inBroker('tidelog produce events before');
    const producedAt = Math.ceil(Date.now() / 1000);
    const age = 'tidelog_remote_checkpoint_age_seconds';
    await poll(() => countSeries(`timestamp(${age}) - ${age} > ${producedAt}`)).toBe(3);
    await runSection('docs/operate/backup.md', 'Docker Compose', options);
    await inBroker('tidelog produce events after');
    expect(await inBroker('tidelog consume events --exit')).toBe('before\nafter\n');
  });
});
