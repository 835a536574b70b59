import { ConfigResourceType } from '@tidelog/config';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../testing/core-harness.ts';
import { decideAlterClientQuotas } from './decisions/security/alter-client-quotas.ts';
import { decideIncrementalAlterConfigs } from './decisions/alter-configs.ts';
import { decideAlterUserScramCredentials } from './decisions/security/alter-user-scram-credentials.ts';
import { decideCreateAcls } from './decisions/security/create-acls.ts';
import { decideCreatePartitions } from './decisions/create-partitions.ts';
import { decideCreateTopics } from './decisions/create-topics.ts';
import { metadataKinds, MetadataUsage, type MetadataKind, type LimitedKind } from './metadata-limits.ts';

const { NONE, POLICY_VIOLATION } = ErrorCode;
type Result = { readonly errorCode: number; readonly errorMessage?: string | null | undefined };
/** Sends one request that creates or updates an item for each name. The names are broker IDs and topic names too. */
type Upsert = (harness: CoreHarness, names: readonly string[]) => readonly Result[];

type MetadataLimits = Partial<Record<LimitedKind, number>>;

function cluster({ broker_replicas: replicas, ...bytes }: MetadataLimits): CoreHarness {
  const budgets = Object.entries(bytes).map(([kind, max]) => `${kind}:${max}`);
  const harness = new CoreHarness({
    settings: { 'max.broker.replicas': replicas ?? null, 'max.state.bytes': budgets },
  });
  harness.bringUp([1, 2, 3]);
  return harness;
}

function configs(resourceType: number, name: string, value: string | null): Upsert {
  const changes = [{ name, value, configOperation: value === null ? 1 : 0 }];
  return (harness, names) => {
    const resources = names.map((resourceName) => ({ resourceType, resourceName, configs: changes }));
    return harness.decide((context) => decideIncrementalAlterConfigs(context, { resources, validateOnly: false }))
      .responses;
  };
}

const upserts: Readonly<Record<MetadataKind, Upsert>> = {
  topic_configs: configs(ConfigResourceType.TOPIC, 'retention.ms', '1000'),
  group_configs: configs(ConfigResourceType.GROUP, 'consumer.session.timeout.ms', '50000'),
  broker_configs: configs(ConfigResourceType.BROKER, 'log.retention.ms', '1000'),
  client_metrics: configs(ConfigResourceType.CLIENT_METRICS, 'interval.ms', '1000'),
  client_quotas: (harness, names) => {
    const ops = [{ key: 'producer_byte_rate', value: 1, remove: false }];
    const entries = names.map((entityName) => ({ entity: [{ entityType: 'user', entityName }], ops }));
    return harness.decide((context) => decideAlterClientQuotas(context, { entries, validateOnly: false })).entries;
  },
  scram_credentials: (harness, names) => {
    const credential = { mechanism: 1, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) };
    const upsertions = names.map((name) => ({ name, ...credential }));
    return harness.decide((context) => decideAlterUserScramCredentials(context, { deletions: [], upsertions })).results;
  },
  acls: (harness, names) => {
    const acl = {
      resourceType: 2,
      resourcePatternType: 3,
      principal: 'User:a',
      host: '*',
      operation: 3,
      permissionType: 3,
    };
    const creations = names.map((resourceName) => ({ ...acl, resourceName }));
    return harness.decide((context) => decideCreateAcls(context, { creations })).results;
  },
};

const codesOf = (results: readonly Result[]): number[] => results.map(({ errorCode }) => errorCode);

function withTopics(limits: MetadataLimits): CoreHarness {
  const harness = cluster(limits);
  for (const name of ['1', '2', '3']) harness.createTopic(name);
  harness.commit();
  return harness;
}

