import { SettingsError } from '@tidelog/config';
import { expect, test } from 'vitest';
import { nodeConfigOf } from './node-config.ts';

const combined = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://one:9092,CONTROLLER://0.0.0.0:9093',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '1@one:9093',
};

const texts = (settings: Readonly<Record<string, string>>): Map<string, string> => new Map(Object.entries(settings));

function invalidKeys(settings: Readonly<Record<string, string>>): readonly string[] {
  try {
    nodeConfigOf(texts(settings));
    return [];
  } catch (error) {
    if (error instanceof SettingsError) return error.errors.map(({ key }) => key);
    throw error;
  }
}

test('a listener on 0.0.0.0 needs an advertised address on a broker, but not on a controller', () => {
  expect(nodeConfigOf(texts(combined)).advertised[1]).toEqual({ listenerName: 'CONTROLLER', host: '', port: 9093 });
  expect(invalidKeys({ ...combined, listeners: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://:9093' })).toEqual([
    'advertised.listeners',
  ]);
});

test('all configuration errors are reported together, without follow-up errors', () => {
  const settings = {
    ...combined,
    'node.id': 'one',
    listeners: 'PLAINTEXT',
    'controller.quorum.voters': 'one:9093',
    'num.partitions': '0',
  };
  expect(invalidKeys(settings)).toEqual(['node.id', 'listeners', 'controller.quorum.voters', 'num.partitions']);
});

test('broker.id is an alias of node.id and must not conflict with it', () => {
  const { 'node.id': _, ...older } = combined;
  expect(nodeConfigOf(texts({ ...older, 'broker.id': '7' })).nodeId).toBe(7);
  expect(invalidKeys({ ...combined, 'broker.id': '7' })).toEqual(['broker.id']);
});

test('an unknown key causes a warning that suggests the closest known key', () => {
  const settings = { ...combined, port: 'tcp://10.0.0.1:9092', 'num.partition': '3' };
  expect(nodeConfigOf(texts(settings)).warnings).toEqual([
    'ignoring unknown settings: port, num.partition (did you mean num.partitions?)',
  ]);
});

test('the error for a missing key includes the warning about its misspelled form', () => {
  const { 'node.id': _, ...others } = combined;
  const warnings = [expect.stringContaining('node.ids (did you mean node.id?)')];
  expect(() => nodeConfigOf(texts({ ...others, 'node.ids': '1' }))).toThrow(expect.objectContaining({ warnings }));
});

test('a node without cluster settings becomes a single-node cluster', () => {
  const config = nodeConfigOf(texts({ 'advertised.listeners': 'PLAINTEXT://kafka:9092' }));
  expect(config).toMatchObject({ nodeId: 1, isBroker: true, isController: true });
  expect(config.advertised[0]).toEqual({ listenerName: 'PLAINTEXT', host: 'kafka', port: 9092 });
  expect(invalidKeys({ 'zookeeper.connect': 'zookeeper:2181' })).toContain('process.roles');
});

test('the first error for a ZooKeeper configuration names the variables to change', () => {
  const listeners = { 'advertised.listeners': 'PLAINTEXT://kafka:9092' };
  expect(() => nodeConfigOf(texts({ ...listeners, 'zookeeper.connect': 'zookeeper:2181', 'broker.id': '1' }))).toThrow(
    /^ZooKeeper mode is not supported[^;]*KAFKA_ZOOKEEPER_CONNECT and KAFKA_BROKER_ID[^;]*KAFKA_PROCESS_ROLES/,
  );
});

test("the advice for Confluent's ZooKeeper service makes the node listen on each advertised port", () => {
  const service = {
    'advertised.listeners': 'PLAINTEXT://kafka:29092,PLAINTEXT_HOST://localhost:9092',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
  };
  const listeners = 'PLAINTEXT://:29092,PLAINTEXT_HOST://:9092';
  const withZookeeper = texts({ ...service, 'zookeeper.connect': 'zookeeper:2181', 'broker.id': '1' });
  expect(() => nodeConfigOf(withZookeeper)).toThrow(`Also set KAFKA_LISTENERS=${listeners} `);
  expect(nodeConfigOf(texts({ ...service, listeners })).brokerListeners).toMatchObject([
    { port: 29092 },
    { port: 9092 },
  ]);
});

test('a single-node cluster uses the CONTROLLER listener if one is configured', () => {
  const config = nodeConfigOf(texts({ listeners: 'PLAINTEXT://:9292,CONTROLLER://:9293' }));
  expect(config.controllerListeners).toEqual([{ listenerName: 'CONTROLLER', host: '', port: 9293 }]);
  expect(config.quorum).toMatchObject({ voters: [{ nodeId: 1, host: 'localhost', port: 9293 }] });
});

test('a broker configured with a local ZooKeeper becomes a single-node cluster on a free controller port', () => {
  const settings = {
    'broker.id': '7',
    'zookeeper.connect': 'localhost:2181',
    listeners: 'PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092',
    'listener.security.protocol.map': 'BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'advertised.listeners': 'PLAINTEXT://localhost:32768,BROKER://localhost:9092',
  };
  const config = nodeConfigOf(texts(settings));
  expect(config.nodeId).toBe(7);
  expect(config.controllerListeners).toEqual([{ listenerName: 'CONTROLLER', host: 'localhost', port: 9094 }]);
});

test('the default inter-broker listener is the one named after the inter-broker protocol', () => {
  const listeners = 'OUTSIDE://one:9094,PLAINTEXT://one:9092,CONTROLLER://one:9093';
  const map = 'OUTSIDE:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT';
  const config = nodeConfigOf(texts({ ...combined, listeners, 'listener.security.protocol.map': map }));
  expect(config.interBrokerListenerName).toBe('PLAINTEXT');
});

const standard = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };

