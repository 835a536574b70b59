/**
 * Checks that no setting is silently without effect. The cases are generated from the key tables, so a new key fails
 * here until it is applied, causes a warning or is rejected.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import {
  configDefinitions,
  ConfigError,
  ConfigResourceType,
  SettingsError,
  validateClientMetricsConfig,
  validateDynamicBrokerConfig,
  validateGroupConfig,
  validateTopicConfig,
  whyIneffective,
  type ConfigDefinition,
} from '@tidelog/config';
import { createNodeWorld, MemoryDisk, silentLogger, testNode } from '@tidelog/base';
import { NodeSecurity } from '@tidelog/security';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { nodeConfigOf } from './node-config.ts';

const { TOPIC, BROKER, GROUP, CLIENT_METRICS } = ConfigResourceType;

/** A node that uses TLS and SASL, so that the security settings apply to it. */
const secured = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.quorum.voters': '1@localhost:9093',
  'controller.listener.names': 'CONTROLLER',
  listeners: 'SECURE://localhost:9092,CONTROLLER://localhost:9093',
  'listener.security.protocol.map': 'SECURE:SASL_SSL,CONTROLLER:SASL_SSL',
  'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b";',
  'sasl.oauthbearer.jwks.endpoint.url': 'https://issuer.example/keys',
  'sasl.oauthbearer.expected.audience': 'kafka',
  'sasl.oauthbearer.expected.issuer': 'https://issuer.example',
  'ssl.keystore.key': testNode.key,
  'ssl.keystore.certificate.chain': testNode.cert,
};

const configOf = (settings: Readonly<Record<string, string>>) => nodeConfigOf(new Map(Object.entries(settings)));

/** Returns values other than the default, of which at least one is valid if the key can be changed at all. */
function otherValues({ type, default: fallback, validator }: ConfigDefinition): string[] {
  const listed = validator?.kind === 'oneOf' ? validator.values : [];
  const numbers = [1, -1, 0.1].map((step) => String(Number(fallback) + step));
  const others = type === 'boolean' ? ['true', 'false'] : [...numbers, '1048576', '1', '*', '10.0.0.1:5', 'latest'];
  return [...listed, ...others].filter((text) => text !== fallback);
}

