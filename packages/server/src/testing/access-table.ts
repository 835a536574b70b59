/**
 * The ACLs that each broker API requires, the expected values of scenarios/access.test.ts. All resources in a request
 * share one name, whatever their type.
 */
import { batchOf } from '@tidelog/broker/testing';
import { shareStateApis } from '@tidelog/coordinator';
import { Chunks } from '@tidelog/base';
import {
  AcceptLoss,
  AddJobs,
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  AlterQueue,
  AlterReplicaLogDirs,
  AlterShareGroupOffsets,
  AwaitJobs,
  ConditionalAppend,
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  DeleteGroups,
  DeleteRecords,
  DeleteShareGroupOffsets,
  DescribeAcls,
  DescribeClientQuotas,
  DescribeCluster,
  DescribeConfigs,
  DescribeGroups,
  DescribeLogDirs,
  DescribeProducers,
  DescribeQueue,
  DescribeRecordAges,
  DescribeShareGroupOffsets,
  DescribeTopicPartitions,
  DescribeTransactions,
  DescribeUserScramCredentials,
  EndTxn,
  Fetch,
  FetchJobs,
  FindCoordinator,
  Heartbeat,
  IncrementalAlterConfigs,
  InitProducerId,
  JoinGroup,
  LeaveGroup,
  ListConfigResources,
  ListGroups,
  ListJobs,
  ListSchedules,
  ListOffsets,
  ListTransactions,
  Metadata,
  OffsetCommit,
  OffsetDelete,
  OffsetFetch,
  OffsetForLeaderEpoch,
  ProbeBroker,
  Produce,
  QueueAction,
  ResolveTransactions,
  ShareAcknowledge,
  ShareFetch,
  ShareGroupDescribe,
  ShareGroupHeartbeat,
  SyncGroup,
  TxnOffsetCommit,
  WriteTxnMarkers,
  type Api,
  type RequestInputOf,
} from '@tidelog/protocol';
import type { Operation, ResourceType } from '@tidelog/security';

export interface TopicRef {
  readonly name: string;
  readonly topicId: string;
}

export interface Access {
  readonly api: Api;
  readonly request: (named: TopicRef) => unknown;
  /** The required permissions, in the order in which the broker checks them. */
  readonly needs: readonly (readonly [Operation, ResourceType])[];
  readonly version: number;
  /** True if an unauthorized resource is omitted from the response instead of getting an error. */
  readonly isHidden: boolean;
  /** True if the request uses a topic ID. An unknown ID returns UNKNOWN_TOPIC_ID even to an unauthorized client. */
  readonly isById: boolean;
}

type Need = `${Operation} ${ResourceType}`;

interface Options {
  readonly version?: number;
  readonly isHidden?: boolean;
  readonly isById?: boolean;
}

function access<A extends Api>(
  api: A,
  needs: readonly Need[],
  request: (named: TopicRef) => RequestInputOf<A>,
  { version = api.latestStable, isHidden = false, isById = false }: Options = {},
): Access {
  const split = needs.map((need) => need.split(' ') as [Operation, ResourceType]);
  return { api, needs: split, request, version, isHidden, isById };
}

/** The last API versions that identify topics by name. */
const byName = { produce: 12, fetch: 12, commit: 9, fetchOffsets: 9, commitInTransaction: 5 } as const;
const producer = { producerId: 1, producerEpoch: 0 } as const;
const member = { generationId: -1, memberId: '' } as const;

