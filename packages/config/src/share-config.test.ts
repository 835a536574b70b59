import { expect, test } from 'vitest';
import { validateGroupConfig } from './config-validation.ts';
import type { ConfigContext } from './effective-config.ts';
import { withImpliedSettings } from './node/implied-settings.ts';
import { Settings } from './settings.ts';
import { shareGroupConfigOf, type ShareGroupConfig } from './share-config.ts';
import { testSettings } from './testing/index.ts';

const texts = (entries: Record<string, string> = {}): Map<string, string> => new Map(Object.entries(entries));

function contextOf(group: Record<string, string>, broker: Record<string, string>): ConfigContext {
  const none = (): Map<string, string> => texts();
  const configs = { topic: none, broker: none, clusterDefault: none, clientMetrics: none, group: () => texts(group) };
  return { configs, brokerId: 1, staticConfig: texts(broker) };
}

function configOf({ configs, staticConfig }: ConfigContext): ShareGroupConfig {
  const settings = new Settings(new Map([...testSettings().staticConfig, ...staticConfig]), Infinity);
  return shareGroupConfigOf(settings, configs, 'g');
}

test("a share group's settings override the broker's", () => {
  const group = {
    'share.delivery.count.limit': '3',
    'share.auto.offset.reset': 'by_duration:P1DT2H0.5S',
    'share.retry.backoff.ms': '5000',
    'share.retry.backoff.max.ms': '1000',
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
  };
  const broker = { 'group.share.delivery.count.limit': '7', 'group.share.record.lock.duration.ms': '20000' };
  expect(configOf(contextOf(group, broker))).toMatchObject({
    deliveryCountLimit: 3,
    recordLockDurationMs: 20_000,
    autoOffsetReset: { kind: 'byDuration', durationMs: 26 * 3_600_000 + 500 },
    retryBackoffMaxMs: 5000,
    deadLetters: { topic: 'dlq.jobs', copyRecord: false, requiredPrefix: 'dlq.', autoCreate: false },
  });
  expect(configOf(contextOf({}, broker))).toMatchObject({
    deliveryCountLimit: 7,
    deadLetters: undefined,
  });
});

test('an internal topic is rejected as a dead-letter topic', () => {
  const config = texts({ 'errors.deadletterqueue.topic.name': '__consumer_offsets' });
  expect(() => validateGroupConfig(config)).toThrow('must not start with __');
});

test('the share state topic defaults to the replication factor of the offsets topic in a small cluster', () => {
  const implied = (settings: Record<string, string>): unknown[] => {
    const all = withImpliedSettings(texts({ 'node.id': '1', ...settings }));
    return ['replication.factor', 'min.isr'].map((key) => all.get(`share.coordinator.state.topic.${key}`));
  };
  const small = { 'offsets.topic.replication.factor': '2' };
  expect(implied(small)).toEqual(['2', '1']);
  expect(implied({ ...small, 'share.coordinator.state.topic.replication.factor': '3' })).toEqual(['3', undefined]);
  expect(implied({})).toEqual([undefined, undefined]);
});