test('StandardAuthorizer is configured by super.users and allow.everyone.if.no.acl.found', () => {
  const settings = {
    ...standard,
    'super.users': 'User:admin;User:ANONYMOUS',
    'allow.everyone.if.no.acl.found': 'false',
  };
  const config = nodeConfigOf(texts({ ...combined, ...settings }));
  expect(config.authorizer).toEqual({
    superUsers: ['User:admin', 'User:ANONYMOUS'],
    allowEveryoneIfNoAclFound: false,
  });
  expect(config.warnings).toEqual([
    'super.users includes User:ANONYMOUS: every client of a PLAINTEXT listener has full access',
  ]);
});

test('startup warns if the authorizer would deny requests from other nodes', () => {
  const { warnings } = nodeConfigOf(texts({ ...combined, ...standard, 'super.users': 'User:admin' }));
  expect(warnings).toEqual([
    expect.stringContaining('other nodes connect as User:ANONYMOUS on the PLAINTEXT listener'),
  ]);
});

test('super.users without an authorizer causes a warning', () => {
  expect(nodeConfigOf(texts({ ...combined, 'super.users': 'User:admin' })).warnings).toEqual([
    'ignoring settings because authorizer.class.name is not set: super.users',
  ]);
});

test.each([
  ['super.users', { ...standard, 'super.users': 'admin' }],
  ['authorizer.class.name', { 'authorizer.class.name': 'org.example.Mine', 'allow.everyone.if.no.acl.found': 'true' }],
  ['create.topic.policy.class.name', { 'create.topic.policy.class.name': 'org.example.Policy' }],
])('a security setting that would not be enforced prevents startup: %s', (key, settings) => {
  expect(invalidKeys({ ...combined, ...settings })).toEqual([key]);
});

test('an ignored key causes a warning that gives the reason', () => {
  const settings = { ...combined, 'num.io.threads': '4', 'num.network.threads': '3', 'ssl.provider': 'BC' };
  expect(nodeConfigOf(texts(settings)).warnings).toEqual([
    'ignoring settings because Tidelog runs on a single event loop: num.io.threads',
    'ignoring settings because Tidelog uses OpenSSL instead of Java security providers: ssl.provider',
  ]);
});

test('a listener must use one of the four security protocols', () => {
  const map = 'listener.security.protocol.map';
  const settings = { ...combined, [map]: 'PLAINTEXT:plaintext, CONTROLLER:PLAINTEXT,' };
  expect(nodeConfigOf(texts(settings)).securityProtocols.get('PLAINTEXT')).toBe('PLAINTEXT');
  for (const protocol of ['TLS', 'SASL']) {
    expect(invalidKeys({ ...combined, [map]: `PLAINTEXT:${protocol},CONTROLLER:PLAINTEXT` })).toEqual([map]);
  }
});

test('security.inter.broker.protocol=SSL never falls back to a plaintext listener', () => {
  const key = 'security.inter.broker.protocol';
  expect(invalidKeys({ ...combined, [key]: 'SSL' })).toEqual([key]);
  const settings = {
    ...combined,
    listeners: 'OPEN://one:9092,CLOSED://one:9094,CONTROLLER://one:9093',
    'listener.security.protocol.map': 'OPEN:PLAINTEXT,CLOSED:SSL,CONTROLLER:PLAINTEXT',
    [key]: 'SSL',
  };
  expect(nodeConfigOf(texts(settings)).interBrokerListenerName).toBe('CLOSED');
});

