/**
 * Tests SASL authentication over real sockets, with conforming clients and with raw clients that break the protocol.
 */
import { Chunks, silentLogger } from '@tidelog/base';
import {
  authenticated,
  Connection,
  NetworkBudgets,
  NetworkError,
  type ClientMechanism,
  type ListenerSasl,
} from '@tidelog/net';
import {
  framed,
  requestFrame,
  startListener,
  until,
  world,
  type RawClient,
  type RunningListener,
} from '@tidelog/net/testing';
import { ErrorCode, Heartbeat, SaslAuthenticate, SaslHandshake, type Api, type ResponseOf } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { bearerClient, plainClient, scramClient } from './client-mechanisms.ts';
import { plainMessage } from './core/plain.ts';
import { TokenSecret } from './delegation-tokens.ts';
import { scramCredential } from './scram-hashes.ts';
import { bearerMechanism, plainMechanism, scramMechanism, type ScramTokens } from './server-mechanisms.ts';

const alice = { username: 'alice', password: 'secret' };
const credential = await scramCredential('SCRAM-SHA-512', 'secret', { salt: Buffer.alloc(16, 1), iterations: 4096 });
const users = new Map([
  ['alice', 'secret'],
  ['bob', 'hush'],
]);
const scramUsers = {
  credentialOf: (user: string) => (user === 'alice' ? credential : undefined),
  secret: Buffer.from('s'),
};

const secret = new TokenSecret('cluster secret');
const tokenOfDora = { tokenId: 'token' };
const tokens: ScramTokens = async (id) => {
  if (id !== tokenOfDora.tokenId) return undefined;
  const credential = await secret.credentialOf(tokenOfDora, 'SCRAM-SHA-512');
  return { credential, owner: 'User:dora', expiresAt: world.clock.wall() + 60_000 };
};

const sasl: ListenerSasl = {
  mechanisms: [
    plainMechanism((user) => users.get(user)),
    scramMechanism('SCRAM-SHA-512', { users: scramUsers, tokens, random: world.random }),
    bearerMechanism(async (token) => {
      if (token !== 'good') return { rejected: 'invalid token' };
      return { user: 'carol', expiresAt: world.clock.wall() + 60_000 };
    }),
  ],
  maxReauthMs: () => 0,
  maxReceiveBytes: 65_536,
  failedDelayMs: 20,
};

const toClose: { close(): unknown }[] = [];
afterEach(async () => {
  for (const one of toClose.splice(0)) await one.close();
});

async function start(options: Partial<ListenerSasl> = {}, more: Parameters<typeof startListener>[0] = {}) {
  const running = await startListener({ sasl: { ...sasl, ...options }, ...more });
  toClose.push({ close: () => running.listener.stop({ graceMs: 0 }) });
  return running;
}

/** Starts a listener with a clock that the test can advance. */
async function startWithClock(options: Partial<ListenerSasl>) {
  let aheadMs = 0;
  const monotonic = (): number => world.clock.monotonic() + aheadMs;
  const clock = { monotonic, wall: () => world.clock.wall() };
  // Timers do not advance with this clock, so an overdue idle check would delay the listener's other deadlines.
  const limits = { connectionsMaxIdleMs: Infinity };
  const running = await start(options, { world: { ...world, clock }, limits });
  return { running, later: (ms: number) => void (aheadMs += ms) };
}

function connection({ listener }: RunningListener, mechanism: ClientMechanism | undefined): Connection {
  const to = { host: '127.0.0.1', port: listener.port, clientId: 'test' };
  const opened = new Connection({
    ...to,
    world,
    logger: silentLogger,
    security: { sasl: mechanism },
    requestTimeoutMs: 5000,
  });
  toClose.push(opened);
  return opened;
}

const beat = { groupId: 'now', generationId: 0, memberId: 'm' };

async function errorOf(promise: Promise<unknown>): Promise<NetworkError> {
  const error = await promise.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (error instanceof NetworkError) return error;
  throw new Error(`expected a NetworkError, got ${String(error)}`);
}

/** Sends one request and returns its response, or undefined if the connection closes first. */
async function send<A extends Api>(
  client: RawClient,
  api: A,
  version: number,
  request: Parameters<typeof requestFrame<A>>[2],
): Promise<ResponseOf<A> | undefined> {
  const count = client.frames.length;
  client.send(requestFrame(api, version, request));
  await until(() => client.frames.length > count || client.closed || client.ended, `a response to ${api.name}`);
  const frame = client.frames[count];
  const headerBytes = api.responseHeaderVersion(version) === 0 ? 4 : 5;
  return frame && (api.response.decode(Chunks.of(frame), version, headerBytes) as ResponseOf<A>);
}

