/** Tests OAUTHBEARER token validation with one valid token and many invalid ones. */
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { ConfigReader } from '@tidelog/config';
import { exportJWK, SignJWT, UnsecuredJWT } from 'jose';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { TokenVerdict } from '../sasl/index.ts';
import { createTokenValidator } from './bearer-tokens.ts';
import { IdentityProvider } from './identity-provider.ts';
import { saslSettingsOf } from './sasl-settings.ts';

const issuer = 'https://issuer.example';
const own = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const foreign = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const directory = mkdtempSync(join(tmpdir(), 'tidelog-jwks-'));
const file = join(directory, 'jwks.json');
const jwks = JSON.stringify({ keys: [{ ...(await exportJWK(own.publicKey)), kid: 'own', alg: 'ES256' }] });
writeFileSync(file, jwks);
afterAll(() => rmSync(directory, { recursive: true }));

const settings = {
  'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
  'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(file).href,
  'sasl.oauthbearer.expected.audience': 'kafka',
  'sasl.oauthbearer.expected.issuer': issuer,
};
const provider = new IdentityProvider(new Map(), (path) => readFileSync(path));
type Settings = Readonly<Record<string, string>>;

/** Validates the settings of the listener CLIENT, as a starting node does. */
function readerOf(changes: Settings): ConfigReader {
  const reader = new ConfigReader(new Map(Object.entries({ ...settings, ...changes })));
  const protocols = new Map([['CLIENT', 'SASL_PLAINTEXT']] as const);
  saslSettingsOf(reader, { protocols, own: ['CLIENT'], interBroker: undefined, controller: undefined });
  return reader;
}

function check(token: string, changes: Settings = {}): Promise<TokenVerdict> {
  const reader = readerOf(changes);
  return createTokenValidator({ reader, world: createNodeWorld(), logger: silentLogger, provider }, 'CLIENT')(token);
}

interface Claims {
  readonly audience?: string;
  readonly issuer?: string;
  readonly subject?: string;
  readonly inSeconds?: number;
}

function claims<T extends UnsecuredJWT | SignJWT>(token: T, { inSeconds = 300, ...others }: Claims): T {
  const seconds = Math.floor(Date.now() / 1000);
  return token
    .setAudience(others.audience ?? 'kafka')
    .setIssuer(others.issuer ?? issuer)
    .setSubject(others.subject ?? 'alice')
    .setExpirationTime(seconds + inSeconds) as T;
}

const signed = (wanted: Claims = {}, key = own.privateKey, kid = 'own'): Promise<string> =>
  claims(new SignJWT({}), wanted).setProtectedHeader({ alg: 'ES256', kid }).sign(key);

test('a token with the expected issuer and audience is accepted until it expires', async () => {
  const verdict = await check(await signed());
  expect(verdict).toMatchObject({ user: 'alice' });
  const inMs = ('expiresAt' in verdict ? verdict.expiresAt : 0) - Date.now();
  expect(inMs).toBeGreaterThan(0);
  expect(inMs).toBeLessThanOrEqual(300_000);
  expect(await check(await signed({ inSeconds: -10 }))).toMatchObject({ user: 'alice' });
});

test('a token is rejected if it has expired or has the wrong audience, the wrong issuer or no subject', async () => {
  const rejection = async (wanted: Claims): Promise<unknown> => await check(await signed(wanted));
  expect(await rejection({ inSeconds: -60 })).toEqual({ rejected: 'the token has expired' });
  expect(await rejection({ audience: 'mail' })).toEqual({
    rejected: `the token's aud claim is "mail", but sasl.oauthbearer.expected.audience is kafka`,
  });
  expect(await rejection({ issuer: 'https://x' })).toEqual({
    rejected: `the token's iss claim is "https://x", but sasl.oauthbearer.expected.issuer is ${issuer}`,
  });
  expect(await rejection({ subject: '' })).toEqual({ rejected: "the token's sub claim is not a non-empty string" });
});

test('tokens with alg=none, algorithm confusion or a signature from another key are rejected', async () => {
  const untrusted = { rejected: "the token's signature algorithm (alg) is not allowed" };
  expect(await check(claims(new UnsecuredJWT({}), {}).encode())).toHaveProperty('rejected');
  const publicKey = Buffer.from(own.publicKey.export({ type: 'spki', format: 'pem' }));
  const confused = claims(new SignJWT({}), {}).setProtectedHeader({ alg: 'HS256', kid: 'own' });
  expect(await check(await confused.sign(publicKey))).toEqual(untrusted);
  expect(await check(await signed({}, foreign.privateKey))).toEqual({ rejected: "the token's signature is invalid" });
  const stranger = await signed({}, foreign.privateKey, 'other');
  expect(await check(stranger)).toEqual({ rejected: "the token's signing key is not in the issuer's JWKS" });
  for (const junk of ['', 'a.b.c', 'good']) expect(await check(junk)).toHaveProperty('rejected');
});

