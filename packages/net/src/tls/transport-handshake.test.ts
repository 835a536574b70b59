import { once } from 'node:events';
import { connect as connectTls, type ConnectionOptions, type TlsOptions } from 'node:tls';
import { silentLogger, testCa, testClient, testNode } from '@tidelog/base';
import { Heartbeat } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Connection } from '../outbound/connection.ts';
import type { KafkaListenerOptions } from '../inbound/kafka-listener.ts';
import { startListener, until, world } from '../testing/wire.ts';

const server: TlsOptions = { ...testNode, ca: testCa, requestCert: true, handshakeTimeout: 60_000 };
const client: ConnectionOptions = { ca: testCa, ...testClient };

async function start(initial: TlsOptions = server, limits: KafkaListenerOptions['limits'] = {}) {
  let options = initial;
  const tls: KafkaListenerOptions['tls'] = {
    options: () => options,
    principalOf: ({ subject }) => (subject.includes('CN=alice') ? 'User:alice' : undefined),
  };
  const running = await startListener({ tls, limits });
  const principalFor = async (with_?: ConnectionOptions): Promise<string> => {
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
  return { ...running, principalFor, reload: (next: TlsOptions) => void (options = next) };
}

test('the principal comes from the client certificate, or is anonymous if none is requested', async () => {
  const { principalFor, listener } = await start();
  expect(await principalFor(client)).toBe('User:alice');
  await listener.stop();
  const open = await start({ ...server, requestCert: false });
  expect(await open.principalFor(client)).toBe('User:ANONYMOUS');
  await open.listener.stop();
});

test('small requests over TLS do not hide that the peer is silent', async () => {
  const { listener } = await start();
  const options = { world, host: '127.0.0.1', port: listener.port, clientId: 'test', logger: silentLogger };
  const connection = new Connection({ ...options, security: { tls: () => client } });
  await connection.versions();
  const errors: unknown[] = [];
  await until(() => {
    const request = { groupId: 'wait', generationId: 0, memberId: '' };
    connection.send(Heartbeat, request, { timeoutMs: 700 }).catch((error: unknown) => errors.push(error));
    return errors.length > 0;
  });
  expect(errors[0]).toMatchObject({ code: 'timeout' });
  connection.close();
  await listener.stop({ graceMs: 0 });
});

const nameless: ConnectionOptions = { ca: testCa, ...testNode };
const old: ConnectionOptions = { ...client, maxVersion: 'TLSv1.1', minVersion: 'TLSv1.1', ciphers: 'ALL@SECLEVEL=0' };

test.each([
  ['sends no certificate', server, { ca: testCa }, 'sent no certificate, but ssl.client.auth requires one'],
  ['has an untrusted certificate', { ...server, ca: testNode.cert }, client, 'is not signed by a trusted CA'],
  ['matches no principal mapping rule', server, nameless, 'no rule in ssl.principal.mapping.rules matches'],
  ['supports only old TLS versions', server, old, 'supports none of the TLS versions in ssl.enabled.protocols'],
])('a client that %s is rejected, and the reason is logged', async (_, options, mistaken, expected) => {
  const { principalFor, listener, log } = await start(options);
  await expect(principalFor(mistaken)).rejects.toThrow();
  await until(() => log.lines.some(({ level }) => level === 'warn'));
  expect(log.lines.find(({ level }) => level === 'warn')?.message).toContain(expected);
  await until(() => listener.connectionCount === 0);
  await listener.stop();
});

test('the oldest stalled handshake is closed to admit a new client', async () => {
  const { principalFor, connect, listener } = await start(server, { maxPendingAuthenticationsPerIp: 3 });
  const silent = Array.from({ length: 3 }, () => connect());
  await until(() => listener.connectionCount === 3);
  expect(await principalFor(client)).toBe('User:alice');
  await until(() => silent[0]?.closed === true);
  expect(silent.map(({ closed }) => closed)).toEqual([true, false, false]);
  await listener.stop();
  await until(() => silent.every(({ closed }) => closed));
});

test('a plaintext connection to a TLS port is closed, and both sides report the likely cause', async () => {
  const { principalFor, connect, listener, log } = await start();
  const plaintext = connect();
  plaintext.apiVersions(3, 1);
  await until(() => plaintext.closed && log.lines.some(({ level }) => level === 'warn'));
  expect(log.lines.find(({ level }) => level === 'warn')?.message).toContain('the client sent plaintext to a TLS port');
  expect(plaintext.frames).toEqual([]);
  await expect(principalFor()).rejects.toThrow('closed the connection immediately: the listener may require TLS');
  await listener.stop();
});

test('a client can connect without SNI or with an unknown server name', async () => {
  const { principalFor, listener } = await start();
  const checkServerIdentity = (): undefined => undefined;
  for (const servername of ['', 'elsewhere.example']) {
    expect(await principalFor({ ...client, servername, checkServerIdentity })).toBe('User:alice');
  }
  await listener.stop();
});

test('an incomplete handshake times out', async () => {
  const { principalFor, connect, listener, log, reload } = await start({ ...server, handshakeTimeout: 200 });
  const half = connect();
  // The first few bytes of a 512-byte ClientHello.
  half.send(Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xfc, 0x03, 0x03]));
  await until(() => half.closed && log.warnings.length > 0);
  expect(log.warnings[0]).toContain('did not complete the handshake in time');
  // On a busy machine, a complete handshake can also take longer than 200 ms.
  reload(server);
  expect(await principalFor(client)).toBe('User:alice');
  await listener.stop();
});

test('a client that disconnects during the handshake is logged without a warning', async () => {
  const { connect, listener, log } = await start();
  const leaving = connect();
  leaving.send(Buffer.from([0x16, 0x03]));
  leaving.socket.end();
  await until(() => log.lines.some(({ message }) => message.includes('disconnected during the handshake')));
  expect(log.warnings).toEqual([]);
  await listener.stop();
});

test('TLS renegotiation is rejected (CVE-2011-1473)', async () => {
  const { principalFor, listener, log } = await start();
  const stream = connectTls({ ...client, host: '127.0.0.1', port: listener.port, maxVersion: 'TLSv1.2' });
  await once(stream, 'secureConnect');
  const outcome = new Promise((resolve) => {
    for (const event of ['error', 'close']) stream.on(event, () => resolve('rejected'));
    stream.resume().renegotiate({}, (error) => resolve(error === null ? 'negotiated' : 'rejected'));
  });
  expect(await outcome).toBe('rejected');
  await until(() => listener.connectionCount === 0);
  expect(log.warnings).toEqual(['connection closed: the client attempted TLS renegotiation, which is not allowed']);
  expect(await principalFor(client)).toBe('User:alice');
  stream.destroy();
  await listener.stop();
});

test('a handshake above the connection rate is delayed, and a client that disconnects is released', async () => {
  const { principalFor, connect, listener } = await start(server, { maxConnectionCreationRate: 5 });
  const before = world.clock.monotonic();
  // The limiter allows a burst of one second's worth of connections (5), plus one.
  const hasty = Array.from({ length: 6 }, () => connect());
  await until(() => listener.connectionCount === 6);
  const gone = connect();
  await until(() => listener.connectionCount === 7);
  gone.socket.destroy(new Error('reset'));
  expect(await principalFor(client)).toBe('User:alice');
  expect(world.clock.monotonic() - before).toBeGreaterThan(390);
  for (const { socket } of hasty) socket.destroy();
  await until(() => listener.connectionCount === 0);
  await listener.stop();
});
