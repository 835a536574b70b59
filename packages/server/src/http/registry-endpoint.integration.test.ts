import { request } from 'node:https';
import { Kafka } from '@tidelog/client';
import { must, schemaRegistryTopic, silentLogger, testCa, testClient, testNode } from '@tidelog/base';
import { schemaRegistryTopicConfigs } from '@tidelog/metadata';
import { createCluster, freePorts, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { registration, send } from '../testing/registry-requests.ts';

let cluster: TestCluster;
let url: string;
let admin: Kafka;

const kafkaOf = (username: string): Kafka =>
  new Kafka({
    brokers: cluster.bootstrap,
    sasl: { mechanism: 'PLAIN', username, password: 'pw' },
    tls: { ca: testCa },
    logger: silentLogger,
  });
const basic = (pair: string) => ({ ca: testCa, auth: pair });
const statusOf = async (line: string, options: Parameters<typeof send>[2]) => (await send(url, line, options)).status;
const allow = { permission: 'ALLOW', resourceType: 'TOPIC' } as const;
const pollOptions = { timeout: 60_000, interval: 10 };

beforeAll(async () => {
  url = `https://127.0.0.1:${must((await freePorts(1))[0])}`;
  cluster = await createCluster({
    settings: {
      'schema.registry.listeners': url,
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'PlainLoginModule required username="node" password="pw" user_node="pw" user_admin="pw" user_tenant="pw";',
      'connection.failed.authentication.delay.ms': 0,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      'admin.token': 'secret',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': testNode.key,
      'ssl.keystore.certificate.chain': testNode.cert,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': testCa,
      'ssl.principal.mapping.rules': 'RULE:^CN=(\\w+).*$/$1/',
      'listener.name.registry.ssl.client.auth': 'requested',
    },
  });
  admin = kafkaOf('admin');
  const onCluster = { permission: 'ALLOW', resourceType: 'CLUSTER', resourceName: 'kafka-cluster' } as const;
  await admin.admin.createAcls([
    { ...onCluster, principal: 'User:node', operation: 'CLUSTER_ACTION' },
    { ...onCluster, principal: 'User:tenant', operation: 'CREATE' },
    { ...allow, principal: 'User:tenant', operation: 'ALL', resourceName: '*' },
    { ...allow, principal: 'User:alice', operation: 'WRITE', resourceName: 'orders' },
  ]);
  await admin.admin.alterUserScramCredentials({ alice: { password: 'first', mechanism: 'SCRAM-SHA-256' } });
});

afterAll(async () => {
  await admin.close();
  await cluster.close();
});

test("ACLs on all topics do not allow listing, creating, reading or configuring the registry's topic", async () => {
  await using tenant = kafkaOf('tenant');
  const denied = /TOPIC_AUTHORIZATION_FAILED/;
  const squatting = { [schemaRegistryTopic]: { config: schemaRegistryTopicConfigs } };
  await expect(tenant.admin.createTopics(squatting)).rejects.toThrow(denied);
  expect(await statusOf('POST /subjects/secret/versions', { ...basic('admin:pw'), body: registration('secret') })).toBe(
    200,
  );
  await expect(Array.fromAsync(tenant.consumer({ topics: [schemaRegistryTopic], stopAtEnd: true }))).rejects.toThrow(
    denied,
  );
  await expect(tenant.admin.alterConfig({ topic: schemaRegistryTopic }, { 'segment.ms': 1 })).rejects.toThrow(denied);
  expect(await tenant.admin.listTopics({ internal: true })).toEqual([]);
});

test("an operator can describe and throttle the registry's topic for a reassignment, but cannot read it", async () => {
  await admin.admin.createAcls([
    { ...allow, resourceType: 'CLUSTER', resourceName: 'kafka-cluster', principal: 'User:tenant', operation: 'ALTER' },
  ]);
  await using operator = kafkaOf('tenant');
  await expect.poll(() => operator.admin.listTopics({ internal: true }), pollOptions).toEqual([schemaRegistryTopic]);
  await operator.admin.alterConfig({ topic: schemaRegistryTopic }, { 'leader.replication.throttled.replicas': '0:1' });
  const reading = Array.fromAsync(operator.consumer({ topics: [schemaRegistryTopic], stopAtEnd: true }));
  await expect(reading).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED');
});

test('a user that never finishes its requests does not block other users', async () => {
  const body = Buffer.alloc(2 * 1024 * 1024);
  const uploads = Array.from({ length: 33 }, () => request(url, { method: 'POST', ca: testCa, ...testClient }));
  const statuses: unknown[] = [];
  for (const upload of uploads) {
    upload.on('response', ({ statusCode }) => statuses.push(statusCode));
    upload.on('error', () => undefined).write(body);
  }
  // Seven bodies fit the user's share.
  await expect.poll(() => statuses.length, pollOptions).toBeGreaterThanOrEqual(26);
  expect(new Set(statuses)).toEqual(new Set([429]));
  expect(await statusOf('POST /subjects/secret', { ...basic('admin:pw'), body: registration('secret') })).toBe(200);
  for (const upload of uploads) upload.destroy();
});

test('a request needs a valid password, token or client certificate', async () => {
  const attempts = [
    { ca: testCa },
    basic('alice:wrong'),
    { ca: testCa, headers: { authorization: 'Bearer wrong' } },
    basic('alice:first'),
    { ca: testCa, headers: { authorization: 'Bearer secret' } },
    { ca: testCa, ...testClient },
  ];
  const statuses = await Promise.all(attempts.map((options) => statusOf('GET /subjects', options)));
  expect(statuses).toEqual([401, 401, 401, 200, 200, 200]);
});

test('a subject has the ACLs of its topic', async () => {
  const alice = { ca: testCa, ...testClient };
  const body = registration('order');
  expect(await statusOf('POST /subjects/orders-value/versions', { ...alice, body })).toBe(200);
  expect(await statusOf('POST /subjects/payments-value/versions', { ...alice, body })).toBe(403);
  expect(await statusOf('DELETE /subjects/orders-value', alice)).toBe(403);
  expect(await statusOf('GET /schemas/ids/1', alice)).toBe(403);
  expect(await statusOf('PUT /config', { ...alice, body: '{"compatibility":"NONE"}' })).toBe(403);
  expect((await send(url, 'GET /subjects', alice)).body).toEqual(['orders-value']);
});

test('a global setting needs ALTER on the cluster, and no other operation on it', async () => {
  const onCluster = { ...allow, resourceType: 'CLUSTER', resourceName: 'kafka-cluster' } as const;
  const principal = 'User:alice';
  const alice = { ca: testCa, ...testClient };
  const change = () => statusOf('PUT /config', { ...alice, body: '{"compatibility":"BACKWARD"}' });
  const others = ['DESCRIBE', 'CREATE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'CLUSTER_ACTION'] as const;
  await admin.admin.createAcls([
    ...others.map((operation) => ({ ...onCluster, principal, operation })),
    { ...allow, principal, operation: 'DESCRIBE', resourceName: 'applied' },
  ]);
  // The last ACL turns 403 into 404, which shows that the broker has applied all of them.
  await expect.poll(() => statusOf('GET /subjects/applied-value/versions', alice), pollOptions).toBe(404);
  expect(await change()).toBe(403);
  await admin.admin.createAcls([{ ...onCluster, principal, operation: 'ALTER' }]);
  await expect.poll(change, pollOptions).toBe(200);
});

test('a cached password stops working when it is changed', async () => {
  expect(await statusOf('GET /subjects', basic('alice:first'))).toBe(200);
  await admin.admin.alterUserScramCredentials({ alice: { password: 'second', mechanism: 'SCRAM-SHA-256' } });
  await expect.poll(() => statusOf('GET /subjects', basic('alice:first')), { timeout: 60_000 }).toBe(401);
});
