/** Tests the SASL exchange over real sockets, with raw clients that can break the protocol. */
import { Chunks } from '@tidelog/base';
import { ErrorCode, Heartbeat, SaslAuthenticate, SaslHandshake, type Api, type ResponseOf } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { NetworkBudgets } from '../limits/network-budgets.ts';
import { framed, requestFrame, startListener, until, world, type RawClient } from '../testing/wire.ts';
import { authenticated, challenge, failed, type ServerStep } from './core/server-exchange.ts';
import type { ListenerSasl } from './server-authenticator.ts';

const plainMessage = (user: string, password: string): Buffer => Buffer.from(`\0${user}\0${password}`);

/** Every user has the password `secret`. */
function checkPassword(message: Buffer): ServerStep {
  const [, user = '', password] = message.toString().split('\0');
  return password === 'secret' ? authenticated(user) : failed('invalid password', user);
}

const sasl: ListenerSasl = {
  mechanisms: [{ name: 'PLAIN', begin: () => ({ respond: checkPassword }) }],
  maxReauthMs: () => 0,
  maxReceiveBytes: 65_536,
  failedDelayMs: 20,
};

async function start(options: Partial<ListenerSasl> = {}, more: Parameters<typeof startListener>[0] = {}) {
  const running = await startListener({ sasl: { ...sasl, ...options }, ...more });
  onTestFinished(() => running.listener.stop({ graceMs: 0 }));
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

const beat = { groupId: 'now', generationId: 0, memberId: 'm' };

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
  return token(client, plainMessage(user, 'secret'));
}

test('the response to failed authentication is delayed, then the connection closes', async () => {
  const running = await start({ failedDelayMs: 150 });
  const client = running.connect();
  await handshake(client, 'PLAIN');
  const sentAt = world.clock.monotonic();
  await token(client, plainMessage('alice', 'wrong'));
  expect(world.clock.monotonic() - sentAt).toBeGreaterThanOrEqual(149);
  await until(() => client.ended);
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

test('a session does not outlast its credentials, even after a challenge', async () => {
  const respond = (message: Buffer): ServerStep =>
    message.length === 0 ? challenge('who?') : authenticated('alice', { expiresAt: world.clock.wall() + 60_000 });
  const { later, running } = await startWithClock({ mechanisms: [{ name: 'TOKEN', begin: () => ({ respond }) }] });
  const client = running.connect();
  await handshake(client, 'TOKEN');
  expect(await token(client, Buffer.alloc(0))).toMatchObject({ errorCode: 0, authBytes: Buffer.from('who?') });
  await token(client, Buffer.from('alice'));
  expect(await send(client, Heartbeat, 0, beat)).toBeDefined();
  later(60_000);
  expect(await send(client, Heartbeat, 0, beat)).toBeUndefined();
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