export const accessTable: readonly Access[] = [
  access(Produce, ['WRITE TOPIC'], (named) => produceRequest(named, {}), { version: byName.produce }),
  access(Produce, ['WRITE TOPIC'], (named) => produceRequest(named, {}), { isById: true }),
  access(
    Produce,
    ['WRITE TRANSACTIONAL_ID', 'WRITE TOPIC'],
    (named) => ({ ...produceRequest(named, { ...producer, isTransactional: true }), transactionalId: named.name }),
    { version: byName.produce },
  ),
  access(Fetch, ['READ TOPIC'], fetchRequest, { version: byName.fetch }),
  access(Fetch, ['READ TOPIC'], fetchRequest, { isById: true }),
  access(ListOffsets, ['DESCRIBE TOPIC'], ({ name }) => ({
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  })),
  access(AddJobs, ['WRITE TOPIC'], ({ name: queue }) => ({ queue, records: Chunks.empty })),
  access(AwaitJobs, ['READ TOPIC'], ({ name }) => ({ queues: [name], maxWaitMs: 0 })),
  access(ListJobs, ['READ TOPIC'], ({ name: queue }) => ({ queue })),
  access(ListSchedules, ['DESCRIBE TOPIC'], ({ name: queue }) => ({ queue })),
  access(DescribeQueue, ['DESCRIBE TOPIC'], ({ name: queue }) => ({ queue })),
  access(AlterQueue, ['WRITE TOPIC'], ({ name: queue }) => ({ queue, action: QueueAction.CANCEL })),
  access(AlterQueue, ['ALTER TOPIC'], ({ name: queue }) => ({ queue, action: QueueAction.PAUSE })),
  access(AlterQueue, ['ALTER_CONFIGS TOPIC'], ({ name: queue }) => ({ queue, action: QueueAction.SET_RETENTION })),
  access(AlterQueue, ['DELETE TOPIC'], ({ name: queue }) => ({ queue, action: QueueAction.PURGE })),
  access(FetchJobs, ['READ GROUP', 'READ TOPIC'], ({ name: queue }) => ({
    queue,
    workerId: 'worker',
    lockMs: 0,
    maxJobs: 0,
    nextToken: 0,
    held: [],
    outcomes: [],
  })),
  access(AcceptLoss, ['ALTER CLUSTER'], ({ name: topic }) => ({ topic, partition: 0, validateOnly: true, copies: [] })),
  access(ProbeBroker, ['CLUSTER_ACTION CLUSTER'], () => ({ padding: Buffer.alloc(1) })),
  access(ConditionalAppend, ['CLUSTER_ACTION CLUSTER'], ({ topicId }) => ({
    topicId,
    expectedOffset: 0,
    lastEpoch: -1,
    schemaIdFloor: 0,
    timeoutMs: 0,
    records: Chunks.empty,
  })),
  access(DescribeRecordAges, ['DESCRIBE TOPIC'], ({ name: topic }) => ({
    records: [{ topic, partition: 0, offset: 0 }],
  })),
  access(OffsetForLeaderEpoch, ['DESCRIBE TOPIC'], ({ name: topic }) => ({
    topics: [{ topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }],
  })),
  access(DeleteRecords, ['DELETE TOPIC'], ({ name }) => ({
    topics: [{ name, partitions: [{ partitionIndex: 0, offset: 0 }] }],
    timeoutMs: 100,
  })),
  access(DescribeProducers, ['READ TOPIC'], ({ name }) => ({ topics: [{ name, partitionIndexes: [0] }] })),
  access(AlterReplicaLogDirs, ['ALTER CLUSTER'], ({ name }) => ({
    dirs: [{ path: '/data', topics: [{ name, partitions: [0] }] }],
  })),
  access(DescribeLogDirs, ['DESCRIBE CLUSTER'], () => ({ topics: null })),
  access(InitProducerId, ['WRITE TRANSACTIONAL_ID'], ({ name }) => initProducerId(name)),
  access(InitProducerId, ['IDEMPOTENT_WRITE CLUSTER'], () => initProducerId(null)),
  access(Metadata, ['DESCRIBE TOPIC'], ({ name }) => ({ topics: [{ name }], allowAutoTopicCreation: false })),
  access(Metadata, ['DESCRIBE TOPIC'], () => ({ topics: null, allowAutoTopicCreation: false }), { isHidden: true }),
  access(DescribeCluster, [], () => ({ includeClusterAuthorizedOperations: true })),
  access(DescribeTopicPartitions, ['DESCRIBE TOPIC'], ({ name }) => ({ topics: [{ name }], cursor: null })),
  access(DescribeTopicPartitions, ['DESCRIBE TOPIC'], () => ({ topics: [], cursor: null }), { isHidden: true }),
  access(FindCoordinator, ['DESCRIBE GROUP'], ({ name }) => ({ keyType: 0, coordinatorKeys: [name] })),
  access(FindCoordinator, ['DESCRIBE TRANSACTIONAL_ID'], ({ name }) => ({ keyType: 1, coordinatorKeys: [name] })),
  access(DescribeConfigs, ['DESCRIBE_CONFIGS TOPIC'], ({ name }) => configsOf(2, name)),
  access(DescribeConfigs, ['DESCRIBE_CONFIGS GROUP'], ({ name }) => configsOf(32, name)),
  access(DescribeConfigs, ['DESCRIBE_CONFIGS CLUSTER'], () => configsOf(4, '1')),
  // Broker loggers are the only config resource that a broker alters without the controller.
  access(DescribeConfigs, ['DESCRIBE_CONFIGS CLUSTER'], () => configsOf(8, '1')),
  access(IncrementalAlterConfigs, ['ALTER_CONFIGS CLUSTER'], () => ({
    resources: [{ resourceType: 8, resourceName: '1', configs: [{ name: 'root', configOperation: 0, value: 'INFO' }] }],
    validateOnly: true,
  })),
  access(ListConfigResources, ['DESCRIBE_CONFIGS CLUSTER'], () => ({ resourceTypes: [] })),
  access(DescribeUserScramCredentials, ['DESCRIBE CLUSTER'], () => ({ users: null })),
  access(DescribeClientQuotas, ['DESCRIBE_CONFIGS CLUSTER'], () => ({ components: [], strict: false })),
  access(DescribeAcls, ['DESCRIBE CLUSTER'], () => ({
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  })),
  ...groupAccess(),
  ...shareGroupAccess(),
  ...shareConsumerAccess(),
  ...transactionAccess(),
];

