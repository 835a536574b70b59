/** Tests `tidelog dev` (`npm start`) in common situations: ports in use, existing data, and abrupt termination. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { tidelogCommand } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { pollOptions } from '../support/timeouts.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-dev-'));
const data = join(directory, 'data');
let port: number;

interface Dev {
  readonly child: ChildProcess;
  /** Returns all output so far. */
  readonly output: () => string;
  readonly ended: Promise<number | null>;
}

beforeAll(async () => {
  port = (await freePorts(1))[0] ?? 0;
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function dev(...args: readonly string[]): Dev {
  // Disable the HTTP listeners, whose default ports may be in use on this machine.
  const silent = ['--override', 'http.listeners=', '--override', 'admin.listeners='];
  return spawnDev('--data', data, ...silent, ...args);
}

function spawnDev(...args: readonly string[]): Dev {
  const command = tidelogCommand('dev', ...args);
  const child = spawn(command.program, command.args, { stdio: ['ignore', 'pipe', 'pipe'] });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
  return { child, output: () => text, ended: new Promise((done) => void child.once('close', done)) };
}

function isFree(): Promise<boolean> {
  const server = createServer();
  return new Promise((done) => {
    server.once('error', () => done(false));
    server.listen(port, '127.0.0.1', () => void server.close(() => done(true)));
  });
}

test('a second tidelog dev reports the running cluster, and SIGKILL leaves no broker running', async () => {
  const running = dev('--brokers', '1', '--port', String(port));
  await expect.poll(running.output, pollOptions).toContain(`1 broker ready. Bootstrap: localhost:${port}`);
  const second = dev();
  expect(await second.ended).toBe(1);
  expect(second.output()).toContain('a cluster is already running in');
  expect(second.output()).toContain(`connect to localhost:${port}`);
  running.child.kill('SIGKILL');
  await expect.poll(isFree, pollOptions).toBe(true);
  // The broker releases its directory after its port. The wrong number of brokers prevents a start.
  const rejection = async (): Promise<string> => {
    const next = dev('--brokers', '2');
    await next.ended;
    return next.output();
  };
  await expect.poll(rejection, pollOptions).toContain('contains a cluster of 1 broker');
});

test('tidelog dev rejects data from a different number of brokers and suggests a command', async () => {
  const other = dev('--brokers', '3');
  expect(await other.ended).toBe(1);
  expect(other.output()).toContain('contains a cluster of 1 broker, but --brokers is 3');
  expect(other.output()).toContain(`dev --data ${data}`);
});

test('tidelog dev rejects a requested port that is in use and names the process that holds it', async () => {
  const server = createServer();
  await new Promise<void>((done) => void server.listen(port, '127.0.0.1', done));
  const request = dev('--port', String(port));
  expect(await request.ended).toBe(1);
  expect(request.output()).toContain(`port ${port} is in use by`);
  expect(request.output()).toContain(`(process ${process.pid})`);
  await new Promise((done) => void server.close(done));
});

test('tidelog dev exits silently with code 0 on SIGTERM', async () => {
  const running = dev('--port', String(port));
  await expect.poll(running.output, pollOptions).toContain('Press Ctrl-C to stop the cluster.');
  const printed = running.output();
  running.child.kill('SIGTERM');
  expect(await running.ended).toBe(0);
  expect(running.output()).toBe(printed);
});

test('tidelog dev reports a broker that exits during startup while the others keep running', async () => {
  const broken = join(directory, 'broken');
  mkdirSync(join(broken, 'broker-2'), { recursive: true });
  writeFileSync(
    join(broken, 'broker-2/meta.properties'),
    'version=1\nnode.id=7\ncluster.id=another\ndirectory.id=AAAAAAAAAAAAAAAAAAAB0A\n',
  );
  const running = dev('--data', broken, '--brokers', '3', '--port', String(port));
  try {
    await expect.poll(running.output, pollOptions).toContain('Broker 2 exited with code 1; see its log file in');
    await expect
      .poll(running.output, pollOptions)
      .toMatch(/To restart it.*\n.*tidelog server \S+broker-2.server.properties/);
  } finally {
    running.child.kill('SIGTERM');
    await running.ended;
  }
});

/** Runs one broker with all its listeners until the test ends, and returns its welcome message. */
async function welcomeOf(...args: readonly string[]): Promise<string> {
  const running = spawnDev('--ephemeral', '--brokers', '1', '--port', String(port), ...args);
  onTestFinished(async () => {
    running.child.kill('SIGTERM');
    await running.ended;
  });
  await expect.poll(running.output, pollOptions).toContain('Press Ctrl-C');
  return running.output();
}

const interfaces = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
const loopbackHosts = interfaces.some(({ address }) => address === '::1') ? ['127.0.0.1', '[::1]'] : ['127.0.0.1'];
const externalHost = interfaces.find(({ internal, family }) => !internal && family === 'IPv4')?.address ?? '127.0.0.2';

test('every printed address works over IPv4 and IPv6, and only on the loopback interface', async () => {
  const urls = (await welcomeOf()).match(/http:\S+/g) ?? [];
  expect(urls).toHaveLength(3);
  for (const host of loopbackHosts) {
    await using kafka = new Kafka(`${host}:${port}`);
    await kafka.admin.describeCluster();
    for (const url of urls) {
      await expect.poll(async () => (await fetch(url.replace('localhost', host))).status, pollOptions).toBe(200);
    }
  }
  for (const printed of [port, ...urls.map((url) => Number(new URL(url).port))]) {
    await expect(once(connect(printed, externalHost), 'connect')).rejects.toThrow('ECONNREFUSED');
  }
});

test('--advertised-host adds addresses for containers, and keeps those for the host', async () => {
  const welcome = await welcomeOf('--advertised-host', externalHost);
  const [bootstrap = '', registry = ''] = welcome.match(/(?<=for containers: )\S+/g) ?? [];
  await using inContainer = new Kafka(bootstrap);
  expect(await inContainer.admin.describeCluster()).toMatchObject({ brokers: [{ host: externalHost }] });
  await using onHost = new Kafka(`localhost:${port}`);
  expect(await onHost.admin.describeCluster()).toMatchObject({ brokers: [{ host: 'localhost', port }] });
  expect((await fetch(`${registry}/subjects`)).status).toBe(200);
});

test('the topics of --topic exist when a cluster of three brokers is ready', async () => {
  await welcomeOf('--brokers', '3', '--topic', 'orders:4,prices:2:2:compact', '--topic', 'invoices');
  await using kafka = new Kafka(`localhost:${port}`);
  expect((await kafka.admin.listTopics()).toSorted()).toEqual(['invoices', 'orders', 'prices']);
});

test('tidelog dev rejects a topic with more replicas than brokers', async () => {
  const request = spawnDev('--ephemeral', '--brokers', '1', '--topic', 'orders:1:3');
  expect(await request.ended).toBe(1);
  expect(request.output()).toContain('invalid topic "orders:1:3": replicas must be an integer from 1 to 1');
});
