/** Tests that a command which revokes a credential affects exactly what it selects, also at the boundary values. */
import { must, silentLogger } from '@tidelog/base';
import { Kafka, type DelegationToken } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { printed } from './testing/orders-cluster.ts';

const hourMs = 3_600_000;

let cluster: TestCluster;
let kafka: Kafka;
let names = 0;

const commandConfig = (): string => join(cluster.directory, 'client.properties');

beforeAll(async () => {
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required';
  const mechanism = 'SCRAM-SHA-512';
  const jaas = `${module} username="admin" password="hush";`;
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': mechanism,
    'sasl.mechanism.inter.broker.protocol': mechanism,
    'sasl.mechanism.controller.protocol': mechanism,
    'sasl.jaas.config': jaas,
    'delegation.token.secret.key': 'of the cluster',
  };
  cluster = await createCluster({ storage: 'disk', settings });
  const sasl = { mechanism, username: 'admin', password: 'hush' } as const;
  kafka = new Kafka({ brokers: cluster.bootstrap, sasl, logger: silentLogger });
  const lines = ['security.protocol=SASL_PLAINTEXT', `sasl.mechanism=${mechanism}`, `sasl.jaas.config=${jaas}`];
  writeFileSync(commandConfig(), lines.join('\n'));
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

const newName = (): string => `name${++names}`;

function run(...args: readonly string[]): Promise<string> {
  return printed('security', ...args, '--bootstrap-server', cluster.bootstrap, '--command-config', commandConfig());
}

/** Returns the stored state of each token, or undefined for one that is removed. */
async function stored(...tokens: readonly DelegationToken[]): Promise<(DelegationToken | undefined)[]> {
  const all = await kafka.admin.describeDelegationToken();
  return tokens.map(({ tokenId }) => all.find((one) => one.tokenId === tokenId));
}

describe('security users delete', () => {
  const intact = { credentials: 2, tokens: 2 };
  const gone = { credentials: 0, tokens: 0 };

  /** Gives each user both mechanisms and two tokens. Returns a function that counts what remains of them. */
  async function createUsers(...users: readonly string[]): Promise<() => Promise<(typeof intact)[]>> {
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
      const credential = { mechanism, password: 'x' };
      await kafka.admin.alterUserScramCredentials(Object.fromEntries(users.map((user) => [user, credential])));
      for (const user of users) await kafka.admin.createDelegationToken({ owner: `User:${user}` });
    }
    const remains = async (): Promise<(typeof intact)[]> => {
      const described = await kafka.admin.describeUserScramCredentials();
      const tokens = await kafka.admin.describeDelegationToken();
      return users.map((user) => ({
        credentials: described.find((one) => one.user === user)?.credentials.length ?? 0,
        tokens: tokens.filter(({ owner }) => owner === `User:${user}`).length,
      }));
    };
    await expect.poll(remains).toEqual(users.map(() => intact));
    return remains;
  }

  test('removes all credentials and tokens of the user, and none of a user with a similar name', async () => {
    const user = `${newName()}.a`;
    const similar = [`${user}b`, `old-${user}`, user.slice(0, -1), user.replace('.', '-'), user.toUpperCase()];
    const remains = await createUsers(user, ...similar);
    expect(await run('users', 'delete', user)).toContain('its delegation tokens and closes its connections');
    await expect.poll(remains).toEqual([gone, ...similar.map(() => intact)]);
  });

  test.for(['', '*', '.*'])('the name %j deletes nothing', async (name) => {
    const remains = await createUsers(newName());
    await expect(run('users', 'delete', name)).rejects.toMatchObject({ code: 'RESOURCE_NOT_FOUND' });
    expect(await remains()).toEqual([intact]);
  });

  test('two names delete nothing', async () => {
    const users = [newName(), newName()];
    const remains = await createUsers(...users);
    await expect(run('users', 'delete', ...users)).rejects.toThrow('too many arguments');
    await expect(run('users', 'delete', users.join(','))).rejects.toMatchObject({ code: 'RESOURCE_NOT_FOUND' });
    expect(await remains()).toEqual([intact, intact]);
  });

  test('one request deletes several users despite a missing one, and keeps the user that it updates', async () => {
    const remains = await createUsers('first', 'updated', 'second', 'other');
    const changes = { first: null, missing: null, updated: { password: 'new' }, second: null };
    await expect(kafka.admin.alterUserScramCredentials(changes)).rejects.toMatchObject({ code: 'RESOURCE_NOT_FOUND' });
    await expect.poll(remains).toEqual([gone, intact, gone, intact]);
  });
});

describe('security tokens expire', () => {
  /** Returns two tokens of one owner, which can be renewed for two hours. */
  async function twoTokens(): Promise<[DelegationToken, DelegationToken]> {
    const wanted = { owner: `User:${newName()}`, maxLifetimeMs: 2 * hourMs };
    const first = await kafka.admin.createDelegationToken(wanted);
    const second = await kafka.admin.createDelegationToken(wanted);
    await expect.poll(() => stored(first, second)).toEqual([first, second]);
    return [first, second];
  }

  test.for(['', '--expiry-time-period=-1', '--expiry-time-period=-2'])('%j removes only that token', async (option) => {
    const [other, token] = await twoTokens();
    await run('tokens', 'expire', token.hmac, ...(option === '' ? [] : [option]));
    await expect.poll(() => stored(other, token)).toEqual([other, undefined]);
  });

  test.for([
    ['0', 0],
    ['60000', 60_000],
    ['1h', hourMs],
    ['3h', 3 * hourMs],
  ] as const)('a period of %s ends only that token after %i ms, within its lifetime', async ([period, periodMs]) => {
    const [other, token] = await twoTokens();
    const endFromNow = (): number => Math.min(cluster.clock.now() + periodMs, token.renewableUntil.getTime());
    const earliest = endFromNow();
    const output = await run('tokens', 'expire', token.hmac, `--expiry-time-period=${period}`);
    const expiresAt = new Date(must(/^The token expires at (.+)\.$/.exec(output)?.[1]));
    expect(expiresAt.getTime()).toBeGreaterThanOrEqual(earliest);
    expect(expiresAt.getTime()).toBeLessThanOrEqual(endFromNow());
    await expect.poll(() => stored(other, token)).toEqual([other, { ...token, expiresAt }]);
  });

  test.for(['', '1.5', 'never'])('a period of %j changes nothing', async (period) => {
    const tokens = await twoTokens();
    const expired = run('tokens', 'expire', tokens[0].hmac, `--expiry-time-period=${period}`);
    await expect(expired).rejects.toThrow('Expected a whole number');
    expect(await stored(...tokens)).toEqual(tokens);
  });

  test('an empty or truncated HMAC expires nothing', async () => {
    const tokens = await twoTokens();
    for (const hmac of ['', tokens[0].hmac.slice(0, -4)])
      await expect(run('tokens', 'expire', hmac)).rejects.toMatchObject({ code: 'DELEGATION_TOKEN_NOT_FOUND' });
    expect(await stored(...tokens)).toEqual(tokens);
  });

  test('two HMACs expire nothing', async () => {
    const [first, second] = await twoTokens();
    await expect(run('tokens', 'expire', first.hmac, second.hmac)).rejects.toThrow('too many arguments');
    await expect(run('tokens', 'expire', first.hmac, '--hmac', second.hmac)).rejects.toThrow('conflicting values');
    expect(await stored(first, second)).toEqual([first, second]);
  });
});
