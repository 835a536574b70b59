import { readFileSync } from 'node:fs';
import { collectProperties, ConfigResourceType, parseTopicConfigRules } from '@tidelog/config';
import { type TestSettings } from '@tidelog/config/testing';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness, type NewTopic } from '../../testing/core-harness.ts';
import { decideAlterConfigs, decideIncrementalAlterConfigs } from '../decisions/alter-configs.ts';
import { decideAlterPartitionReassignments } from '../decisions/alter-partition-reassignments.ts';
import { decideCreatePartitions } from '../decisions/create-partitions.ts';
import { decideCreateTopics } from '../decisions/create-topics.ts';

const { NONE, POLICY_VIOLATION } = ErrorCode;

function cluster(policy: TestSettings): CoreHarness {
  const harness = new CoreHarness({ settings: policy });
  harness.bringUp([1, 2, 3]);
  return harness;
}

const rules = (...entries: string[]) => ({ 'topic.policy.allowed.configs': entries });
const minSegment = rules('segment.bytes=16777216..');

test.each<[TestSettings, Partial<NewTopic>, number]>([
  [{ 'topic.policy.min.replication.factor': 2 }, {}, POLICY_VIOLATION],
  [{ 'topic.policy.min.replication.factor': 2 }, { assignments: [[1]] }, POLICY_VIOLATION],
  [{ 'topic.policy.min.replication.factor': 2 }, { replicationFactor: 2 }, NONE],
  [{ 'topic.policy.max.partitions': 1 }, { numPartitions: 2 }, POLICY_VIOLATION],
  [{ 'topic.policy.max.partitions': 1 }, { assignments: [[1], [2]] }, POLICY_VIOLATION],
  [rules('retention.ms=..1000'), {}, POLICY_VIOLATION],
  [rules('retention.ms=..1000'), { configs: { 'retention.ms': '-1' } }, POLICY_VIOLATION],
  [rules('retention.ms=..1000'), { configs: { 'retention.ms': ' 1000' } }, NONE],
  [rules('retention.ms=1000..'), { configs: { 'retention.ms': '-1' } }, NONE],
  [rules('cleanup.policy=delete'), { configs: { 'cleanup.policy': 'delete,compact' } }, POLICY_VIOLATION],
  [rules('cleanup.policy=delete|compact'), { configs: { 'cleanup.policy': 'delete,compact' } }, NONE],
  [rules('preallocate=false'), { configs: { preallocate: 'TRUE' } }, POLICY_VIOLATION],
  [rules('segment.bytes=1073741824..2147483647', 'segment.ms=604800000..'), {}, NONE],
  [minSegment, { configs: { 'internal.segment.bytes': '16777215' } }, POLICY_VIOLATION],
  [minSegment, { configs: { 'internal.segment.bytes': '16777216' } }, NONE],
  [minSegment, { configs: { 'segment.index.bytes': '4' } }, POLICY_VIOLATION],
  [minSegment, { configs: { 'segment.index.bytes': '49163' } }, POLICY_VIOLATION],
  [minSegment, { configs: { 'segment.index.bytes': '49164' } }, NONE],
  [minSegment, { configs: { 'segment.index.bytes': '49164', 'index.interval.bytes': '0' } }, POLICY_VIOLATION],
  [minSegment, { configs: { 'index.interval.bytes': '0' } }, NONE],
  [rules('segment.bytes=1073741824|16777216'), { configs: { 'segment.index.bytes': '4' } }, POLICY_VIOLATION],
  [rules('segment.bytes=..1073741824'), { configs: { 'segment.index.bytes': '4' } }, NONE],
  [rules('segment.ms=1000..'), { configs: { 'segment.ms': '2000', 'segment.jitter.ms': '1001' } }, POLICY_VIOLATION],
  [rules('segment.ms=1000..'), { configs: { 'segment.ms': '2000', 'segment.jitter.ms': '1000' } }, NONE],
  [{}, { configs: { 'segment.index.bytes': '4', 'internal.segment.bytes': '100' } }, NONE],
])('CreateTopics checks the policy, except for internal topics (%#)', (policy, topic, errorCode) => {
  const harness = cluster(policy);
  expect(harness.createTopic('t', topic, true).errorCode).toBe(errorCode);
  expect(harness.createTopic('t', topic).errorCode).toBe(errorCode);
  expect(harness.createTopic('__consumer_offsets', topic).errorCode).toBe(NONE);
});

