/**
 * Tests three nodes configured as in Apache Kafka's security documentation: keytool keystores, users from `storage
 * format`, SASL_SSL for all connections, and an authorizer. kcat, kafkajs, the Java client and @tidelog/client
 * authenticate with every mechanism, and Kafka's tools manage users, ACLs, quotas and delegation tokens.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, type SaslOptions } from '@tidelog/client';
import type { NodeSettings } from '@tidelog/config';
import { ProcessCluster, toolPath } from '@tidelog/harness';
import { Kafka as KafkaJs, logLevel, type SASLOptions } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import {
  openTokenEndpoint,
  signedToken,
  tokenAudience,
  tokenIssuer,
  type TokenEndpoint,
} from '../support/token-issuer.ts';

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
type Mechanism = (typeof mechanisms)[number];
const security = 'org.apache.kafka.common.security';
const plain = `${security}.plain.PlainLoginModule required`;
const scram = `${security}.scram.ScramLoginModule required`;
const bearer = `${security}.oauthbearer.OAuthBearerLoginModule required`;
const validator = `${security}.oauthbearer.OAuthBearerValidatorCallbackHandler`;
const auth = (user: string): string => `username="${user}" password="${user}-secret"`;
/** The PLAIN users, on continuation lines as in Kafka's documentation. */
const plainUsers = ['admin', 'alice'].map((user) => `\\\n    user_${user}="${user}-secret"`).join(' ');
const storePassword = 'test1234';

