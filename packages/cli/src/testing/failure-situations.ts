/** Ways to break a cluster, each with the diagnosis that an operator must get. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, KafkaError, routeTo } from '@tidelog/client';
import { BucketError, Chunks, metadataTopicId, testCa, testNode } from '@tidelog/base';
import type { Cause } from '@tidelog/operations';
import { buildBatch, JoinGroup, Produce, RestoreTopic, SyncGroup } from '@tidelog/protocol';
import { generationKey, verifyBackup } from '@tidelog/remote';
import { assert, vi } from 'vitest';
import type { BreakableCluster, BreakableOptions } from './breakable-cluster.ts';

export interface Expected {
  readonly cause: Cause;
  readonly problem: RegExp;
  readonly remedy: RegExp;
}

export interface Situation extends BreakableOptions {
  readonly name: string;
  /** Breaks the cluster. A returned function is called before every check, to keep the failure going. */
  readonly inflict?: (cluster: BreakableCluster) => unknown;
  /** The findings of `doctor` and the console of node 1. No other cause may precede the first one. */
  readonly expected: readonly Expected[];
  /** What node 1 reports instead where its view is limited: on its console, or in `/readyz` and its metrics. */
  readonly onConsole?: readonly Expected[];
  readonly onNode?: readonly Expected[];
  readonly brokerStates?: readonly string[];
}

const is = (cause: Cause, problem: RegExp, remedy: RegExp): Expected => ({ cause, problem, remedy });
const ignore = (): undefined => undefined;
const brokerDown = is('node-down', /Broker 3 is down: \S+ is not listening/, /start it/);
const unresponsive = is('node-unresponsive', /Broker 3 is unresponsive/, /paused.*network/);

/** On a busy machine, the controller can fail over during CreateTopics. The client's retry then finds the topic. */
export function ignoreExisting(error: unknown): void {
  if (!(error instanceof KafkaError) || error.code !== 'TOPIC_ALREADY_EXISTS') throw error;
}

async function createOrders({ kafka }: BreakableCluster, replicas = [1], config = {}): Promise<void> {
  await kafka.admin.createTopics({ orders: { assignment: [replicas], config } }).catch(ignoreExisting);
}

async function produce({ kafka }: BreakableCluster, count: number): Promise<void> {
  const producer = kafka.producer();
  await Promise.all(Array.from({ length: count }, () => producer.send('orders', { value: 'x'.repeat(1000) })));
}

const plainBatch = buildBatch({ records: [{ key: null, value: Buffer.alloc(1000), timestamp: Date.now() }] });

/** Sends one Produce request for orders-0. Unlike a producer, it leaves nothing to retry after the test. */
async function sendBatch({ cluster }: Kafka, batch: Buffer, transactionalId: string | null = null): Promise<void> {
  await cluster.topicMetadata('orders');
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
  const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData };
  await cluster.request(routeTo.leader('orders', 0), Produce, request, {
    maxVersion: 11,
    retry: transactionalId !== null,
  });
}

/** Joins the group `billing` with an assignment of orders-0, and never consumes or sends heartbeats. */
async function joinGroup({ kafka: { cluster } }: BreakableCluster) {
  // Version 0 of the consumer protocol: a subscription and an assignment both start with the list of topics.
  const topics = Buffer.from('\0\0\0\0\0\x01\0\x06orders', 'latin1');
  const protocols = [{ name: 'range', metadata: Buffer.concat([topics, Buffer.from('ffffffff', 'hex')]) }];
  const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
  const request = { groupId: 'billing', memberId: '', protocolType: 'consumer', protocols, ...timeouts };
  const coordinator = routeTo.groupCoordinator('billing');
  const rejoin = async (knownId: string): Promise<string> => {
    const join = { ...request, memberId: knownId };
    const { memberId, generationId } = await cluster.request(coordinator, JoinGroup, join, { maxVersion: 3 });
    const assignment = Buffer.concat([topics, Buffer.from('0000000100000000ffffffff', 'hex')]);
    const sync = { groupId: 'billing', memberId, generationId, assignments: [{ memberId, assignment }] };
    await cluster.request(coordinator, SyncGroup, sync, { maxVersion: 2 });
    return memberId;
  };
  const memberId = await rejoin('');
  const addMember = () => cluster.requestOnce(coordinator, JoinGroup, request, { maxVersion: 3, purpose: 'group' });
  return { rejoin: () => rejoin(memberId), addMember };
}

