/**
 * Tests transactions with third-party clients on three broker processes. The Java producer uses the KIP-890 protocol,
 * in which brokers add partitions implicitly and every transaction gets a new epoch. kafkajs uses the older protocol.
 * The tests also check that Kafka's kafka-transactions tool can terminate a transaction that was left open.
 */
import { Kafka as Tidelog } from '@tidelog/client';
import { tidelogCommand, type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import kafkajs, { type Kafka as KafkaClient } from 'kafkajs';

let cluster: ProcessCluster;
let kafka: KafkaClient;
let reader: Tidelog;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  const { Kafka, logLevel } = kafkajs;
  const retry = { retries: 60, initialRetryTime: 50, maxRetryTime: 1000 };
  kafka = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING, retry });
  reader = new Tidelog(cluster.bootstrap);
});
afterAll(async () => {
  await reader?.close();
  await cluster?.[Symbol.asyncDispose]();
});

async function createTopic(topic: string): Promise<void> {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: 3, replicationFactor: 3 }], waitForLeaders: true });
  await admin.disconnect();
}

async function valuesIn(topic: string, isolation: 'read_committed' | 'read_uncommitted'): Promise<string[]> {
  const values: string[] = [];
  for await (const { messages } of reader.consumer({ topics: [topic], isolation, stopAtEnd: true }).batches()) {
    for (const { value } of messages) values.push(value?.toString() ?? '');
  }
  return values.sort();
}

function tidelog(...args: string[]): Promise<string> {
  return runProgram(tidelogCommand(...args, '--bootstrap-server', cluster.bootstrap));
}

test('records from many small Java transactions are committed exactly once', requireTools('kafka'), async () => {
  const records = 5000;
  await createTopic('java');
  const size = ['--num-records', String(records), '--record-size', '50', '--throughput', '-1'];
  const transaction = ['--transactional-id', 'perf', '--transaction-duration-ms', '20'];
  const to = ['--bootstrap-server', cluster.bootstrap, '--topic', 'java'];
  await runProgram(java('org.apache.kafka.tools.ProducerPerformance', ...to, ...size, ...transaction));
  expect(await valuesIn('java', 'read_committed')).toHaveLength(records);
});

test(
  'kafkajs records and offsets become visible on commit and never after an abort',
  requireTools('kafka'),
  async () => {
    await createTopic('out');
    const producer = kafka.producer({ transactionalId: 'kafkajs', maxInFlightRequests: 1, idempotent: true });
    await producer.connect();
    const admin = kafka.admin();
    await admin.connect();
    const committed = async (): Promise<string | undefined> => {
      return (await admin.fetchOffsets({ groupId: 'copier', topics: ['out'] }))[0]?.partitions[0]?.offset;
    };
    for (const [round, ends] of ['commit', 'abort', 'commit', 'abort'].entries()) {
      const transaction = await producer.transaction();
      const messages = [0, 1, 2].map((each) => ({ value: `${ends} ${round} ${each}`, partition: each }));
      // If one broker of a send fails, kafkajs repeats the requests that are still in flight with new sequence numbers.
      for (const message of messages) await transaction.send({ topic: 'out', messages: [message] });
      const partitions = [{ partition: 0, offset: String(10 + round) }];
      await transaction.sendOffsets({ consumerGroupId: 'copier', topics: [{ topic: 'out', partitions }] });
      if (ends === 'commit') await transaction.commit();
      else await transaction.abort();
      await expect.poll(committed, { timeout: 20_000 }).toBe(String(10 + round - (round % 2)));
    }
    const at = ['--bootstrap-server', cluster.bootstrap];
    expect(await tidelog('transactions', 'list')).toMatch(/kafkajs .* CompleteAbort/);
    const open = await producer.transaction();
    await open.send({ topic: 'out', messages: [{ value: 'open', partition: 0 }] });
    expect(await tidelog('transactions', 'describe', 'kafkajs')).toMatch(/Ongoing, started .*\n.*\n *out +0/);
    const terminate = ['forceTerminateTransaction', '--transactionalId', 'kafkajs'];
    await runProgram(java('org.apache.kafka.tools.TransactionsCommand', ...at, ...terminate));
    await expect(open.commit()).rejects.toThrow();
    const seen = await valuesIn('out', 'read_committed');
    expect(seen).toEqual([0, 2].flatMap((round) => [0, 1, 2].map((each) => `commit ${round} ${each}`)));
    expect(await valuesIn('out', 'read_uncommitted')).toHaveLength(13);
    await producer.disconnect();
    await admin.disconnect();
  },
);
