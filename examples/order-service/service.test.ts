import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { Client } from 'pg';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { replayDeadLetters } from './billing.ts';
import { startService } from './service.ts';
import { createTopics, deadLetter, orders, replays } from './topics.ts';

const patiently = { timeout: 100_000 };
let cluster: TestCluster;
let database: Client;

/** Gives each test its own cluster and database schema. */
beforeEach(async () => {
  const schema = `test_${randomUUID().slice(0, 8)}`;
  process.env['PGOPTIONS'] = `-c search_path=${schema}`;
  cluster = await createCluster({ waitTimeoutMs: patiently.timeout });
  database = new Client();
  await database.connect();
  await database.query(`CREATE SCHEMA ${schema}`);
  await database.query(readFileSync(join(import.meta.dirname, 'schema.sql'), 'utf8'));
  await database.query("INSERT INTO prices VALUES ('pizza', 900)");
  return async () => {
    await database.query(`DROP SCHEMA ${schema} CASCADE`);
    await Promise.all([database.end(), cluster.close()]);
  };
});

async function order(url: string, id: string, item = 'pizza'): Promise<void> {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ id, item }),
  };
  expect((await fetch(`${url}/orders`, request)).status).toBe(202);
}

async function invoices(): Promise<string[]> {
  const { rows } = await database.query<{ order_id: string }>('SELECT order_id FROM invoices ORDER BY 1');
  return rows.map((row) => row.order_id);
}

test('starts and accepts an order while the broker is down, and bills it afterward', async () => {
  cluster.kill(1);
  await using service = await startService(cluster.bootstrap, 0);
  await order(service.url, 'o-1');
  await cluster.restart(1);
  await expect.poll(invoices, patiently).toEqual(['o-1']);
});

test('exits on SIGTERM, and bills no order twice if its successor receives them again', async () => {
  const env = { ...process.env, KAFKA_BOOTSTRAP_SERVERS: cluster.bootstrap, PORT: '0' };
  const child = spawn(process.execPath, [join(import.meta.dirname, 'main.ts')], { env });
  onTestFinished(() => void child.kill('SIGKILL'));
  const url = String(await once(child.stdout, 'data')).trim();
  for (const id of ['o-1', 'o-1', 'o-2']) await order(url, id);
  await expect.poll(invoices, patiently).toEqual(['o-1', 'o-2']);
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);

  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest' });
  await using _ = await startService(cluster.bootstrap, 0);
  await cluster.waitForGroup('billing');
  expect(await invoices()).toEqual(['o-1', 'o-2']);
});

test('of two instances, only one publishes at a time, and the other takes over when it stops', async () => {
  await using stack = new AsyncDisposableStack();
  const first = stack.use(await startService(cluster.bootstrap, 0));
  cluster.intercept({ api: 'Produce', topic: orders.name, dropResponse: true, times: 1 });
  await order(first.url, 'o-1');
  await cluster.waitForRecords(orders);

  // The first relay still waits for its acknowledgment. Let the second one complete some rounds.
  await using second = await startService(cluster.bootstrap, 0);
  await order(second.url, 'o-2');
  const laterRounds = `SELECT FROM pg_stat_activity
    WHERE query = 'COMMIT' AND query_start > (SELECT max(created_at) FROM outbox) + interval '0.5 s'`;
  await expect.poll(async () => (await database.query(laterRounds)).rowCount, patiently).toBeGreaterThan(0);
  expect(await cluster.records(orders)).toHaveLength(1);

  cluster.kill(1);
  await cluster.restart(1);
  await expect.poll(async () => (await database.query('SELECT FROM outbox')).rowCount, patiently).toBe(0);
  await stack.disposeAsync();
  await order(second.url, 'o-3');
  const published = await cluster.waitForRecords(orders, { count: 3 });
  expect(published.map(({ value }) => value)).toContainEqual({ id: 'o-3', item: 'pizza' });
  expect(published.map(({ value }) => value.id).toSorted()).toEqual(['o-1', 'o-2', 'o-3']);
});

test('replays a dead letter only to the group that failed', async () => {
  await using service = await startService(cluster.bootstrap, 0);
  await order(service.url, 'o-1', 'salad');
  await cluster.waitForRecords(deadLetter, { count: 1 });
  await database.query("INSERT INTO prices VALUES ('salad', 650)");
  await using kafka = new Kafka(cluster.bootstrap);
  await replayDeadLetters(kafka);
  await expect.poll(invoices, patiently).toEqual(['o-1']);
  expect(await cluster.records('orders')).toHaveLength(1);
});

test('a replay resends each dead letter once, even after a failure or a week later', async () => {
  await using kafka = new Kafka(cluster.bootstrap);
  await createTopics(kafka);
  await replayDeadLetters(kafka);
  await kafka.admin.alterConfig({ topic: replays.name }, { 'max.message.bytes': 500, 'retention.ms': -1 });
  await cluster.produce(deadLetter, [{ value: 'first' }, { value: 'large'.repeat(200) }, { value: 'last' }]);
  await expect(replayDeadLetters(kafka)).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
  expect(await cluster.records(deadLetter)).toHaveLength(2);
  await kafka.admin.alterConfig({ topic: replays.name }, { 'max.message.bytes': 5000 });
  await expect.poll(() => replayDeadLetters(kafka), patiently).toBeUndefined();
  await cluster.clock.advance({ days: 8 });
  await replayDeadLetters(kafka);
  expect(await cluster.records(replays.name)).toHaveLength(3);
});

test('reports a failed query of the outbox as a problem', async () => {
  await using service = await startService(cluster.bootstrap, 0);
  await database.query('ALTER TABLE outbox RENAME TO unavailable');
  const response = await fetch(`${service.url}/health`);
  expect([response.status, await response.text()]).toEqual([503, expect.stringContaining('Cannot query the outbox')]);
});

test('reports a database failure, and dead-letters nothing because of it', async () => {
  await using service = await startService(cluster.bootstrap, 0);
  const health = async () => await (await fetch(`${service.url}/health`)).text();
  await database.query('ALTER TABLE invoices RENAME TO unavailable');
  await order(service.url, 'o-1');
  await expect.poll(health, patiently).toMatch(/The handler has failed.*invoices/);
  await database.query('ALTER TABLE unavailable RENAME TO invoices');
  await expect.poll(invoices, patiently).toEqual(['o-1']);
  await expect.poll(health, patiently).toBe('{"problems":[]}');
  expect(await cluster.records(deadLetter)).toEqual([]);
});
