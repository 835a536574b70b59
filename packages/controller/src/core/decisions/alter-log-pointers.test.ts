import { ConfigResourceType } from '@tidelog/config';
import { testSettings } from '@tidelog/config/testing';
import { must, schemaRegistryTopic } from '@tidelog/base';
import {
  baseFeatures,
  deltaFromEmpty,
  imageToRecords,
  isRemoteStorageEnabled,
  LeaderRecoveryState,
  remoteStorageFeature,
  schemaRegistryTopicConfigs,
} from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { withRemoteStorageEnabled } from '../remote-storage-feature.ts';
import { managedFeatures } from '../supported-features.ts';
import { decideAlterConfigs } from './alter-configs.ts';
import { decideAlterLogPointers } from './alter-log-pointers.ts';
import { decideRegisterController } from './nodes/register-controller.ts';
import { decideUpdateFeatures } from './update-features.ts';

const olderFeatures = baseFeatures;
const settings = { 'remote.storage.url': 's3://bucket' };
const supportedFeatures = [...managedFeatures(testSettings(settings))];

function tieredCluster(): CoreHarness {
  const harness = new CoreHarness({ settings });
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [[1, 2]] });
  return harness;
}

type Request = Parameters<typeof decideAlterLogPointers>[1];
type Change = Partial<Request['partitions'][0]>;

function requestOf(harness: CoreHarness, changes: readonly Change[]): Request {
  const { image } = harness.state;
  const topicId = must(image.topics.get('t')).id;
  const upload = { startOffset: 0, manifest: `m${image.offset}`, stampOffset: image.offset, endOffset: 10 };
  const content = { lastEpoch: 0, sizeInBytes: 1, cleanPoint: 0, deleteHorizon: 0 };
  const partitions = changes.map((change) => ({
    topicId,
    partitionIndex: 0,
    leaderEpoch: 0,
    ...content,
    ...upload,
    ...change,
  }));
  return { brokerId: 1, brokerEpoch: image.cluster.brokerEpoch(1), partitions };
}

/** Commits a manifest as broker 1, by default with a current stamp. Returns the partition's error code. */
function commit(harness: CoreHarness, change: Change): number {
  const request = requestOf(harness, [change]);
  return must(harness.decide((context) => decideAlterLogPointers(context, request)).partitions[0]).errorCode;
}

/** Replaces all configs of the topic, and returns the error message. */
function replaceConfigs(harness: CoreHarness, texts: Record<string, string>): string | null | undefined {
  const configs = Object.entries(texts).map(([name, value]) => ({ name, value }));
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 't', configs }];
  return harness.decide((context) => decideAlterConfigs(context, { resources, validateOnly: false })).responses[0]
    ?.errorMessage;
}

const disabled = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };
const tieringOf = (harness: CoreHarness, topic: string): string | undefined =>
  harness.state.image.configs.topic(topic).get('remote.storage.enable');

