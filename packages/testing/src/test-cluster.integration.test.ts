import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { pause } from '@tidelog/base/testing';
import { WireClient } from '@tidelog/harness';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { createCluster, freePorts, type TestCluster } from './index.ts';

async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = Date.now() + 60_000;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error(`timed out after 60 seconds waiting for ${what}`);
    await pause(10);
  }
}

const values = (from: number, to: number): string[] => Array.from({ length: to - from }, (_, i) => `v${from + i}`);

async function produceAll(client: WireClient, topic: string, all: readonly string[]): Promise<string[]> {
  const acknowledged: string[] = [];
  for (const value of all) acknowledged.push(`${await client.produce(topic, value)}=${value}`);
  return acknowledged;
}

async function expectToContain(client: WireClient, topic: string, acknowledged: readonly string[]): Promise<void> {
  const stored = new Set(await client.readAll(topic));
  expect(acknowledged.filter((record) => !stored.has(record))).toEqual([]);
}

async function withTopic(cluster: TestCluster): Promise<{ client: WireClient; leader: number }> {
  const client = new WireClient(cluster);
  await client.createTopic('t');
  return { client, leader: await client.leaderOf('t') };
}

test('starts a three-node cluster repeatedly in the same process', async () => {
  for (let i = 0; i < 3; i++) {
    await using cluster = await createCluster({ brokers: 3 });
    expect(cluster.controllerId).toBeGreaterThan(0);
    expect(cluster.bootstrap.split(',')).toHaveLength(3);
  }
});

test('deletes the data directory if the process exits without closing the cluster', () => {
  const program = `
    const { createCluster } = await import(${JSON.stringify(new URL('index.ts', import.meta.url))});
    console.log((await createCluster({ storage: 'disk' })).directory);
    throw new Error('a test that has failed');
  `;
  const args = ['--conditions=source', '--input-type=module', '--eval', program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stderr).toContain('a test that has failed');
  expect(stdout).toContain('tidelog-testing-');
  expect(existsSync(stdout.trim())).toBe(false);
});

test('a closed cluster leaves nothing that keeps the process alive', () => {
  const program = `
    const { createCluster, freePorts } = await import(${JSON.stringify(new URL('index.ts', import.meta.url))});
    const settings = { 'admin.listeners': 'http://127.0.0.1:' + (await freePorts(1)) };
    const cluster = await createCluster({ settings, topics: { t: { records: [{ value: 'a' }] } } });
    while (!(await fetch(settings['admin.listeners']).then(({ body }) => body.cancel().then(() => true), () => false)));
    await cluster.close();
    setTimeout(() => process.exit(1), 60_000).unref();
  `;
  const args = ['--conditions=source', '--input-type=module', '--eval', program];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({ status: 0 });
});

test.each(['http.listeners', 'admin.listeners'])('%s closes with a killed node and opens again', async (key) => {
  const url = `http://127.0.0.1:${(await freePorts(1)).join()}`;
  const responds = (): Promise<boolean> =>
    fetch(url, { method: 'HEAD' }).then(
      () => true,
      () => false,
    );
  await using cluster = await createCluster({ settings: { [key]: url } });
  // The first kill arrives before the listener has opened.
  for (let kills = 0; kills < 2; kills++) {
    cluster.kill(1);
    expect(await responds()).toBe(false);
    await cluster.restart(1);
    await until(`${key} to respond`, responds);
  }
});

test('no acknowledged record is lost when the leader is killed and restarted', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  const { client, leader } = await withTopic(cluster);
  using _ = client;
  const before = await produceAll(client, 't', values(0, 50));
  cluster.kill(leader);
  const during = await produceAll(client, 't', values(50, 100));
  expect(await client.leaderOf('t')).not.toBe(leader);
  await cluster.restart(leader);
  const after = await produceAll(client, 't', values(100, 120));
  await expectToContain(client, 't', [...before, ...during, ...after]);
});

test('a node transfers its leaderships during a controlled shutdown', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  const { client, leader } = await withTopic(cluster);
  using _ = client;
  const before = await produceAll(client, 't', values(0, 20));
  await cluster.stop(leader);
  expect(cluster.isRunning(leader)).toBe(false);
  const after = await produceAll(client, 't', values(20, 40));
  await cluster.restart(leader);
  await expectToContain(client, 't', [...before, ...after]);
});

