/** The durable writes to the metadata log. */
import { Chunks, must, randomUuid, SeededRandom, zeroUuid } from '@tidelog/base';
import {
  AddRaftVoter,
  AllocateProducerIds,
  AlterBalancer,
  AlterClientQuotas,
  AlterConfigs,
  AlterPartition,
  AlterPartitionReassignments,
  AlterLogPointers,
  AlterUserScramCredentials,
  AssignReplicasToDirs,
  BrokerHeartbeat,
  BrokerRegistration,
  CommitLoss,
  ControllerRegistration,
  CreateAcls,
  CreateDelegationToken,
  CreatePartitions,
  CreateTopics,
  DefaultPrincipalData,
  DeleteAcls,
  DeleteRecords,
  DeleteTopics,
  ElectLeaders,
  Envelope,
  ExpireDelegationToken,
  IncrementalAlterConfigs,
  Produce,
  PromoteCluster,
  RemoveRaftVoter,
  RenewDelegationToken,
  RequestHeader,
  ResponseHeader,
  RestoreTopic,
  UnregisterBroker,
  UnregisterController,
  UpdateFeatures,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { nextGeneration, tryClaim } from '@tidelog/remote';
import { controllerListener, controllerPort } from '../cluster/settings.ts';
import { tailIntervalMs } from '../tiering/tiering-settings.ts';
import { deleteRecordsRequest, produceRequest, timeoutMs, write, type DurableWrite } from './durable-write.ts';
import type { WriteCluster } from './write-cluster.ts';

const log = 'metadata';
/** A node that registers but does not run. */
const absentId = 9;
const kraftUpgrade = { featureUpdates: [{ feature: 'kraft.version', maxVersionLevel: 1 }] };
const newToken = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 };

const topicWrites = [
  write(CreateTopics, log, createTopicsRequest),
  { ...write(CreateTopics, log, createTopicsRequest, { via: 'topic', variant: 'from a broker' }), api: Envelope.name },
  write(DeleteRecords, log, deleteRecordsRequest, { via: 'topic' }),
  write(DeleteTopics, log, async (cluster, name) => ({
    topics: [{ topicId: await cluster.createTopic(name) }],
    timeoutMs,
  })),
  write(CreatePartitions, log, async (cluster, name) => {
    await cluster.createTopic(name);
    return { topics: [{ name, count: 2, assignments: null }], timeoutMs, validateOnly: false };
  }),
  ...[AlterConfigs, IncrementalAlterConfigs].map((api) =>
    write(api, log, async (cluster, resourceName) => {
      await cluster.createTopic(resourceName);
      const configs = [{ name: 'max.message.bytes', configOperation: 0, value: '100000' }];
      return { resources: [{ resourceType: 2, resourceName, configs }], validateOnly: false };
    }),
  ),
  write(AlterPartitionReassignments, log, async (cluster, name) => {
    await cluster.createTopic(name);
    return { topics: [{ name, partitions: [{ partitionIndex: 0, replicas: [1, 3, 2] }] }] };
  }),
  write(AlterBalancer, log, async (cluster, topic) => {
    await cluster.createTopic(topic);
    return { drainBrokers: [], replicationFactors: [{ topic, replicationFactor: 3 }] };
  }),
  write(ElectLeaders, log, async (cluster, topic) => {
    await cluster.createTopic(topic);
    await cluster.setPreferredLeader(topic, 2);
    return { electionType: 0, topicPartitions: [{ topic, partitions: [0] }] };
  }),
  write(AlterPartition, log, async (cluster, name) => {
    const newIsrWithEpochs = [1, 2].map((id) => brokerOf(cluster, id));
    const partition = await createPartition(cluster, name);
    return { ...brokerOf(cluster, 1), topics: [{ ...partition, partitions: [{ ...partition, newIsrWithEpochs }] }] };
  }),
  write(AssignReplicasToDirs, log, async (cluster, name) => {
    const partition = await createPartition(cluster, name);
    const broker = brokerOf(cluster, 1);
    const { directories } = must(cluster.replicas.image.topics.partition(partition.topicId, 0));
    const id = must(broker.logDirs.find((directory) => !directories.includes(directory)));
    return { ...broker, directories: [{ id, topics: [{ ...partition, partitions: [partition] }] }] };
  }),
];