describe('AlterLogPointers', () => {
  test('a former leader, an outdated stamp and a lower remote end are rejected', () => {
    const harness = tieredCluster();
    const stampOffset = harness.state.image.offset;
    expect(commit(harness, {})).toBe(ErrorCode.NONE);
    const { remote, partitionEpoch } = harness.partition('t');
    expect(partitionEpoch).toBe(0);
    expect(commit(harness, { endOffset: 20, stampOffset })).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    expect(commit(harness, { endOffset: 9 })).toBe(ErrorCode.INVALID_REQUEST);
    harness.expireSessions(1);
    expect(commit(harness, { endOffset: 20 })).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    expect(commit(harness, { endOffset: 20, leaderEpoch: 1 })).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(harness.partition('t').remote).toBe(remote);
  });

  test.each([
    ['an unknown topic', { topicId: 'KAFKAKAFKAKAFKAKAFKAKA' }, ErrorCode.UNKNOWN_TOPIC_ID],
    ['an unknown partition', { partitionIndex: 1 }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ])('%s is rejected', (_, change, error) => {
    expect(commit(tieredCluster(), change)).toBe(error);
  });

  test('a stamp that is not in the metadata log yet is rejected', () => {
    const harness = tieredCluster();
    expect(commit(harness, { stampOffset: harness.nextOffset })).toBe(ErrorCode.INVALID_REQUEST);
  });

  test('a manifest with the same end and a later start is not recorded as DeleteRecords', () => {
    const harness = tieredCluster();
    commit(harness, {});
    expect(commit(harness, { startOffset: 4 })).toBe(ErrorCode.NONE);
    expect(harness.partition('t').deleted).toBeUndefined();
  });

  test('neither a stale broker epoch nor a repeated partition moves the log start offset', () => {
    const harness = tieredCluster();
    const request = requestOf(harness, [
      { manifest: '', startOffset: 8 },
      { manifest: '', startOffset: 4 },
    ]);
    expect(decideAlterLogPointers(harness.context, { ...request, brokerEpoch: 999 }).records).toEqual([]);
    harness.decide((context) => decideAlterLogPointers(context, request));
    expect(harness.partition('t')).toMatchObject({ deleted: { offset: 8 }, remote: { startOffset: 8 } });
  });

  test('an upload that overlaps with DeleteRecords is committed, and does not lower the log start offset', () => {
    const harness = tieredCluster();
    const stampOffset = harness.state.image.offset;
    commit(harness, { manifest: '', startOffset: 4 });
    expect(commit(harness, { stampOffset })).toBe(ErrorCode.NONE);
    expect(harness.partition('t').remote).toMatchObject({ startOffset: 4, endOffset: 10 });
  });

  test('KIP-1266: a snapshot has one record for a partition, however many segments it has uploaded', () => {
    const harness = tieredCluster();
    for (let endOffset = 1; endOffset <= 100; endOffset++) commit(harness, { endOffset });
    const { image } = harness.state;
    expect([...imageToRecords(image)].filter(({ type }) => type === 'remotePointer')).toHaveLength(1);
    expect(deltaFromEmpty(image).apply(image).topics.get('t')?.partitions.get(0)).toEqual(harness.partition('t'));
  });

  test('disabling tiering discards the remote log, and an earlier upload cannot bring it back', () => {
    const harness = tieredCluster();
    commit(harness, { startOffset: 2 });
    const stampOffset = harness.state.image.offset;
    expect(replaceConfigs(harness, disabled)).toBeNull();
    expect(harness.partition('t').remote).toMatchObject({ manifest: '', startOffset: 2, endOffset: 2, incarnation: 1 });
    expect(commit(harness, {})).toBe(ErrorCode.INVALID_CONFIG);
    replaceConfigs(harness, { 'remote.storage.enable': 'true' });
    expect(commit(harness, { stampOffset })).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    expect(commit(harness, {})).toBe(ErrorCode.NONE);
  });
});

describe.each([true, false])('a deletion with remote.storage.enable=%s', (isTiered) => {
  function withDeletion(): CoreHarness {
    const harness = new CoreHarness({ settings });
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]], configs: { 'remote.storage.enable': String(isTiered) } });
    expect(commit(harness, { manifest: '', startOffset: 4 })).toBe(ErrorCode.NONE);
    return harness;
  }

  test('is recorded with its leader epoch, and moves only the pointer of a tiered topic', () => {
    const { deleted, remote } = withDeletion().partition('t');
    expect([deleted, remote?.startOffset]).toEqual([{ offset: 4, leaderEpoch: 0 }, isTiered ? 4 : undefined]);
  });

  test('writes nothing if it is repeated or overtaken', () => {
    const harness = withDeletion();
    const { offset } = harness.state.image;
    for (const startOffset of [4, 2]) expect(commit(harness, { manifest: '', startOffset })).toBe(ErrorCode.NONE);
    expect(harness.state.image.offset).toBe(offset);
  });

  test('is rejected after an election', () => {
    const harness = withDeletion();
    harness.expireSessions(1);
    expect(commit(harness, { manifest: '', startOffset: 8 })).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    expect(harness.partition('t').deleted?.offset).toBe(4);
  });

  test('survives a snapshot, and the partition records of a quorum recovery', () => {
    const harness = withDeletion();
    const { image } = harness.state;
    expect(deltaFromEmpty(image).apply(image).topics.get('t')?.partitions.get(0)?.deleted?.offset).toBe(4);
    harness.apply([...imageToRecords(image)].filter(({ type }) => type === 'partition'));
    expect(harness.partition('t').deleted?.offset).toBe(4);
  });
});

