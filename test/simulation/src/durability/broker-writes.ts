/** The durable writes to topics, queues, the coordinators' logs and the schema registry. */
import { must } from '@tidelog/base';
import {
  AddJobs,
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  AlterQueue,
  AlterShareGroupOffsets,
  ConditionalAppend,
  ConsumerGroupHeartbeat,
  DeleteGroups,
  DeleteShareGroupOffsets,
  DeleteShareGroupState,
  DescribeQueue,
  EndTxn,
  FetchJobs,
  InitializeShareGroupState,
  InitProducerId,
  JobOutcome,
  jobStates,
  JoinGroup,
  LeaveGroup,
  ListJobs,
  ListSchedules,
  OffsetCommit,
  OffsetDelete,
  Produce,
  QueueAction,
  ReadShareGroupState,
  ResolveTransactions,
  ShareAcknowledge,
  ShareFetch,
  ShareGroupHeartbeat,
  SyncGroup,
  TxnOffsetCommit,
  WriteShareGroupState,
  WriteTxnMarkers,
} from '@tidelog/protocol';
import { record } from '@tidelog/registry/testing';
import { batchOf, produceRequest, timeoutMs, write, type DurableWrite, type Prepare } from './durable-write.ts';
import type { WriteCluster } from './write-cluster.ts';

const offsets = '__consumer_offsets';
const transactions = '__transaction_state';
const shareState = '__share_group_state';
const schemaRegistryTopic = '__schema_registry';

const createTopic: Prepare<string> = (cluster, name) => cluster.createTopic(name);

const topicWrites = [
  write(Produce, 'topic', async (cluster, name) => produceRequest(await cluster.createTopic(name))),
  ...Object.entries({ topic: createTopic, queue: createQueue }).flatMap(([kind, create]) => [
    write(
      Produce,
      'topic',
      async (cluster, name) => produceRequest(await create(cluster, name), await initProducer(cluster, null)),
      { variant: `to a ${kind}, idempotent` },
    ),
    ...(['topic', transactions] as const).map((log) =>
      write(
        Produce,
        log,
        async (cluster, name) => {
          const batch = { ...(await initProducer(cluster, name)), isTransactional: true };
          return { ...produceRequest(await create(cluster, name), batch), transactionalId: name };
        },
        { variant: `to a ${kind}, transactional`, via: 'topic' },
      ),
    ),
  ]),
];

const groupWrites = [
  write(OffsetCommit, offsets, commitRequest),
  write(OffsetDelete, offsets, async (cluster, name) => {
    const request = await commitRequest(cluster, name);
    await cluster.call(offsets, OffsetCommit, request);
    return request;
  }),
  write(DeleteGroups, offsets, async (cluster, name) => {
    await cluster.call(offsets, OffsetCommit, await commitRequest(cluster, name));
    return { groupsNames: [name] };
  }),
  write(SyncGroup, offsets, joinGroup),
  write(
    JoinGroup,
    offsets,
    async (cluster, name) => {
      await cluster.call(offsets, SyncGroup, await joinGroup(cluster, name));
      return joinRequest(name);
    },
    { variant: 'that replaces a static member' },
  ),
  write(
    JoinGroup,
    offsets,
    async (cluster, name) => {
      await cluster.call(offsets, ConsumerGroupHeartbeat, firstHeartbeat(name));
      // Version 0 of a subscription without topics or user data.
      return {
        ...joinRequest(name),
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: Buffer.alloc(10) }],
      };
    },
    { variant: 'to a group with the consumer protocol' },
  ),
  write(LeaveGroup, offsets, async (cluster, name) => {
    const member = await joinGroup(cluster, name);
    await cluster.call(offsets, SyncGroup, member);
    return { groupId: name, members: [member] };
  }),
  ...[ConsumerGroupHeartbeat, ShareGroupHeartbeat].flatMap((api) => [
    write(api, offsets, (_, name) => firstHeartbeat(name), { variant: 'that joins' }),
    write(
      api,
      offsets,
      async (cluster, name) => {
        await cluster.call(offsets, api, firstHeartbeat(name));
        return { groupId: name, memberId: name, memberEpoch: -1 };
      },
      { variant: 'that leaves' },
    ),
  ]),
];

