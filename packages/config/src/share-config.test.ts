import { expect, test } from 'vitest';
import { validateGroupConfig } from './config-validation.ts';
import { groupConfigValues, type ConfigContext } from './effective-config.ts';
import { withImpliedSettings } from './node/implied-settings.ts';
import { parseOffsetReset } from './offset-reset.ts';

const texts = (entries: Record<string, string> = {}): Map<string, string> => new Map(Object.entries(entries));

function contextOf(group: Record<string, string>, broker: Record<string, string>): ConfigContext {
  const none = (): Map<string, string> => texts();
  const configs = { topic: none, broker: none, clusterDefault: none, clientMetrics: none, group: () => texts(group) };
  return { configs, brokerId: 1, staticConfig: texts(broker) };
}

test("a share group's settings override the broker's", () => {
  const group = { 'share.delivery.count.limit': '3' };
  const broker = { 'group.share.delivery.count.limit': '7', 'group.share.record.lock.duration.ms': '20000' };
  expect(groupConfigValues(contextOf(group, broker), 'g')).toMatchObject({
    'share.delivery.count.limit': 3,
    'share.record.lock.duration.ms': 20_000,
  });
  expect(groupConfigValues(contextOf({}, broker), 'g')['share.delivery.count.limit']).toBe(7);
});

test('an offset reset by duration accepts days, hours and fractions of a second', () => {
  expect(parseOffsetReset('by_duration:P1DT2H0.5S')).toEqual({ kind: 'byDuration', durationMs: 26 * 3_600_000 + 500 });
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