test.each(metadataKinds)('%s cannot grow beyond the limit, within one request or across several', (kind) => {
  const upsert = upserts[kind];
  const unlimited = withTopics({});
  upsert(unlimited, ['1', '2']);
  const max = unlimited.state.usage.bytesOf(kind);
  const harness = withTopics({ [kind]: max });
  expect(codesOf(upsert(harness, ['1', '2', '3']))).toEqual([NONE, NONE, POLICY_VIOLATION]);
  const [existing, added] = upsert(harness, ['1', '3']);
  expect([existing?.errorCode, added?.errorMessage]).toEqual([
    NONE,
    expect.stringContaining(`(${kind} in max.state.bytes)`),
  ]);
  expect(MetadataUsage.of(harness.state.image).bytesOf(kind)).toBe(max);
  harness.revert();
  expect(codesOf(upsert(harness, ['3']))).toEqual([NONE]);
});

test('deleting a config or its topic frees capacity, and list elements count toward the limit', () => {
  const harness = cluster({ topic_configs: 6000 });
  const key = 'leader.replication.throttled.replicas';
  const large = { configs: { [key]: Array.from({ length: 50 }, (_, i) => `${i}:1`).join() } };
  const { topicId = '' } = harness.createTopic('a', large);
  expect(harness.createTopic('b', large).errorCode).toBe(POLICY_VIOLATION);
  harness.apply([{ type: 'removeTopic', topicId }]);
  expect(harness.createTopic('b', large).errorCode).toBe(NONE);
  configs(ConfigResourceType.TOPIC, key, null)(harness, ['b']);
  expect(harness.state.usage.bytesOf('topic_configs')).toBe(0);
});

test('a request with too many list elements is rejected before they are parsed', () => {
  const harness = withTopics({});
  const value = ','.repeat(100_001);
  const altered = configs(ConfigResourceType.TOPIC, 'cleanup.policy', value)(harness, ['1']);
  const created = harness.createTopic('t', { configs: { 'cleanup.policy': value } });
  expect(codesOf([...altered, created])).toEqual([POLICY_VIOLATION, POLICY_VIOLATION]);
});

test('max.broker.replicas applies to each broker, except for internal topics', () => {
  const harness = cluster({ broker_replicas: 2 });
  const topics = [1, 1, 1, 2].map((broker, i) => {
    const assignments = [{ partitionIndex: 0, brokerIds: [broker] }];
    return { name: `t${i}`, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  });
  const created = harness.decide((context) =>
    decideCreateTopics(context, { topics, timeoutMs: 0, validateOnly: false }),
  );
  expect(codesOf(created.topics)).toEqual([NONE, NONE, POLICY_VIOLATION, NONE]);
  const grow = (broker: number): number[] => {
    const request = {
      topics: [{ name: 't3', count: 2, assignments: [{ brokerIds: [broker] }] }],
      timeoutMs: 0,
      validateOnly: false,
    };
    return codesOf(harness.decide((context) => decideCreatePartitions(context, request)).results);
  };
  expect([...grow(1), ...grow(2)]).toEqual([POLICY_VIOLATION, NONE]);
  expect(harness.createTopic('__consumer_offsets', { assignments: [[1]] }).errorCode).toBe(NONE);
});

test('the defaults in a CreateTopics response are resolved once, not for each topic', () => {
  const harness = cluster({});
  const [a, b] = ['a', 'b'].map((name) => harness.createTopic(name, { configs: { 'retention.ms': '1000' } }).configs);
  expect(a?.filter((entry) => b?.includes(entry) !== true)).toMatchObject([{ name: 'retention.ms', value: '1000' }]);
});

test('validation stops after 200 resources with invalid configs', () => {
  const names = Array.from({ length: 201 }, (_, i) => `group-${i}`);
  const results = configs(ConfigResourceType.GROUP, 'consumer.session.timeout', '1')(cluster({}), names);
  expect(results.slice(199).map(({ errorMessage }) => errorMessage)).toEqual([
    expect.stringContaining('did you mean'),
    expect.stringContaining('were not validated'),
  ]);
});
