import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { limitConfigs } from './broker/limit-configs.ts';
import type { ConfigDefinition } from './config-definition.ts';
import { brokerDefinition, configDefinitions, type ConfigDefinitions } from './config-tables.ts';
import { nearestKey } from './suggestions.ts';

/** Only broker keys have an update mode, and only topic keys have synonyms. */
interface KeyFacts extends Partial<Pick<ConfigDefinition, 'type' | 'default' | 'internal' | 'update'>> {
  readonly synonyms?: readonly string[];
}

const text = readFileSync(new URL('testdata/kafka-facts.json', import.meta.url), 'utf8');
const kafka = JSON.parse(text) as Record<keyof ConfigDefinitions, Record<string, KeyFacts>>;
const tables = Object.keys(configDefinitions) as (keyof ConfigDefinitions)[];

/** Tidelog's own keys, which Kafka does not have. */
const tidelogKeys = new Set([
  ...Object.keys(limitConfigs),
  'flush.before.ack',
  'log.flush.before.ack',
  'job.queue.enable',
  'message.offset.gaps.enable',
  'retention.waits.for.groups',
  'retention.waits.max.bytes',
  'min.insync.replicas.auto.enable',
  'log.retention.auto.enable',
  'share.retry.backoff.ms',
  'share.retry.backoff.max.ms',
  'http.listeners',
  'http.metrics.token',
  'http.metrics.names.token',
  'listeners.default.all.interfaces',
  'sasl.password.change.grace.ms',
  'http.max.unread.response.bytes',
  'admin.allowed.hosts',
  'admin.token.file',
  'admin.listeners',
  'admin.principal',
  'admin.max.memory.bytes',
  'admin.chart.idle.interval.ms',
  'admin.schema.registry.url',
  'admin.schema.registry.basic.auth.user.info',
  'admin.schema.registry.bearer.auth.token',
  'admin.token',
  'schema.registry.listeners',
  'health.stall.ms',
  'remote.fetch.cache.bytes',
  'remote.segment.max.age.ms',
  'remote.compacted.upload.interval.ms',
  'remote.upload.check.interval.ms',
  'remote.storage.url',
  'remote.storage.endpoint',
  'remote.storage.addressing.style',
  'remote.storage.sse',
  'remote.storage.sse.kms.key.id',
  'remote.storage.request.timeout.ms',
  'remote.storage.region',
  'remote.history.ms',
  'remote.tail.interval.ms',
  'remote.gc.delay.ms',
  'prometheus.names',
  'log.level',
  'create.topics',
  'balancer.mode',
  'balancer.throttled.rate',
  'balancer.max.disk.usage.percent',
  'replace.lost.replicas.after.ms',
  'self.healing.enable',
  'self.healing.timeout.ms',
  'log.min.free.space',
  'metadata.log.reserved.bytes',
  'socket.request.max.elements',
  'ssl.keystore.key.location',
  'sasl.users',
  'sasl.users.file',
  'sasl.node.user',
  // Kafka defines this key only for clients.
  'sasl.oauthbearer.header.urlencode',
  'sasl.jaas.file',
  'controller.quorum.majority.bootstrap.enable',
  'storage.format.on.start',
  'storage.cluster.id',
]);

/** The keys that Kafka reads only at startup, but that Tidelog can update dynamically. */
const dynamicInTidelog = new Set([
  'group.share.max.share.sessions',
  'max.incremental.fetch.session.cache.slots',
  'socket.request.max.bytes',
]);

/** The keys that Kafka can update dynamically, but that Tidelog reads only at startup. */
const readOnlyInTidelog = new Set([
  'config.providers',
  'listener.security.protocol.map',
  'listeners',
  'num.recovery.threads.per.data.dir',
  'principal.builder.class',
  'sasl.enabled.mechanisms',
  'sasl.jaas.config',
  'sasl.mechanism.inter.broker.protocol',
]);

