/** Tests the routes for transactions, reassignments, ACLs, users and quotas on a cluster with an authorizer. */
import { Kafka, routeTo } from '@tidelog/client';
import { Chunks, silentLogger, type LogFields } from '@tidelog/base';
import { buildBatch, Produce } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adminOptions } from '../testing/admin-options.ts';
import { openAdmin, type AdminEndpoint } from './admin-endpoint.ts';

let cluster: TestCluster;
let kafka: Kafka;
let admin: AdminEndpoint | undefined;
const logged: LogFields[] = [];

beforeAll(async () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'transaction.partition.verification.enable': 'false',
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'transaction.state.log.num.partitions': 3,
  };
  cluster = await createCluster({ brokers: 3, settings });
  kafka = new Kafka(cluster.bootstrap);
  const logger = { ...silentLogger, info: (fields: LogFields) => void logged.push(fields) };
  admin = await openAdmin({ ...adminOptions(), logger }, cluster.bootstrap);
});

afterAll(async () => {
  await admin?.close();
  await kafka.close();
  await cluster[Symbol.asyncDispose]();
});

/** Repeats the request after status 503, with which the API reports a retriable error such as a timeout. */
async function send(method: string, path: string, body?: object): Promise<number> {
  const init = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  for (let attempt = 1; ; attempt++) {
    const { status } = await fetch(`http://127.0.0.1:${admin?.port}/api${path}`, { method, ...init });
    if (status !== 503 || attempt === 5) return status;
  }
}

/** Polls a resource, because a broker may lag behind the controller. */
const eventually = (path: string) =>
  expect.poll(async () => await (await fetch(`http://127.0.0.1:${admin?.port}/api${path}`)).json(), {
    timeout: 60_000,
  });

/** Starts a transaction that no coordinator knows about. */
async function hang(topic: string): Promise<void> {
  await kafka.admin.createTopics({ [topic]: { assignment: [[1]] } });
  const records = [{ key: null, value: Buffer.from('lost'), timestamp: Date.now() }];
  const batch = buildBatch({ producerId: 4711, producerEpoch: 3, baseSequence: 0, isTransactional: true, records });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
  const request = { transactionalId: 'gone', acks: -1, timeoutMs: 30_000, topicData };
  await kafka.cluster.request(routeTo.leader(topic, 0), Produce, request, { maxVersion: 11 });
}

test('ACLs are created, filtered and deleted exactly, and each change is logged', async () => {
  const resource = { resourceType: 'TOPIC', patternType: 'LITERAL', resourceName: '*' };
  const wildcard = { principal: 'User:bob', permission: 'ALLOW', operation: 'ALL', host: '*', ...resource };
  const specific = { ...wildcard, operation: 'READ', resourceName: 'orders' };
  expect(await send('POST', '/acls', { acls: [wildcard, specific] })).toBe(201);
  await eventually('/acls?text=ORD').toEqual({ isEnabled: true, acls: [specific], omitted: 0 });
  expect(await send('POST', '/acls/delete', { acls: [{ principal: 'User:bob' }] })).toBe(400);
  expect(await send('POST', '/acls/delete', { acls: [wildcard] })).toBe(200);
  await eventually('/acls').toMatchObject({ acls: [specific] });
  expect(logged).toContainEqual(expect.objectContaining({ url: '/api/acls/delete', change: { acls: [wildcard] } }));
});

test('a SCRAM user is created and deleted, and its password is not logged', async () => {
  expect(await send('POST', '/users/a%2Fb', { password: 'hunter2', mechanism: 'SCRAM-SHA-256' })).toBe(200);
  await eventually('/users').toEqual([
    { user: 'a/b', credentials: [{ mechanism: 'SCRAM-SHA-256', iterations: 4096 }] },
  ]);
  await expect.poll(() => send('DELETE', '/users/a%2Fb'), { timeout: 60_000 }).toBe(200);
  await eventually('/users').toEqual([]);
  expect(JSON.stringify(logged)).not.toContain('hunter2');
});

