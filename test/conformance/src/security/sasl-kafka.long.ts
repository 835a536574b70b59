/** Tests @tidelog/client against Apache Kafka: SASL authentication, creating SCRAM users, and reauthentication. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type SaslOptions } from '@tidelog/client';
import { describe, expect, test } from 'vitest';
import { startKafka } from '../support/kafka-cluster.ts';
import { requireTools } from '../support/requirements.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const auth = 'username="admin" password="secret" user_admin="secret"';
const modules = 'org.apache.kafka.common.security';
const tokens = 'OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="admin";';
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${modules}.plain.PlainLoginModule required ${auth};`,
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config': `${modules}.scram.ScramLoginModule required;`,
  'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${modules}.scram.ScramLoginModule required;`,
  'listener.name.plaintext.oauthbearer.sasl.jaas.config': `${modules}.oauthbearer.${tokens}`,
  'connections.max.reauth.ms': '4000',
};

/** Returns an unsigned JWT, which Kafka accepts when no validation keys are configured. */
function unsignedToken(): string {
  const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const now = Date.now() / 1000;
  return `${encoded({ alg: 'none' })}.${encoded({ sub: 'alice', iat: now, exp: now + 600 })}.`;
}

describe('Apache Kafka', requireTools('kafka'), () => {
  test('authenticates and reauthenticates @tidelog/client with every mechanism', async () => {
    await using broker = await startKafka(1, settings);
    const open = (sasl: SaslOptions): Kafka => new Kafka({ brokers: broker.bootstrap, sasl });
    await using admin = open({ mechanism: 'PLAIN', username: 'admin', password: 'secret' });
    await admin.admin.createTopics({ auth: { partitions: 1 } });
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
      await admin.admin.alterUserScramCredentials({ alice: { password: 'hush', mechanism } });
    }
    // Poll for the new credentials, because the broker receives them shortly after the controller commits them.
    const credentials = async (): Promise<unknown> =>
      (await admin.admin.describeUserScramCredentials())[0]?.credentials ?? [];
    await expect.poll(credentials, { timeout: waitTimeoutMs }).toHaveLength(2);
    await using clients = new AsyncDisposableStack();
    const producers = [
      { mechanism: 'SCRAM-SHA-256', username: 'alice', password: 'hush' } as const,
      { mechanism: 'SCRAM-SHA-512', username: 'alice', password: 'hush' } as const,
      { mechanism: 'OAUTHBEARER', token: unsignedToken } as const,
    ].map((sasl) => clients.use(open(sasl)).producer());
    const until = Date.now() + 10_000;
    for (let sent = 0; Date.now() < until; sent++) {
      await Promise.all(producers.map((producer) => producer.send('auth', { value: String(sent) })));
      await sleep(50);
    }
    await expect(
      open({ mechanism: 'SCRAM-SHA-512', username: 'alice', password: 'wrong' })
        .producer()
        .send('auth', { value: 'x' }),
    ).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' });
  });
});