test('the partition limits count the earlier topics of the same request', () => {
  const harness = cluster({ 'topic.policy.max.partitions': 4, 'topic.policy.max.cluster.partitions': 6 });
  const options = { timeoutMs: 0, validateOnly: false };
  const topic = { numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] };
  const topics = [
    { ...topic, name: 'a' },
    { ...topic, name: 'b' },
    { ...topic, name: 'c', numPartitions: 3 },
  ];
  const created = harness.decide((context) => decideCreateTopics(context, { ...options, topics }));
  expect(created.topics.map(({ errorCode }) => errorCode)).toEqual([NONE, NONE, POLICY_VIOLATION]);
  const grow = (count: number) => {
    const grown = ['a', 'b'].map((name) => ({ name, count, assignments: null }));
    const { results } = harness.decide((context) => decideCreatePartitions(context, { ...options, topics: grown }));
    return results.map(({ errorMessage }) => errorMessage);
  };
  expect(grow(5)[0]).toContain('topic.policy.max.partitions');
  expect(grow(4)).toEqual([null, expect.stringContaining('topic.policy.max.cluster.partitions')]);
});

test('a reassignment cannot reduce the replicas below the minimum', () => {
  const harness = cluster({ 'topic.policy.min.replication.factor': 2 });
  harness.createTopic('t', { assignments: [[1, 2, 3]] });
  const reassign = (replicas: number[]) => {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
    const request = { topics, timeoutMs: 0, allowReplicationFactorChange: true };
    const { responses } = harness.decide((context) => decideAlterPartitionReassignments(context, request));
    return responses[0]?.partitions[0]?.errorCode;
  };
  expect([reassign([1]), reassign([1, 2])]).toEqual([POLICY_VIOLATION, NONE]);
});

test.each([decideAlterConfigs, decideIncrementalAlterConfigs])('config changes follow the policy (%#)', (decide) => {
  const harness = cluster(rules('retention.ms=10..1000', 'segment.bytes=2000000..'));
  harness.createTopic('t', { configs: { 'retention.ms': '10' } });
  const alter = (resourceType: number, resourceName: string, name: string, value: string | null) => {
    const isRemoved = value === null && decide === decideAlterConfigs;
    const configs = isRemoved ? [] : [{ name, value, configOperation: value === null ? 1 : 0 }];
    const request = { resources: [{ resourceType, resourceName, configs }], validateOnly: false };
    return harness.decide((context) => decide(context, request)).responses[0]?.errorCode;
  };
  const { TOPIC, BROKER } = ConfigResourceType;
  expect(alter(TOPIC, 't', 'retention.ms', '9')).toBe(POLICY_VIOLATION);
  expect(alter(TOPIC, 't', 'retention.ms', null)).toBe(POLICY_VIOLATION);
  expect(alter(TOPIC, 't', 'retention.ms', '1000')).toBe(NONE);
  expect(alter(BROKER, '1', 'log.retention.ms', '1001')).toBe(POLICY_VIOLATION);
  expect(alter(BROKER, '1', 'log.segment.bytes', '2000000')).toBe(NONE);
  expect(alter(BROKER, '1', 'log.index.size.max.bytes', '4')).toBe(POLICY_VIOLATION);
});

test.each([
  'retention.ms',
  'unknown=1..2',
  'retention.ms=2..1',
  'retention.ms=a..',
  'cleanup.policy=1..2',
  'preallocate=x',
])('the rule %s is invalid', (entry) =>
  expect(() => parseTopicConfigRules([entry])).toThrow(`invalid entry "${entry}" in topic.policy.allowed.configs`),
);

test("the guide's policy against small segments accepts the defaults, and no setting that rolls early", () => {
  const guide = readFileSync(new URL('../../../../../docs/operate/configuration.md', import.meta.url), 'utf8');
  const [, example = ''] = /### Limiting small segments.*?```properties\n(.*?)```/s.exec(guide) ?? [];
  const harness = cluster(Object.fromEntries(collectProperties({ file: example })));
  expect(harness.createTopic('t', {}, true).errorCode).toBe(NONE);
  const early = {
    'internal.segment.bytes': '100',
    'segment.index.bytes': '4',
    'segment.ms': '1',
    'segment.jitter.ms': '604800000',
    'max.compaction.lag.ms': '1',
    'message.offset.gaps.enable': 'true',
    'message.timestamp.before.max.ms': '31536000000',
    'message.timestamp.after.max.ms': '31536000000',
  };
  for (const [name, value] of Object.entries(early))
    expect(harness.createTopic('t', { configs: { [name]: value } }, true).errorCode, name).toBe(POLICY_VIOLATION);
});

test('a policy with a minimum segment size can allow offset gaps explicitly', () => {
  const harness = cluster(rules('segment.bytes=16777216..', 'message.offset.gaps.enable=true|false'));
  expect(harness.createTopic('t', { configs: { 'message.offset.gaps.enable': 'true' } }).errorCode).toBe(NONE);
});