const tieringWrites = [
  write(DeleteRecords, log, deleteRecordsRequest, { via: 'topic', variant: 'of a tiered topic' }),
  write(AlterLogPointers, log, async (cluster, name) => {
    const partition = await createPartition(cluster, name);
    await cluster.call('topic', Produce, produceRequest(partition.topicId));
    return { ...brokerOf(cluster, 1), partitions: [{ ...partition, startOffset: 1 }] };
  }),
  write(CommitLoss, log, async (cluster, name) => {
    const objects = [{ key: 'tails/', from: 0, to: 1 }];
    return { ...(await createPartition(cluster, name)), ...brokerOf(cluster, 1), directoryId: zeroUuid, objects };
  }),
  write(RestoreTopic, log, async (cluster, name) => {
    await cluster.createTopic(name);
    await cluster.sleep(5 * tailIntervalMs);
    return { name, newName: `${name}-restored`, configs: [] };
  }),
  write(PromoteCluster, log, async (cluster) => {
    // Another cluster takes the bucket over.
    const { bucket } = must(cluster.sim.objectStore);
    const random = new SeededRandom(2);
    await tryClaim(bucket, { generation: await nextGeneration(bucket, 0), ownerId: randomUuid(random) }, random);
    return { isForced: true };
  }),
];

const securityWrites: DurableWrite[] = [
  write(CreateAcls, log, (_, name) => ({ creations: [aclOf(name)] })),
  write(DeleteAcls, log, async (cluster, name) => {
    await cluster.call(log, CreateAcls, { creations: [aclOf(name)] });
    const filter = { resourceTypeFilter: 2, resourceNameFilter: name, principalFilter: null, hostFilter: null };
    return { filters: [{ ...aclOf(name), ...filter }] };
  }),
  write(AlterClientQuotas, log, (_, entityName) => {
    const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }];
    return { entries: [{ entity: [{ entityType: 'user', entityName }], ops }], validateOnly: false };
  }),
  write(AlterUserScramCredentials, log, (_, name) => ({
    deletions: [],
    upsertions: [{ name, mechanism: 1, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) }],
  })),
  {
    api: CreateDelegationToken.name,
    log,
    prepare: (cluster) => () => sendAsUser(cluster, CreateDelegationToken, newToken),
  },
  ...[RenewDelegationToken, ExpireDelegationToken].map((api): DurableWrite => ({
    api: api.name,
    log,
    prepare: async (cluster) => {
      const token = await sendAsUser(cluster, CreateDelegationToken, newToken);
      const request = { hmac: must(token.response).hmac, renewPeriodMs: 60_000, expiryTimePeriodMs: -1 };
      return () => sendAsUser(cluster, api, request);
    },
  })),
];

const nodeWrites = [
  write(AllocateProducerIds, log, (cluster) => brokerOf(cluster, 1)),
  write(UpdateFeatures, log, () => kraftUpgrade),
  write(BrokerRegistration, log, registrationRequest),
  write(
    BrokerHeartbeat,
    log,
    async (cluster) => {
      const { brokerEpoch } = await cluster.call(log, BrokerRegistration, await registrationRequest(cluster));
      return {
        brokerId: absentId,
        brokerEpoch,
        currentMetadataOffset: brokerEpoch,
        wantFence: false,
        wantShutDown: false,
      };
    },
    { variant: 'that unfences' },
  ),
  write(UnregisterBroker, log, async (cluster) => {
    await cluster.call(log, BrokerRegistration, await registrationRequest(cluster));
    return { brokerId: absentId };
  }),
  write(ControllerRegistration, log, registrationRequest),
  write(UnregisterController, log, async (cluster) => {
    await cluster.call(log, ControllerRegistration, await registrationRequest(cluster));
    return { controllerId: absentId };
  }),
  write(RemoveRaftVoter, log, followerOfFullQuorum),
  write(AddRaftVoter, log, async (cluster) => {
    const voter = await followerOfFullQuorum(cluster);
    await cluster.call(log, RemoveRaftVoter, voter);
    return voter;
  }),
];

