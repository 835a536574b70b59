/** Tests authentication on the HTTP ports of complete nodes. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Kafka } from '@tidelog/client';
import { testCa, testNode } from '@tidelog/base';
import { createCluster, freePorts, type LogLine, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';

const pollOptions = { timeout: 60_000 };
const sasl = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'PlainLoginModule required username="node" password="node-pw" user_node="node-pw" user_alice="alice:pw";',
  'connection.failed.authentication.delay.ms': 0,
};

type Headers = Readonly<Record<string, string>>;
const basic = (pair: string): Headers => ({ authorization: `Basic ${Buffer.from(pair).toString('base64')}` });
const bearer = (token: string): Headers => ({ authorization: `Bearer ${token}` });

/** Sends a request such as `GET /api/topics`. Unlike `fetch`, it can set the Host header. */
function send(port: number, line: string, headers: Headers = {}): Promise<{ status: number; body: string }> {
  const [method, path] = line.split(' ');
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (response) => {
      text(response).then((body) => resolve({ status: response.statusCode ?? 0, body }), reject);
    })
      .on('error', reject)
      .end();
  });
}

async function start(settings: Readonly<Record<string, string | number>>) {
  const [port = 0, metricsPort = 0] = await freePorts(2);
  const lines: LogLine[] = [];
  const cluster = await createCluster({
    settings: {
      'admin.listeners': `http://127.0.0.1:${port}`,
      'http.listeners': `http://127.0.0.1:${metricsPort}`,
      ...settings,
    },
    onLog: (line) => void lines.push(line),
  });
  const opened = async (): Promise<void> => {
    for (const one of [port, metricsPort]) await vi.waitFor(() => send(one, 'GET /'), pollOptions);
  };
  await opened();
  const status = async (line: string, headers?: Headers): Promise<number> => (await send(port, line, headers)).status;
  return {
    cluster,
    port,
    metricsPort,
    lines,
    status,
    opened,
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

test('with SASL and no ACLs or token, every admin API route requires credentials', async () => {
  await using node = await start(sasl);
  const { body } = await send(node.port, 'GET /api/openapi.json', basic('alice:alice:pw'));
  const { paths } = JSON.parse(body) as { paths: Record<string, object> };
  const routes = Object.entries(paths).flatMap(([path, methods]) => {
    return Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replaceAll(/[{}]/g, '')}`);
  });
  expect(routes).toContain('DELETE /api/topics/topic');
  for (const route of routes) expect([route, await node.status(route)]).toEqual([route, 401]);
  for (const headers of [basic('alice:wrong'), basic('unknown:'), basic('alice'), bearer('undefined')]) {
    expect(await node.status('GET /api/topics', headers)).toBe(401);
  }
  expect((await send(node.metricsPort, 'GET /metrics')).status).toBe(200);
});

test('with client certificates and no token, the admin API rejects all requests and names the setting', async () => {
  await using node = await start({
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.client.auth': 'required',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': testCa,
  });
  expect(await send(node.port, 'GET /api/topics')).toEqual({
    status: 401,
    body: expect.stringContaining('admin.token'),
  });
});

test("the console's worker connects with the broker's TLS and SASL credentials", async () => {
  await using node = await start({
    ...sasl,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': testCa,
  });
  expect(await send(node.port, 'GET /api/topics', basic('alice:alice:pw'))).toEqual({ status: 200, body: '[]' });
});

test('admin.token.file is generated once, is private, and is not logged', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-token-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'admin.token');
  await using node = await start({ 'admin.token.file': path, 'admin.token': '' });
  const token = readFileSync(path, 'utf8').trim();
  expect(statSync(path).mode & 0o777).toBe(0o600);
  await node.cluster.stop(1);
  await node.cluster.restart(1);
  await node.opened();
  expect(await node.status('GET /api/topics')).toBe(401);
  expect(await node.status('GET /api/topics', bearer(token))).toBe(200);
  expect(node.lines.filter(({ message }) => message.includes(path))).toHaveLength(1);
  expect(JSON.stringify(node.lines)).not.toContain(token);
});

test('on the loopback address, /metrics rejects a foreign Host header', async () => {
  await using node = await start({ 'admin.allowed.hosts': 'proxy.example' });
  const status = async (line: string, host: string) => (await send(node.metricsPort, line, { host })).status;
  expect(await status('GET /metrics', 'rebound.example:8080')).toBe(403);
  expect(await status('GET /metrics', 'localhost:8080')).toBe(200);
  expect(await status('GET /metrics', 'proxy.example')).toBe(200);
  expect(await status('GET /readyz', 'rebound.example:8080')).toBe(200);
});

test('with an authorizer, only a scrape with a token has the names of topics and groups', async () => {
  await using node = await start({
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'http.metrics.names.token': 'scraper-token',
    'prometheus.names': 'kafka,kafka-exporter',
  });
  await using kafka = new Kafka({ brokers: node.cluster.bootstrap });
  await kafka.producer().send('secret-topic', { value: 'x' });
  await kafka.admin.alterConsumerGroupOffsets('secret-group', { 'secret-topic': { 0: 0 } });
  const scrape = async (headers?: Headers) => (await send(node.metricsPort, 'GET /metrics', headers)).body;
  await expect.poll(() => scrape(bearer('scraper-token')), pollOptions).toContain('group="secret-group"');
  const [full, ...restricted] = await Promise.all([scrape(bearer('scraper-token')), scrape(), scrape(bearer('wrong'))]);
  expect(full).toContain('topic="secret-topic"');
  expect(full).not.toContain('tidelog_named_series_withheld');
  for (const body of restricted) {
    expect(body).not.toContain('secret-');
    expect(body).toMatch(/^tidelog_named_series_withheld 1$/m);
    expect(body).toMatch(/^kafka_server_replicamanager_leadercount \d+$/m);
  }
});

describe('with SASL, ACLs and tokens', () => {
  let node: Awaited<ReturnType<typeof start>>;
  let cluster: TestCluster;
  let kafka: Kafka;

  beforeAll(async () => {
    node = await start({
      ...sasl,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:node;User:admin;User:ANONYMOUS;User:bob',
      'admin.token': 'operator-token',
      'admin.allowed.hosts': 'console.example',
      'http.metrics.token': 'scraper-token',
    });
    cluster = node.cluster;
    kafka = new Kafka({
      brokers: cluster.bootstrap,
      sasl: { mechanism: 'PLAIN', username: 'node', password: 'node-pw' },
    });
    await kafka.admin.createTopics({ salaries: {}, obsolete: {} });
  });

  afterAll(async () => {
    await kafka.close();
    await cluster[Symbol.asyncDispose]();
  });

  test('users act as their own principal, and the token as admin.principal', async () => {
    expect(await send(node.port, 'GET /api/topics/salaries/records', basic('alice:alice:pw'))).toEqual({
      status: 403,
      body: expect.stringContaining('User:alice is not authorized'),
    });
    expect(await node.status('GET /api/topics/salaries/records', basic('node:node-pw'))).toBe(200);
    expect((await send(node.port, 'GET /api/session', bearer('operator-token'))).body).toContain('User:admin');
  });

  test('the Host header is checked even with a valid token', async () => {
    const status = (host: string) => node.status('GET /api/topics', { ...bearer('operator-token'), host });
    expect(await status('rebound.example:8090')).toBe(403);
    expect(await status('console.example')).toBe(200);
  });

  test('failed attempts and writes are logged without credentials', async () => {
    await node.status('GET /api/topics', basic('mallory:guessed-pw'));
    await node.status('DELETE /api/topics/obsolete', basic('node:node-pw'));
    const fields = node.lines.filter(({ message }) => message.startsWith('admin API')).map((line) => line.fields);
    expect(fields).toContainEqual(expect.objectContaining({ user: 'mallory', host: '127.0.0.1' }));
    expect(fields).toContainEqual(
      expect.objectContaining({ principal: 'User:node', method: 'DELETE', url: '/api/topics/obsolete', status: 200 }),
    );
    expect(JSON.stringify(node.lines)).not.toMatch(/-pw|operator-token/);
  });

  test("a SCRAM user's session and live stream end when the password changes", async () => {
    const setPassword = async (password: string): Promise<void> => {
      await kafka.admin.alterUserScramCredentials({ bob: { mechanism: 'SCRAM-SHA-256', password } });
      await expect.poll(() => node.status('GET /api/session', basic(`bob:${password}`)), pollOptions).toBe(200);
    };
    await setPassword('first');
    const { token } = JSON.parse((await send(node.port, 'POST /api/session', basic('bob:first'))).body) as {
      token: string;
    };
    expect(await node.status('POST /api/session', bearer(token))).toBe(400);
    const live = await fetch(`http://127.0.0.1:${node.port}/api/topics/salaries/live`, { headers: bearer(token) });
    expect(live.status).toBe(200);
    await setPassword('second');
    expect(await node.status('GET /api/session', bearer(token))).toBe(401);
    expect(await node.status('GET /api/session', basic('bob:first'))).toBe(401);
    await kafka.producer().send('salaries', { value: 'confidential' });
    const events = await live.text();
    expect(events).toContain('AUTHENTICATION_FAILED');
    expect(events).not.toContain('confidential');
  });

  test('http.metrics.token protects /metrics but not the health checks', async () => {
    const status = async (line: string, headers?: Headers) => (await send(node.metricsPort, line, headers)).status;
    expect(await status('GET /metrics')).toBe(401);
    expect(await status('HEAD /metrics', bearer('operator-token'))).toBe(401);
    expect(await status('GET /metrics', bearer('scraper-token'))).toBe(200);
    expect(await status('GET /healthz')).toBe(200);
  });
});