const transactionWrites = [
  write(InitProducerId, transactions, (_, name) => initRequest(name)),
  write(
    InitProducerId,
    transactions,
    async (cluster, name) => ({ ...initRequest(name), ...(await initProducer(cluster, name)) }),
    { variant: 'that bumps the epoch' },
  ),
  write(AddPartitionsToTxn, transactions, async (cluster, name) => ({
    transactions: [await newTransaction(cluster, name)],
  })),
  write(AddOffsetsToTxn, transactions, async (cluster, name) => ({
    ...(await newTransaction(cluster, name)),
    groupId: name,
  })),
  ...([offsets, transactions] as const).map((log) =>
    write(
      TxnOffsetCommit,
      log,
      async (cluster, name) => {
        const producer = await initProducer(cluster, name);
        return { ...(await commitRequest(cluster, name)), ...producer, transactionalId: name };
      },
      { via: offsets },
    ),
  ),
  // Version 5 bumps the producer epoch (KIP-890).
  ...[4, 5].flatMap((version) =>
    [true, false].map((committed) =>
      write(
        EndTxn,
        transactions,
        async (cluster, name) => ({ ...(await beginTransaction(cluster, name)), committed }),
        { version, variant: `v${version} that ${committed ? 'commits' : 'aborts'}` },
      ),
    ),
  ),
  ...(['topic', offsets] as const).map((log) =>
    write(WriteTxnMarkers, log, async (cluster, name) => {
      const producer = await newTransaction(cluster, name);
      const topics = [{ name: log === 'topic' ? name : log, partitionIndexes: [0] }];
      return { markers: [{ ...producer, transactionResult: true, coordinatorEpoch: 0, topics }] };
    }),
  ),
  write(ResolveTransactions, transactions, async (cluster, topic) => {
    await beginTransaction(cluster, topic);
    return { coordinatorPartitions: [0], lostPartitions: [{ topic, partition: 0 }], producerIds: [], transactions: [] };
  }),
];

const shareWrites = [
  ...[ShareAcknowledge, ShareFetch].flatMap((api) => [
    write(
      api,
      shareState,
      async (cluster, name) => await acquire(cluster, name, await createSharedTopic(cluster, name)),
      { variant: 'that accepts a record', via: 'topic' },
    ),
    write(
      api,
      'topic',
      async (cluster, name) => await acquire(cluster, name, await createQueueWithJob(cluster, name)),
      { variant: 'that accepts a job' },
    ),
  ]),
  ...([offsets, shareState] as const).flatMap((log) =>
    [AlterShareGroupOffsets, DeleteShareGroupOffsets].map((api) =>
      write(
        api,
        log,
        async (cluster, name) => {
          await createSharedTopic(cluster, name);
          return shareOffsetsRequest(name);
        },
        { via: offsets },
      ),
    ),
  ),
  // The group coordinator writes before and after the share coordinator. These rows let its first write commit.
  ...[AlterShareGroupOffsets, DeleteShareGroupOffsets].map((api): DurableWrite => ({
    api: api.name,
    variant: 'in its last step',
    log: offsets,
    prepare: async (cluster, name) => {
      await createSharedTopic(cluster, name);
      cluster.partitionFollowers(shareState);
      const response = cluster.send(offsets, api, shareOffsetsRequest(name));
      await cluster.sleep(100);
      return () => {
        cluster.sim.network.heal();
        cluster.partitionFollowers(offsets);
        return response;
      };
    },
  })),
  // ReadShareGroupState stores a new leader epoch, which fences the previous leader.
  ...[InitializeShareGroupState, ReadShareGroupState, WriteShareGroupState, DeleteShareGroupState].map((api) =>
    write(api, shareState, async (cluster, name) => {
      const partitions = [{ partition: 0, stateEpoch: 1, leaderEpoch: 100, startOffset: 0, stateBatches: [] }];
      const request = { groupId: name, topics: [{ topicId: await cluster.createTopic(name), partitions }] };
      if (api !== InitializeShareGroupState) await cluster.call(shareState, InitializeShareGroupState, request);
      return request;
    }),
  ),
];