function groupAccess(): Access[] {
  return [
    access(JoinGroup, ['READ GROUP'], ({ name: groupId }) => ({
      groupId,
      sessionTimeoutMs: 10_000,
      memberId: '',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
    })),
    access(SyncGroup, ['READ GROUP'], ({ name: groupId }) => ({ groupId, ...member, assignments: [] })),
    access(Heartbeat, ['READ GROUP'], ({ name: groupId }) => ({ groupId, ...member })),
    access(LeaveGroup, ['READ GROUP'], ({ name: groupId }) => ({ groupId, members: [{ memberId: 'unknown-member' }] })),
    access(OffsetCommit, ['READ GROUP', 'READ TOPIC'], commitRequest, { version: byName.commit }),
    access(OffsetCommit, ['READ GROUP', 'READ TOPIC'], commitRequest, { isById: true }),
    ...[{ version: byName.fetchOffsets }, { isById: true }].map((options) =>
      access(
        OffsetFetch,
        ['DESCRIBE GROUP', 'DESCRIBE TOPIC'],
        ({ name, topicId }) => ({ groups: [{ groupId: name, topics: [{ name, topicId, partitionIndexes: [0] }] }] }),
        options,
      ),
    ),
    access(OffsetDelete, ['DELETE GROUP', 'READ TOPIC'], ({ name }) => ({
      groupId: name,
      topics: [{ name, partitions: [{ partitionIndex: 0 }] }],
    })),
    access(DeleteGroups, ['DELETE GROUP'], ({ name }) => ({ groupsNames: [name] })),
    access(ListGroups, ['DESCRIBE GROUP'], () => ({ statesFilter: [], typesFilter: [] }), { isHidden: true }),
    access(DescribeGroups, ['DESCRIBE GROUP'], ({ name }) => ({ groups: [name], includeAuthorizedOperations: true })),
    access(ConsumerGroupHeartbeat, ['READ GROUP', 'DESCRIBE TOPIC'], ({ name }) => ({
      groupId: name,
      memberId: 'member',
      memberEpoch: 0,
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: [name],
      topicPartitions: [],
    })),
    access(ConsumerGroupDescribe, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], ({ name }) => ({
      groupIds: [name],
      includeAuthorizedOperations: true,
    })),
  ];
}

function shareGroupAccess(): Access[] {
  const partitions = [{ partition: 0, stateEpoch: 0, leaderEpoch: 0, startOffset: 0, stateBatches: [] }];
  return [
    access(ShareGroupHeartbeat, ['READ GROUP', 'DESCRIBE TOPIC'], ({ name }) => ({
      groupId: name,
      memberId: 'member',
      memberEpoch: 0,
      subscribedTopicNames: [name],
    })),
    access(ShareGroupDescribe, ['DESCRIBE GROUP'], ({ name }) => ({
      groupIds: [name],
      includeAuthorizedOperations: true,
    })),
    access(DescribeShareGroupOffsets, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], ({ name }) => ({
      groups: [{ groupId: name, topics: [{ topicName: name, partitions: [0] }] }],
    })),
    // The group in these requests is a consumer group, so a separate test covers the topic permissions.
    access(AlterShareGroupOffsets, ['READ GROUP'], ({ name }) => ({ groupId: name, topics: [] })),
    access(DeleteShareGroupOffsets, ['DELETE GROUP'], ({ name }) => ({ groupId: name, topics: [] })),
    access(FindCoordinator, ['CLUSTER_ACTION CLUSTER'], ({ name, topicId }) => ({
      keyType: 2,
      coordinatorKeys: [`${name}:${topicId}:0`],
    })),
    ...Object.values(shareStateApis).map((api) =>
      access(api, ['CLUSTER_ACTION CLUSTER'], ({ name, topicId }) => ({
        groupId: name,
        topics: [{ topicId, partitions }],
      })),
    ),
  ];
}

