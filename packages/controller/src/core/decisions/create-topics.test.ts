import { runSteps } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness, type NewTopic } from '../../testing/core-harness.ts';
import { decideCreateTopics } from './create-topics.ts';

function cluster(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2, 3]);
  return harness;
}

describe('CreateTopics', () => {
  it('creates a topic with its configs and partitions', () => {
    const harness = cluster();
    const configs = { 'retention.ms': '5000' };
    const result = harness.createTopic('t', { numPartitions: 4, replicationFactor: 3, configs });
    expect(result).toMatchObject({ errorCode: ErrorCode.NONE, numPartitions: 4, replicationFactor: 3 });
    const { image } = harness.state;
    expect(image.topics.get('t')?.id).toBe(result.topicId);
    expect([...image.configs.topic('t')]).toEqual([['retention.ms', '5000']]);
    expect(harness.partition('t', 3)).toMatchObject({ leaderEpoch: 0, partitionEpoch: 0, isr: { length: 3 } });
    expect(result.configs?.find(({ name }) => name === 'retention.ms')).toMatchObject({
      value: '5000',
      configSource: 1,
    });
  });

  it('uses num.partitions and default.replication.factor if the request has -1', () => {
    const harness = new CoreHarness({ settings: { 'num.partitions': 5, 'default.replication.factor': 2 } });
    harness.bringUp([1, 2]);
    expect(harness.createTopic('t')).toMatchObject({ numPartitions: 5, replicationFactor: 2 });
  });

  it('creates no topic if validateOnly is set', () => {
    const harness = cluster();
    expect(harness.createTopic('t', { numPartitions: 2 }, true)).toMatchObject({ errorCode: 0, numPartitions: 2 });
    expect(harness.state.image.topics.get('t')).toBeUndefined();
  });

  const rejections: [string, string, Partial<NewTopic>, ErrorCode][] = [
    ['an empty name', '', {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['the name "."', '.', {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['the name ".."', '..', {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a name with a path', '../../etc/passwd', {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a name of 250 characters', 'a'.repeat(250), {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['the metadata topic', '__cluster_metadata', {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['an existing topic', 'taken', {}, ErrorCode.TOPIC_ALREADY_EXISTS],
    ['a name that collides in metrics', 'a_b', {}, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['zero partitions', 't', { numPartitions: 0 }, ErrorCode.INVALID_PARTITIONS],
    ['a negative partition count', 't', { numPartitions: -2 }, ErrorCode.INVALID_PARTITIONS],
    ['a replication factor of zero', 't', { replicationFactor: 0 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['more replicas than brokers', 't', { replicationFactor: 5 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['too many partitions', 't', { numPartitions: 10_001 }, ErrorCode.POLICY_VIOLATION],
    ['an unknown config', 't', { configs: { 'no.such.key': '1' } }, ErrorCode.INVALID_CONFIG],
    ['a config without a value', 't', { configs: { 'retention.ms': null } }, ErrorCode.INVALID_CONFIG],
    ['a config out of range', 't', { configs: { 'segment.bytes': '1' } }, ErrorCode.INVALID_CONFIG],
    ['numPartitions with assignments', 't', { assignments: [[1]], numPartitions: 1 }, ErrorCode.INVALID_REQUEST],
    ['a factor with assignments', 't', { assignments: [[1]], replicationFactor: 1 }, ErrorCode.INVALID_REQUEST],
    ['an empty replica list', 't', { assignments: [[]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a duplicate replica', 't', { assignments: [[1, 1]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['an unknown broker', 't', { assignments: [[1, 9]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['uneven replica counts', 't', { assignments: [[1, 2], [1]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['an assignment to fenced brokers only', 't', { assignments: [[4]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
  ];
  it('does not let a negative partition count bypass the per-request partition limit', () => {
    const harness = cluster();
    const topic = { replicationFactor: -1, assignments: [], configs: [] };
    const topics = [
      { ...topic, name: 'huge', numPartitions: 10_001 },
      { ...topic, name: 'negative', numPartitions: -10_001 },
    ];
    const request = { topics, timeoutMs: 1, validateOnly: false };
    const response = harness.decide((context) => decideCreateTopics(context, request));
    expect(response.topics.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.POLICY_VIOLATION,
      ErrorCode.POLICY_VIOLATION,
    ]);
  });

  it.each(rejections)('rejects %s', (_case, name, topic, errorCode) => {
    const harness = cluster();
    harness.register(4);
    harness.createTopic('taken');
    harness.createTopic('a.b');
    const before = harness.nextOffset;
    const result = harness.createTopic(name, topic);
    expect(result.errorCode).toBe(errorCode);
    expect(result.errorMessage).not.toBe('');
    expect(harness.nextOffset).toBe(before);
  });

  it('returns INVALID_REPLICATION_FACTOR if all brokers are fenced', () => {
    const harness = new CoreHarness();
    harness.register(1);
    expect(harness.createTopic('t').errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
  });

  it('rejects a manual assignment with duplicate partitions or without partition 0', () => {
    const create = (...indexes: number[]): number | undefined => {
      const assignments = indexes.map((partitionIndex) => ({ partitionIndex, brokerIds: [1] }));
      const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
      const request = { topics: [topic], timeoutMs: 1, validateOnly: false };
      return runSteps(decideCreateTopics(cluster().context, request)).response.topics[0]?.errorCode;
    };
    expect(create(0, 0)).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(create(1, 2)).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(create(1, 0)).toBe(ErrorCode.NONE);
  });

  it('applies the last value of a repeated config key', () => {
    const configs = ['invalid', '5'].map((value) => ({ name: 'retention.ms', value }));
    const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs };
    const request = { topics: [topic], timeoutMs: 1, validateOnly: false };
    const { records, response } = runSteps(decideCreateTopics(cluster().context, request));
    expect(records.filter(({ type }) => type === 'config')).toMatchObject([{ name: 'retention.ms', value: '5' }]);
    expect(response.topics[0]?.configs?.find(({ name }) => name === 'retention.ms')?.value).toBe('5');
  });

  it('returns a single INVALID_REQUEST result for a duplicate topic name', () => {
    const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const request = { topics: [topic, topic, { ...topic, name: 'u' }], timeoutMs: 1, validateOnly: false };
    const { response } = runSteps(decideCreateTopics(cluster().context, request));
    expect(response.topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['t', ErrorCode.INVALID_REQUEST],
      ['u', ErrorCode.NONE],
    ]);
  });

  it('rejects a topic whose name collides with another topic in the same request', () => {
    const topic = { name: 'x.y', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const request = { topics: [topic, { ...topic, name: 'x_y' }], timeoutMs: 1, validateOnly: false };
    const { response } = runSteps(decideCreateTopics(cluster().context, request));
    expect(response.topics.map(({ errorCode }) => errorCode)).toEqual([0, ErrorCode.INVALID_TOPIC_EXCEPTION]);
  });

  it.each([
    [true, ['bills']],
    [false, ['Orders', 'bills', 'Bills', '__Cluster_metadata', '__Consumer_offsets']],
  ])('accepts names that differ only in case unless the file system ignores case (%s)', (ignoresCase, accepted) => {
    const harness = cluster();
    harness.createTopic('orders');
    const topic = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const names = ['Orders', 'bills', 'Bills', '__Cluster_metadata', '__Consumer_offsets'];
    const request = { topics: names.map((name) => ({ ...topic, name })), timeoutMs: 1, validateOnly: false };
    const { response } = runSteps(decideCreateTopics({ ...harness.context, ignoresCase }, request));
    expect(response.topics.map(({ errorCode }) => errorCode)).toEqual(
      names.map((name) => (accepted.includes(name) ? ErrorCode.NONE : ErrorCode.INVALID_TOPIC_EXCEPTION)),
    );
  });

  it('does not make a fenced broker the initial leader or an ISR member', () => {
    const harness = cluster();
    harness.register(4);
    for (let i = 0; i < 20; i++) harness.createTopic(`t${i}`, { replicationFactor: 4 });
    for (let i = 0; i < 20; i++) {
      const { leader, isr, replicas } = harness.partition(`t${i}`);
      expect(replicas).toContain(4);
      expect(isr).not.toContain(4);
      expect(leader).toBe(isr[0]);
    }
  });
});
