/** Tests that a secured node stays secured when its users change. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeWorld, silentLogger, testNode } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { Connection } from '@tidelog/net';
import { Metadata } from '@tidelog/protocol';
import { plainClient, scramClient } from '@tidelog/security/sasl';
import { createCluster, type LogLine } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';

const pollOptions = { timeout: 60_000 };
const world = createNodeWorld();
const scram = 'SCRAM-SHA-256';

async function start(users: string, graceMs = 3_600_000) {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-users-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'users');
  writeFileSync(path, users);
  const lines: LogLine[] = [];
  const cluster = await createCluster({
    storage: 'disk',
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': `PLAIN,${scram}`,
      'sasl.mechanism.inter.broker.protocol': scram,
      'sasl.mechanism.controller.protocol': scram,
      'sasl.users.file': path,
      'sasl.node.user': 'node',
      'delegation.token.secret.key': 'key',
      'sasl.password.change.grace.ms': graceMs,
    },
    onLog: (line) => void lines.push(line),
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const [host = '', port] = cluster.bootstrap.split(':');
  /** Opens one connection, and returns a function that reports whether the broker still serves it. */
  const connect = async (username: string, password: string, mechanism = scram): Promise<() => Promise<boolean>> => {
    const credentials = { username, password, isToken: mechanism === 'token' };
    const sasl = mechanism === 'PLAIN' ? plainClient(credentials) : scramClient(scram, credentials, world.random);
    const options = { world, logger: silentLogger, clientId: username, host, port: Number(port) };
    const connection = new Connection({ ...options, security: { sasl } });
    onTestFinished(() => connection.close());
    const isServed = async (): Promise<boolean> => {
      const [result] = await Promise.allSettled([connection.send(Metadata, { topics: [] })]);
      return result.status === 'fulfilled';
    };
    await isServed();
    return isServed;
  };
  const logged = (text: string) =>
    expect.poll(() => lines.some(({ message }) => message.includes(text)), pollOptions).toBe(true);
  return { cluster, path, connect, logged };
}

test.each([
  [3_600_000, true],
  [1, false],
])("a deleted user's session ends; with a grace of %i ms, a replaced password's stays: %s", async (graceMs, stays) => {
  const { cluster, connect } = await start('node=pw', graceMs);
  await using kafka = new Kafka({
    brokers: cluster.bootstrap,
    sasl: { mechanism: 'PLAIN', username: 'node', password: 'pw' },
  });
  const old = { mechanism: scram, password: 'old' } as const;
  await kafka.admin.alterUserScramCredentials({ deleted: old, replaced: old, kept: old });
  await expect.poll(async () => (await connect('kept', 'old'))(), pollOptions).toBe(true);
  const sessions = await Promise.all(['deleted', 'replaced', 'kept'].map((user) => connect(user, 'old')));
  const served = (): Promise<boolean[]> => Promise.all(sessions.map((isServed) => isServed()));
  expect(await served()).toEqual([true, true, true]);
  await kafka.admin.alterUserScramCredentials({ replaced: { ...old, password: 'new' } });
  await kafka.admin.alterUserScramCredentials({ deleted: null });
  await expect.poll(served, pollOptions).toEqual([false, stays, true]);
});

test("deleting a user ends the sessions of its delegation tokens, but not of other users' tokens", async () => {
  const { cluster, connect } = await start('node=pw');
  await using kafka = new Kafka({
    brokers: cluster.bootstrap,
    sasl: { mechanism: 'PLAIN', username: 'node', password: 'pw' },
  });
  const credential = { mechanism: scram, password: 'pw' } as const;
  await kafka.admin.alterUserScramCredentials({ deleted: credential, kept: credential });
  const sessionOf = async (owner: string): Promise<() => Promise<boolean>> => {
    const { tokenId, hmac } = await kafka.admin.createDelegationToken({ owner });
    const open = () => connect(tokenId, hmac, 'token');
    await expect.poll(async () => (await open())(), pollOptions).toBe(true);
    return await open();
  };
  const sessions = [await sessionOf('User:deleted'), await sessionOf('User:kept')];
  await kafka.admin.alterUserScramCredentials({ deleted: null, kept: { ...credential, password: 'new' } });
  await expect.poll(() => Promise.all(sessions.map((isServed) => isServed())), pollOptions).toEqual([false, true]);
});

test('a user deleted from the users file loses its tokens, unless it has moved to the metadata', async () => {
  const { cluster, path, connect } = await start('node=pw\ndeleted=pw\nmoved=pw\nkept=pw');
  await using kafka = new Kafka({
    brokers: cluster.bootstrap,
    sasl: { mechanism: 'PLAIN', username: 'node', password: 'pw' },
  });
  await kafka.admin.alterUserScramCredentials({ moved: { mechanism: scram, password: 'pw' } });
  for (const owner of ['User:moved', 'User:kept']) await kafka.admin.createDelegationToken({ owner });
  const { tokenId, hmac } = await kafka.admin.createDelegationToken({ owner: 'User:deleted' });
  const open = () => connect(tokenId, hmac, 'token');
  await expect.poll(async () => (await open())(), pollOptions).toBe(true);
  const isServed = await open();
  writeFileSync(path, 'node=pw\nkept=new');
  await expect.poll(isServed, pollOptions).toBe(false);
  const owners = (await kafka.admin.describeDelegationToken()).map(({ owner }) => owner);
  expect(owners.toSorted()).toEqual(['User:kept', 'User:moved']);
});

test('a user deleted from the users file while no broker runs loses its tokens', async () => {
  const { cluster, path } = await start('node=pw\ndeleted\\ user=pw\nkept=pw');
  await using kafka = new Kafka({
    brokers: cluster.bootstrap,
    sasl: { mechanism: 'PLAIN', username: 'node', password: 'pw' },
  });
  for (const owner of ['User:deleted user', 'User:kept', 'User:CN=certificate'])
    await kafka.admin.createDelegationToken({ owner });
  await cluster.stop(1);
  writeFileSync(path, 'node=pw\nkept=pw');
  await cluster.restart(1);
  const owners = async () => (await kafka.admin.describeDelegationToken()).map(({ owner }) => owner).toSorted();
  await expect.poll(owners, pollOptions).toEqual(['User:CN=certificate', 'User:kept']);
});

test("the users file is reloaded, except for the node's own user or while it is unusable", async () => {
  const { path, connect, logged } = await start('node=pw\ndeleted=pw\nkept=pw');
  const sessions = await Promise.all(
    ['deleted', 'kept', 'node'].flatMap((user) => [connect(user, 'pw'), connect(user, 'pw', 'PLAIN')]),
  );
  const served = (): Promise<boolean[]> => Promise.all(sessions.map((isServed) => isServed()));
  writeFileSync(path, '');
  await logged('has no users');
  rmSync(path);
  await logged('ENOENT');
  expect(await served()).not.toContain(false);
  writeFileSync(path, Buffer.from('\ufeffadded=pw\r\nkept=pw\r\nnode=other\r\n', 'utf16le'));
  await expect.poll(served, pollOptions).toEqual([false, false, true, true, true, true]);
  expect(await (await connect('added', 'pw'))()).toBe(true);
  expect(await (await connect('node', 'pw'))()).toBe(true);
});

test.each(['required', 'requested'])('ssl.client.auth=%s without a truststore stops the start', async (mode) => {
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.client.auth': mode,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
  };
  await expect(createCluster({ settings })).rejects.toThrow('ssl.client.auth requires a truststore');
});