function shareConsumerAccess(): Access[] {
  const request = ({ name, topicId }: TopicRef): RequestInputOf<typeof ShareAcknowledge> => ({
    groupId: name,
    memberId: 'member',
    shareSessionEpoch: 0,
    topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }],
  });
  const limits = { maxWaitMs: 0, minBytes: 0, maxRecords: 0, batchSize: 0, forgottenTopicsData: [] };
  return [
    access(ShareFetch, ['READ GROUP', 'READ TOPIC'], (named) => ({ ...request(named), ...limits }), { isById: true }),
    // The topic permission is checked only within a session, which share/share-sessions.test.ts covers.
    access(ShareAcknowledge, ['READ GROUP'], request),
  ];
}

function transactionAccess(): Access[] {
  const topicsOf = (name: string): { name: string; partitions: number[] }[] => [{ name, partitions: [0] }];
  return [
    access(
      AddPartitionsToTxn,
      ['WRITE TRANSACTIONAL_ID', 'WRITE TOPIC'],
      ({ name }) => ({
        v3AndBelowTransactionalId: name,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: topicsOf(name),
      }),
      { version: 3 },
    ),
    access(AddPartitionsToTxn, ['CLUSTER_ACTION CLUSTER'], ({ name }) => ({
      transactions: [{ transactionalId: name, ...producer, verifyOnly: true, topics: topicsOf(name) }],
    })),
    access(AddOffsetsToTxn, ['WRITE TRANSACTIONAL_ID', 'READ GROUP'], ({ name }) => {
      return { transactionalId: name, ...producer, groupId: name };
    }),
    access(EndTxn, ['WRITE TRANSACTIONAL_ID'], ({ name }) => ({ transactionalId: name, ...producer, committed: true })),
    access(ResolveTransactions, ['CLUSTER_ACTION CLUSTER'], () => ({
      coordinatorPartitions: [],
      lostPartitions: [],
      producerIds: [],
      transactions: [],
    })),
    access(WriteTxnMarkers, ['CLUSTER_ACTION CLUSTER'], ({ name }) => ({
      markers: [
        { ...producer, transactionResult: false, coordinatorEpoch: 0, topics: [{ name, partitionIndexes: [0] }] },
      ],
    })),
    ...[{ version: byName.commitInTransaction }, { isById: true }].map((options) =>
      access(
        TxnOffsetCommit,
        ['WRITE TRANSACTIONAL_ID', 'READ GROUP', 'READ TOPIC'],
        (named) => ({ ...commitRequest(named), transactionalId: named.name, ...producer }),
        options,
      ),
    ),
    access(DescribeTransactions, ['DESCRIBE TRANSACTIONAL_ID'], ({ name }) => ({ transactionalIds: [name] })),
    access(ListTransactions, ['DESCRIBE TRANSACTIONAL_ID'], () => ({ stateFilters: [], producerIdFilters: [] }), {
      isHidden: true,
      version: 1,
    }),
  ];
}

function produceRequest({ name, topicId }: TopicRef, batch: Parameters<typeof batchOf>[1]) {
  const partitionData = [{ index: 0, records: batchOf(['x'], batch) }];
  return { acks: -1, timeoutMs: 100, topicData: [{ name, topicId, partitionData }] };
}

export function fetchRequest({ name: topic, topicId }: TopicRef): RequestInputOf<typeof Fetch> {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
  return { maxWaitMs: 0, minBytes: 0, topics: [{ topic, topicId, partitions }], forgottenTopicsData: [] };
}

function commitRequest({ name, topicId }: TopicRef) {
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }];
  return { groupId: name, memberId: '', topics: [{ name, topicId, partitions }] };
}

function initProducerId(transactionalId: string | null): RequestInputOf<typeof InitProducerId> {
  return { transactionalId, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 };
}

function configsOf(resourceType: number, resourceName: string): RequestInputOf<typeof DescribeConfigs> {
  return { resources: [{ resourceType, resourceName, configurationKeys: ['retention.ms'] }] };
}
