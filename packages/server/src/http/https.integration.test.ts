import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { get } from 'node:https';
import { connect, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { MemoryDisk, testCa, testNode, testRenewedNode } from '@tidelog/base';
import { httpsOptions, listen, ListenerCertificates } from '@tidelog/security';
import { createCluster, freePorts } from '@tidelog/testing';
import { fastify } from 'fastify';
import { expect, test } from 'vitest';

const pollOptions = { timeout: 60_000 };

/** Sends a GET request and returns the response body and the serial number of the server's certificate. */
function httpsGet(
  url: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<{ body: string; serial: string }> {
  return new Promise((resolve, reject) => {
    const request = get(url, { ca: testCa, headers, agent: false }, (response) => {
      const serial = (response.socket as TLSSocket).getPeerX509Certificate()?.serialNumber ?? '';
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => void (body += text));
      response.on('end', () => resolve({ body, serial }));
    });
    request.on('error', reject);
  });
}

test('metrics, health checks and the console are served over TLS on https listeners', async () => {
  const [metrics, admin] = await freePorts(2);
  const settings = {
    'http.listeners': `https://127.0.0.1:${metrics}`,
    'admin.listeners': `https://127.0.0.1:${admin}`,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
  };
  await using cluster = await createCluster({ settings });
  expect(cluster.bootstrap).not.toBe('');
  await expect
    .poll(() => httpsGet(`https://127.0.0.1:${metrics}/healthz`).catch(() => ({ body: '' })), pollOptions)
    .toMatchObject({
      body: '{"status":"ok"}',
    });
  const { body } = await httpsGet(`https://127.0.0.1:${metrics}/metrics`);
  expect(body).toContain('tidelog_certificate_expiry_timestamp_seconds{listener="http"}');
  const topics = (): Promise<string> =>
    httpsGet(`https://127.0.0.1:${admin}/api/topics`).then(({ body }) => body, String);
  await expect.poll(topics, pollOptions).toMatch(/^[{[]/);
  await expect(fetch(`http://127.0.0.1:${metrics}/healthz`)).rejects.toThrow();
});

test('at the connection limit, an idle connection is closed rather than one with an active response', async () => {
  const app = fastify({ forceCloseConnections: true });
  const stream = new PassThrough();
  stream.write('a');
  app.get('/stream', (_, reply) => reply.send(stream));
  const port = await listen(app, { host: '127.0.0.1', port: 0 });
  const streamed = await fetch(`http://127.0.0.1:${port}/stream`);
  const open = async (): Promise<Socket> => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket.resume();
  };
  const silent: Socket[] = [];
  while (silent.length < 499) silent.push(await open());
  expect((await fetch(`http://127.0.0.1:${port}/`)).status).toBe(404);
  await expect.poll(() => silent[0]?.closed).toBe(true);
  stream.end('b');
  expect(await streamed.text()).toBe('ab');
  await app.close();
});

test('a replaced certificate is used for new connections', async () => {
  const disk = new MemoryDisk();
  const write = (node: typeof testNode): void => disk.replaceFile('/node.pem', Buffer.from(node.key + node.cert));
  write(testNode);
  const texts = new Map([
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.location', '/node.pem'],
  ]);
  const options = { texts: () => texts, listenerName: 'http', isListening: true, disk };
  const certificates = await ListenerCertificates.read(options);
  const listener = { host: '127.0.0.1', port: 0, tls: certificates.inbound };
  const app = fastify({ ...httpsOptions(listener), forceCloseConnections: true });
  app.get('/', () => 'hello');
  const url = `https://127.0.0.1:${await listen(app, listener)}/`;
  const serialOf = ({ cert }: typeof testNode): string => new X509Certificate(cert).serialNumber;
  expect((await httpsGet(url)).serial).toBe(serialOf(testNode));
  write(testRenewedNode);
  await certificates.refresh();
  expect((await httpsGet(url)).serial).toBe(serialOf(testRenewedNode));
  await app.close();
});