test('the JWKS can be loaded over HTTP, and tokens are rejected if it is unavailable', async () => {
  const server = createServer((_request, response) => response.end(jwks));
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const address = server.address();
  const port = address !== null && typeof address === 'object' ? address.port : 0;
  const url = { 'sasl.oauthbearer.jwks.endpoint.url': `http://127.0.0.1:${port}/keys` };
  expect(await check(await signed(), url)).toMatchObject({ user: 'alice' });
  await new Promise((closed) => void server.close(closed));
  server.closeAllConnections();
  expect(await check(await signed(), url)).toHaveProperty('rejected');
});

test('an OAUTHBEARER listener without a JWKS URL, audience or issuer is a configuration error', () => {
  const configError = (changes: Settings): unknown => {
    try {
      return readerOf(changes);
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(configError({ 'sasl.oauthbearer.jwks.endpoint.url': '' })).toContain('cannot verify token signatures');
  expect(configError({ 'sasl.oauthbearer.expected.audience': '' })).toContain('tokens meant for other services');
  expect(configError({ 'sasl.oauthbearer.expected.issuer': '' })).toContain('tokens meant for other services');
  const any = { 'sasl.oauthbearer.expected.issuer': '', 'sasl.oauthbearer.allow.unverified.issuer': 'true' };
  expect(configError(any)).toBeInstanceOf(ConfigReader);
});

test("a listener's expected audience overrides the node-wide setting", async () => {
  const narrower = { 'listener.name.client.oauthbearer.sasl.oauthbearer.expected.audience': 'shop' };
  expect(await check(await signed(), narrower)).toEqual({
    rejected: expect.stringContaining('aud claim is "kafka", but'),
  });
  expect(await check(await signed({ audience: 'shop' }), narrower)).toMatchObject({ user: 'alice' });
});

/** Returns a validator that has loaded its keys over HTTP, and the state of its issuer and its clock. */
async function withIssuer() {
  const state = { now: 0, requests: 0, status: 200, body: jwks, hangs: false, warnings: [] as string[] };
  const server = createServer((_request, response) => {
    state.requests++;
    if (!state.hangs) response.writeHead(state.status).end(state.body);
  });
  onTestFinished(() => server.close().closeAllConnections());
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const url = `http://127.0.0.1:${(server.address() as { port: number }).port}/keys`;
  const reader = readerOf({ 'sasl.oauthbearer.jwks.endpoint.url': url });
  const after = (_: number, fire: () => void) => {
    if (state.hangs) fire();
    return { cancel: () => undefined };
  };
  const clock = { wall: Date.now, monotonic: () => state.now };
  const world = { ...createNodeWorld(), clock, timers: { after, endOfTurn: queueMicrotask } };
  const logger = { ...silentLogger, warn: (_: object, message: string) => void state.warnings.push(message) };
  const validate = createTokenValidator({ reader, world, logger, provider }, 'CLIENT');
  expect(await validate(await signed())).toHaveProperty('user');
  return { state, validate };
}

test.each([{ status: 503 }, { body: '{}' }])('a failed refresh keeps the keys and is retried: %o', async (fault) => {
  const { state, validate } = await withIssuer();
  Object.assign(state, fault, { now: 3_600_000 });
  for (let n = 0; n < 3; n++) expect(await validate(await signed())).toHaveProperty('user');
  expect(state).toMatchObject({ requests: 2, warnings: [expect.stringContaining('keeping')] });
  Object.assign(state, { now: 3_601_000, status: 200, body: '{"keys":[]}' });
  expect(await validate(await signed())).toHaveProperty('rejected');
});

test('an authentication does not wait until a hanging refresh has failed', async () => {
  const { state, validate } = await withIssuer();
  Object.assign(state, { hangs: true, now: 3_600_000 });
  expect(await validate(await signed())).toHaveProperty('user');
  expect(state.warnings).toEqual([]);
});

test('a new signing key is accepted before the next refresh', async () => {
  const { state, validate } = await withIssuer();
  state.body = JSON.stringify({ keys: [{ ...(await exportJWK(foreign.publicKey)), kid: 'new' }] });
  state.now = 1000;
  expect(await validate(await signed({}, foreign.privateKey, 'new'))).toHaveProperty('user');
});