async function lagBehind(cluster: BreakableCluster): Promise<void> {
  await createOrders(cluster);
  await produce(cluster, 5);
  await cluster.kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
}

const nodeSituations: readonly Situation[] = [
  {
    name: 'a paused broker',
    nodes: 3,
    inflict: (cluster) => cluster.node(3).process.pause(),
    expected: [unresponsive],
    brokerStates: ['up', 'up', 'unresponsive'],
  },
  {
    name: 'a broker that is partitioned from the others',
    nodes: 3,
    inflict: ({ links }) => links.partition([3], [1, 2]),
    expected: [is('network-partition', /Node 3 is running but cannot reach the active controller/, /firewalls/)],
    onConsole: [unresponsive],
    onNode: [unresponsive],
  },
  {
    name: 'a lost majority',
    nodes: 3,
    inflict: async (cluster) => {
      // Without a quorum, node 1 keeps the metadata that it has now, so it must know that no broker is fenced.
      const states = async () => (await cluster.view()).brokers.map(({ state }) => state);
      await vi.waitFor(async () => assert.deepEqual(await states(), ['up', 'up', 'up']), 90_000);
      for (const id of [2, 3]) cluster.node(id).process.kill();
    },
    expected: [is('no-quorum', /node 1 can reach only 1 of 3 controllers/, /^Start nodes 2 and 3\./), brokerDown],
    brokerStates: ['up', 'down', 'down'],
  },
  {
    name: 'a stopped broker with replicas that other brokers cannot replace',
    nodes: 3,
    inflict: async (cluster) => {
      const { admin } = cluster.kafka;
      await admin.createTopics({ alone: { assignment: [[3]] }, pair: { assignment: [[1, 3]] } }).catch(ignoreExisting);
      await createOrders(cluster, [1, 2, 3]);
      await cluster.node(3).process.stop();
    },
    expected: [
      brokerDown,
      is(
        'offline-partitions',
        /1 of 3 partitions is offline, because broker 3 is down.*alone-0/,
        /Restore the brokers/,
      ),
      is('under-min-isr', /below min.insync.replicas.*because broker 3 is down.*pair-0/, /Restore the missing/),
      is('under-replicated', /under-replicated, because broker 3 is down.*orders-0/, /catch up/),
    ],
    brokerStates: ['up', 'up', 'down'],
  },
  {
    name: 'a wrong advertised listener',
    nodes: 2,
    settings: ({ nodeId }) => (nodeId === 2 ? { 'advertised.listeners': 'PLAINTEXT://127.0.0.1:1' } : {}),
    expected: [is('advertised-listener', /Broker 2 is running but advertises 127.0.0.1:1/, /listeners of broker 2/)],
    brokerStates: ['up', 'unreachable'],
  },
  {
    name: 'a throttled reassignment',
    nodes: 2,
    // The throttle admits one fetch whenever its window is empty, so the window must outlast the test.
    settings: () => ({ 'replica.fetch.max.bytes': 1024, 'replication.quota.window.size.seconds': 60 }),
    inflict: async (cluster) => {
      const { admin } = cluster.kafka;
      await createOrders(cluster, [2], { 'follower.replication.throttled.replicas': '*' });
      for (let batch = 0; batch < 5; batch++) await produce(cluster, 10);
      await admin.alterConfig({ broker: 1 }, { 'follower.replication.throttled.rate': 1 });
      await admin.alterPartitionReassignments({ orders: { 0: [1] } });
    },
    expected: [is('stuck-reassignment', /orders-0 is stuck: broker 1 .* throttled to 1 bytes/, /reassign cancel/)],
  },
  {
    name: 'a clock that is an hour ahead',
    nodes: 2,
    inflict: (cluster) => void (cluster.node(2).faults.clockLeadMs = 3_600_000),
    expected: [is('clock-skew', /broker 2 is 60 minutes ahead of that of broker 1/, /NTP/)],
  },
  {
    name: 'a failed disk',
    settings: ({ directory }) => ({ 'log.dirs': `${directory}/data`, 'metadata.log.dir': `${directory}/metadata` }),
    inflict: async (cluster) => {
      await createOrders(cluster);
      await produce(cluster, 1);
      cluster.node(1).faults.disk = 'failed';
      sendBatch(cluster.kafka, plainBatch).catch(ignore);
    },
    expected: [
      is('disk-failed', /data of node 1 is offline: .*EIO/, /keep the files/),
      is('offline-partitions', /because broker 1 cannot use a log directory/, /Restore/),
    ],
    brokerStates: ['degraded'],
  },
  {
    name: 'a full disk',
    inflict: async (cluster) => {
      await createOrders(cluster);
      await produce(cluster, 1);
      await cluster.kafka.admin.alterConfig({ broker: 1 }, { 'log.min.free.space': 2 ** 52 });
    },
    expected: [is('disk-full', /node 1 .* is nearly full.* Largest: orders \(1.0 KiB\)/, /check the other files/)],
  },
  {
    name: 'a hung disk',
    inflict: async (cluster) => {
      await createOrders(cluster, [1]);
      await produce(cluster, 1);
      cluster.node(1).faults.disk = 'hung';
      sendBatch(cluster.kafka, plainBatch).catch(ignore);
    },
    expected: [is('disk-hung', /node 1 .* has not completed a write/, /Check the device/)],
  },
  {
    name: 'an idle disk without free inodes',
    inflict: (cluster) => void (cluster.node(1).faults.createError = 'ENOSPC'),
    expected: [is('disk-full', /node 1 .* out of inodes/, /df -i/)],
    brokerStates: ['degraded'],
  },
  {
    name: 'a node without file descriptors',
    inflict: (cluster) => void (cluster.node(1).faults.createError = 'EMFILE'),
    expected: [is('descriptors-exhausted', /Node 1 has run out of file descriptors/, /ulimit -n/)],
  },
  {
    name: 'a certificate that is about to expire',
    settings: ({ port, controllerPort, directory }) => {
      writeFileSync(join(directory, 'node.pem'), `${testNode.key}\n${testNode.cert}\n${testCa}`);
      return {
        listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort},SSL://127.0.0.1:0`,
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.location': join(directory, 'node.pem'),
      };
    },
    inflict: (cluster) => void (cluster.node(1).faults.clockLeadMs = Date.parse('2126-11-20T18:25:44Z') - Date.now()),
    expected: [is('certificate-expiring', /listener SSL on node 1 expires in 4 days/, /Replace the key store/)],
  },
  {
    name: 'a transaction topic that predates a higher minimum ISR',
    settings: () => ({ 'transaction.state.log.min.isr': 2 }),
    inflict: async ({ kafka }) => {
      const config = { 'min.insync.replicas': 1, 'cleanup.policy': 'compact' };
      await kafka.admin.createTopics({ __transaction_state: { partitions: 1, config } });
    },
    expected: [is('misconfiguration', /__transaction_state has min.insync.replicas=1/, /min.insync.replicas=2/)],
  },
  {
    name: 'too few brokers for the offsets topic',
    settings: () => ({ 'offsets.topic.replication.factor': 3, 'share.coordinator.state.topic.replication.factor': 2 }),
    expected: [
      is('internal-topic', /Consumer groups cannot work/, /offsets.topic.replication.factor=1/),
      is('internal-topic', /Share groups cannot work/, /share.coordinator.state.topic.replication.factor=1/),
    ],
  },
];