test('quotas are set and removed, also for the default entity', async () => {
  const entity = { user: null, clientId: 'app' };
  await send('PATCH', '/quotas', { entity, quotas: { producer_byte_rate: 1000, request_percentage: 50 } });
  await send('PATCH', '/quotas', { entity, quotas: { producer_byte_rate: null } });
  await eventually('/quotas').toEqual([{ entity, quotas: { request_percentage: 50 } }]);
  expect(await send('PATCH', '/quotas', { entity, quotas: { connection_creation_rate: 1 } })).toBe(400);
});

test('open and hanging transactions are listed, and each kind is aborted only by its own route', async () => {
  await hang('hung');
  await kafka.admin.createTopics({ open: { partitions: 1 } });
  const aborted = kafka.producer({ transactionalId: 'billing' }).transaction(async (transaction) => {
    await transaction.send('open', { value: 'a' });
    await kafka.producer().send('open', { value: 'b' });
    await eventually('/transactions').toMatchObject({
      open: [
        { state: 'Hanging', producerId: 4711, partitions: [{ topic: 'hung', firstOffset: 0 }] },
        { state: 'Ongoing', transactionalId: 'billing', partitions: [{ topic: 'open', blockedOffsets: 2 }] },
      ],
    });
    const abort = (topic: string) =>
      send('POST', '/hanging-transactions/abort', { topic, partition: 0, firstOffset: 0 });
    expect([await abort('open'), await abort('hung')]).toEqual([404, 200]);
    expect(await send('POST', '/transactions/billing/terminate')).toBe(200);
  });
  await expect(aborted).rejects.toMatchObject({ code: expect.stringMatching(/FENCED|EPOCH/) });
  await eventually('/transactions').toMatchObject({ open: [], areCoordinatorsAvailable: true });
});

test('a rebalance is previewed and runs until nothing is left to move', async () => {
  const assignment = Array.from({ length: 9 }, () => [1]);
  await kafka.admin.createTopics({ skewed: { assignment } });
  await eventually('/rebalance/plan').toMatchObject({
    partitions: expect.toSatisfy((count) => Number(count) > 0),
    waits: [],
  });
  expect(await send('POST', '/rebalance')).toBe(200);
  await eventually('/balancer').toMatchObject({ isRebalanceRequested: false, totals: [], waits: [] });
  await eventually('/rebalance/plan').toMatchObject({ partitions: 0, inProgress: 0 });
});

test('while a broker is down, transactions are not reported as hanging, and a reassignment names it', async () => {
  await hang('unsure');
  await cluster.stop(3);
  await eventually('/transactions').toMatchObject({ open: [{ state: 'Unknown' }], areCoordinatorsAvailable: false });
  expect(await send('POST', '/rebalance')).toBe(200);
  await eventually('/balancer').toMatchObject({
    waits: expect.arrayContaining([expect.objectContaining({ cause: 'rebalance', obstacle: 'broker-unavailable' })]),
  });
  expect(await send('DELETE', '/balancer/requests')).toBe(200);
  await eventually('/balancer').toMatchObject({ isRebalanceRequested: false });
  const partition = { topic: 'unsure', partition: 0 };
  expect(await send('POST', '/hanging-transactions/abort', { ...partition, firstOffset: 0 })).toBe(409);

  expect(await send('POST', '/reassignments', { ...partition, replicas: [3] })).toBe(200);
  await eventually('/reassignments').toEqual([
    {
      ...partition,
      cause: 'client',
      replicas: [3],
      adding: [3],
      removing: [1],
      blockedBy: expect.stringContaining('Broker 3 is down'),
    },
  ]);
  expect(await send('DELETE', '/reassignments/unsure/0')).toBe(200);
  await eventually('/reassignments').toEqual([]);
});
