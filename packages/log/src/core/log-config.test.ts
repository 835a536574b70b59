import { topicConfigOf, type ConfigTexts } from '@tidelog/config';
import { expect, test } from 'vitest';
import { logConfigOf, type LogConfig } from './log-config.ts';

function configOf(ofTopic: Record<string, string>, ofBroker: Record<string, string> = {}): LogConfig {
  const none = (): ConfigTexts => new Map();
  const configs = { topic: none, broker: none, clusterDefault: none, group: none, clientMetrics: none };
  const context = { configs, brokerId: 1, staticConfig: new Map(Object.entries(ofBroker)) };
  return logConfigOf(topicConfigOf(context, new Map(Object.entries(ofTopic))));
}

test('the log config has parsed numbers and uses Infinity for no limit', () => {
  const ofTopic = { 'compression.type': 'zstd', 'cleanup.policy': 'compact,delete' };
  const config = configOf(ofTopic, { 'log.flush.before.ack': 'false' });
  expect(config).toMatchObject({
    segmentBytes: 1_073_741_824,
    retentionMs: 604_800_000,
    retentionBytes: -1,
    cleanupPolicy: ['compact', 'delete'],
    compressionType: 'zstd',
    compressionLevel: 3,
    flushMs: Infinity,
    flushMessages: Infinity,
    messageTimestampBeforeMaxMs: Infinity,
    minCleanableDirtyRatio: 0.5,
    flushBeforeAck: false,
  });
});

test('an invalid stored value falls back to the default', () => {
  expect(configOf({ 'segment.bytes': 'huge' }).segmentBytes).toBe(1_073_741_824);
});

test('any negative log.retention.ms means unlimited retention', () => {
  expect(configOf({}, { 'log.retention.ms': '-2' }).retentionMs).toBe(-1);
});

test('a topic accepts a compressed record that is as large as its max.message.bytes', () => {
  expect(configOf({ 'max.message.bytes': String(50 << 20) }).maxDecompressedMessageBytes).toBe(50 << 20);
});

test.each([
  { topic: undefined, broker: undefined, record: 64 << 20, batch: 64 << 20 },
  { topic: 1000, broker: undefined, record: 1000, batch: 32 << 20 },
  { topic: 2_000_000_000, broker: undefined, record: 32 << 20, batch: 32 << 20 },
  { topic: 2_000_000_000, broker: 5000, record: 5000, batch: 32 << 20 },
  { topic: undefined, broker: 5000, record: 5000, batch: 32 << 20 },
  { topic: undefined, broker: 100 << 20, record: 100 << 20, batch: 100 << 20 },
])('max.decompressed.message.bytes of $topic on the topic and $broker on the broker', (limits) => {
  const key = 'max.decompressed.message.bytes';
  const ofTopic = limits.topic === undefined ? { 'max.message.bytes': '2147483647' } : { [key]: String(limits.topic) };
  const ofBroker = limits.broker === undefined ? {} : { [key]: String(limits.broker) };
  expect(configOf(ofTopic, ofBroker)).toMatchObject({
    maxDecompressedMessageBytes: limits.record,
    maxDecompressedBatchBytes: limits.batch,
  });
});

test.for([
  { total: '5000', local: '-2', effective: 5000 },
  { total: '-1', local: '-2', effective: -1 },
  { total: '5000', local: '0', effective: 0 },
  { total: '5000', local: '9000', effective: 5000 },
  { total: '0', local: '9000', effective: 0 },
  { total: '-1', local: '9000', effective: 9000 },
])('the local retention is at most the total retention: %o', ({ total, local, effective }) => {
  expect(configOf({ 'retention.ms': total, 'local.retention.ms': local }).localRetentionMs).toBe(effective);
  expect(configOf({ 'retention.bytes': total, 'local.retention.bytes': local }).localRetentionBytes).toBe(effective);
});

test.for([
  ['delete', false],
  ['compact,delete', true],
] as const)('a tiered log with the policy %s stays whole on disk: %s', ([policy, keepsWholeLog]) => {
  expect(configOf({ 'cleanup.policy': policy }).keepsWholeLog).toBe(keepsWholeLog);
});
