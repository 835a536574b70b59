import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { cachedTokens, clientCredentials } from './client-credentials.ts';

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
  const token = clientCredentials({ url, clientId: 'me', clientSecret: 'hush', scope: 'kafka' });
  expect(await Promise.all([token(), token()])).toEqual(['token 1', 'token 1']);
  expect(await token()).toBe('token 1');
  expect(requests).toEqual(['grant_type=client_credentials&scope=kafka']);
  const wrong = clientCredentials({ url, clientId: 'me', clientSecret: 'wrong' });
  await expect(wrong()).rejects.toThrow(/failed for client me: invalid_client(?!.*wrong)/);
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
