/**
 * Runs Apache Kafka's `kafka-transactions` against three broker processes with two open transactions. One is healthy.
 * The other is hanging, meaning that no coordinator knows about it, which could happen before KIP-890.
 */
import { Kafka, routeTo } from '@tidelog/client';
import { Chunks } from '@tidelog/base';
import type { ProcessCluster } from '@tidelog/harness';
import { buildBatch, ErrorCode, Produce } from '@tidelog/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

const minuteMs = 60_000;

let cluster: ProcessCluster;
let kafka: Kafka;

/** Runs kafka-transactions and returns the rows of its output table, keyed by column name. */
async function tool(...args: string[]): Promise<Record<string, string | undefined>[]> {
  const at = ['--bootstrap-server', cluster.bootstrap];
  const output = await runProgram(java('org.apache.kafka.tools.TransactionsCommand', ...at, ...args));
  const lines = output.split('\n').filter((line) => line.includes('\t'));
  const [names = [], ...rows] = lines.map((line) => line.trim().split(/\s+/));
  return rows.map((row) => Object.fromEntries(names.map((name, i) => [name, row[i]])));
}

async function committedIn(topic: string): Promise<string[]> {
  const values: string[] = [];
  const consumer = kafka.consumer({ topics: [topic], isolation: 'read_committed', stopAtEnd: true });
  for await (const { value } of consumer) values.push(String(value));
  return values;
}

/** Creates a hanging transaction by writing a 20-minute-old transactional batch that no coordinator knows about. */
async function hang(topic: string): Promise<void> {
  const producer = { producerId: 4711, producerEpoch: 3, baseSequence: 0, isTransactional: true };
  const records = [{ key: null, value: Buffer.from('lost'), timestamp: Date.now() - 20 * minuteMs }];
  const partitionData = [{ index: 0, records: Chunks.of(buildBatch({ ...producer, records })) }];
  const request = {
    transactionalId: 'gone',
    acks: -1,
    timeoutMs: minuteMs,
    topicData: [{ name: topic, partitionData }],
  };
  const { responses } = await kafka.cluster.request(routeTo.leader(topic, 0), Produce, request, { maxVersion: 11 });
  expect(responses[0]?.partitionResponses[0]).toMatchObject({ errorCode: ErrorCode.NONE });
}

describe('kafka-transactions', requireTools('kafka'), () => {
  beforeAll(async () => {
    const settings = { 'transaction.partition.verification.enable': 'false' };
    cluster = await startCluster({ brokers: 3, settings });
    kafka = new Kafka(cluster.bootstrap);
    const shape = { partitions: 1, replicationFactor: 3 };
    await kafka.admin.createTopics({ healthy: shape, stuck: shape });
  });

  afterAll(async () => {
    await kafka?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  test('list and describe show an open transaction, and find-hanging does not report it', async () => {
    const producer = kafka.producer({ transactionalId: 'alive', transactionTimeoutMs: 10 * minuteMs });
    await producer.transaction(async (transaction) => {
      // Backdate the record, because find-hanging checks a transaction with its coordinator only if the transaction is
      // old.
      await transaction.send('healthy', { value: 'open', timestamp: Date.now() - 20 * minuteMs });
      const listed = await tool('list');
      expect(listed).toMatchObject([{ TransactionalId: 'alive', TransactionState: 'Ongoing' }]);
      const [{ ProducerId, Coordinator } = {}] = listed;
      expect(await tool('describe', '--transactional-id', 'alive')).toMatchObject([
        {
          ProducerId,
          CoordinatorId: Coordinator,
          TransactionState: 'Ongoing',
          TransactionTimeoutMs: '600000',
          TopicPartitions: 'healthy-0',
        },
      ]);
      expect(await tool('describe-producers', '--topic', 'healthy', '--partition', '0')).toMatchObject([
        { ProducerId, LastSequence: '0', CurrentTransactionStartOffset: '0' },
      ]);
      expect(await tool('find-hanging', '--topic', 'healthy')).toEqual([]);
    });
    await expect.poll(() => committedIn('healthy'), pollOptions).toEqual(['open']);
  });

  test('find-hanging finds a hanging transaction, and abort unblocks read_committed consumers', async () => {
    await kafka.producer().send('stuck', { value: 'before' });
    await hang('stuck');
    await kafka.producer().send('stuck', { value: 'after' });
    expect(await committedIn('stuck')).toEqual(['before']);
    const hanging = [{ Topic: 'stuck', Partition: '0', ProducerId: '4711', ProducerEpoch: '3', StartOffset: '1' }];
    // The tool must find the hanging transaction on every replica, including the two followers.
    for (const { nodeId } of cluster.nodes) {
      expect(await tool('find-hanging', '--broker-id', String(nodeId))).toMatchObject(hanging);
    }
    await tool('abort', '--topic', 'stuck', '--partition', '0', '--start-offset', '1');
    expect(await committedIn('stuck')).toEqual(['before', 'after']);
    expect(await tool('find-hanging', '--topic', 'stuck')).toEqual([]);
  });
});