/** The defaults with which Kafka can lose or skip records. */
const saferDefaults = new Map([
  ['default.replication.factor', '3'],
  ['errors.deadletterqueue.copy.record.enable', 'true'],
  ['share.isolation.level', 'read_committed'],
]);

test.for(tables)("the %s table has Kafka's keys and the listed Tidelog keys", (table) => {
  const declared = [...configDefinitions[table].keys()].filter((name) => !tidelogKeys.has(name));
  const unknown = declared.filter((name) => !(name in kafka[table]));
  expect(unknown, 'Kafka does not have these keys. Add them to tidelogKeys in this file').toEqual([]);
  const missing = Object.keys(kafka[table]).filter((name) => !declared.includes(name));
  expect(missing, 'Kafka has these keys. Declare them, and do not list them in tidelogKeys').toEqual([]);
});

test.for(tables)("the definitions of %s keys match Kafka's", (table) => {
  for (const [name, key] of configDefinitions[table]) {
    const facts = kafka[table][name];
    if (facts === undefined) continue;
    const declared = {
      type: key.type,
      default: key.default,
      internal: key.internal,
      ...(table === 'broker' && { update: key.update }),
      ...(table === 'topic' && { synonyms: key.synonyms.map((synonym) => synonym.name) }),
    };
    expect.soft(declared, `Declare ${name} as Kafka does, or list the deliberate difference in this file`).toEqual({
      internal: false,
      ...facts,
      ...(dynamicInTidelog.has(name) && { update: 'cluster-wide' }),
      ...(readOnlyInTidelog.has(name) && { update: 'read-only' }),
      ...(saferDefaults.has(name) && { default: saferDefaults.get(name) }),
      // A new coordinator replays the whole active segment, so the internal topics have smaller ones.
      ...(/^(offsets|transaction)\..*\.segment\.bytes$/.test(name) && { default: '4194304' }),
      ...(name === 'share.coordinator.state.topic.segment.bytes' && { default: '16777216' }),
      // Kafka has a thread that only accepts connections, so a backlog of 50 is enough there.
      ...(name === 'socket.listen.backlog.size' && { default: '65535' }),
      // A follower fetches a partition once per sync, so 1 MiB would limit it to 50 MiB/s with syncs of 10 ms.
      ...(name === 'replica.fetch.max.bytes' && { default: '4194304' }),
      // Kafka applies no backpressure by default.
      ...(name === 'queued.max.request.bytes' && { default: key.default }),
    });
  }
});

test('every synonym is a broker key, and every key has a one-line description', () => {
  for (const table of Object.values(configDefinitions)) {
    for (const key of table.values()) {
      for (const synonym of key.synonyms) expect(configDefinitions.broker.has(synonym.name)).toBe(true);
      expect(key.documentation).toMatch(/^.{10,100}\.$/);
    }
  }
});

test('a listener-prefixed key uses the definition of its base key', () => {
  expect(brokerDefinition('listener.name.internal.ssl.keystore.password')).toMatchObject({
    name: 'listener.name.internal.ssl.keystore.password',
    type: 'password',
    sensitive: true,
  });
  expect(brokerDefinition('listener.name.sasl.plain.sasl.jaas.config')?.type).toBe('password');
  expect(brokerDefinition('listener.name.internal.nothing')).toBeUndefined();
});

test.each([
  ['log.retention.hour', 'log.retention.hours'],
  ['lisetners', 'listeners'],
  ['advertised.listener', 'advertised.listeners'],
  ['num.partition', 'num.partitions'],
  ['offsets.topic.replicaton.factor', 'offsets.topic.replication.factor'],
])('%s is recognized as a typo of %s', (typo, key) => {
  expect(nearestKey(typo, configDefinitions.broker.keys())).toBe(key);
});

test('no key is suggested for an unrelated name', () => {
  expect(nearestKey('my.very.own.setting', configDefinitions.broker.keys())).toBeUndefined();
});