const queueWrites = [
  ...[1, 0].map((requestId) =>
    write(
      AddJobs,
      'topic',
      async (cluster, queue) => {
        await createQueue(cluster, queue);
        return { queue, requestId, records: batchOf('job') };
      },
      { variant: `deduplicated by ${requestId === 0 ? 'job' : 'request'} ID` },
    ),
  ),
  ...Object.entries(QueueAction).map(([variant, action]) =>
    write(
      AlterQueue,
      'topic',
      async (cluster, queue) => {
        await createQueueWithJob(cluster, queue);
        const limits = { concurrency: 1, rateMax: 0, rateWindowMs: 0 };
        const schedule = {
          id: 'daily',
          cron: '',
          timeZone: '',
          everyMs: 86_400_000,
          template: batchOf('job').toBuffer(),
        };
        const retention = { count: 1, ageMs: -1 };
        return {
          queue,
          action,
          requestId: 1,
          ids: ['job'],
          state: jobStates.indexOf('dead'),
          limits,
          retention,
          schedule,
        };
      },
      { variant },
    ),
  ),
  write(
    ShareFetch,
    'topic',
    async (cluster, name) => shareFetchRequest(name, await createQueueWithJob(cluster, name)),
    { variant: 'that locks a job' },
  ),
  write(FetchJobs, 'topic', fetchJobsRequest, { variant: 'that locks a job' }),
  ...Object.entries({
    'that renews a lock': [],
    'that completes a job': [{ token: 1, outcome: JobOutcome.COMPLETE }],
  }).map(([variant, outcomes]) =>
    write(
      FetchJobs,
      'topic',
      async (cluster, queue) => {
        const request = await fetchJobsRequest(cluster, queue);
        const { jobs } = await cluster.call('topic', FetchJobs, request);
        return { ...request, nextToken: 2, held: [must(jobs[0]).token], outcomes };
      },
      { variant },
    ),
  ),
  // These reads must not reveal a job that a failover can lose.
  ...[ListJobs, ListSchedules, DescribeQueue].map((api): DurableWrite => ({
    api: api.name,
    variant: 'after an uncommitted AddJobs',
    log: 'topic',
    prepare: async (cluster, queue) => {
      await createQueue(cluster, queue);
      return async () => {
        void Promise.allSettled([cluster.send('topic', AddJobs, { queue, records: batchOf('job') })]);
        await cluster.sleep(50);
        return await cluster.send('topic', api, { queue });
      };
    },
  })),
];

const register = 'POST /subjects/:name/versions';
const registryWrites: DurableWrite[] = [
  rest(register),
  rest('DELETE /subjects/:name', [register]),
  rest('DELETE /subjects/:name/versions/1', [register]),
  rest('DELETE /schemas/deleted', [register, 'DELETE /subjects/:name', 'DELETE /subjects/:name?permanent=true']),
  rest('PUT /config/:name'),
  rest('DELETE /config/:name', ['PUT /config/:name']),
  rest('PUT /mode/:name'),
  rest('DELETE /mode/:name', ['PUT /mode/:name']),
  {
    api: ConditionalAppend.name,
    log: schemaRegistryTopic,
    prepare: (cluster) => () => {
      const { topicId, nextOffset: expectedOffset } = must(cluster.replicas.get(schemaRegistryTopic, 0));
      const condition = { topicId, expectedOffset, lastEpoch: -1, schemaIdFloor: cluster.replicas.image.schemaIdFloor };
      return cluster.send(schemaRegistryTopic, ConditionalAppend, {
        ...condition,
        timeoutMs,
        records: batchOf('{"keytype":"NOOP"}'),
      });
    },
  },
];

export const brokerWrites = [
  topicWrites,
  groupWrites,
  transactionWrites,
  shareWrites,
  queueWrites,
  registryWrites,
].flat();

function rest(api: string, earlier: readonly string[] = []): DurableWrite {
  const prepare: DurableWrite['prepare'] = async (cluster, name) => {
    const body = api.includes('/config') ? { compatibility: 'NONE' } : { ...record(name), mode: 'READONLY' };
    const send = (line: string) => cluster.rest(line.replace(':name', name), body);
    for (const line of earlier) await send(line);
    return () => send(api);
  };
  return { api, log: schemaRegistryTopic, prepare };
}