const handshake = (client: RawClient, mechanism: string) => send(client, SaslHandshake, 1, { mechanism });
const token = (client: RawClient, authBytes: Buffer) => send(client, SaslAuthenticate, 2, { authBytes });

async function authenticate(
  client: RawClient,
  user = 'alice',
): Promise<ResponseOf<typeof SaslAuthenticate> | undefined> {
  await handshake(client, 'PLAIN');
  return token(client, plainMessage(user, users.get(user) ?? ''));
}

test('a client with a valid delegation token authenticates as the token owner', async () => {
  const running = await start();
  const byToken = (id: string, password: string): Promise<unknown> => {
    const credentials = { username: id, password, isToken: true };
    return connection(running, scramClient('SCRAM-SHA-512', credentials, world.random)).send(Heartbeat, beat);
  };
  const hmac = secret.hmacOf(tokenOfDora).toString('base64');
  await byToken('token', hmac);
  expect(running.bench.contexts.at(-1)).toMatchObject({ principal: 'User:dora', isByToken: true });
  for (const [id = '', shown = ''] of [
    ['another', hmac],
    ['token', 'guessed'],
    ['alice', 'secret'],
  ]) {
    expect(await errorOf(byToken(id, shown))).toMatchObject({ code: 'authentication' });
  }
  expect(running.log.warnings[0]).toContain('unknown or expired delegation token');
});

test('each mechanism authenticates a client and sets the principal of its requests', async () => {
  const running = await start();
  const mechanisms: [ClientMechanism, string][] = [
    [plainClient(alice), 'User:alice'],
    [scramClient('SCRAM-SHA-512', alice, world.random), 'User:alice'],
    [bearerClient(async () => ({ value: 'good', extensions: { traceId: '1' } })), 'User:carol'],
  ];
  for (const [mechanism, principal] of mechanisms) {
    await connection(running, mechanism).send(Heartbeat, beat);
    expect(running.bench.contexts.at(-1)?.principal).toBe(principal);
  }
  expect(running.log.warnings).toEqual([]);
});

test('failed authentication returns an actionable error and serves no requests', async () => {
  const running = await start();
  const wrong = { username: 'alice', password: 'Secret' };
  const unknownUser = { username: 'mallory', password: 'secret' };
  for (const mechanism of [
    plainClient(wrong),
    plainClient(unknownUser),
    scramClient('SCRAM-SHA-512', wrong, world.random),
    scramClient('SCRAM-SHA-512', unknownUser, world.random),
    bearerClient(async () => ({ value: 'forged' })),
  ]) {
    const error = await errorOf(connection(running, mechanism).send(Heartbeat, beat));
    expect(error).toMatchObject({ code: 'authentication', cause: { code: ErrorCode.SASL_AUTHENTICATION_FAILED } });
    expect(error.message).toContain('check the user name and the password or token');
  }
  expect(running.bench.started).toEqual([]);
  expect(running.log.warnings[0]).toBe('SASL authentication failed: invalid password');
});

test('the response to failed authentication is delayed, then the connection closes', async () => {
  const running = await start({ failedDelayMs: 150 });
  const client = running.connect();
  await handshake(client, 'PLAIN');
  const sentAt = world.clock.monotonic();
  await token(client, plainMessage('alice', 'wrong'));
  expect(world.clock.monotonic() - sentAt).toBeGreaterThanOrEqual(149);
  await until(() => client.ended);
});

test('an unsupported mechanism is rejected with the list of enabled mechanisms', async () => {
  const error = await errorOf(
    connection(await start(), { ...plainClient(alice), name: 'GSSAPI' }).send(Heartbeat, beat),
  );
  expect(error.cause).toMatchObject({ code: ErrorCode.UNSUPPORTED_SASL_MECHANISM });
  expect(error.message).toContain('PLAIN, SCRAM-SHA-512, OAUTHBEARER');
});

test('a connection fails if only one side is configured for SASL', async () => {
  const plaintext = await startListener();
  toClose.push({ close: () => plaintext.listener.stop({ graceMs: 0 }) });
  const error = await errorOf(connection(plaintext, plainClient(alice)).send(Heartbeat, beat));
  expect(error.message).toContain('SASL is not enabled on this listener');
  const running = await start();
  const rejection = await errorOf(connection(running, undefined).send(Heartbeat, beat));
  expect(rejection.message).toContain('closed the connection on the first request: the listener may require SASL');
  expect(running.log.warnings[0]).toContain('the client has not authenticated: this listener requires SASL');
});

