/** Tests each SASL mechanism's client against its server, over real sockets. */
import { silentLogger } from '@tidelog/base';
import { Connection, NetworkError, type ClientMechanism, type ListenerSasl } from '@tidelog/net';
import { startListener, until, world, type RunningListener } from '@tidelog/net/testing';
import { ErrorCode, Heartbeat } from '@tidelog/protocol';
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
