import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { testCa, testNode } from '@tidelog/base';
import { expect, test } from 'vitest';
import { createCertificateAuthority, issueCertificate, type Identity } from './certificate-authority.ts';
import { sslSettings } from './ssl-settings.ts';
import { clientTlsOptions, serverTlsOptions } from './tls-options.ts';

/** Returns the TLS version and cipher that a default client negotiates with a server that has these settings. */
async function negotiated(settings: Readonly<Record<string, string>>): Promise<string> {
  const server = createServer(serverTlsOptions(sslSettings(new Map(Object.entries(settings))), testNode));
  await new Promise<void>((done) => void server.listen(0, '127.0.0.1', done));
  const address = server.address();
  const port = typeof address === 'object' ? (address?.port ?? 0) : 0;
  const client = connect({ port, host: '127.0.0.1', ca: testCa });
  try {
    await new Promise((done, fail) => void client.once('secureConnect', done).once('error', fail));
    return `${client.getProtocol()} ${client.getCipher().name}`;
  } finally {
    client.destroy();
    server.close();
  }
}

test.each([
  [{}, 'TLSv1.3 TLS_AES_128_GCM_SHA256'],
  [{ 'ssl.cipher.suites': 'TLS_AES_256_GCM_SHA384' }, 'TLSv1.3 TLS_AES_256_GCM_SHA384'],
  [{ 'ssl.enabled.protocols': 'TLSv1.2' }, 'TLSv1.2 ECDHE-ECDSA-AES128-GCM-SHA256'],
  [{ 'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256' }, 'TLSv1.2 ECDHE-ECDSA-CHACHA20-POLY1305'],
])('%o: %s', async (settings, expected) => {
  expect(await negotiated(settings)).toBe(expected);
});

test.each([
  [
    { 'ssl.enabled.protocols': 'TLSv1.1,TLSv1.2' },
    'ssl.enabled.protocols includes TLSv1.1, but only TLSv1.2 and TLSv1.3 are supported',
  ],
  [
    { 'ssl.enabled.protocols': 'TLSv1.2', 'ssl.cipher.suites': 'TLS_AES_128_GCM_SHA256' },
    'enables no TLS version that works with the ciphers in ssl.cipher.suites',
  ],
  [{ 'ssl.cipher.suites': 'TLS_NOTHING' }, 'ssl.cipher.suites includes TLS_NOTHING, which OpenSSL does not support'],
])('rejects the settings %o', (settings, reason) => {
  const ssl = sslSettings(new Map(Object.entries(settings)));
  expect(() => clientTlsOptions(ssl, {})).toThrow(reason);
});

test('host name verification is enabled unless ssl.endpoint.identification.algorithm is empty', () => {
  const options = (algorithm: string) =>
    clientTlsOptions(sslSettings(new Map([['ssl.endpoint.identification.algorithm', algorithm]])), {});
  expect(options('https').checkServerIdentity).toBeUndefined();
  expect(options('').checkServerIdentity).toBeDefined();
});

test("a truststore with only the issuing CA admits its certificates, but not the root's other CAs", async () => {
  const named = (commonName: string) => ({ commonName, organization: 'test', days: 1, hosts: ['127.0.0.1'] });
  const root = await createCertificateAuthority(named('root'));
  const [issuing, other] = await Promise.all([
    createCertificateAuthority(named('issuing'), root),
    createCertificateAuthority(named('other'), root),
  ]);
  const issue = async (authority: Identity): Promise<Identity> => {
    const { key, cert } = await issueCertificate(authority, named('peer'));
    return { key, cert: cert + authority.cert + root.cert };
  };
  const [own, stranger] = await Promise.all([issue(issuing), issue(other)]);
  const ssl = sslSettings(new Map([['ssl.client.auth', 'required']]));
  const ca = [issuing.cert];
  const connects = async (serverIdentity: Identity, clientIdentity: Identity): Promise<boolean> => {
    await using server = createServer(serverTlsOptions(ssl, { ...serverIdentity, ca }), (one) => one.end('hello'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connect({ port, host: '127.0.0.1', ...clientTlsOptions(ssl, { ...clientIdentity, ca }) });
    return (await client.toArray().then(String, String)) === 'hello';
  };
  expect([await connects(own, own), await connects(own, stranger), await connects(stranger, own)]).toEqual([
    true,
    false,
    false,
  ]);
});
