import { once } from 'node:events';
import { connect as connectTls, type ConnectionOptions, type TlsOptions } from 'node:tls';
import { silentLogger, testCa, testClient, testNode } from '@tidelog/core';
import { Heartbeat } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Connection } from '../connection.ts';
import type { KafkaListenerOptions } from '../kafka-listener.ts';
import { startListener, until, world } from '../testing/wire.ts';

const server: TlsOptions = { ...testNode, ca: testCa, requestCert: true, handshakeTimeout: 60_000 };
const client: ConnectionOptions = { ca: testCa, ...testClient };

async function start(options: TlsOptions = server, limits: KafkaListenerOptions['limits'] = {}) {
  const tls: KafkaListenerOptions['tls'] = {
    options: () => options,
    principalOf: ({ subject }) => (subject.includes('CN=alice') ? 'User:alice' : undefined),
  };
  const running = await startListener({ tls, limits });
  const ask = async (with_?: ConnectionOptions): Promise<string> => {
    const connection = new Connection({
      world,
      host: '127.0.0.1',
      port: running.listener.port,
      clientId: 'test',
      logger: silentLogger,
      security: with_ === undefined ? {} : { tls: () => with_ },
    });
    try {
      await connection.send(Heartbeat, { groupId: 'now', generationId: 0, memberId: '' });
      return running.bench.contexts.at(-1)?.principal ?? '';
    } finally {
      connection.close();
    }
  };
  return { ...running, ask };
}

test('a client is who its certificate says, and nobody where none is asked for', async () => {
  const { ask, listener } = await start();
  expect(await ask(client)).toBe('User:alice');
  await listener.stop();
  const open = await start({ ...server, requestCert: false });
  expect(await open.ask(client)).toBe('User:ANONYMOUS');
  await open.listener.stop();
});

const nameless: ConnectionOptions = { ca: testCa, ...testNode };
const old: ConnectionOptions = { ...client, maxVersion: 'TLSv1.1', minVersion: 'TLSv1.1', ciphers: 'ALL@SECLEVEL=0' };

test.each([
  ['shows no certificate', server, { ca: testCa }, 'it shows no certificate, which ssl.client.auth demands'],
  ['shows a foreign one', { ...server, ca: testNode.cert }, client, 'its certificate was signed by nobody whom'],
  ['has a name without a rule', server, nameless, 'no rule of ssl.principal.mapping.rules has a name for'],
  ['knows only old versions', server, old, 'it knows no version of TLS that ssl.enabled.protocols allows here'],
])('a client that %s is turned away, and the log says why', async (_, options, mistaken, told) => {
  const { ask, listener, log } = await start(options);
  await expect(ask(mistaken)).rejects.toThrow();
  await until(() => log.lines.some(({ level }) => level === 'warn'));
  expect(log.lines.find(({ level }) => level === 'warn')?.message).toContain(told);
  await until(() => listener.connectionCount === 0);
  await listener.stop();
});

test('of those who never end their handshake the first are closed, and others get in', async () => {
  const { ask, connect, listener } = await start(server, { pendingLoginsMaxPerIp: 3 });
  const silent = Array.from({ length: 3 }, () => connect());
  await until(() => listener.connectionCount === 3);
  expect(await ask(client)).toBe('User:alice');
  await until(() => silent[0]?.closed === true);
  expect(silent.map(({ closed }) => closed)).toEqual([true, false, false]);
  await listener.stop();
  await until(() => silent.every(({ closed }) => closed));
});

test('plaintext on a port with TLS is closed, and told as what it is', async () => {
  const { ask, connect, listener, log } = await start();
  const plaintext = connect();
  plaintext.apiVersions(3, 1);
  await until(() => plaintext.closed && log.lines.some(({ level }) => level === 'warn'));
  expect(log.lines.find(({ level }) => level === 'warn')?.message).toContain('it speaks plaintext, and this port TLS');
  expect(plaintext.frames).toEqual([]);
  await expect(ask()).rejects.toThrow('closed the connection at once: it may ask for TLS');
  await listener.stop();
});

test('a client that names no host (no SNI), or another one, gets in', async () => {
  const { ask, listener } = await start();
  const checkServerIdentity = (): undefined => undefined;
  for (const servername of ['', 'elsewhere.example']) {
    expect(await ask({ ...client, servername, checkServerIdentity })).toBe('User:alice');
  }
  await listener.stop();
});

test('a handshake that stops half-way is given up in time', async () => {
  const { ask, connect, listener, log } = await start({ ...server, handshakeTimeout: 200 });
  const half = connect();
  // The head of a ClientHello that has 512 bytes, and a few of them.
  half.send(Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xfc, 0x03, 0x03]));
  await until(() => half.closed && log.complaints.length > 0);
  expect(log.complaints[0]).toContain('it began no handshake, or did not end it in time');
  expect(await ask(client)).toBe('User:alice');
  await listener.stop();
});

test('nobody negotiates anew within a connection (CVE-2011-1473)', async () => {
  const { ask, listener, log } = await start();
  const stream = connectTls({ ...client, host: '127.0.0.1', port: listener.port, maxVersion: 'TLSv1.2' });
  await once(stream, 'secureConnect');
  const outcome = new Promise((resolve) => {
    for (const event of ['error', 'close']) stream.on(event, () => resolve('rejected'));
    stream.resume().renegotiate({}, (error) => resolve(error === null ? 'negotiated' : 'rejected'));
  });
  expect(await outcome).toBe('rejected');
  await until(() => listener.connectionCount === 0);
  expect(log.complaints).toEqual(['connection closed: it wants another TLS handshake on the same connection']);
  expect(await ask(client)).toBe('User:alice');
  stream.destroy();
  await listener.stop();
});

test('above the rate of connections a handshake has to wait, and who goes away meanwhile is forgotten', async () => {
  const { ask, connect, listener } = await start(server, { maxConnectionCreationRate: 5 });
  const before = world.clock.monotonic();
  // One second's worth may come at once, and the first of the next.
  const hasty = Array.from({ length: 6 }, () => connect());
  await until(() => listener.connectionCount === 6);
  const gone = connect();
  await until(() => listener.connectionCount === 7);
  gone.socket.destroy(new Error('reset'));
  expect(await ask(client)).toBe('User:alice');
  expect(world.clock.monotonic() - before).toBeGreaterThan(390);
  for (const { socket } of hasty) socket.destroy();
  await until(() => listener.connectionCount === 0);
  await listener.stop();
});