/** Returns a predicate that tests whether a key is named in a source file that reads dynamic configuration. */
function dynamicallyRead(): (name: string) => boolean {
  const root = join(import.meta.dirname, '../../..');
  // These files declare, validate or describe keys, or read only the static configuration.
  const excluded = /\.test\.ts$|\/testing\/|-configs\.ts$|config-validation|ineffective|config\/settings\.ts$/;
  const readsDynamic =
    /\.current\b|(Broker|Optional|Ssl)Settings|EffectiveConfigs|ConfigValues\b|SharePartitionConfig|overrideOf\(/;
  const packages = 'config,broker,controller,coordinator,log,metadata,queues,remote,security,server,tiering';
  const source = globSync(`{${packages}}/src/**/*.ts`, { cwd: root })
    .filter((file) => !excluded.test(file))
    .map((file) => readFileSync(join(root, file), 'utf8'))
    .filter((text) => readsDynamic.test(text))
    .join('\n');
  const isNamed = (name: string): boolean =>
    [`'${name}'`, name.replace(/^(leader|follower)/, '`${side}'), name.replace(/^(consumer|share)/, '`${kind}')].some(
      (text) => /^['`]/.test(text) && source.includes(text),
    );
  const { topic, group } = configDefinitions;
  const inherited = [...topic.values(), ...group.values()].filter(({ name }) => isNamed(name));
  const defaults = new Set(inherited.flatMap(({ synonyms }) => synonyms.map(({ name }) => name)));
  return (name) => isNamed(name) || defaults.has(name);
}

const perBroker = (texts: ReadonlyMap<string, string>) => validateDynamicBrokerConfig(texts, { clusterDefault: false });
const forAll = (texts: ReadonlyMap<string, string>) => validateDynamicBrokerConfig(texts, { clusterDefault: true });
const { topic, group, clientMetrics, broker } = configDefinitions;

test.each([
  ['a topic', TOPIC, 'orders', '', topic, validateTopicConfig],
  ['a group', GROUP, 'billing', '', group, validateGroupConfig],
  ['a client metrics subscription', CLIENT_METRICS, 'all', '', clientMetrics, validateClientMetricsConfig],
  ['all brokers', BROKER, '', '', broker, forAll],
  ['one broker', BROKER, '1', '', broker, perBroker],
  ['one listener', BROKER, '1', 'listener.name.secure.', broker, perBroker],
] as const)(
  'every dynamic change for %s is applied, causes a warning or is rejected',
  (_, resourceType, resourceName, prefix, table, validate) => {
    const { layout } = configOf(secured);
    const isApplied = dynamicallyRead();
    const accepted = [...table.values()].flatMap((definition) => {
      const name = prefix + definition.name;
      const text = otherValues(definition).find((one) => isAccepted(() => validate(new Map([[name, one]]))));
      return text === undefined ? [] : [{ key: definition.name, resourceType, resourceName, name, text }];
    });
    expect(accepted).not.toEqual([]);
    const silent = accepted.filter((one) => !isApplied(one.key) && whyIneffective(one, layout) === undefined);
    expect(silent.map(({ name }) => name)).toEqual([]);
  },
);

function isAccepted(validate: () => unknown): boolean {
  try {
    validate();
    return true;
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

/** The keys for which any text is meaningful, because the value is a name, a path or a URL. */
const freeForm = [
  'errors.deadletterqueue.topic.name.prefix',
  'broker.rack',
  'metadata.log.dir',
  'log.dir',
  'log.dirs',
  'admin.token.file',
  'admin.allowed.hosts',
  'admin.principal',
  'storage.cluster.id',
  'sasl.node.user',
  'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.scope',
  'sasl.oauthbearer.sub.claim.name',
  'sasl.oauthbearer.token.endpoint.url',
  // The inline key in `secured` takes precedence. Otherwise the files are read at startup.
  'ssl.keystore.location',
  'ssl.keystore.key.location',
  // The node validates these when it opens the bucket.
  'remote.storage.url',
  'remote.storage.endpoint',
  'remote.storage.region',
  'remote.storage.sse.kms.key.id',
  // `collectProperties` validates the providers before the configuration is parsed.
  'config.providers',
  // Any topic name is valid.
  'create.topics',
];

test('an unknown value of a static setting causes a warning or is rejected', async () => {
  const world = { ...createNodeWorld(), disk: new MemoryDisk() };
  const isSilent = async (settings: Readonly<Record<string, string>>): Promise<boolean> => {
    try {
      const config = configOf({ ...secured, ...settings });
      if (config.warnings.length > 0) return false;
      (await NodeSecurity.open({ world, config, logger: silentLogger, metrics: new MetricsRegistry() })).close();
      return true;
    } catch (error) {
      if (error instanceof SettingsError) return false;
      throw error;
    }
  };
  expect(await isSilent({})).toBe(true);
  const silent: string[] = [];
  for (const { name, type } of broker.values()) {
    if (type !== 'password' && (await isSilent({ [name]: 'com.example.Unknown' }))) silent.push(name);
  }
  expect(silent.filter((name) => !freeForm.includes(name))).toEqual([]);
});

test.each([
  ['group.consumer.assignors', ''],
  ['group.coordinator.rebalance.protocols', 'consumer'],
  ['offsets.topic.compression.codec', '5'],
])('%s=%s is rejected', (key, value) => {
  expect(() => configOf({ [key]: value })).toThrow(key);
});

test('allow.everyone.if.no.acl.found must be true or false', () => {
  const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  expect(() => configOf({ ...authorizer, 'allow.everyone.if.no.acl.found': 'yes' })).toThrow('expected true or false');
});

test.each([
  [{ 'sasl.enabled.mechanisms': 'PLAIN' }, 'no listener of this node uses SASL'],
  [{ 'ssl.client.auth': 'required' }, 'no listener of this node uses TLS'],
  [{ 'listener.name.plaintext.ssl.client.auth': 'required' }, 'the listener plaintext does not use TLS'],
  [{ 'listener.name.plaintext.connections.max.idle.ms': '5' }, 'does not accept that listener'],
  [{ ...secured, 'listener.name.secure.scram.sha.256.sasl.jaas.config': 'x' }, 'sasl.jaas.config'],
  [{ ...secured, 'listener.name.secure.scram.sasl.jaas.config': 'x' }, 'SASL mechanism prefix'],
  [{ 'log.dir': '/a', 'log.dirs': '/b' }, 'log.dirs is set: log.dir'],
  [{ 'group.coordinator.rebalance.protocols': 'classic,streams' }, 'streams groups are not supported'],
])('a static setting that does not apply to the node causes a warning: case %#', (settings, reason) => {
  expect(configOf(settings).warnings).toEqual([expect.stringContaining(reason)]);
});

test('a dynamic setting that does not apply to the node has a reason', () => {
  const whyOn = (settings: Readonly<Record<string, string>>, name: string, text: string) =>
    whyIneffective({ resourceType: BROKER, resourceName: '1', name, text }, configOf(settings).layout);
  expect(whyOn(secured, 'cordoned.log.dirs', '/typo')).toContain('not in log.dirs');
  expect(whyOn({ ...secured, 'log.dirs': '/a/,/b' }, 'cordoned.log.dirs', '/a,/b/')).toBeUndefined();
  const controller = { ...secured, 'process.roles': 'controller', listeners: 'CONTROLLER://localhost:9093' };
  expect(whyOn(controller, 'log.retention.ms', '5')).toBe('this node is not a broker');
  expect(whyOn(controller, 'max.connections', '5')).toBeUndefined();
});

test('a stored key that is now read-only causes a warning and does not block other changes', () => {
  const stored = new Map([['listeners', 'PLAINTEXT://:9092']]);
  const texts = new Map([...stored, ['max.connections', '5']]);
  expect(validateDynamicBrokerConfig(texts, { clusterDefault: false, stored }).get('max.connections')).toBe(5);
  const setting = { resourceType: BROKER, resourceName: '1', name: 'listeners', text: 'PLAINTEXT://:9092' };
  expect(whyIneffective(setting)).toContain('static configuration');
});

test('a node logs dynamic settings without effect when they change and after a restart', async () => {
  const logged: string[] = [];
  await using cluster = await createCluster({
    onLog: ({ level, message }) => {
      const name = /^ignoring the dynamic setting (\S+)/.exec(message)?.[1];
      if (level === 'warn' && name !== undefined) logged.push(name);
    },
  });
  await using kafka = new Kafka(cluster.bootstrap);
  const { admin } = kafka;
  const id = cluster.brokers[0]?.id ?? -1;
  await expect(admin.alterConfig({ broker: id }, { listeners: 'PLAINTEXT://:1' })).rejects.toThrow('Cannot update');
  await admin.createTopics({ orders: { config: { preallocate: 'true', 'retention.ms': '5000' } } });
  await admin.alterConfig({ group: 'billing' }, { 'streams.num.standby.replicas': '1' });
  await admin.alterConfig({ broker: null }, { 'num.io.threads': '9' });
  await admin.alterConfig({ broker: id }, { 'listener.name.typo.max.connections': '9' });
  const names = ['listener.name.typo.max.connections', 'num.io.threads', 'preallocate', 'streams.num.standby.replicas'];
  await expect.poll(() => logged.toSorted(), { timeout: 60_000 }).toEqual(names);
  await cluster.stop(id);
  logged.length = 0;
  await cluster.restart(id);
  await expect.poll(() => logged.toSorted(), { timeout: 60_000 }).toEqual(names);
});