const clientSituations: readonly Situation[] = [
  {
    name: 'an open transaction that blocks a group',
    inflict: async (cluster) => {
      await createOrders(cluster);
      await joinGroup(cluster);
      await new Promise<void>((sent, failed) => {
        const producer = cluster.kafka.producer({ transactionalId: 'writer', transactionTimeoutMs: 600_000 });
        producer
          .transaction(async (transaction) => {
            await transaction.send('orders', { value: 'open' });
            await new Promise(() => sent());
          })
          .catch(failed);
      });
    },
    expected: [
      is('open-transaction', /Transaction writer has been open .* orders-0/, /coordinator aborts it in/),
      is('group-blocked', /Group billing .* offset 0 of orders-0, because transaction writer/, /committed or aborted/),
    ],
  },
  {
    name: 'a hanging transaction',
    settings: () => ({ 'transaction.partition.verification.enable': false }),
    inflict: async (cluster) => {
      await createOrders(cluster);
      const producer = { producerId: 4711, producerEpoch: 0, baseSequence: 0, isTransactional: true };
      const batch = buildBatch({ ...producer, records: [{ key: null, value: null, timestamp: Date.now() }] });
      await sendBatch(cluster.kafka, batch, 'gone');
    },
    expected: [is('hanging-transaction', /producer 4711 has blocked .* orders-0/, /find-hanging/)],
  },
  {
    name: 'a stalled consumer',
    inflict: async (cluster) => {
      await lagBehind(cluster);
      await joinGroup(cluster);
    },
    expected: [
      is(
        'group-offset-unchanged',
        /billing has not committed beyond offset 2 of orders-0.* 3 records.* at 127.0.0.1/,
        /still a member/,
      ),
    ],
  },
  {
    name: 'a consumer that is stuck before its first commit',
    inflict: async (cluster) => {
      await createOrders(cluster);
      await produce(cluster, 5);
      await joinGroup(cluster);
    },
    expected: [is('group-without-commits', /billing has committed no offset of orders-0/, /may be stuck/)],
  },
  {
    name: 'a rebalance that waits for a member',
    inflict: async (cluster) => void (await joinGroup(cluster)).addMember().catch(ignore),
    expected: [is('group-rebalancing', /billing has been rebalancing .* waits for \S+ at 127.0.0.1/, /max.poll/)],
  },
  {
    name: 'a group that keeps rebalancing',
    inflict: async (cluster) => (await joinGroup(cluster)).rejoin,
    expected: [is('frequent-rebalances', /billing keeps rebalancing/, /log of its coordinator/)],
  },
  {
    name: 'a group without members',
    inflict: lagBehind,
    expected: [is('group-without-members', /billing has no members and a lag of 3 records/, /Start its consumers/)],
  },
  {
    name: 'records that were deleted before a group had read them',
    inflict: async (cluster) => {
      await lagBehind(cluster);
      await cluster.kafka.admin.deleteRecords({ orders: { 0: 5 } });
    },
    expected: [is('records-skipped', /billing has missed 3 records of orders/, /raise the retention/)],
  },
  {
    name: 'a queue whose workers never started',
    inflict: async ({ kafka }) => void (await kafka.queue('emails').addBulk([{ value: 'a' }, { value: 'b' }])),
    expected: [
      is('queue-without-workers', /Queue emails has 2 waiting jobs and has had no workers/, /Start its workers/),
    ],
  },
  {
    name: 'a share group with a missing dead-letter topic, whose only member has left',
    inflict: async (cluster) => {
      const { kafka } = cluster;
      await createOrders(cluster);
      await produce(cluster, 3);
      const config = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': 'dlq.orders' };
      await kafka.admin.alterConfig({ group: 'packers' }, config);
      await using consumer = kafka.shareConsumer({ group: 'packers', topics: ['orders'], acknowledgement: 'explicit' });
      for await (const message of consumer) return await message.reject();
    },
    expected: [
      is('dead-letters-failing', /packers cannot write 1 record of orders-0 .*does not exist/, /keeps the records/),
      is('group-without-members', /Share group packers has no members and a lag of 3 records/, /Start its consumers/),
    ],
  },
  {
    name: 'a throttled client',
    inflict: async (cluster) => {
      await createOrders(cluster);
      await cluster.kafka.admin.alterClientQuotas({ clientId: 'greedy' }, { producer_byte_rate: 1000 });
      return async () => {
        await using kafka = new Kafka({ brokers: `127.0.0.1:${cluster.node(1).port}`, clientId: 'greedy' });
        await sendBatch(kafka, plainBatch);
      };
    },
    expected: [is('client-throttled', /client ID greedy exceeds its producer_byte_rate/, /raise the quota/)],
  },
  {
    name: 'a state limit',
    settings: () => ({ 'max.state.bytes': 'transactional_ids:1' }),
    // The client retries until its timeout.
    inflict:
      async ({ kafka }) =>
      () =>
        kafka.admin.fenceProducers(['new'], { timeoutMs: 1000 }).catch(ignore),
    expected: [is('limit-reached', /transactional_ids in max.state.bytes/, /raise the limit/)],
  },
  {
    name: 'a CPU limit',
    inflict: (cluster) => void (cluster.node(1).faults.isAtCpuLimit = true),
    expected: [is('broker-busy', /Node 1 uses 100% of its CPU limit of 0.5 cores/, /Raise its CPU limit/)],
  },
  {
    name: 'a nearly reached limit',
    settings: () => ({ 'max.state.bytes': 'client_quotas:700' }),
    inflict: async ({ kafka }) => {
      await kafka.admin.alterClientQuotas({ clientId: 'app' }, { producer_byte_rate: 1000 });
    },
    expected: [is('limit-nearly-reached', /uses 81% of client_quotas in max.state.bytes/, /Raise the limit/)],
  },
  {
    name: 'records above max.message.bytes',
    inflict: async (cluster) => {
      await createOrders(cluster, [1], { 'max.message.bytes': 100 });
      return () => produce(cluster, 1).catch(ignore);
    },
    expected: [is('requests-rejected', /MESSAGE_TOO_LARGE.*clientId=.*orders-0.*max.message.bytes/, /Correct the/)],
  },
  {
    name: 'a missing permission',
    settings: () => ({
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
    }),
    inflict: async (cluster) => {
      await createOrders(cluster);
      const acl = { resourceType: 'TOPIC', resourceName: 'orders', principal: 'User:ANONYMOUS' } as const;
      await cluster.kafka.admin.createAcls([{ ...acl, operation: 'READ', permission: 'ALLOW' }]);
      return () => produce(cluster, 1).catch(ignore);
    },
    expected: [is('access-denied', /User:ANONYMOUS at 127.0.0.1 was denied WRITE on TOPIC:orders/, /acls create/)],
  },
  {
    name: 'a client with a wrong password',
    settings: ({ port, controllerPort }) => ({
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort},SASL_PLAINTEXT://127.0.0.1:0`,
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    }),
    inflict: async (cluster) => {
      const port = cluster.node(1).process.running?.broker?.listeners.get('SASL_PLAINTEXT')?.port;
      const sasl = { mechanism: 'SCRAM-SHA-256', username: 'alice', password: 'wrong' } as const;
      await using kafka = new Kafka({ brokers: `127.0.0.1:${port}`, sasl });
      await kafka.admin.listTopics().catch(ignore);
    },
    expected: [is('authentication-failed', /SASL authentication failed.*user=alice/, /credentials/)],
  },
];

