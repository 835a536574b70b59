import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { limitConfigs } from './broker/limit-configs.ts';
import { brokerDefinition, configDefinitions, type ConfigTable } from './config-tables.ts';
import { nearestKey } from './nearest-key.ts';

const file = process.env['TIDELOG_KAFKA_CONFIGS'];
const skipReason =
  "Kafka's configuration tables are not in the repository. Set TIDELOG_KAFKA_CONFIGS as CONTRIBUTING.md describes";

/** Tidelog's own keys, which Kafka does not have. */
const own = new Set([
  ...Object.keys(limitConfigs),
  'flush.before.ack',
  'log.flush.before.ack',
  'job.queue.enable',
  'retention.waits.for.groups',
  'retention.waits.max.bytes',
  'share.retry.backoff.ms',
  'share.retry.backoff.max.ms',
  'http.listeners',
  'http.metrics.token',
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

/** Returns the table rows between two headings of the reference file. */
function rows(from: RegExp, to: RegExp): string[][] {
  const text = readFileSync(file as string, 'utf8');
  const part = text.slice(text.search(from), text.search(to));
  return part
    .split('\n')
    .filter((line) => line.startsWith('| ') && !line.startsWith('| Name'))
    .map((line) => line.split('|').map((cell) => cell.trim()));
}

function compare(table: ConfigTable, expected: string[][]): void {
  const here = [...table.values()].filter((key) => !own.has(key.name));
  expect(here.map((key) => key.name).sort()).toEqual(
    expected.map(([, name = '']) => name.replace(' *(internal)*', '')).sort(),
  );
  for (const [, label = '', type, fallback = ''] of expected) {
    const name = label.replace(' *(internal)*', '');
    const key = table.get(name);
    const absent = key?.default === null ? 'null' : '<required>';
    const text = key?.default === '' ? '""' : (key?.default ?? absent);
    expect([name, key?.type.toUpperCase(), key?.internal]).toEqual([name, type, label !== name]);
    // Kafka applies no backpressure by default.
    if (name === 'queued.max.request.bytes') continue;
    const plain = fallback.replace(/ \(.*\)$/, '').replace('2147483647.0', '2.147483647E9');
    expect([name, text.replace('.0', '')]).toEqual([name, plain.replace('.0', '')]);
  }
}

test("broker keys match Kafka's types, defaults and update modes", ({ skip }) => {
  skip(file === undefined, skipReason);
  const expected = rows(/^## 1\./m, /^## 3\./m);
  compare(configDefinitions.broker, expected);
  for (const [, name = '', , , , , update] of expected) {
    const key = configDefinitions.broker.get(name.replace(' *(internal)*', ''));
    const unlessReadOnly = dynamicInTidelog.has(name) ? 'cluster-wide' : update;
    expect([name, key?.update]).toEqual([name, readOnlyInTidelog.has(name) ? 'read-only' : unlessReadOnly]);
  }
});

test("topic keys and their synonyms match Kafka's", ({ skip }) => {
  skip(file === undefined, skipReason);
  const expected = rows(/^## 4\./m, /^Rules \(`LogConfig/m);
  compare(configDefinitions.topic, expected);
  for (const [, name = '', , , , , synonyms = ''] of expected) {
    const key = configDefinitions.topic.get(name.replace(' *(internal)*', ''));
    expect(key?.synonyms.map((synonym) => synonym.name).join(' , ')).toBe(synonyms);
  }
});

test("group and client metrics keys match Kafka's", ({ skip }) => {
  skip(file === undefined, skipReason);
  compare(configDefinitions.group, rows(/^## 5\./m, /^## 6\./m));
  compare(configDefinitions.clientMetrics, rows(/^## 6\./m, /^## 7\./m));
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
