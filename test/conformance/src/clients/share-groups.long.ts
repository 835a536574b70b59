/**
 * Tests third-party share group clients against three brokers: Kafka's console share consumer, share group tool and
 * share consumer performance tool, and the share consumer of confluent-kafka for Python.
 */
import { join } from 'node:path';
import { flattenPartitions, Kafka, string, type Queue } from '@tidelog/client';
import { type ProcessCluster, toolPath } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { suspiciousLines } from '../support/broker-health.ts';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

const partitions = 3;

let cluster: ProcessCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
  kafka = new Kafka(cluster.bootstrap);
});

afterAll(async () => {
  await kafka?.close();
  const lines = cluster?.nodes.flatMap((node) => suspiciousLines(node.output()));
  await cluster?.[Symbol.asyncDispose]();
  if (lines?.length) throw new Error(`suspicious log lines:\n${lines.slice(0, 20).join('\n')}`);
});

/** Creates a topic with these values, and configures the share group of the same name to start at its beginning. */
async function fill(name: string, values: readonly string[], groupConfig: Record<string, string> = {}): Promise<void> {
  await kafka.admin.alterConfig({ group: name }, { 'share.auto.offset.reset': 'earliest', ...groupConfig });
  await kafka.admin.createTopics({ [name]: { partitions } });
  const records = values.map((value, index) => ({ value, partition: index % partitions }));
  await kafka.producer().send(name, records);
}

/** Adds jobs whose order of delivery differs from that of the log, and one that is not due. */
async function fillQueue(name: string, values: readonly string[]): Promise<Queue<string>> {
  const queue = kafka.queue(name, { value: string });
  await queue.addBulk(values.slice(10).map((value) => ({ value })));
  await queue.add('later', { delayMs: 86_400_000 });
  await queue.addBulk(values.slice(0, 10).map((value) => ({ value, priority: 1 })));
  return queue;
}

/** Returns the share group's lag in the topic of the same name, or NaN if it is unknown. */
async function lagOf(name: string): Promise<number> {
  const offsets = flattenPartitions((await kafka.admin.listShareGroupOffsets([name]))[name] ?? {});
  return offsets.length === partitions ? offsets.reduce((sum, { value }) => sum + (value.lag ?? NaN), 0) : NaN;
}

const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => `record-${index}`);
const sortedLines = (text: string): string[] => text.trim().split('\n').toSorted();

function tool(name: string, ...args: readonly string[]): Promise<string> {
  return runProgram(java(`org.apache.kafka.tools.${name}`, '--bootstrap-server', cluster.bootstrap, ...args));
}

const shareGroups = (line: string): Promise<string> => tool('consumer.group.ShareGroupCommand', ...line.split(' '));

async function consume(name: string, count: number, ...args: readonly string[]): Promise<string[]> {
  const limit = ['--max-messages', String(count)];
  return sortedLines(await tool('consumer.ConsoleShareConsumer', '--topic', name, '--group', name, ...limit, ...args));
}

describe("Apache Kafka's tools", requireTools('kafka'), () => {
  test('the console share consumer receives and accepts every record', async () => {
    await fill('accepted', numbered(3000));
    expect(await consume('accepted', 3000)).toEqual(numbered(3000).toSorted());
    await expect.poll(() => lagOf('accepted'), pollOptions).toBe(0);
  });

  test('released records are delivered up to the limit and are then dead-lettered', async () => {
    await kafka.admin.createTopics({ 'dlq.released': { config: { 'errors.deadletterqueue.group.enable': true } } });
    await fill('released', ['a'], {
      'share.delivery.count.limit': '3',
      'errors.deadletterqueue.topic.name': 'dlq.released',
      'errors.deadletterqueue.copy.record.enable': 'true',
    });
    const deliveries = await consume('released', 3, '--release', '--formatter-property', 'print.delivery=true');
    expect(deliveries).toEqual(['Delivery:1\ta', 'Delivery:2\ta', 'Delivery:3\ta']);
    for await (const { value } of kafka.consumer({ topics: ['dlq.released'], from: 'earliest' })) {
      expect(String(value)).toBe('a');
      break;
    }
  });

  test('the console share consumer runs the jobs of a queue', async () => {
    const queue = await fillQueue('java-jobs', numbered(1000));
    expect(await consume(queue.name, 1000)).toEqual(numbered(1000).toSorted());
    await expect
      .poll(() => queue.describe(), pollOptions)
      .toMatchObject({ waiting: 0, active: 0, delayed: 1, dead: 0 });
  });

  test('the share group tool lists and describes a group with a member', async () => {
    await fill('described', numbered(30));
    await using consumer = kafka.shareConsumer({ group: 'described', topics: ['described'] });
    void consumer.run(() => undefined);
    await expect.poll(() => lagOf('described'), pollOptions).toBe(0);
    expect(await shareGroups('--list --state')).toMatch(/^described +Stable/m);
    expect(await shareGroups('--describe --group described --state')).toMatch(/described .* Stable +1/);
    expect(await shareGroups('--describe --group described --members --verbose')).toContain('described:0,1,2');
    expect(await shareGroups('--describe --group described')).toMatch(/^described +described +2 +10 +0/m);
  });

  test('the share group tool resets offsets, deletes them and deletes the group', async () => {
    await fill('reset', numbered(30));
    await consume('reset', 30);
    await shareGroups('--reset-offsets --group reset --topic reset --to-earliest --execute');
    expect(await lagOf('reset')).toBe(30);
    expect(await consume('reset', 30)).toEqual(numbered(30).toSorted());
    expect(await shareGroups('--delete-offsets --group reset --topic reset')).toMatch(/^reset +Successful/m);
    expect(await kafka.admin.listShareGroupOffsets(['reset'])).toEqual({ reset: {} });
    expect(await shareGroups('--delete --group reset')).toContain('was successful');
    expect(await kafka.admin.listGroups()).not.toContainEqual(expect.objectContaining({ groupId: 'reset' }));
  });

  test('the performance tool consumes every record with two consumers', async () => {
    const count = 200_000;
    await fill('measured', numbered(count));
    const args = `--topic measured --group measured --num-records ${count} --threads 2 --timeout 120000`.split(' ');
    const output = await tool('ShareConsumerPerformance', ...args);
    expect(output.trim().split('\n').at(-1)?.split(', ')[5], output).toBe(String(count));
    await expect.poll(() => lagOf('measured'), pollOptions).toBe(0);
  });
});

describe('librdkafka', requireTools('librdkafka'), () => {
  const values = [...numbered(3000), 'release', 'reject'];
  const consumeAll = async (name: string): Promise<string[]> => {
    const program = join(import.meta.dirname, '../programs/share-consumer.py');
    const args = [program, cluster.bootstrap, name, name, String(values.length + 1)];
    return sortedLines(
      await runProgram({ program: 'python3', args, environment: { PYTHONPATH: toolPath('librdkafka') } }),
    );
  };
  const deliveries = [...values.map((value) => `${value} 1`), 'release 2'].toSorted();

  test('accepts, releases and rejects records', async () => {
    await fill('python', values);
    expect(await consumeAll('python')).toEqual(deliveries);
    await expect.poll(() => lagOf('python'), pollOptions).toBe(0);
  });

  test('completes, retries and rejects the jobs of a queue', async () => {
    const queue = await fillQueue('python-jobs', values);
    expect(await consumeAll(queue.name)).toEqual(deliveries);
    await expect
      .poll(() => queue.describe(), pollOptions)
      .toMatchObject({ waiting: 0, active: 0, delayed: 1, dead: 1 });
  });
});