test('only SASL and ApiVersions requests are served before authentication, one at a time', async () => {
  const running = await start();
  const client = running.connect();
  client.apiVersions(3, 1);
  await until(() => client.frames.length === 1);
  const pipelined = running.connect();
  pipelined.send(
    requestFrame(SaslHandshake, 1, { mechanism: 'PLAIN' }),
    requestFrame(SaslAuthenticate, 2, { authBytes: plainMessage('alice', 'wrong') }),
    requestFrame(Heartbeat, 0, beat),
  );
  await until(() => pipelined.closed || pipelined.ended);
  client.heartbeat('now');
  await until(() => client.closed);
  expect(running.bench.started).toEqual([]);
  expect(running.log.warnings.at(-1)).toContain('the client has not authenticated');
});

test('after SaslHandshake v0, SASL tokens are exchanged without Kafka request headers', async () => {
  const running = await start();
  const client = running.connect();
  expect(await send(client, SaslHandshake, 0, { mechanism: 'PLAIN' })).toMatchObject({ errorCode: 0 });
  const { bytes } = client;
  client.send(framed(plainMessage('alice', 'secret')));
  await until(() => client.bytes === bytes + 4, 'the length prefix of an empty response');
  client.heartbeat('now');
  await until(() => client.frames.length === 3);
  expect(running.bench.contexts[0]?.principal).toBe('User:alice');
  const wrong = running.connect();
  await send(wrong, SaslHandshake, 0, { mechanism: 'PLAIN' });
  wrong.send(framed(plainMessage('alice', 'x')));
  await until(() => wrong.ended);
  expect(wrong.frames).toHaveLength(1);
});

test('SaslAuthenticate without a preceding SaslHandshake closes the connection', async () => {
  const running = await start();
  const early = running.connect();
  expect(await token(early, plainMessage('alice', 'secret'))).toMatchObject({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  });
  await until(() => early.ended);
  expect(running.log.warnings[0]).toContain('without a preceding SaslHandshake');
});

test('a second SaslHandshake during authentication closes the connection', async () => {
  const running = await start();
  const twice = running.connect();
  await handshake(twice, 'PLAIN');
  expect(await handshake(twice, 'PLAIN')).toMatchObject({ errorCode: ErrorCode.ILLEGAL_SASL_STATE });
  await until(() => twice.ended);
  expect(running.log.warnings[0]).toContain('authentication is already in progress');
});

test('sasl.server.max.receive.size limits requests only before authentication', async () => {
  const running = await start();
  const client = running.connect();
  client.send(requestFrame(SaslAuthenticate, 2, { authBytes: Buffer.alloc(65_536) }));
  await until(() => client.closed);
  expect(running.log.warnings[0]).toContain('above the limit of 65536 bytes');
  const authenticatedClient = running.connect();
  await authenticate(authenticatedClient);
  authenticatedClient.heartbeat(`now${'x'.repeat(30_000)}`);
  authenticatedClient.produce('x'.repeat(32_000));
  await until(() => authenticatedClient.frames.length === 4);
});

test('re-authentication extends the session but cannot change the principal (KIP-368)', async () => {
  const { later, running } = await startWithClock({ maxReauthMs: () => 60_000 });
  const client = running.connect();
  expect(await authenticate(client)).toMatchObject({ errorCode: 0, sessionLifetimeMs: 60_000 });
  later(50_000);
  expect(await authenticate(client)).toMatchObject({ errorCode: 0 });
  later(50_000);
  client.heartbeat('now');
  await until(() => client.frames.length === 5);
  expect(await authenticate(client, 'bob')).toMatchObject({ errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED });
  await until(() => client.ended);
  expect(running.log.warnings).toEqual([
    'SASL authentication failed: cannot change the principal from User:alice to User:bob during re-authentication',
    'SaslAuthenticate was rejected with SASL_AUTHENTICATION_FAILED',
  ]);
});

test('a request on an expired session closes the connection', async () => {
  const { later, running } = await startWithClock({ maxReauthMs: () => 60_000 });
  const client = running.connect();
  await authenticate(client);
  later(60_000);
  client.heartbeat('now');
  await until(() => client.closed);
  expect(running.log.warnings[0]).toContain('the SASL session expired and the client did not re-authenticate');
});

