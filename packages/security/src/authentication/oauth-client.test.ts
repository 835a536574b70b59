import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { createCertificateAuthority, issueCertificate } from '../tls/certificate-authority.ts';
import { IdentityProvider } from './identity-provider.ts';
import { cachedTokens, tokenSourceOf } from './oauth-client.ts';

/** `file` returns the content of any file. */
function sourceOf(url: string, jaas: Record<string, string>, file = () => '') {
  const provider = new IdentityProvider(new Map(Object.entries(jaas)), () => Buffer.from(file()));
  return tokenSourceOf((key) => (key === 'sasl.oauthbearer.token.endpoint.url' ? url : undefined), provider);
}

test('a token file is read for each authentication, and is sent with the extensions', async () => {
  let version = 0;
  const token = sourceOf(import.meta.url, { extension_pool: 'a' }, () => `token${++version}\n`);
  expect(await token()).toEqual({ value: 'token1', extensions: { pool: 'a' } });
  expect(await token()).toMatchObject({ value: 'token2' });
  expect(() => sourceOf(import.meta.url, { extension_auth: 'a' })).toThrow('invalid JAAS option extension_auth');
});

test('the JAAS truststore applies to the token endpoint, and a failure names its cause', async () => {
  const names = { commonName: 'CA', organization: 'Test', days: 1 };
  const ca = await createCertificateAuthority(names);
  const identity = await issueCertificate(ca, { ...names, commonName: 'provider', hosts: ['127.0.0.1'] });
  const server = createHttpsServer(identity, (_, response) => void response.end('{"access_token":"signed"}'));
  onTestFinished(() => void server.close());
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/token`;
  const client = { clientId: 'me', clientSecret: 'hush' };
  const truststore = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': 'ca.pem' };
  expect(await sourceOf(url, { ...client, ...truststore }, () => ca.cert)()).toMatchObject({ value: 'signed' });
  await expect(sourceOf(url, client)()).rejects.toThrow(`the token request to ${url} failed: unable to verify`);
});

test('an OAuth token is cached while it is valid, and a failed token request is not cached', async () => {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    const isKnown = request.headers.authorization === `Basic ${Buffer.from('me:hush').toString('base64')}`;
    request.on('data', (chunk: Buffer) => requests.push(chunk.toString()));
    request.on('end', () => {
      response.statusCode = isKnown ? 200 : 401;
      const token = { access_token: `token ${requests.length}`, expires_in: 3600 };
      response.end(JSON.stringify(isKnown ? token : { error: 'invalid_client' }));
    });
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const address = server.address();
  const url = `http://127.0.0.1:${address !== null && typeof address === 'object' ? address.port : 0}/token`;
  const token = sourceOf(url, { clientId: 'me', clientSecret: 'hush', scope: 'kafka' });
  expect(await Promise.all([token(), token()])).toMatchObject([{ value: 'token 1' }, { value: 'token 1' }]);
  expect(await token()).toMatchObject({ value: 'token 1' });
  expect(requests).toEqual(['grant_type=client_credentials&scope=kafka']);
  const wrong = sourceOf(url, { clientId: 'me', clientSecret: 'wrong' });
  await expect(wrong()).rejects.toThrow(/failed: invalid_client(?!.*wrong)/);
  await expect(wrong()).rejects.toThrow('invalid_client');
  expect(requests).toHaveLength(3);
});

test('a token is renewed in the background, and is used until it expires if the renewal fails', async () => {
  let now = 0;
  const request = () =>
    now < 100 ? Promise.resolve({ token: `from ${now}`, lifetimeMs: 100 }) : Promise.reject(new Error('down'));
  const token = cachedTokens(request, { wall: () => now, monotonic: () => 0 });
  const results: string[] = [];
  for (now of [0, 79, 80, 81, 179, 180]) {
    results.push(await token().catch(String));
    await new Promise(setImmediate);
  }
  expect(results).toEqual(['from 0', 'from 0', 'from 0', 'from 80', 'from 80', 'Error: down']);
});

test.each([
  [undefined, 'me:a+b'],
  ['true', 'me:a%2Bb'],
])('sasl.oauthbearer.header.urlencode=%s sends %s', async (urlencode, expected) => {
  await using server = createServer(({ headers }, response) => {
    response.end(JSON.stringify({ access_token: headers.authorization }));
  });
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const settings: Record<string, string | undefined> = {
    'sasl.oauthbearer.token.endpoint.url': `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'sasl.oauthbearer.client.credentials.client.id': 'me',
    'sasl.oauthbearer.client.credentials.client.secret': 'a+b',
    'sasl.oauthbearer.header.urlencode': urlencode,
  };
  const token = tokenSourceOf((key) => settings[key], new IdentityProvider(new Map(), () => Buffer.alloc(0)));
  expect(await token()).toMatchObject({ value: `Basic ${btoa(expected)}` });
});
