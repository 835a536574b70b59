/**
 * A minimal OAuth identity provider. Over HTTP, it issues signed tokens for the client credentials grant and serves its
 * public key.
 */
import { generateKeyPairSync, sign } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });

export const tokenIssuer = 'conformance';
export const tokenAudience = 'kafka';

/** The JWKS document with the provider's public key. */
export const tokenKeys = JSON.stringify({ keys: [keys.publicKey.export({ format: 'jwk' })] });

export function signedToken(subject: string): string {
  const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const now = Math.floor(Date.now() / 1000);
  const claims = { iss: tokenIssuer, aud: tokenAudience, sub: subject, iat: now, exp: now + 600 };
  const text = `${encoded({ alg: 'ES256' })}.${encoded(claims)}`;
  const signature = sign('sha256', Buffer.from(text), { key: keys.privateKey, dsaEncoding: 'ieee-p1363' });
  return `${text}.${signature.toString('base64url')}`;
}

export interface TokenEndpoint extends AsyncDisposable {
  readonly keysUrl: string;
  /** URL of the token endpoint. It accepts any secret and issues a token whose subject is the client ID. */
  readonly tokensUrl: string;
}

export async function openTokenEndpoint(): Promise<TokenEndpoint> {
  const server = createServer((request, response) => {
    const [, credentials = ''] = /^Basic (.+)$/.exec(request.headers.authorization ?? '') ?? [];
    const [client = ''] = Buffer.from(credentials, 'base64').toString().split(':');
    const token = JSON.stringify({ access_token: signedToken(client), token_type: 'Bearer', expires_in: 600 });
    request.resume();
    request.on('end', () => {
      response.setHeader('content-type', 'application/json').end(request.url === '/keys' ? tokenKeys : token);
    });
  });
  await new Promise<void>((done) => void server.listen(0, '127.0.0.1', done));
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;
  return {
    keysUrl: `${url}/keys`,
    tokensUrl: `${url}/tokens`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((done) => void server.close(done));
    },
  };
}
