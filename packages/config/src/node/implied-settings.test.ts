import { expect, test } from 'vitest';
import { defaultSettings } from '../index.ts';
import { withImpliedSettings } from './implied-settings.ts';

const combined = { 'process.roles': 'broker,controller', 'node.id': '1' };
const unreplicated = { 'offsets.topic.replication.factor': '1' };
const voters = 'controller.quorum.voters';
const servers = 'controller.quorum.bootstrap.servers';

test.each<[string, string, Record<string, string>]>([
  ['a node without settings', 'true', {}],
  ['the only static voter', 'true', { ...combined, [voters]: '1@kafka:9093' }],
  ["Kafka's sample configuration", 'true', { ...combined, ...unreplicated, [servers]: 'localhost:9093' }],
  ['a single node that opts out', 'false', { 'log.flush.before.ack': 'false' }],
  ['one of three voters', 'true', { ...combined, ...unreplicated, [voters]: '1@a:9093,2@b:9093,3@c:9093' }],
  ['a node that joins a quorum', 'true', { ...combined, [servers]: 'controllers:9093' }],
  ['a dedicated controller', 'true', { ...combined, 'process.roles': 'controller', [voters]: '1@a:9093' }],
])('log.flush.before.ack of %s is %s', (_, expected, settings) => {
  const implied = withImpliedSettings(new Map(Object.entries(settings))).get('log.flush.before.ack');
  expect(implied ?? String(defaultSettings['log.flush.before.ack'])).toBe(expected);
});
