import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigError, SettingsError } from '@tidelog/config';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import type { ClientMechanism, ServerMechanism } from '@tidelog/net';
import { NodeSasl } from '@tidelog/security';
import { expect, onTestFinished, test } from 'vitest';
import { nodeConfigOf } from './node-config.ts';

const world = createNodeWorld();

/** A typical Kafka SASL configuration, with a different mechanism on each listener. */
const secured = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.quorum.voters': '1@localhost:9093',
  listeners: 'BROKER://localhost:9092,CLIENT://localhost:9094,CONTROLLER://localhost:9093',
  'controller.listener.names': 'CONTROLLER',
  'inter.broker.listener.name': 'BROKER',
  'listener.security.protocol.map': 'BROKER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
  'listener.name.broker.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required ' +
    'username="admin" password="hush" user_admin="hush";',
  'listener.name.controller.scram-sha-512.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="hush";',
  'listener.name.client.sasl.enabled.mechanisms': 'SCRAM-SHA-512',
};

async function open(settings: Readonly<Record<string, string>>, logger = silentLogger): Promise<NodeSasl> {
  const { reader, sasl } = nodeConfigOf(new Map(Object.entries(settings)));
  return await NodeSasl.open({ world, logger, reader, settings: sasl });
}

async function configError(settings: Readonly<Record<string, string>>): Promise<string> {
  const error: unknown = await open(settings).catch((reason: unknown) => reason);
  if (error instanceof SettingsError || error instanceof ConfigError) return error.message;
  throw new Error('expected a configuration error');
}

/** Runs a SASL exchange and returns 'authenticated' or the server's reason for the failure. */
async function authenticate(
  client: ClientMechanism | undefined,
  mechanisms: readonly ServerMechanism[] = [],
): Promise<string> {
  const exchange = mechanisms.find(({ name }) => name === client?.name)?.begin();
  const steps = client?.authenticate({ host: 'localhost', port: 9092 });
  let challenge = Buffer.alloc(0);
  for (;;) {
    const sent = await steps?.next(challenge);
    if (sent?.value === undefined) return 'authenticated';
    const step = await exchange?.respond(Buffer.from(sent.value));
    if (step === undefined || step.kind === 'failed') return step?.detail ?? 'not offered';
    challenge = Buffer.from(step.bytes);
  }
}

function fileOf(content: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-sasl-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'file'), content);
  return join(directory, 'file');
}

test('nodes authenticate to each other with standard Kafka JAAS settings', async () => {
  const sasl = await open(secured);
  expect(sasl.inbound('CLIENT')?.mechanisms.map(({ name }) => name)).toEqual(['SCRAM-SHA-512']);
  for (const listener of ['BROKER', 'CONTROLLER']) {
    expect(await authenticate(sasl.outbound(listener), sasl.inbound(listener)?.mechanisms)).toBe('authenticated');
  }
  expect(await authenticate(sasl.outbound('CONTROLLER'), sasl.inbound('CLIENT')?.mechanisms)).toContain('unknown user');
  expect(sasl.outbound('CLIENT')).toBeUndefined();
});

test('PLAIN and SCRAM credentials can come from sasl.users.file or from a JAAS file', async () => {
  const { 'listener.name.broker.plain.sasl.jaas.config': _, ...others } = secured;
  const { 'listener.name.controller.scram-sha-512.sasl.jaas.config': __, ...bare } = others;
  const simple = await open({ ...bare, 'sasl.users.file': fileOf('admin=hush\nbob=b'), 'sasl.node.user': 'admin' });
  expect(await authenticate(simple.outbound('BROKER'), simple.inbound('BROKER')?.mechanisms)).toBe('authenticated');
  expect(await authenticate(simple.outbound('CONTROLLER'), simple.inbound('CLIENT')?.mechanisms)).toBe('authenticated');
  const jaas = `KafkaServer {
    org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";
    org.apache.kafka.common.security.scram.ScramLoginModule required username="a" password="b";
  };`;
  const old = await open({ ...bare, 'sasl.jaas.file': fileOf(jaas) });
  expect(await authenticate(old.outbound('BROKER'), old.inbound('BROKER')?.mechanisms)).toBe('authenticated');
  expect(await authenticate(old.outbound('CONTROLLER'), old.inbound('CONTROLLER')?.mechanisms)).toBe('authenticated');
});

