import { emptyMetadataImage } from '@tidelog/metadata';
import { apiByKey, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { changeFilterOf, describeRequest, isRetried, outcomeOf } from './admin-requests.ts';

test('the administrative APIs are audited, and no others', () => {
  const names = Array.from({ length: 1100 }, (_, key) => apiByKey(key)?.name ?? '');
  expect(names.filter((name) => changeFilterOf(name) !== undefined).sort()).toEqual([
    'AcceptLoss',
    'AddRaftVoter',
    'AlterBalancer',
    'AlterClientQuotas',
    'AlterConfigs',
    'AlterPartitionReassignments',
    'AlterQueue',
    'AlterReplicaLogDirs',
    'AlterShareGroupOffsets',
    'AlterUserScramCredentials',
    'CreateAcls',
    'CreateDelegationToken',
    'CreatePartitions',
    'CreateTopics',
    'DeleteAcls',
    'DeleteGroups',
    'DeleteRecords',
    'DeleteShareGroupOffsets',
    'DeleteTopics',
    'ElectLeaders',
    'ExpireDelegationToken',
    'IncrementalAlterConfigs',
    'LeaveGroup',
    'OffsetCommit',
    'OffsetDelete',
    'PromoteCluster',
    'RemoveRaftVoter',
    'RenewDelegationToken',
    'RestoreTopic',
    'UnregisterBroker',
    'UnregisterController',
    'UpdateFeatures',
    'WriteTxnMarkers',
  ]);
});

test('a described request has no bytes and no values of sensitive or unknown keys', () => {
  const configs = ['ssl.key.password', 'mistyped', 'log.retention.ms'].map((name) => ({ name, value: '5' }));
  const request = { hmac: Buffer.from('secret'), resources: [{ resourceType: 4, configs }] };
  const shown = configs.map(({ name }, index) => ({ name, value: index < 2 ? '(hidden)' : '5' }));
  expect(describeRequest(request, emptyMetadataImage, outcomeOf({}))).toEqual({
    resources: [{ resourceType: 'BROKER', configs: shown }],
  });
});

test('a request is applied if one of its items succeeded, whatever the top-level error code', () => {
  const failed = { name: 'a', partitions: [{ errorCode: ErrorCode.POLICY_VIOLATION }] };
  const errors = ['a: POLICY_VIOLATION'];
  expect(outcomeOf({ errorCode: 0, topics: [failed] })).toMatchObject({ errors, isApplied: false });
  expect(outcomeOf({ topics: [failed, { errorCode: 0 }] })).toMatchObject({ errors, isApplied: true });
});

test('a rejected request is described without its configuration values', () => {
  const request = { resources: [{ resourceType: 4, configs: [{ name: 'remote.storage.url', value: 'a:hush@b' }] }] };
  expect(
    JSON.stringify(describeRequest(request, emptyMetadataImage, outcomeOf({ errorCode: ErrorCode.INVALID_CONFIG }))),
  ).not.toContain('hush');
});

test('a partly rejected request is described with only the values that were applied', () => {
  const names = ['applied', 'rejected', 'repeated', 'repeated'];
  const errorCodes = [ErrorCode.NONE, ErrorCode.INVALID_CONFIG, ErrorCode.INVALID_CONFIG, ErrorCode.NONE];
  const request = { topics: names.map((name) => ({ name, configs: [{ name: 'retention.ms', value: '5' }] })) };
  const outcome = outcomeOf({ topics: names.map((name, index) => ({ name, errorCode: errorCodes[index] })) });
  expect(describeRequest(request, emptyMetadataImage, outcome)).toMatchObject({
    topics: ['5', '(hidden)', '(hidden)', '(hidden)'].map((value) => ({ configs: [{ value }] })),
  });
});

test.each([
  ['AlterQueue', [ErrorCode.NOT_LEADER_OR_FOLLOWER], true],
  ['AlterQueue', [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION], true],
  ['DeleteGroups', [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS], true],
  ['DeleteGroups', [ErrorCode.NOT_COORDINATOR, ErrorCode.GROUP_AUTHORIZATION_FAILED], false],
  ['DeleteGroups', [ErrorCode.NOT_COORDINATOR, ErrorCode.NONE], false],
  ['DeleteTopics', [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION], false],
])('%s with the error codes %j is retried: %s', (api, codes, expected) => {
  expect(isRetried(api, outcomeOf({ results: codes.map((errorCode) => ({ errorCode })) }))).toBe(expected);
});
