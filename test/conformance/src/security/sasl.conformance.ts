/** Tests SASL authentication with each client's mechanisms, on a cluster whose internal connections also use SASL. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka, type SaslOptions } from '@tidelog/client';
import { type ProcessCluster } from '@tidelog/harness';
import { Kafka as KafkaJs, logLevel, type SASLOptions } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { signedToken, tokenAudience, tokenIssuer, tokenKeys } from '../support/token-issuer.ts';

const scram = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const passwords = ['PLAIN', ...scram] as const;
const username = 'alice';
const password = 'a secret, with = and "';
const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const scramModule = 'org.apache.kafka.common.security.scram.ScramLoginModule required';
const admin = 'username="admin" password="admin-secret"';
const users = `user_admin="admin-secret" user_${username}="${escaped(escaped(password))}"`;

const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': [...passwords, 'OAUTHBEARER'].join(','),
  'delegation.token.secret.key': 'token-secret',
  'sasl.oauthbearer.expected.audience': tokenAudience,
  'sasl.oauthbearer.expected.issuer': tokenIssuer,
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
  'listener.name.plaintext.plain.sasl.jaas.config': `${plain} ${admin} ${users};`,
  'listener.name.controller.scram-sha-512.sasl.jaas.config': `${scramModule} ${admin};`,
};

/** Escapes quotes and backslashes. Apply it once for JAAS and once more for a `.properties` file. */
function escaped(text: string): string {
  return text.replaceAll(/["\\]/g, '\\$&');
}

describe('SASL authentication', requireTools('kafka', 'kcat'), () => {
  let cluster: ProcessCluster;
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'tidelog-sasl-'));
    const jwks = join(directory, 'jwks.json');
    writeFileSync(jwks, tokenKeys);
    const keysAt = { 'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(jwks).href };
    cluster = await startCluster({ brokers: 1, settings: { ...settings, ...keysAt } });
  });

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Writes a client properties file for the Java tools and returns its path. */
  const clientProperties = (mechanism: string, auth: string): string => {
    const file = join(directory, `${mechanism}.properties`);
    writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${auth};\n`);
    return file;
  };

  test('a user created by kafka-configs authenticates with kcat, kafkajs, Java and our client', async () => {
    const of = ['--bootstrap-server', cluster.bootstrap];
    const user = ['--entity-type', 'users', '--entity-name', username];
    const config = scram.map((mechanism) => `${mechanism}=[password=secret]`).join(',');
    const alter = [...of, '--command-config', clientProperties('PLAIN', `${plain} ${admin}`), ...user, '--alter'];
    await runProgram(java('org.apache.kafka.tools.ConfigCommand', ...alter, '--add-config', config));

    for (const mechanism of passwords) {
      const auth = { username, password: mechanism === 'PLAIN' ? password : 'secret' };
      await produceByKcat(mechanism, auth);
      await produceByKafkaJs({ mechanism: mechanism.toLowerCase(), ...auth } as SASLOptions);
      await produceByOurs({ mechanism, ...auth });
    }
    const token = async (): Promise<{ value: string }> => ({ value: signedToken(username) });
    await produceByKafkaJs({ mechanism: 'oauthbearer', oauthBearerProvider: token });
    await produceByOurs({ mechanism: 'OAUTHBEARER', token });

    const properties = clientProperties('SCRAM-SHA-512', `${scramModule} username="${username}" password="secret"`);
    const consume = [...of, '--topic', 'auth', '--from-beginning', '--max-messages', '11'];
    const read = await runProgram(
      java('org.apache.kafka.tools.consumer.ConsoleConsumer', ...consume, '--command-config', properties),
    );
    expect(read.trim().split('\n').toSorted()).toEqual(
      ['kafkajs', 'kcat', 'ours'].flatMap((client) => Array.from({ length: client === 'kcat' ? 3 : 4 }, () => client)),
    );
  });

  test('our client authenticates with a token issued by kafka-delegation-tokens', async () => {
    const of = ['--bootstrap-server', cluster.bootstrap];
    const tokens = (...what: string[]): Promise<string> => {
      const config = ['--command-config', clientProperties('PLAIN', `${plain} ${admin}`)];
      return runProgram(java('org.apache.kafka.tools.DelegationTokenCommand', ...of, ...config, ...what));
    };
    const created = await tokens('--create', '--max-life-time-period', '-1', '--renewer-principal', 'User:alice');
    const [id = '', hmac = ''] = /^(\S{22})\s+(\S{88})\s.*User:admin/m.exec(created)?.slice(1) ?? [];
    await produceByOurs({ mechanism: 'SCRAM-SHA-256', username: id, password: hmac, isToken: true });
  });

  test('a wrong password fails with SASL_AUTHENTICATION_FAILED and is logged without secrets', async () => {
    const wrong: SaslOptions = { mechanism: 'SCRAM-SHA-512', username, password: 'wrong' };
    await expect(produceByOurs(wrong)).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED', retriable: false });
    expect(cluster.node(1).output()).toContain('SASL authentication failed: invalid password');
    expect(cluster.node(1).output()).not.toMatch(/secret/);
  });

  async function produceByKcat(mechanism: string, auth: { username: string; password: string }): Promise<void> {
    const input = join(directory, 'input');
    writeFileSync(input, 'kcat\n');
    const options = {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanisms': mechanism,
      'sasl.username': auth.username,
      'sasl.password': auth.password,
    };
    const args = Object.entries(options).flatMap(([key, value]) => ['-X', `${key}=${value}`]);
    await runProgram({ program: 'kcat', args: ['-b', cluster.bootstrap, '-P', '-t', 'auth', ...args], stdin: input });
  }

  async function produceByKafkaJs(sasl: SASLOptions): Promise<void> {
    const kafka = new KafkaJs({ brokers: [cluster.bootstrap], sasl, ssl: false, logLevel: logLevel.NOTHING });
    const producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: 'auth', messages: [{ value: 'kafkajs' }] });
    await producer.disconnect();
  }

  async function produceByOurs(sasl: SaslOptions): Promise<void> {
    await using kafka = new Kafka({ brokers: cluster.bootstrap, sasl });
    await kafka.producer().send('auth', { value: 'ours' });
  }
});