const withBucket = () => ({ 'remote.storage.url': 's3://backups/test', 'remote.tail.interval.ms': 50 });

const bucketSituations: readonly Situation[] = [
  {
    name: 'a bucket that rejects the credentials',
    settings: withBucket,
    inflict: ({ bucket }) => {
      bucket.intercept = ({ key }) => Promise.reject(new BucketError('denied', key, 'the token has expired'));
    },
    expected: [is('bucket-denied', /rejects the requests of node 1: the token has expired/, /bucket policy/)],
  },
  {
    name: 'a restored topic whose leader cannot download it',
    settings: withBucket,
    inflict: async (cluster) => {
      const { bucket, kafka } = cluster;
      await createOrders(cluster);
      await produce(cluster, 1);
      while ((await verifyBackup(bucket))?.partitions.some(({ tailBytes }) => tailBytes > 0) !== true) await sleep(50);
      const node = cluster.node(1).process.running;
      bucket.intercept = ({ operation, key }) => {
        const isCreated = node?.broker?.broker.replicas.get('copy', 0) !== undefined;
        if (isCreated && operation === 'get') throw new BucketError('notFound', key, 'the object does not exist');
      };
      await kafka.cluster.request(routeTo.controller, RestoreTopic, { name: 'orders', newName: 'copy', configs: [] });
    },
    expected: [is('offline-partitions', /downloaded from the bucket: copy-0/, /Wait for the download/)],
  },
  {
    name: 'a prefix that a restored cluster has taken over',
    settings: withBucket,
    inflict: ({ bucket }) => {
      bucket.objects.set(generationKey({ generation: 2, ownerId: metadataTopicId }, Buffer.of(1)), Buffer.alloc(0));
    },
    expected: [is('bucket-not-owned', /Uploads are disabled on node 1: .* so it has no backup/, /prefix-not-owned/)],
  },
];

export const situations: readonly Situation[] = [...nodeSituations, ...clientSituations, ...bucketSituations];
