import { schemaRegistryTopic } from '@tidelog/base';
import { emptyMetadataImage, schemaRegistryTopicConfigs } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness, type NewTopic } from '../../testing/core-harness.ts';
import { raiseSchemaIdFloor, withSchemaIdFloor } from './schema-registry-rules.ts';

const configsWith = (key: string, value: string) => ({ configs: { ...schemaRegistryTopicConfigs, [key]: value } });

test.each<Partial<NewTopic>>([
  {},
  { configs: schemaRegistryTopicConfigs, numPartitions: 2 },
  configsWith('cleanup.policy', 'compact,delete'),
  configsWith('unclean.leader.election.enable', 'true'),
  configsWith('remote.log.delete.on.disable', 'true'),
  configsWith('remote.storage.enable', 'false'),
  configsWith('remote.log.copy.disable', 'true'),
  configsWith('job.queue.enable', 'true'),
])("the registry's topic cannot be created with unsafe settings (%#)", (topic) => {
  const harness = new CoreHarness({ settings: { 'remote.storage.url': 's3://bucket' } });
  harness.bringUp([1]);
  expect(harness.createTopic(schemaRegistryTopic, topic)).toMatchObject({
    errorCode: ErrorCode.INVALID_CONFIG,
    errorMessage: expect.stringContaining('stores the schema registry'),
  });
});

const start = Date.UTC(2027, 0, 1);

function withRegistryOn(brokerIds: readonly number[], { elr }: { readonly elr: number }): CoreHarness {
  const harness = new CoreHarness({ bootstrapFeatures: new Map([['eligible.leader.replicas.version', elr]]) });
  harness.bringUp(brokerIds);
  const replicationFactor = brokerIds.length;
  harness.createTopic(schemaRegistryTopic, { configs: schemaRegistryTopicConfigs, replicationFactor });
  const apply = harness.apply.bind(harness);
  harness.apply = (records) => apply(withSchemaIdFloor(harness.state.image, records, start));
  return harness;
}

test('without ELR, an election among running in-sync replicas keeps the floor', () => {
  const harness = withRegistryOn([1, 2], { elr: 0 });
  const { leader } = harness.partition(schemaRegistryTopic);
  harness.expireSessions(leader);
  expect(harness.partition(schemaRegistryTopic).leader).toBe(3 - leader);
  expect(harness.state.image.schemaIdFloor).toBe(0);
});

// With ELR, the second election happens before the previous leader has finished its recovery.
test.each([0, 1])('each crash of the last replica raises the floor, at ELR level %d', (elr) => {
  const harness = withRegistryOn([1], { elr });
  const floorAfterCrash = (): number => {
    harness.expireSessions(1);
    harness.bringUp([1]);
    return harness.state.image.schemaIdFloor;
  };
  const first = floorAfterCrash();
  expect(first).toBeGreaterThan(0);
  expect(floorAfterCrash()).toBe(first + 10_000);
});

function floorAfter(schemaIdFloor: number, ms: number, rollback?: Parameters<typeof raiseSchemaIdFloor>[2]): number {
  const record = raiseSchemaIdFloor({ ...emptyMetadataImage, schemaIdFloor }, start + ms, rollback);
  return record.type === 'schemaIdFloor' ? record.floor : NaN;
}

test('the floor rises by 10,000 even if the clock is behind', () => {
  expect(floorAfter(50_000_000, -start)).toBe(50_010_000);
});

test('restores of a recent backup are 1000 IDs apart for each second between them', () => {
  const restore = (ms: number): number => floorAfter(0, ms, { generation: 2, backupAgeMs: ms });
  expect(restore(61_000) - restore(60_000)).toBeGreaterThanOrEqual(1000);
});

test('restores of an old backup are one ID apart for each second between them', () => {
  const restore = (ms: number): number => floorAfter(0, ms, { generation: 2, backupAgeMs: ms });
  expect(restore(86_460_000) - restore(86_400_000)).toBe(60);
});

test('a restore skips a million IDs of a promoted cluster, although it starts from an earlier checkpoint', () => {
  const promoted = floorAfter(0, 0, { generation: 2, backupAgeMs: 86_400_000 });
  expect(floorAfter(0, 0, { generation: 3, backupAgeMs: 0 }) - promoted).toBeGreaterThanOrEqual(1_000_000);
});