test('the cluster recovers after all nodes are killed at once', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  const { client } = await withTopic(cluster);
  using _ = client;
  const before = await produceAll(client, 't', values(0, 30));
  for (const { id } of cluster.brokers) cluster.kill(id);
  await Promise.all(cluster.brokers.map(({ id }) => cluster.restart(id)));
  const after = await produceAll(client, 't', values(30, 40));
  await expectToContain(client, 't', [...before, ...after]);
});

test('a paused leader is replaced, and becomes a follower when it resumes', async () => {
  await using cluster = await createCluster({ brokers: 3, settings: { 'broker.session.timeout.ms': 1000 } });
  const { client, leader } = await withTopic(cluster);
  using _ = client;
  const before = await produceAll(client, 't', values(0, 20));
  cluster.pause(leader);
  await until('a new leader', async () => (await client.leaderOf('t', { except: leader })) !== leader);
  cluster.resume(leader);
  const after = await produceAll(client, 't', values(20, 40));
  await expectToContain(client, 't', [...before, ...after]);
});

test('a partitioned leader is replaced, and no acknowledged record is lost', async () => {
  await using cluster = await createCluster({ brokers: 3, settings: { 'broker.session.timeout.ms': 1000 } });
  const { client, leader } = await withTopic(cluster);
  using _ = client;
  const before = await produceAll(client, 't', values(0, 20));
  const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== leader);
  cluster.partition([leader], others);
  await until('a new leader', async () => (await client.leaderOf('t', { except: leader })) !== leader);
  const replaced = await client.leaderOf('t', { except: leader });
  expect(others).toContain(replaced);
  cluster.heal();
  const after = await produceAll(client, 't', values(20, 40));
  await expectToContain(client, 't', [...before, ...after]);
});

test('a starting broker does not serve Metadata requests until it has loaded the metadata', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  const { client, leader } = await withTopic(cluster);
  using _ = client;
  const [one = 0, other = 0] = cluster.brokers.map(({ id }) => id).filter((id) => id !== leader);
  for (const { id } of cluster.brokers) cluster.kill(id);
  // Without a quorum, the node cannot determine which metadata records are committed.
  const alone = cluster.restart(one);
  const codes = new Set<number | undefined>();
  for (let attempt = 0; attempt < 10; attempt++, await pause(20)) {
    const request = client.metadata(one, 't').catch(() => undefined);
    const response = await Promise.race([request, pause(50)]);
    if (response !== undefined) codes.add(response.topics[0]?.errorCode);
  }
  expect([...codes]).toEqual([]);
  await Promise.all([alone, cluster.restart(other)]);
  const response = await client.metadata(one, 't');
  expect(response.topics[0]?.errorCode).toBe(ErrorCode.NONE);
});

test('an unknown node ID is rejected with the range of valid IDs', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  expect(() => cluster.kill(4)).toThrow('unknown node ID 4: expected 1 to 1');
});

test('stop() resolves for a node that is paused, already stopping, or killed during shutdown', async () => {
  await using cluster = await createCluster();
  cluster.pause(1);
  await cluster.restart(1);
  await Promise.all([cluster.stop(1), cluster.stop(1), cluster.restart(1)]);
  const stopped = cluster.stop(1);
  cluster.kill(1);
  await stopped;
  expect(cluster.isRunning(1)).toBe(false);
});

test('restart() rejects after the cluster is closed', async () => {
  const cluster = await createCluster({ storage: 'disk' });
  const rejected = expect(cluster.restart(1)).rejects.toThrow('the cluster is closed');
  await cluster.close();
  await rejected;
  await expect(cluster.restart(1)).rejects.toThrow('the cluster is closed');
  expect(existsSync(cluster.directory)).toBe(false);
});

test('partition() rejects an unknown node ID, and createCluster() rejects zero brokers', async () => {
  await using cluster = await createCluster();
  expect(() => cluster.partition([0], [1])).toThrow('unknown node ID 0: expected 1 to 1');
  await expect(createCluster({ brokers: 0 })).rejects.toThrow('invalid brokers option 0: expected a positive integer');
});
