/**
 * Runs a source connector on two Kafka Connect workers with `exactly.once.source.support`. The test kills each broker
 * and each worker, and also kills all brokers at once. Each record must be written exactly once and in order.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { type ProcessCluster } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { JavaProgram } from '../support/java-program.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { numbersIn } from '../support/steady-writer.ts';
import { SupervisedProcess } from '../support/supervised-process.ts';

const partitions = 4;
const testMs = 3_600_000;
const pollOptions = { timeout: testMs / 4, interval: 1000 };

test(
  'a Kafka Connect source writes exactly once despite broker and worker failures',
  { ...requireTools('kafka-connect'), timeout: testMs },
  async () => {
    using program = new JavaProgram('Numbers', 'kafka-connect');
    await using cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ numbers: { partitions } });
    const [port = 0, otherPort = 0] = await freePorts(2);
    using one = startWorker(program, cluster, port);
    using other = startWorker(program, cluster, otherPort);
    try {
      for (const [round, ids] of [[1], [2], [1, 2, 3], [3]].entries()) {
        // Changing the task count makes the leader fence the producers of all previous tasks.
        await expect.poll(() => configure({ port, tasks: 3 - (round % 2) }), pollOptions).toMatch(/^20/);
        await waitForProgress(kafka);
        const killed = ids.map((id) => cluster.node(id));
        await Promise.all(killed.map((node) => node.signal('SIGKILL')));
        for (const node of killed) node.spawn();
        await Promise.all(killed.map((node) => node.ready()));
        await waitForProgress(kafka);
        (round % 2 === 0 ? one : other).kill('SIGKILL');
      }
      await waitForProgress(kafka);
      for (const numbers of await numbersIn(kafka, 'numbers', partitions)) expect(numbers).toEqual([...numbers.keys()]);
    } catch (error) {
      console.log([one, other].map(({ output }) => output).join('\n---\n'));
      throw error;
    }
  },
);

/**
 * Waits until every partition has received new records. The required growth exceeds what could already have been in
 * flight, so it proves that the connector is running.
 */
async function waitForProgress(kafka: Kafka): Promise<void> {
  const counts = async (): Promise<number[]> =>
    (await numbersIn(kafka, 'numbers', partitions)).map(({ length }) => length);
  const before = await counts();
  const least = async (): Promise<number> => Math.min(...(await counts()).map((now, i) => now - (before[i] ?? 0)));
  await expect.poll(least, pollOptions).toBeGreaterThan(50);
}

function startWorker(program: JavaProgram, { bootstrap }: ProcessCluster, port: number): SupervisedProcess {
  const settings = {
    'bootstrap.servers': bootstrap,
    listeners: `http://127.0.0.1:${port}`,
    'group.id': 'workers',
    'exactly.once.source.support': 'enabled',
    'config.storage.topic': 'connect-configs',
    'offset.storage.topic': 'connect-offsets',
    'status.storage.topic': 'connect-status',
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    // The remaining settings only speed up the test.
    'plugin.discovery': 'service_load',
    'session.timeout.ms': 6000,
    'heartbeat.interval.ms': 1000,
    'scheduled.rebalance.max.delay.ms': 0,
  };
  const services = join(program.directory, 'META-INF/services');
  mkdirSync(services, { recursive: true });
  writeFileSync(join(services, 'org.apache.kafka.connect.source.SourceConnector'), 'Numbers\n');
  const file = join(program.directory, `${port}.properties`);
  const lines = Object.entries(settings).map((line) => `${line.join('=')}\n`);
  writeFileSync(file, lines.join(''));
  return new SupervisedProcess(program.command(file));
}

/** Creates or updates the connector. Returns the HTTP status followed by the response body. */
async function configure({ port, tasks }: { readonly port: number; readonly tasks: number }): Promise<string> {
  const settings = { 'connector.class': 'Numbers', 'exactly.once.support': 'required', 'tasks.max': tasks, partitions };
  const response = await fetch(`http://127.0.0.1:${port}/connectors/numbers/config`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(settings),
  });
  return `${response.status} ${await response.text()}`;
}