describe('the topic configs of tiered storage', () => {
  test('a new topic is tiered unless it opts out, and stays so when a client replaces its configs', () => {
    const harness = tieredCluster();
    harness.createTopic('local', { configs: { 'remote.storage.enable': 'false' } });
    expect(replaceConfigs(harness, { 'retention.ms': '5' })).toBeNull();
    expect([tieringOf(harness, 't'), tieringOf(harness, 'local')]).toEqual(['true', 'false']);
  });

  test.each([
    [{ 'remote.storage.enable': 'false' }, 'requires remote.log.delete.on.disable=true'],
    [{ 'local.retention.ms': '6', 'retention.ms': '5' }, 'must not exceed the total retention'],
    [{ 'local.retention.bytes': '-1', 'retention.bytes': '5' }, 'must not exceed the total retention'],
    [{ 'local.retention.ms': '5', 'remote.log.copy.disable': 'true' }, 'must be -2 or the total retention'],
    [{ 'cleanup.policy': 'compact' }, 'Cannot add compact'],
  ])('%j is rejected', (configs, message) => {
    const harness = tieredCluster();
    commit(harness, {});
    expect(replaceConfigs(harness, configs)).toContain(message);
  });

  test.each(['compact', 'delete'])(
    'tiering of a %s topic cannot be disabled while a leader is recovering',
    (policy) => {
      const harness = new CoreHarness({ settings });
      harness.bringUp([1]);
      const { topicId = '' } = harness.createTopic('t', { configs: { 'cleanup.policy': policy } });
      const leaderRecoveryState = LeaderRecoveryState.RECOVERING;
      harness.apply([{ type: 'partitionChange', topicId, partitionId: 0, leaderRecoveryState }]);
      expect(replaceConfigs(harness, disabled)).toContain('t-0 is recovering');
    },
  );

  test('a cluster without a bucket rejects a tiered topic', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    expect(harness.createTopic('t', { configs: { 'remote.storage.enable': 'true' } })).toMatchObject({
      errorCode: ErrorCode.INVALID_CONFIG,
      errorMessage: expect.stringContaining('remote.storage.url'),
    });
  });
});

describe('remote.storage.version', () => {
  test('is finalized when the last node registers with a bucket, which tiers only the internal topics', () => {
    const harness = new CoreHarness({ settings, bootstrapFeatures: new Map([[remoteStorageFeature, 0]]) });
    harness.bringUp([1], { features: olderFeatures });
    for (const topic of ['t', '__consumer_offsets']) harness.createTopic(topic);
    const register = (controllerId: number, incarnationId: string): boolean => {
      const request = {
        controllerId,
        incarnationId,
        zkMigrationReady: false,
        listeners: [],
        features: supportedFeatures,
      };
      harness.decide((context) =>
        withRemoteStorageEnabled(context, decideRegisterController(context, request), [7, 8]),
      );
      return isRemoteStorageEnabled(harness.state.image);
    };
    expect(register(7, 'AAAAAAAAAAAAAAAAAAAAAQ')).toBe(false);
    harness.expireSessions(1);
    harness.register(1);
    expect(register(7, 'AAAAAAAAAAAAAAAAAAAAAg')).toBe(false);
    expect(register(8, 'AAAAAAAAAAAAAAAAAAAAAw')).toBe(true);
    expect([tieringOf(harness, 't'), tieringOf(harness, '__consumer_offsets')]).toEqual([undefined, 'true']);
    expect(harness.register(2, { features: olderFeatures }).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  });

  test('can be downgraded only when no topic is tiered, and then untiers the schema registry', () => {
    const harness = tieredCluster();
    const { topicId = '' } = harness.createTopic(schemaRegistryTopic, { configs: schemaRegistryTopicConfigs });
    expect(tieringOf(harness, schemaRegistryTopic)).toBe('true');
    const featureUpdates = [
      { feature: remoteStorageFeature, maxVersionLevel: 0, upgradeType: 2, allowDowngrade: true },
    ];
    const request = { timeoutMs: 1, featureUpdates, validateOnly: false };
    const downgrade = (): number => harness.decide((context) => decideUpdateFeatures(context, request, 1)).errorCode;
    expect(downgrade()).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    replaceConfigs(harness, disabled);
    const change = { type: 'partitionChange', topicId, partitionId: 0 } as const;
    harness.apply([{ ...change, leaderRecoveryState: LeaderRecoveryState.RECOVERING }]);
    expect(downgrade()).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    harness.apply([{ ...change, leaderRecoveryState: LeaderRecoveryState.RECOVERED }]);
    expect(downgrade()).toBe(ErrorCode.NONE);
    expect(tieringOf(harness, schemaRegistryTopic)).toBeUndefined();
  });
});