describe('a cluster secured as Kafka documents it', requireTools('kafka', 'kcat', 'librdkafka'), () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-secured-'));
  const file = (name: string): string => join(directory, name);
  let endpoint: TokenEndpoint;
  let cluster: ProcessCluster;
  let bootstrap = '';

  beforeAll(async () => {
    endpoint = await openTokenEndpoint();
    await createKeystores(directory);
    cluster = await prepareSecuredCluster(directory, endpoint);
    bootstrap = cluster.bootstrap;
    await cluster.startAll();
  });

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    await endpoint?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Writes a client properties file that authenticates Kafka's tools as `user`, and returns its path. */
  const clientProperties = (mechanism: Mechanism, user: string, jaas?: string): string => {
    const module = { PLAIN: plain, 'SCRAM-SHA-256': scram, 'SCRAM-SHA-512': scram, OAUTHBEARER: bearer }[mechanism];
    const path = file(`${mechanism}-${user}.properties`);
    const lines = [
      'security.protocol=SASL_SSL',
      `sasl.mechanism=${mechanism}`,
      `ssl.truststore.location=${file('client.truststore.jks')}`,
      `ssl.truststore.password=${storePassword}`,
      ...(mechanism === 'OAUTHBEARER'
        ? [
            `sasl.jaas.config=${module};`,
            `sasl.login.callback.handler.class=${security}.oauthbearer.OAuthBearerLoginCallbackHandler`,
            `sasl.oauthbearer.token.endpoint.url=${endpoint.tokensUrl}`,
            `sasl.oauthbearer.client.credentials.client.id=${user}`,
            'sasl.oauthbearer.client.credentials.client.secret=any',
          ]
        : [`sasl.jaas.config=${jaas ?? `${module} ${auth(user)}`};`]),
    ];
    writeFileSync(path, lines.join('\n'));
    return path;
  };
  /** Runs one of Kafka's tools with the client properties file `as`. */
  const tool = (name: string, { as, stdin }: { as: string; stdin?: string }, ...args: string[]): Promise<string> => {
    const { program, args: flags } = java(`org.apache.kafka.tools.${name}`, '--bootstrap-server', bootstrap);
    const allowed = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${endpoint.tokensUrl}`;
    const run = { program, args: [allowed, ...flags, '--command-config', as, ...args] };
    return runProgram(stdin === undefined ? run : { ...run, stdin });
  };
  const asAdmin = (name: string, ...args: string[]): Promise<string> =>
    tool(name, { as: clientProperties('SCRAM-SHA-512', 'admin') }, ...args);
  const ours = (sasl: SaslOptions): Kafka =>
    new Kafka({ brokers: bootstrap, tls: { ca: readFileSync(file('ca.pem')) }, sasl });

  test('a user set up by kafka-configs and kafka-acls produces with every client and mechanism', async () => {
    const alice = ['--entity-type', 'users', '--entity-name', 'alice'];
    const password = 'SCRAM-SHA-256=[password=alice-secret],SCRAM-SHA-512=[iterations=8192,password=alice-secret]';
    await asAdmin('ConfigCommand', ...alice, '--alter', '--add-config', password);
    expect(await asAdmin('ConfigCommand', ...alice, '--describe')).toContain('iterations=8192');
    await asAdmin('TopicCommand', '--create', '--topic', 'orders', '--partitions', '3', '--replication-factor', '3');
    const plainly = { mechanism: 'PLAIN', username: 'alice', password: 'alice-secret' } as const;
    await expect(writeByOurs(plainly)).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
    const byToken = { mechanism: 'OAUTHBEARER', token: () => signedToken('alice') } as const;
    const allow = ['--add', '--allow-principal', 'User:alice', '--topic', 'orders'];
    await asAdmin('AclCommand', ...allow, '--producer');
    await asAdmin('AclCommand', ...allow, '--consumer', '--group', 'readers');
    expect(await asAdmin('AclCommand', '--list', '--topic', 'orders')).toMatch(/User:alice.*operation=WRITE/);

    for (const mechanism of mechanisms) {
      await writeByKcat(mechanism);
      await writeByKafkaJs(mechanism);
      await writeByJava(mechanism);
      await writeByOurs(mechanism === 'OAUTHBEARER' ? byToken : { ...plainly, mechanism });
    }
    const seen: string[] = [];
    await using kafka = ours(byToken);
    for await (const { value } of kafka.consumer({ group: 'readers', topics: ['orders'], stopAtEnd: true })) {
      seen.push(String(value));
    }
    const writers = ['java', 'kafkajs', 'kcat', 'ours'];
    expect(seen.toSorted()).toEqual(writers.flatMap((writer) => mechanisms.map((by) => `${writer} ${by}`)).toSorted());

    const remove = ['--remove', '--force', '--allow-principal', 'User:alice', '--topic', 'orders', '--producer'];
    await asAdmin('AclCommand', ...remove);
    await expect(writeByKcat('PLAIN')).rejects.toThrow(/authorization failed/i);
  });

  test('kafka-configs sets, describes and deletes a user quota', async () => {
    const alice = ['--entity-type', 'users', '--entity-name', 'alice'];
    await asAdmin('ConfigCommand', ...alice, '--alter', '--add-config', 'producer_byte_rate=1048576');
    expect(await asAdmin('ConfigCommand', ...alice, '--describe')).toContain('producer_byte_rate=1048576.0');
    await asAdmin('ConfigCommand', ...alice, '--alter', '--delete-config', 'producer_byte_rate');
    expect(await asAdmin('ConfigCommand', ...alice, '--describe')).not.toContain('producer_byte_rate');
  });

  test('Java and our client authenticate with a token from kafka-delegation-tokens', async () => {
    const tokens = (...what: string[]): Promise<string> => asAdmin('DelegationTokenCommand', ...what);
    const created = await tokens('--create', '--max-life-time-period', '-1', '--renewer-principal', 'User:alice');
    const [id = '', hmac = ''] = /^(\S{22})\s+(\S{88})\s.*User:admin/m.exec(created)?.slice(1) ?? [];
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
      await using kafka = ours({ mechanism, username: id, password: hmac, isToken: true });
      expect(await kafka.admin.listTopics()).toContain('orders');
      const jaas = `${scram} username="${id}" password="${hmac}" tokenauth="true"`;
      const as = clientProperties(mechanism, 'token', jaas);
      expect(await tool('TopicCommand', { as }, '--list')).toContain('orders');
    }
    expect(await tokens('--describe')).toContain(hmac);
    expect(await tokens('--renew', '--renew-time-period', '-1', '--hmac', hmac)).toContain('renew');
    await tokens('--expire', '--expiry-time-period', '-1', '--hmac', hmac);
    expect(await tokens('--describe')).not.toContain(hmac);
  });

  test('the broker logs when a client does not trust its certificate', async () => {
    const foreign = ['-X', 'security.protocol=SASL_SSL', '-X', 'sasl.mechanisms=PLAIN', '-X', 'sasl.username=alice'];
    const listArgs = ['-b', cluster.node(1).bootstrap, '-L', '-m', '5', ...foreign, '-X', 'sasl.password=alice-secret'];
    await expect(runProgram({ program: 'kcat', args: listArgs })).rejects.toThrow(/certificate verify failed/i);
    expect(cluster.node(1).output()).toContain("the client does not trust this node's certificate");
  });

  async function writeByKcat(mechanism: Mechanism): Promise<void> {
    const options = {
      'bootstrap.servers': bootstrap,
      'security.protocol': 'SASL_SSL',
      'ssl.ca.location': file('ca.pem'),
      'sasl.mechanisms': mechanism,
    };
    if (mechanism === 'OAUTHBEARER') return await writeByLibrdkafka({ ...options, ...oidc(endpoint) });
    const input = file('kcat-input');
    writeFileSync(input, `kcat ${mechanism}\n`);
    const auth = { 'sasl.username': 'alice', 'sasl.password': 'alice-secret', 'message.timeout.ms': 30_000 };
    const args = Object.entries({ ...options, ...auth }).flatMap((entry) => ['-X', entry.join('=')]);
    await runProgram({ program: 'kcat', args: ['-P', '-t', 'orders', ...args], stdin: input });
  }

  async function writeByKafkaJs(mechanism: Mechanism): Promise<void> {
    const sasl =
      mechanism === 'OAUTHBEARER'
        ? { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: signedToken('alice') }) }
        : { mechanism: mechanism.toLowerCase(), username: 'alice', password: 'alice-secret' };
    const kafka = new KafkaJs({
      brokers: bootstrap.split(','),
      ssl: { ca: readFileSync(file('ca.pem'), 'utf8') },
      sasl: sasl as SASLOptions,
      logLevel: logLevel.NOTHING,
    });
    const producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: `kafkajs ${mechanism}` }] });
    await producer.disconnect();
  }

  async function writeByJava(mechanism: Mechanism): Promise<void> {
    const input = file('java-input');
    writeFileSync(input, `java ${mechanism}\n`);
    await tool('ConsoleProducer', { as: clientProperties(mechanism, 'alice'), stdin: input }, '--topic', 'orders');
  }

  async function writeByOurs(sasl: SaslOptions): Promise<void> {
    await using kafka = ours(sasl);
    await kafka.producer().send('orders', { value: `ours ${sasl.mechanism}` });
  }
});

/** Returns librdkafka's settings for OAUTHBEARER with OIDC client credentials. */
const oidc = ({ tokensUrl }: TokenEndpoint): Record<string, string> => ({
  'sasl.oauthbearer.method': 'oidc',
  'sasl.oauthbearer.token.endpoint.url': tokensUrl,
  'sasl.oauthbearer.client.id': 'alice',
  'sasl.oauthbearer.client.secret': 'any',
});

/** Produces with librdkafka through Python, because Debian's kcat is built without OIDC support. */
async function writeByLibrdkafka(options: Readonly<Record<string, string>>): Promise<void> {
  const modules = toolPath('librdkafka');
  const program = [
    'import json, sys',
    'from confluent_kafka import Producer',
    'producer = Producer(json.loads(sys.argv[1]))',
    "producer.produce('orders', 'kcat OAUTHBEARER')",
    'sys.exit(producer.flush(60))',
  ].join('\n');
  const args = ['-c', program, JSON.stringify(options)];
  await runProgram({ program: 'python3', args, environment: { PYTHONPATH: modules } });
}

const keytool = (...args: string[]): Promise<string> =>
  runProgram({ program: 'keytool', args: [...args, '-storepass', storePassword, '-noprompt'] });

/** Creates a CA, a node keystore signed by it, and truststores, with the file names from Kafka's documentation. */
async function createKeystores(directory: string): Promise<void> {
  const [caStore = '', server = '', ca = '', request = '', signed = ''] = [
    'ca.jks',
    'server.keystore.jks',
    'ca.pem',
    'server.csr',
    'server.pem',
  ].map((name) => join(directory, name));
  const generate = ['-genkeypair', '-keyalg', 'EC', '-validity', '30'];
  const names = ['-ext', 'SAN=DNS:localhost,IP:127.0.0.1'];
  await keytool(...generate, '-keystore', caStore, '-alias', 'caroot', '-dname', 'CN=test-ca', '-ext', 'bc:c');
  await keytool('-exportcert', '-rfc', '-keystore', caStore, '-alias', 'caroot', '-file', ca);
  await keytool(...generate, '-keystore', server, '-alias', 'localhost', '-dname', 'CN=localhost', ...names);
  await keytool('-certreq', '-keystore', server, '-alias', 'localhost', '-file', request);
  const sign = ['-gencert', '-rfc', '-keystore', caStore, '-alias', 'caroot', '-infile', request, '-outfile', signed];
  await keytool(...sign, ...names);
  for (const store of [server, join(directory, 'server.truststore.jks'), join(directory, 'client.truststore.jks')]) {
    await keytool('-importcert', '-keystore', store, '-alias', 'CARoot', '-file', ca);
  }
  await keytool('-importcert', '-keystore', server, '-alias', 'localhost', '-file', signed);
}

/** Returns the security settings that all nodes share. */
const securitySettings = (directory: string, keysUrl: string): NodeSettings => ({
  'ssl.keystore.location': join(directory, 'server.keystore.jks'),
  'ssl.keystore.password': storePassword,
  'ssl.key.password': storePassword,
  'ssl.truststore.location': join(directory, 'server.truststore.jks'),
  'ssl.truststore.password': storePassword,
  'sasl.enabled.mechanisms': mechanisms.join(','),
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.controller.plain.sasl.jaas.config': `${plain} ${auth('admin')} user_admin="admin-secret";`,
  'listener.name.sasl_ssl.plain.sasl.jaas.config': `${plain} ${auth('admin')} ${plainUsers};`,
  'listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config': `${scram} ${auth('admin')};`,
  'listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config': `${scram} ${auth('admin')};`,
  'listener.name.sasl_ssl.oauthbearer.sasl.jaas.config': `${bearer};`,
  'listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class': validator,
  'sasl.oauthbearer.jwks.endpoint.url': keysUrl,
  'sasl.oauthbearer.expected.audience': tokenAudience,
  'sasl.oauthbearer.expected.issuer': tokenIssuer,
  'delegation.token.secret.key': 'token-secret',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
});

/** Returns three formatted nodes, not yet started, that accept only SASL_SSL connections. */
async function prepareSecuredCluster(directory: string, { keysUrl }: TokenEndpoint): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.prepare({ brokers: 3, settings: securitySettings(directory, keysUrl) });
  for (const node of cluster.nodes) {
    node.configure({
      listeners: `SASL_SSL://${node.bootstrap},CONTROLLER://${node.host}:${node.controllerPort}`,
      'listener.security.protocol.map': 'CONTROLLER:SASL_SSL,SASL_SSL:SASL_SSL',
      'security.inter.broker.protocol': 'SASL_SSL',
      'admin.listeners': undefined,
    });
  }
  await cluster.format('--add-scram', 'SCRAM-SHA-512=[name="admin",password="admin-secret"]');
  return cluster;
}