test('unsupported or incomplete SASL settings are rejected with an explanation', async () => {
  const jaas = 'listener.name.broker.plain.sasl.jaas.config';
  expect(await configError({ ...secured, 'sasl.enabled.mechanisms': 'GSSAPI' })).toContain('Kerberos is not supported');
  expect(await configError({ ...secured, 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' })).toContain('must include PLAIN');
  expect(await configError({ ...secured, 'sasl.enabled.mechanisms': 'PLAIN,DIGEST-MD5' })).toContain(
    'unknown SASL mechanism DIGEST-MD5',
  );
  expect(await configError({ ...secured, [jaas]: 'org.example.OwnModule required;' })).toContain('PlainLoginModule');
  expect(await configError({ ...secured, [jaas]: 'PlainLoginModule required user_a="hush";' })).toMatch(
    /must have a username and a password(?!.*hush)/,
  );
  expect(await configError({ ...secured, [jaas]: 'PlainLoginModule password="hush"' })).toMatch(
    /invalid JAAS configuration(?!.*hush)/,
  );
  expect(await configError({ ...secured, 'sasl.users.file': '/nowhere/users' })).toContain(
    'cannot read /nowhere/users',
  );
  const handler = 'listener.name.broker.plain.sasl.server.callback.handler.class';
  expect(await configError({ ...secured, [handler]: 'org.example.Own' })).toContain('are not supported');
});

test('connections.max.reauth.ms is resolved per mechanism, then per listener, then per node', async () => {
  const sasl = await open({
    ...secured,
    'connections.max.reauth.ms': '3000',
    'listener.name.broker.connections.max.reauth.ms': '2000',
    'listener.name.broker.scram-sha-512.connections.max.reauth.ms': '1000',
  });
  expect(sasl.inbound('BROKER')?.maxReauthMs('SCRAM-SHA-512')).toBe(1000);
  expect(sasl.inbound('BROKER')?.maxReauthMs('PLAIN')).toBe(2000);
  expect(sasl.inbound('CLIENT')?.maxReauthMs('SCRAM-SHA-512')).toBe(3000);
});

const bearer = 'listener.name.broker.oauthbearer.sasl.oauthbearer';
const byTokens = {
  ...secured,
  'listener.name.broker.sasl.enabled.mechanisms': 'OAUTHBEARER',
  'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
  [`${bearer}.jwks.endpoint.url`]: 'https://issuer.example/keys',
  [`${bearer}.expected.audience`]: 'kafka',
  [`${bearer}.expected.issuer`]: 'https://issuer.example',
  [`${bearer}.token.endpoint.url`]: 'https://issuer.example/token',
  [`${bearer}.client.credentials.client.id`]: 'node',
  [`${bearer}.client.credentials.client.secret`]: 'hush',
};

test('all OAUTHBEARER settings can be given with a listener and mechanism prefix', async () => {
  expect((await open(byTokens)).outbound('BROKER')?.name).toBe('OAUTHBEARER');
});

test.each([
  ['sasl.oauthbearer.jwt.validator.class', byTokens],
  [`${bearer}.jwt.validator.class`, byTokens],
  ['principal.builder.class', {}],
  ['listener.name.ssl.principal.builder.class', { listeners: 'SSL://localhost:9092' }],
  ['listener.name.ssl.ssl.engine.factory.class', { listeners: 'SSL://localhost:9092' }],
])('a custom Java class in %s is rejected', async (key, settings) => {
  expect(await configError({ ...settings, [key]: 'org.example.Own' })).toMatch(new RegExp(`${key}.*Java`));
});

test("Kafka's built-in class names are accepted", async () => {
  const classes = {
    'sasl.oauthbearer.jwt.validator.class': 'org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator',
    'principal.builder.class': 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
  };
  expect(await open({ ...byTokens, ...classes })).toBeInstanceOf(NodeSasl);
});

test("the SCRAM salt of an unknown user cannot be used to verify a guess of the node's password", async () => {
  const saltAt = async (node: NodeSasl): Promise<string | undefined> => {
    const step = await node.inbound('CLIENT')?.mechanisms[0]?.begin().respond(Buffer.from('n,,n=unknown,r=abc'));
    return step?.kind === 'challenge' ? /,s=([^,]+)/.exec(step.bytes.toString())?.[1] : undefined;
  };
  const node = await open(secured);
  const guessedRight = await open(secured);
  expect(await saltAt(node)).toBe(await saltAt(node));
  expect(await saltAt(guessedRight)).not.toBe(await saltAt(node));
});

test.each([
  ['sasl.users.file', 'alice=\n', /the password in line 1 of \S+ is empty/],
  ['sasl.users.file', 'a=b\nalice\n', /the password in line 2 of \S+ is empty/],
  ['sasl.users.file', 'alice=${env:PASSWORD}\n', /the password in line 1 of \S+ contains an unresolved/],
  ['sasl.users.file', 'a=b\nalice=pa\\ss\n', /cannot read \S+ line 2 of \S+ Java's escape rules/],
  [
    'sasl.jaas.file',
    'KafkaServer {\nPlainLoginModule required user_bob="pa\\ss"; };',
    /cannot read \S+ line 2: Java's/,
  ],
  ['sasl.jaas.file', 'KafkaServer { PlainLoginModule required user_bob="${env:X}"; };', /option user_bob contains/],
])('%s with the content %j is rejected', async (key, content, message) => {
  expect(await configError({ ...secured, [key]: fileOf(content) })).toMatch(new RegExp(`^${key}: ${message.source}`));
});

test('an empty SCRAM password in a JAAS setting is rejected', async () => {
  const jaas = 'ScramLoginModule required username="admin" password="";';
  const settings = { ...secured, 'listener.name.controller.scram-sha-512.sasl.jaas.config': jaas };
  expect(await configError(settings)).toContain('option password is empty');
});

test('a node warns about an ignored JAAS option, and rejects an unreadable JAAS truststore', async () => {
  const withOption = (option: string) => ({
    ...byTokens,
    'sasl.jaas.config': `OAuthBearerLoginModule required ${option};`,
  });
  const warnings: string[] = [];
  await open(withOption('audience="kafka"'), { ...silentLogger, warn: (_, message) => void warnings.push(message) });
  expect(warnings).toEqual(['listener BROKER: ignoring unsupported JAAS option audience of OAUTHBEARER']);
  await expect(open(withOption('ssl.truststore.location="/missing"'))).rejects.toThrow('/missing cannot be read');
});

test.each<[string, string, string | undefined]>([
  ['SSL://:9092', 'required', 'CONTROLLER'],
  ['SSL://:9092', 'requested', undefined],
  ['SSL://:9092,PLAINTEXT://:9094', 'required', undefined],
  ['SSL://:9092,CONTROLLER://localhost:9093', 'required', undefined],
])('with listeners=%s and ssl.client.auth=%s, the private listener is %s', (listeners, clientAuth, expected) => {
  const { sasl } = nodeConfigOf(new Map(Object.entries({ listeners, 'ssl.client.auth': clientAuth })));
  expect(sasl.privateListener).toBe(expected);
});
