import { expect, test } from 'vitest';
import {
  validateClientMetricsConfig,
  validateDynamicBrokerConfig,
  validateGroupConfig,
  validateTopicConfig,
} from './config-validation.ts';
import { testSettings } from './testing/index.ts';

function texts(object: Record<string, string>): ReadonlyMap<string, string> {
  return new Map(Object.entries(object));
}

test('a valid topic configuration is parsed, and an invalid one fails with its first error', () => {
  expect(validateTopicConfig(texts({ 'retention.ms': '5' })).get('retention.ms')).toBe(5);
  expect(() => validateTopicConfig(texts({ 'retention.m': '5' }))).toThrow(
    'Unknown topic config name: retention.m (did you mean retention.ms?)',
  );
  expect(() => validateTopicConfig(texts({ 'max.compaction.lag.ms': '5', 'min.compaction.lag.ms': '6' }))).toThrow(
    'conflict topic config setting min.compaction.lag.ms (6) > max.compaction.lag.ms (5)',
  );
});

test('a list with a long run of spaces is parsed in linear time', () => {
  const name = 'retention.waits.for.groups';
  // A quadratic algorithm would take minutes on this input.
  const group = `a${' '.repeat(500_000)}b`;
  expect(validateTopicConfig(texts({ [name]: `${group} , c` })).get(name)).toEqual([group, 'c']);
});

test('a broker setting can be changed dynamically only if its update mode allows it', () => {
  const one = { clusterDefault: false };
  const all = { clusterDefault: true };
  expect(validateDynamicBrokerConfig(texts({ 'log.cleaner.backoff.ms': '9' }), all).size).toBe(1);
  const location = 'listener.name.x.ssl.keystore.location';
  expect(validateDynamicBrokerConfig(texts({ [location]: '/k' }), one).size).toBe(1);
  expect(() => validateDynamicBrokerConfig(texts({ [location]: '/k' }), all)).toThrow(/specify a broker ID/);
  expect(() => validateDynamicBrokerConfig(texts({ 'ssl.keystore.location': '/k' }), one)).toThrow(/one listener/);
  const fixed = ['node.id', 'listener.name.x.plain.sasl.jaas.config', 'listener.name.x.sasl.enabled.mechanisms'];
  for (const name of fixed) {
    expect(() => validateDynamicBrokerConfig(texts({ [name]: '2' }), one)).toThrow(/Cannot update .* dynamically/);
  }
  expect(validateDynamicBrokerConfig(texts({ 'listener.name.x.max.connections': '9' }), one).size).toBe(1);
  expect(() => validateDynamicBrokerConfig(texts({ 'log.cleaner.backof.ms': '9' }), one)).toThrow(/did you mean/);
});

test('malformed max.connections.per.ip.overrides entries are rejected', () => {
  const set = (text: string) => () =>
    validateDynamicBrokerConfig(texts({ 'max.connections.per.ip.overrides': text }), { clusterDefault: true });
  for (const text of ['localhost:5', '10.0.0.7', '10.0.0.256:5', ':::5:5']) expect(set(text)).toThrow(/invalid entry/);
  for (const text of ['', '10.0.0.7:50, ::1:5', 'fe80::1%eth0:5']) expect(set(text)).not.toThrow();
});

test('principal.builder.class cannot be changed dynamically', () => {
  const builder = texts({ 'principal.builder.class': 'com.example.Principals' });
  expect(() => validateDynamicBrokerConfig(builder, { clusterDefault: false })).toThrow(/restart the broker/);
});

test("group settings must be within the broker's minimum and maximum", () => {
  const bounds = testSettings().current;
  expect(validateGroupConfig(texts({ 'consumer.session.timeout.ms': '50000' }), bounds).size).toBe(1);
  expect(() => validateGroupConfig(texts({ 'consumer.session.timeout.ms': '70000' }), bounds)).toThrow(
    'consumer.session.timeout.ms must be less than or equal to group.consumer.max.session.timeout.ms (60000)',
  );
  expect(() => validateGroupConfig(texts({ 'share.session.timeout.ms': '6000' }), bounds)).toThrow(
    /greater than or equal to group.share.min.session.timeout.ms/,
  );
  expect(() => validateGroupConfig(texts({ 'consumer.heartbeat.interval.ms': '45000' }))).toThrow(
    /must be greater than/,
  );
});

test('the client metrics push interval must be between 100 ms and one hour', () => {
  expect(() => validateClientMetricsConfig(texts({ 'interval.ms': '99' }))).toThrow(/between 100 and 3600000/);
  expect(validateClientMetricsConfig(texts({ 'interval.ms': '100' })).get('interval.ms')).toBe(100);
});

test.each([
  ['log.cleaner.io.max.bytes.per.second', '0'],
  ['log.cleaner.io.buffer.load.factor', '0'],
  ['log.cleaner.io.buffer.load.factor', '-1'],
  ['log.cleaner.io.buffer.load.factor', '90'],
])('the invalid log cleaner setting %s=%s is rejected', (name, text) => {
  expect(() => validateDynamicBrokerConfig(texts({ [name]: text }), { clusterDefault: true })).toThrow(/Value must/);
});

test.each([
  ['log.retention.hours', 'set log.retention.ms instead'],
  ['log.roll.hours', 'set log.roll.ms instead'],
  ['node.id', 'restart the broker'],
])('the error for the read-only key %s names its dynamic synonym, if it has one', (name, advice) => {
  expect(() => validateDynamicBrokerConfig(texts({ [name]: '1' }), { clusterDefault: false })).toThrow(advice);
});

test('retention waits for at most 100 groups', () => {
  const listing = (length: number) =>
    texts({ 'retention.waits.for.groups': Array.from({ length }, (_, i) => i).join() });
  expect(validateTopicConfig(listing(100)).size).toBe(1);
  expect(() => validateTopicConfig(listing(101))).toThrow('the maximum is 100');
});