export const controllerWrites = [topicWrites, tieringWrites, securityWrites, nodeWrites].flat();

function createTopicsRequest(_: WriteCluster, name: string) {
  return { topics: [{ name, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] }], timeoutMs };
}

async function createPartition(cluster: WriteCluster, name: string) {
  const topicId = await cluster.createTopic(name);
  // The brokers report their log directories, which changes the partition epoch.
  await cluster.sleep(1000);
  const { leaderEpoch, partitionEpoch } = must(cluster.replicas.image.topics.partition(topicId, 0));
  return { topicId, partitionIndex: 0, leaderEpoch, partitionEpoch };
}

function brokerOf(cluster: WriteCluster, brokerId: number) {
  const broker = must(cluster.replicas.image.cluster.broker(brokerId));
  return { ...broker, brokerId, brokerEpoch: broker.epoch };
}

function aclOf(resourceName: string) {
  return { resourceType: 2, resourceName, principal: 'User:alice', host: '*', operation: 3, permissionType: 3 };
}

/** Unregisters the absent node, and returns a request that registers it as a broker or as a controller. */
async function registrationRequest(cluster: WriteCluster) {
  const ids = { brokerId: absentId, controllerId: absentId, clusterId: cluster.node.clusterId };
  for (const api of [UnregisterBroker, UnregisterController]) await cluster.send(log, api, ids);
  const { features, incarnationId } = brokerOf(cluster, 1);
  const listeners = [{ name: 'PLAINTEXT', host: 'absent', port: 1, securityProtocol: 0 }];
  return { ...ids, incarnationId, features, listeners, logDirs: [incarnationId], rack: null, zkMigrationReady: false };
}

/** Makes every node a voter of a dynamic quorum, and returns a request that adds or removes one follower. */
async function followerOfFullQuorum(cluster: WriteCluster) {
  await cluster.call(log, UpdateFeatures, kraftUpgrade);
  const followers = cluster.sim.nodes
    .filter(({ id }) => id !== cluster.leaderOf(log))
    .map(({ id, directoryId, hostName }) => {
      const listeners = [{ name: controllerListener, host: hostName, port: controllerPort }];
      return { clusterId: null, timeoutMs, voterId: id, voterDirectoryId: must(directoryId), listeners };
    });
  for (const follower of followers) await cluster.send(log, AddRaftVoter, follower);
  return must(followers[0]);
}

/** Sends a request in an Envelope, because the controller gives no delegation token to an anonymous client. */
async function sendAsUser<A extends Api>(cluster: WriteCluster, api: A, request: RequestInputOf<A>) {
  const version = api.latestStable;
  const header = { requestApiKey: api.key, requestApiVersion: version, correlationId: 0, clientId: null };
  const principal = DefaultPrincipalData.encode({ type: 'User', name: 'alice', tokenAuthenticated: false }, 0);
  const { errorCode, responseData } = await cluster.send(log, Envelope, {
    requestData: Chunks.join([
      RequestHeader.encode(header, 2),
      api.request.encode(request as never, version),
    ]).toBuffer(),
    requestPrincipal: Buffer.concat([Buffer.alloc(2), principal.toBuffer()]),
    clientHostAddress: Buffer.alloc(4),
  });
  if (responseData === null) return { errorCode };
  const bytes = Chunks.of(responseData);
  return { response: api.response.decode(bytes, version, ResponseHeader.decodePrefix(bytes, 1).end) as ResponseOf<A> };
}