test('a session ends when its OAuth token or delegation token expires', async () => {
  const { later, running } = await startWithClock({});
  const byToken = { username: 'token', password: secret.hmacOf(tokenOfDora).toString('base64'), isToken: true };
  for (const mechanism of [
    bearerClient(async () => ({ value: 'good' })),
    scramClient('SCRAM-SHA-512', byToken, world.random),
  ]) {
    const client = connection(running, mechanism);
    await client.send(Heartbeat, beat);
    later(60_000);
    await errorOf(client.send(Heartbeat, beat));
  }
  expect(running.bench.started).toHaveLength(2);
});

test('a queued request does not start after the session has expired', async () => {
  const { later, running } = await startWithClock({ maxReauthMs: () => 60_000 });
  const client = running.connect();
  await authenticate(client);
  const heartbeat = (groupId: string): Buffer => requestFrame(Heartbeat, 0, { ...beat, groupId });
  client.send(heartbeat('waits'), heartbeat('now'));
  await until(() => running.bench.contexts.length === 1);
  later(60_000);
  running.bench.finish('waits');
  await until(() => client.closed || client.frames.length === 4);
  expect(running.bench.contexts).toHaveLength(1);
  expect(running.log.warnings).toEqual([expect.stringContaining('the SASL session expired')]);
});

test.each([0, 1])(
  'sasl.server.max.receive.size applies to re-authentication after SaslHandshake v%i',
  async (version) => {
    const { later, running } = await startWithClock({});
    const client = running.connect();
    await authenticate(client);
    later(2000);
    await send(client, SaslHandshake, version, { mechanism: 'PLAIN' });
    const authBytes = Buffer.alloc(sasl.maxReceiveBytes + 1);
    client.send(version === 0 ? framed(authBytes) : requestFrame(SaslAuthenticate, 2, { authBytes }));
    await until(() => client.closed);
    expect(running.log.warnings).toEqual([expect.stringContaining('sasl.server.max.receive.size')]);
  },
);

test('the client re-authenticates before its session expires', async () => {
  const running = await start({ maxReauthMs: () => 1200 });
  let authentications = 0;
  const counted: ClientMechanism = {
    name: 'PLAIN',
    *authenticate() {
      authentications++;
      yield plainMessage('alice', 'secret');
    },
  };
  const link = connection(running, counted);
  await link.send(Heartbeat, beat);
  await until(() => authentications === 2, 'the re-authentication');
  await link.send(Heartbeat, beat);
  expect(running.listener.connectionCount).toBe(1);
});

test('unauthenticated connections are limited in number and time; the oldest closes first', async () => {
  const limits = { maxPendingAuthenticationsPerIp: 2, authenticationTimeoutMs: 300 };
  const running = await start({}, { budgets: new NetworkBudgets(world, limits) });
  const validClient = running.connect();
  await authenticate(validClient);
  const silent = [running.connect()];
  await until(() => running.listener.connectionCount === 2);
  silent.push(running.connect(), running.connect());
  await until(() => silent.filter(({ closed }) => closed).length === 1);
  expect(silent[0]?.closed).toBe(true);
  await until(() => silent.every(({ closed }) => closed));
  validClient.heartbeat('now');
  await until(() => validClient.frames.length === 3);
});

test('partial requests of unauthenticated clients have a separate memory limit (CVE-2022-34917)', async () => {
  const budgets = new NetworkBudgets(world, { unauthenticatedFramesMaxBytes: 200_000 });
  const running = await start({}, { budgets });
  const validClient = running.connect();
  await authenticate(validClient);
  const half = Buffer.concat([Buffer.from('0000fff000240002', 'hex'), Buffer.alloc(50_000)]);
  validClient.send(half);
  await until(() => budgets.partialFrames.bytes > 50_000);
  const unauthenticated = Array.from({ length: 20 }, () => running.connect());
  for (const client of unauthenticated) client.send(half);
  await until(() => unauthenticated.filter(({ closed }) => closed).length === 17, 'the oldest connections to close');
  expect(budgets.unauthenticatedFrames.bytes).toBeLessThanOrEqual(200_000);
  expect(validClient.closed).toBe(false);
  expect(running.log.warnings[0]).toContain('incomplete requests exceed 200000 bytes');
});

test('re-authenticating with a delegation token marks the connection as token-authenticated', async () => {
  const respond = (message: Buffer) => ({ ...authenticated('alice'), isByToken: message.toString() === 'token' });
  const { later, running } = await startWithClock({ mechanisms: [{ name: 'EITHER', begin: () => ({ respond }) }] });
  const client = running.connect();
  for (const presented of ['password', 'token']) {
    await handshake(client, 'EITHER');
    await token(client, Buffer.from(presented));
    await send(client, Heartbeat, 0, beat);
    expect(running.bench.contexts.at(-1)?.isByToken).toBe(presented === 'token');
    later(2000);
  }
});
