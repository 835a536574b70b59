/** Freezes the file system of one broker, which requires root and loop devices. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { requireThat } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';

const canFreeze = process.getuid?.() === 0 && spawnSync('fsfreeze', ['--version']).status === 0;
const failover = { timeout: 120_000, interval: 500 };

test(
  'a hung disk fails over and its broker rejoins the ISR',
  { ...requireThat(canFreeze, 'only root may freeze a file system. Run as root on Linux'), timeout: 300_000 },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-hung-'));
    const image = join(directory, 'disk.img');
    const data = join(directory, 'node-1', 'data');
    mkdirSync(data, { recursive: true });
    execFileSync('truncate', ['-s', '2G', image]);
    execFileSync('mkfs.ext4', ['-q', image]);
    execFileSync('mount', ['-o', 'loop', image, data]);
    await using cleanup = new AsyncDisposableStack();
    const cluster = cleanup.use(await startCluster({ brokers: 3, directory, settings: { 'min.insync.replicas': 2 } }));
    cleanup.defer(async () => {
      spawnSync('fsfreeze', ['-u', data]);
      await cluster.node(1).signal('SIGKILL');
      spawnSync('umount', ['-l', data]);
    });
    const kafka = new Kafka({ brokers: [2, 3].map((id) => `127.0.0.1:${cluster.node(id).port}`) });
    cleanup.defer(() => kafka.close());
    await kafka.admin.createTopics({ orders: { assignment: [[1, 2, 3]] } });
    const partition = async () => (await kafka.admin.describeTopics(['orders']))['orders']?.partitions[0];
    const producer = kafka.producer();
    await producer.send('orders', { value: 'before' });
    expect(await partition()).toMatchObject({ leaderId: 1 });

    execFileSync('fsfreeze', ['-f', data]);
    expect(await producer.send('orders', { value: 'during' })).toMatchObject({ offset: 1 });
    await expect
      .poll(async () => (await partition())?.inSyncReplicas.toSorted((a, b) => a - b), failover)
      .toEqual([2, 3]);

    execFileSync('fsfreeze', ['-u', data]);
    await expect.poll(async () => (await partition())?.inSyncReplicas.length, failover).toBe(3);
  },
);
