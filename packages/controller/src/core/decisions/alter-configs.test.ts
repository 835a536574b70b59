import { runSteps } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { ConfigOperation } from '../config-changes.ts';
import { decideAlterConfigs, decideIncrementalAlterConfigs } from './alter-configs.ts';

const { SET, DELETE, APPEND, SUBTRACT } = ConfigOperation;
const TOPIC = 2;
const BROKER = 4;
const GROUP = 32;

type Change = readonly [name: string, operation: number, value: string | null];

function cluster(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [[1, 2]], configs: { 'retention.ms': '1000', 'cleanup.policy': 'compact' } });
  return harness;
}

function alter(harness: CoreHarness, resourceType: number, resourceName: string, ...changes: Change[]): number {
  const configs = changes.map(([name, configOperation, value]) => ({ name, configOperation, value }));
  const request = { resources: [{ resourceType, resourceName, configs }], validateOnly: false };
  const { responses } = harness.decide((context) => decideIncrementalAlterConfigs(context, request));
  return responses[0]?.errorCode ?? -1;
}

const topicConfigs = (harness: CoreHarness): unknown => Object.fromEntries(harness.state.image.configs.topic('t'));

describe('IncrementalAlterConfigs', () => {
  it('applies SET, DELETE, APPEND and SUBTRACT operations', () => {
    const harness = cluster();
    expect(alter(harness, TOPIC, 't', ['retention.ms', SET, '2000'], ['cleanup.policy', APPEND, 'delete'])).toBe(0);
    expect(topicConfigs(harness)).toEqual({ 'retention.ms': '2000', 'cleanup.policy': 'compact,delete' });
    expect(alter(harness, TOPIC, 't', ['retention.ms', DELETE, null], ['cleanup.policy', SUBTRACT, 'compact'])).toBe(0);
    expect(topicConfigs(harness)).toEqual({ 'cleanup.policy': 'delete' });
  });

  it('rejects an APPEND that makes a list exceed the maximum protocol string length', () => {
    const harness = cluster();
    const append = (group: string): number => alter(harness, TOPIC, 't', ['retention.waits.for.groups', APPEND, group]);
    expect([append('a'.repeat(32_764)), append('\u00e9'), append('b')]).toEqual([0, 0, ErrorCode.INVALID_CONFIG]);
  });

  it('rejects group timeouts outside the bounds configured for the cluster', () => {
    const harness = new CoreHarness({ settings: { 'group.consumer.max.session.timeout.ms': 90000 } });
    const set = (name: string, value: string): number => alter(harness, GROUP, 'g', [name, SET, value]);
    expect(set('consumer.heartbeat.interval.ms', '1')).toBe(ErrorCode.INVALID_CONFIG);
    expect(set('consumer.session.timeout.ms', '90001')).toBe(ErrorCode.INVALID_CONFIG);
    expect(set('consumer.session.timeout.ms', '90000')).toBe(ErrorCode.NONE);
  });

  it('appends to the default value if a list config is not set', () => {
    const harness = cluster();
    alter(harness, TOPIC, 't', ['cleanup.policy', DELETE, null]);
    alter(harness, TOPIC, 't', ['cleanup.policy', APPEND, 'compact']);
    expect(topicConfigs(harness)).toMatchObject({ 'cleanup.policy': 'delete,compact' });
  });

  it('writes no records if the value is unchanged', () => {
    const harness = cluster();
    const before = harness.nextOffset;
    expect(alter(harness, TOPIC, 't', ['retention.ms', SET, '1000'])).toBe(0);
    expect(harness.nextOffset).toBe(before);
  });

  it('sets per-broker and cluster-wide dynamic broker configs', () => {
    const harness = cluster();
    expect(alter(harness, BROKER, '1', ['log.cleaner.threads', SET, '2'])).toBe(0);
    expect(alter(harness, BROKER, '', ['message.max.bytes', SET, '2000000'])).toBe(0);
    expect(harness.state.image.configs.broker(1).get('log.cleaner.threads')).toBe('2');
    expect(harness.state.image.configs.clusterDefault().get('message.max.bytes')).toBe('2000000');
  });

  it('rejects max.connections.per.ip=0 unless an override allows some address', () => {
    const harness = cluster();
    const limit = 'max.connections.per.ip';
    const overrides = 'max.connections.per.ip.overrides';
    expect(alter(harness, BROKER, '', [limit, SET, '0'])).toBe(ErrorCode.INVALID_CONFIG);
    expect(alter(harness, BROKER, '', [overrides, SET, '10.0.0.7:5'])).toBe(0);
    expect(alter(harness, BROKER, '1', [limit, SET, '0'])).toBe(0);
    expect(alter(harness, BROKER, '', [limit, SET, '0'])).toBe(0);
    expect(alter(harness, BROKER, '', [overrides, DELETE, null])).toBe(ErrorCode.INVALID_CONFIG);
    expect(alter(harness, BROKER, '2', [overrides, SET, ''])).toBe(ErrorCode.INVALID_CONFIG);
  });

  const rejections: [string, number, string, Change[], ErrorCode][] = [
    ['an unknown topic', TOPIC, 'u', [['retention.ms', SET, '1']], ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['an unknown broker', BROKER, '9', [['log.cleaner.threads', SET, '2']], ErrorCode.BROKER_ID_NOT_REGISTERED],
    ['a non-numeric broker ID', BROKER, 'x', [['log.cleaner.threads', SET, '2']], ErrorCode.INVALID_REQUEST],
    ['a broker ID with a leading zero', BROKER, '01', [['log.cleaner.threads', SET, '2']], ErrorCode.INVALID_REQUEST],
    ['broker loggers', 8, '1', [['root', SET, 'INFO']], ErrorCode.INVALID_REQUEST],
    ['an unknown resource type', 77, 'x', [['root', SET, 'INFO']], ErrorCode.INVALID_REQUEST],
    ['an unknown key', TOPIC, 't', [['no.such.key', SET, '1']], ErrorCode.INVALID_CONFIG],
    ['an invalid value', TOPIC, 't', [['retention.ms', SET, 'soon']], ErrorCode.INVALID_CONFIG],
    ['a null value', TOPIC, 't', [['retention.ms', SET, null]], ErrorCode.INVALID_REQUEST],
    [
      'a duplicate key',
      TOPIC,
      't',
      [
        ['retention.ms', SET, '1'],
        ['retention.ms', DELETE, null],
      ],
      ErrorCode.INVALID_REQUEST,
    ],
    ['an unknown operation', TOPIC, 't', [['retention.ms', 9, '1']], ErrorCode.INVALID_REQUEST],
    ['APPEND on a non-list config', TOPIC, 't', [['retention.ms', APPEND, '1']], ErrorCode.INVALID_CONFIG],
    ['a read-only broker key', BROKER, '1', [['log.dirs', SET, '/x']], ErrorCode.INVALID_CONFIG],
    ['per-broker min.insync.replicas', BROKER, '1', [['min.insync.replicas', SET, '1']], ErrorCode.INVALID_CONFIG],
    ['deleting the cluster min ISR', BROKER, '', [['min.insync.replicas', DELETE, null]], ErrorCode.INVALID_CONFIG],
  ];
  it.each(rejections)('rejects %s without writing records', (_case, type, name, changes, errorCode) => {
    const harness = cluster();
    const before = harness.nextOffset;
    expect(alter(harness, type, name, ...changes)).toBe(errorCode);
    expect(harness.nextOffset).toBe(before);
  });

  it('rejects a resource that appears twice in the request', () => {
    const resource = { resourceType: TOPIC, resourceName: 't', configs: [] };
    const request = { resources: [resource, resource], validateOnly: false };
    const { responses } = runSteps(decideIncrementalAlterConfigs(cluster().context, request)).response;
    expect(responses.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST]);
  });

  it.each([
    ['the topic', TOPIC, 't'],
    ['the cluster', BROKER, ''],
  ])('clears the ELR when min.insync.replicas is lowered for %s', (_case, type, name) => {
    const harness = new CoreHarness({ settings: { 'min.insync.replicas': 2 } });
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]] });
    harness.expireSessions(2);
    expect(harness.partition('t')).toMatchObject({ isr: [1], elr: [2] });
    expect(alter(harness, type, name, ['min.insync.replicas', SET, '1'])).toBe(0);
    expect(harness.partition('t')).toMatchObject({ isr: [1], elr: [] });
  });
});

describe('AlterConfigs', () => {
  it('replaces all configs of a resource', () => {
    const harness = cluster();
    const configs = [{ name: 'segment.ms', value: '60000' }];
    const request = { resources: [{ resourceType: TOPIC, resourceName: 't', configs }], validateOnly: false };
    harness.decide((context) => decideAlterConfigs(context, request));
    expect(topicConfigs(harness)).toEqual({ 'segment.ms': '60000' });
  });

  it('writes no records if validateOnly is set', () => {
    const harness = cluster();
    const request = { resources: [{ resourceType: TOPIC, resourceName: 't', configs: [] }], validateOnly: true };
    expect(runSteps(decideAlterConfigs(harness.context, request)).records).toEqual([]);
  });
});
