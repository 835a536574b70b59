/**
 * Follows docs/operate/backup.md through five incidents, with SeaweedFS and transactional load. kcat reads the results.
 */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Kafka, KafkaError } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { silentLogger } from '@tidelog/base';
import { ObjectStore, ProcessCluster, tidelogCommand } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';

const partitions = [0, 1, 2];
const polling = { timeout: 180_000, interval: 2000 };

async function outputOf({
  program,
  args,
}: {
  readonly program: string;
  readonly args: readonly string[];
}): Promise<string> {
  return (await promisify(execFile)(program, args, { maxBuffer: Infinity, timeout: polling.timeout })).stdout;
}

function operatorOf(cluster: ProcessCluster) {
  const offline = (command: string) =>
    outputOf(tidelogCommand(...command.split(' '), '-c', cluster.node(1).propertiesFile));
  return {
    offline,
    online: (command: string) =>
      outputOf(tidelogCommand(...command.split(' '), '--bootstrap-server', cluster.bootstrap)),
    /** Returns the committed records as `partition offset key value`. */
    read: async (topic: string): Promise<string[]> => {
      const args = ['-C', '-b', cluster.bootstrap, '-t', topic, '-e', '-q', '-f', '%p %o %k %s\n'];
      return (await outputOf({ program: 'kcat', args })).split('\n').slice(0, -1).sort();
    },
    awaitBackup: async (): Promise<void> => {
      const now = Date.now();
      const consistentAt = async () =>
        (JSON.parse(await offline('backup verify --quick --json')) as { consistentAt: number }).consistentAt;
      await expect.poll(consistentAt, polling).toBeGreaterThan(now);
    },
    loseDisks: async (...ids: readonly number[]): Promise<void> => {
      await Promise.all(ids.map((id) => cluster.node(id).signal('SIGKILL')));
      for (const id of ids) rmSync(cluster.node(id).dataDirectory, { recursive: true });
    },
  };
}

/** Writes each number to all partitions of `ledger` in one transaction, and notes the committed numbers. */
function startTransactions(brokers: string) {
  const kafka = new Kafka({ brokers, logger: silentLogger });
  const committed: string[] = [];
  const stopped = new AbortController();
  const run = async (): Promise<void> => {
    const producer = kafka.producer({ transactionalId: 'ledger' });
    for (let number = 0; !stopped.signal.aborted; number++) {
      const value = String(number);
      try {
        await producer.transaction(async (transaction) => {
          for (const partition of partitions) await transaction.send('ledger', { partition, value });
        });
        committed.push(value);
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
      }
      await sleep(20);
    }
  };
  void run();
  stopped.signal.addEventListener('abort', () => kafka.cluster.close());
  return { committed, [Symbol.dispose]: () => stopped.abort() };
}

test(
  'the guide recovers deleted and overwritten records and lost disks',
  requireTools('seaweedfs', 'kcat'),
  async ({ annotate }) => {
    await using store = await ObjectStore.start('seaweedfs');
    const cleanup = {
      'log.retention.check.interval.ms': 1000,
      'log.initial.task.delay.ms': 1000,
      'log.cleaner.backoff.ms': 1000,
    };
    await using cluster = await ProcessCluster.start({
      brokers: 3,
      settings: { ...store.settings('guide'), ...replicationSettings(3), ...cleanup },
    });
    const { online, offline, read, awaitBackup, loseDisks } = operatorOf(cluster);
    await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
    const config = { 'segment.bytes': 1024 * 1024, 'local.retention.bytes': 1 };
    const compacted = { 'cleanup.policy': 'compact', 'segment.ms': 1000, 'min.cleanable.dirty.ratio': 0.01 };
    await kafka.admin.createTopics({
      ledger: { partitions: partitions.length },
      orders: { config },
      events: { config },
      prices: { config: compacted },
      single: { assignment: [[2]], config },
    });
    using load = startTransactions(cluster.bootstrap);
    const fill = (topic: string, value: string) =>
      kafka.producer({ compression: 'none' }).send(
        topic,
        Array.from({ length: 2500 }, (_, key) => ({ key: String(key), value })),
      );
    for (const topic of ['orders', 'events', 'prices', 'single']) await fill(topic, 'x'.repeat(1000));
    const original = await read('orders');
    expect(original).toHaveLength(2500);
    await awaitBackup();
    const beforeMistakes = new Date().toISOString();

    await online('topics delete orders');
    await online('configs alter --topic events --add-config retention.ms=1s');
    await fill('prices', 'wrong');
    await expect.poll(() => read('events'), polling).toEqual([]);
    await expect.poll(async () => (await read('prices')).every((line) => line.endsWith('wrong')), polling).toBe(true);
    await awaitBackup();
    expect(await offline('backup history')).toMatch(/DELETED TOPIC.*orders/s);
    await annotate(await online('backup restore-topic orders'));
    for (const topic of ['events', 'prices'])
      await online(`backup restore-topic ${topic} --at ${beforeMistakes} --as ${topic}-old`);
    const checkTopics = async (): Promise<void> => {
      for (const topic of ['orders', 'events-old', 'prices-old', 'single'])
        expect(await read(topic), topic).toEqual(original);
    };
    await checkTopics();

    await loseDisks(2);
    cluster.node(2).spawn();
    await cluster.node(2).ready();
    await checkTopics();

    const promised = [...load.committed];
    await awaitBackup();
    await expect.poll(() => load.committed.length, polling).toBeGreaterThan(promised.length);
    await loseDisks(1, 2, 3);
    load[Symbol.dispose]();
    await annotate(await offline('backup restore'));
    await cluster.startAll();
    await checkTopics();
    const transactions = Map.groupBy(await read('ledger'), (line) => line.split(' ').at(-1));
    expect([...transactions.values()].filter(({ length }) => length !== partitions.length)).toEqual([]);
    expect(promised.filter((value) => !transactions.has(value))).toEqual([]);
    await annotate(`${transactions.size} transactions are restored. ${await online('backup promote')}`);
    await awaitBackup();
    expect(await offline('backup verify')).toMatch(/generation 2.*The backup is intact/s);
  },
);