test.each([
  ['log.dirs', { 'log.dirs': '' }],
  ['log.dir', { 'log.dir': '' }],
  ['http.listeners', { 'http.listeners': 'http://localhost:8080,https://:8443' }],
  ['admin.listeners', { 'admin.listeners': 'http://localhost:80900' }],
  ['schema.registry.listeners', { 'schema.registry.listeners': 'localhost:8081' }],
  ['admin.schema.registry.url', { 'admin.schema.registry.url': 'registry:8081' }],
  ['admin.schema.registry.url', { 'admin.schema.registry.url': 'https://user:secret@registry' }],
  ['controller.quorum.voters', { 'controller.quorum.voters': '1@one:9093,2@two:9093,2@three:9093' }],
  ['node.id', { 'process.roles': 'broker', listeners: 'PLAINTEXT://one:9092' }],
])('an unusable value prevents startup: %s', (key, settings) => {
  expect(invalidKeys({ ...combined, ...settings })).toEqual([key]);
});

test('a setting for a listener that does not exist causes a warning', () => {
  const lost = ['listener.name.external.ssl.client.auth', 'listener.name.ssl2.ssl.client.auth'];
  const keys = [...lost, 'listener.name.ssl.ssl.client.auth', 'listener.name.http.ssl.client.auth'];
  const tls = { listeners: 'SSL://one:9092,CONTROLLER://localhost:9093', 'http.listeners': 'https://:8443' };
  const settings = { ...combined, ...tls, ...Object.fromEntries(keys.map((key) => [key, 'required'])) };
  expect(nodeConfigOf(texts(settings)).warnings).toEqual([expect.stringMatching(`: ${lost.join(', ')}$`)]);
});

test('if other listeners use TLS, a plaintext controller listener must be mapped explicitly', () => {
  const map = 'listener.security.protocol.map';
  const settings = { ...combined, listeners: 'SSL://one:9092,CONTROLLER://:9093' };
  expect(invalidKeys(settings)).toEqual([map]);
  expect(invalidKeys({ ...settings, [map]: 'SSL:SSL,CONTROLLER:PLAINTEXT' })).toEqual([]);
  expect(invalidKeys({ listeners: 'SSL://one:9092' })).toEqual([]);
});

const secured = {
  listeners: 'SASL_SSL://one:9092,CLIENTS://one:9094',
  'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CLIENTS:SSL',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
};

test.each([
  ['authoriser.class.name', 'authorizer.class.name'],
  ['authorizer.class', 'authorizer.class.name'],
  ['Authorizer.Class.Name', 'authorizer.class.name'],
  ['"authorizer.class.name"', 'authorizer.class.name'],
  ['KAFKA_AUTHORIZER_CLASS_NAME', 'authorizer.class.name'],
  ['authorization.class.name', 'authorizer.class.name'],
  ['authorizer', 'authorizer.class.name'],
  ['ssl.client.authentication', 'ssl.client.auth'],
  ['listener.name.clients.ssl.client.auth.mode', 'listener.name.clients.ssl.client.auth'],
  ['super.user', 'super.users'],
  ['listener', 'listeners'],
  ['advertized.listeners', 'advertised.listeners'],
  ['min.in.sync.replicas', 'min.insync.replicas'],
  ['flush.before.ack', 'log.flush.before.ack'],
  ['logs.dirs', 'log.dirs'],
  ['ssl.enabled.mechanisms', 'sasl.enabled.mechanisms'],
  ['listener.name.clients.ssl.client.auht', 'listener.name.clients.ssl.client.auth'],
  ['listeners.name.clients.ssl.client.auth', 'listener.name.clients.ssl.client.auth'],
  ['listener.name.CLIENTS.ssl.client.auth', 'listener.name.clients.ssl.client.auth'],
  ['listener.name.client.ssl.client.auth', 'listener.name.clients.ssl.client.auth'],
  ['listener.name.sasl.ssl.ssl.client.auth', 'listener.name.sasl_ssl.ssl.client.auth'],
])('the near miss %s stops the start', (key, meant) => {
  expect(() => nodeConfigOf(texts({ ...secured, [key]: 'required' }))).toThrow(`${key}: did you mean ${meant}?`);
});

test.each([
  'node.ip',
  'cluster.id',
  'security.protocol',
  'sasl.username',
  'advertised.port',
  'service.host',
  'schema.registry.url',
])('the unknown key %s is a warning', (key) => {
  expect(nodeConfigOf(texts({ ...secured, [key]: '1' })).warnings.join()).toContain(`unknown settings: ${key}`);
});

test('a stray line that may be a secret is not printed', () => {
  const stray = { MIGHAgEAMBMGByqGSM49: '', hunter2: '', 'correct.horse': '', abcd: '=' };
  expect(nodeConfigOf(texts(stray)).warnings).toEqual(['ignoring unknown settings: [hidden]']);
});
