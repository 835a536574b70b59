import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, type KafkaOptions } from '../index.ts';

const users = 'username="admin" password="hush" user_admin="hush" user_alice="x" user_bob="x"';
const modules = 'org.apache.kafka.common.security';
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${modules}.plain.PlainLoginModule required ${users};`,
  'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${modules}.scram.ScramLoginModule required;`,
  'delegation.token.secret.key': 'cluster secret',
};
const patiently = { timeout: 30_000 };

test('a delegation token authenticates a client and can be renewed until it is expired', async () => {
  await using servers = await createCluster({ settings });
  const login = (sasl: KafkaOptions['sasl']): Kafka =>
    new Kafka({ brokers: servers.bootstrap, sasl, timeoutMs: 20_000 });
  await using alice = login({ mechanism: 'PLAIN', username: 'alice', password: 'x' });
  await using bob = login({ mechanism: 'PLAIN', username: 'bob', password: 'x' });

  const token = await alice.admin.createDelegationToken({ renewers: ['User:bob'], maxLifetimeMs: 3_600_000 });
  const { tokenId, hmac, issuedAt, renewableUntil } = token;
  expect(token).toMatchObject({ owner: 'User:alice', requester: 'User:alice', renewers: ['User:bob'] });
  expect(renewableUntil.getTime() - issuedAt.getTime()).toBe(3_600_000);
  const asJob = { mechanism: 'SCRAM-SHA-512', username: tokenId, password: hmac, isToken: true } as const;
  const work = async (): Promise<unknown> => {
    await using job = login(asJob);
    return await job.admin.createDelegationToken().catch(({ code }) => code);
  };
  // Poll, because Apache Kafka's brokers learn of a created or expired token shortly after the response.
  await expect.poll(work, patiently).toBe('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED');
  expect(await bob.admin.describeDelegationToken({ owners: ['User:alice'] })).toEqual([token]);
  expect((await bob.admin.renewDelegationToken(hmac, { periodMs: 60_000 })).getTime()).toBeGreaterThan(Date.now());
  expect(await alice.admin.expireDelegationToken(hmac)).toBeNull();
  await expect.poll(work, patiently).toBe('SASL_AUTHENTICATION_FAILED');
  await expect(bob.admin.renewDelegationToken(hmac)).rejects.toMatchObject({ code: 'DELEGATION_TOKEN_NOT_FOUND' });
  await expect(alice.admin.createDelegationToken({ owner: 'bob' })).rejects.toThrow('for example User:alice');
});
