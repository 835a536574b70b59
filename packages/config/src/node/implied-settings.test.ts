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

const local = 'PLAINTEXT://localhost:9092';
const everywhere = 'PLAINTEXT://:9092';
const openHttp = 'http://0.0.0.0:8080';
const broker = { 'process.roles': 'broker', 'node.id': '4' };

test.each<[string, string, string | undefined, Record<string, string>]>([
  ['a node without settings', local, undefined, {}],
  ['a node that advertises the loopback', local, undefined, { 'advertised.listeners': 'PLAINTEXT://[::1]:9092' }],
  ['a node that advertises another host', everywhere, undefined, { 'advertised.listeners': 'PLAINTEXT://one:9092' }],
  ['an explicit listener', everywhere, undefined, { listeners: everywhere }],
  ['the image', everywhere, openHttp, { 'listeners.default.all.interfaces': 'true' }],
  ['a cluster on one machine', local, undefined, { ...broker, [voters]: '1@localhost:9093,2@127.0.0.1:9095' }],
  ['a static quorum on several hosts', everywhere, openHttp, { ...broker, [voters]: '1@a:9093,2@b:9093' }],
  ['a dynamic quorum on several hosts', everywhere, openHttp, { ...broker, [servers]: 'controllers:9093' }],
  [
    'the first controller of a cluster on several hosts',
    everywhere,
    openHttp,
    {
      [servers]: 'localhost:9093',
      'controller.listener.names': 'QUORUM',
      'advertised.listeners': 'PLAINTEXT://one:9092,QUORUM://one:9093',
    },
  ],
])('%s binds %s, and the HTTP default is %s', (_, listener, http, settings) => {
  const implied = withImpliedSettings(new Map(Object.entries(settings)));
  expect([implied.get('listeners')?.split(',')[0], implied.get('http.listeners')]).toEqual([listener, http]);
});