async function createQueue(cluster: WriteCluster, queue: string): Promise<string> {
  const topicId = await cluster.createTopic(queue, { 'job.queue.enable': 'true', 'cleanup.policy': 'compact' });
  await cluster.call('topic', DescribeQueue, { queue });
  return topicId;
}

async function createQueueWithJob(cluster: WriteCluster, queue: string): Promise<string> {
  const topicId = await createQueue(cluster, queue);
  await cluster.call('topic', AddJobs, { queue, records: batchOf('job') });
  return topicId;
}

async function fetchJobsRequest(cluster: WriteCluster, queue: string) {
  await createQueueWithJob(cluster, queue);
  return { queue, workerId: 'worker', lockMs: 60_000, maxJobs: 1, nextToken: 1, held: [], outcomes: [] };
}

/** Creates a topic with one record, and a share group that starts at that record. */
async function createSharedTopic(cluster: WriteCluster, name: string): Promise<string> {
  const topicId = await cluster.createTopic(name);
  await cluster.call('topic', Produce, produceRequest(topicId));
  await cluster.call(offsets, AlterShareGroupOffsets, shareOffsetsRequest(name));
  return topicId;
}

function shareOffsetsRequest(name: string) {
  return { groupId: name, topics: [{ topicName: name, partitions: [{ partitionIndex: 0, startOffset: 0 }] }] };
}

function shareFetchRequest(
  name: string,
  topicId: string,
  accepted: readonly { firstOffset: number; lastOffset: number }[] = [],
) {
  const acknowledgementBatches = accepted.map((range) => ({ ...range, acknowledgeTypes: [1] }));
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
  const limits = { maxWaitMs: 100, minBytes: 1, maxRecords: 1, batchSize: 1 };
  return { groupId: name, memberId: name, shareSessionEpoch: 0, topics, forgottenTopicsData: [], ...limits };
}

/** Acquires a record, and returns the request that accepts it. */
async function acquire(cluster: WriteCluster, name: string, topicId: string) {
  const { responses } = await cluster.call('topic', ShareFetch, shareFetchRequest(name, topicId));
  const acquired = must(responses[0]?.partitions[0]?.acquiredRecords[0]);
  return { ...shareFetchRequest(name, topicId, [acquired]), shareSessionEpoch: 1 };
}

async function commitRequest(cluster: WriteCluster, name: string) {
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }];
  return { groupId: name, memberId: '', topics: [{ name, topicId: await cluster.createTopic(name), partitions }] };
}

function joinRequest(groupId: string) {
  const timeouts = { sessionTimeoutMs: 1_800_000, rebalanceTimeoutMs: 60_000 };
  const protocols = [{ name: 'any', metadata: Buffer.alloc(0) }];
  return { groupId, memberId: '', groupInstanceId: 'static', protocolType: 'test', protocols, ...timeouts };
}

/** Joins a classic group, and returns the SyncGroup request. */
async function joinGroup(cluster: WriteCluster, name: string) {
  const joined = await cluster.call(offsets, JoinGroup, joinRequest(name));
  return { ...joinRequest(name), ...joined, assignments: [] };
}

function firstHeartbeat(name: string) {
  return {
    groupId: name,
    memberId: name,
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [name],
    topicPartitions: [],
  };
}

function initRequest(transactionalId: string | null) {
  return { transactionalId, transactionTimeoutMs: 900_000, producerId: -1, producerEpoch: -1 };
}

async function initProducer(cluster: WriteCluster, transactionalId: string | null) {
  const { producerId, producerEpoch } = await cluster.call(transactions, InitProducerId, initRequest(transactionalId));
  return { producerId, producerEpoch, baseSequence: 0 };
}

async function newTransaction(cluster: WriteCluster, name: string) {
  await cluster.createTopic(name);
  const producer = await initProducer(cluster, name);
  return { ...producer, transactionalId: name, verifyOnly: false, topics: [{ name, partitions: [0] }] };
}

async function beginTransaction(cluster: WriteCluster, name: string) {
  const transaction = await newTransaction(cluster, name);
  await cluster.call(transactions, AddPartitionsToTxn, { transactions: [transaction] });
  return transaction;
}
