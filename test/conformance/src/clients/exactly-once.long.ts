/**
 * Copies a topic exactly once, in batches of 100 records, with each client used as its documentation recommends.
 * Copiers and brokers are killed throughout. The copy must contain every record once, in partition order. To run it
 * with one million records per client, 50 copier kills and 20 broker kills:
 *
 *    TIDELOG_CONFORMANCE_RECORDS=1000000 TIDELOG_CONFORMANCE_KILLS=70 \
 *      npx vitest run exactly-once.long
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { SeededRandom } from '@tidelog/base';
import { type ProcessCluster, toolPath } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { JavaProgram } from '../support/java-program.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { numbersBy, numbersIn } from '../support/steady-writer.ts';
import { SupervisedProcess } from '../support/supervised-process.ts';

const records = Number(process.env['TIDELOG_CONFORMANCE_RECORDS'] ?? 50_000);
const kills = Number(process.env['TIDELOG_CONFORMANCE_KILLS'] ?? 14);
/** In each cycle of seven kills, these positions kill a broker. The others kill the copier. */
const brokerKills = new Set([2, 5]);
const partitions = 6;
const testMs = 7_200_000;
const settings = {
  'min.insync.replicas': 2,
  // Short timeouts, so that the group quickly removes a killed copier.
  'group.consumer.min.session.timeout.ms': 5000,
  'group.consumer.session.timeout.ms': 5000,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.heartbeat.interval.ms': 500,
};

const program = (name: string): string => join(import.meta.dirname, '../programs', name);
const nodeProgram = (name: string): string[] => [process.execPath, '--conditions=source', program(name)];

let cluster: ProcessCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, settings });
  kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ from: { partitions } });
  await using producer = kafka.producer({ lingerMs: 5 });
  for (let i = 0; i < records; i++) {
    const hasCapacity = producer.enqueue('from', { value: String(i), partition: i % partitions });
    if (!hasCapacity) await producer.ready();
  }
  await producer.flush();
});
afterAll(async () => {
  await kafka?.close();
  await cluster?.[Symbol.asyncDispose]();
});

test(
  'a Java consume-transform-produce loop writes each record exactly once',
  { ...requireTools('kafka-streams'), timeout: testMs },
  async () => {
    using copier = new JavaProgram('Copier');
    await copyUnderKills('java', copier.command());
  },
);

test(
  'a librdkafka consume-transform-produce loop writes each record exactly once',
  { ...requireTools('librdkafka'), timeout: testMs },
  async () => {
    const modules = toolPath('librdkafka');
    await copyUnderKills('librdkafka', ['env', `PYTHONPATH=${modules}`, 'python3', program('copier.py')]);
  },
);

test('a kafkajs consume-transform-produce loop writes each record exactly once', { timeout: testMs }, () =>
  copyUnderKills('kafkajs', nodeProgram('kafkajs-copier.ts')),
);

test('a @tidelog/client consume-transform-produce loop writes each record exactly once', { timeout: testMs }, () =>
  copyUnderKills('tidelog', nodeProgram('copier.ts')),
);

async function copyUnderKills(to: string, command: readonly string[]): Promise<void> {
  await kafka.admin.createTopics({ [to]: { partitions } });
  using copier = new SupervisedProcess([...command, cluster.bootstrap, 'from', to]);
  // The group's offsets measure progress, because they are committed in the same transaction as the copies.
  const copied = async (): Promise<number> => {
    const offsets = await kafka.admin.committedOffsets(to).catch(() => ({ from: {} }));
    return Object.values(offsets['from'] ?? {}).reduce((sum, offset) => sum + offset, 0);
  };
  try {
    const random = new SeededRandom(7);
    for (let kill = 0; kill < kills; kill++) {
      const interval = 100 + random.below(400);
      await expect.poll(copied, { timeout: testMs, interval }).toBeGreaterThan((records * kill) / kills);
      if (!brokerKills.has(kill % 7)) {
        copier.kill();
        continue;
      }
      const node = cluster.node(1 + random.below(3));
      await node.signal('SIGKILL');
      node.spawn();
      await node.ready();
    }
    await expect.poll(copied, { timeout: testMs, interval: 2000 }).toBe(records);
    // A restarted copier must not copy anything again.
    copier.kill();
    await sleep(10_000);
    expect(await numbersIn(kafka, to, partitions)).toEqual(numbersBy(partitions, records));
  } catch (error) {
    console.log(copier.output);
    throw error;
  }
}
