/** Tests that independent operations on one connection do not wait for each other, and still keep their order. */
import { routeTo, type Queue, type RequestEvent } from '@tidelog/client';
import { Chunks, must, silentLogger, type Millis } from '@tidelog/base';
import {
  AddPartitionsToTxn,
  AlterQueue,
  buildBatch,
  EndTxn,
  Fetch,
  InitProducerId,
  ListJobs,
  Metadata,
  OffsetCommit,
  Produce,
  QueueAction,
  TxnOffsetCommit,
} from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from './linked-cluster.ts';

const rttMs = 40;
const overrides = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' };
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const offsetsOf = (committedOffset: number) => [
  { name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] },
];

/** Starts three brokers that are `rttMs` apart, with the topic `t` and a client that is close to all of them. */
async function start() {
  const cluster = new LinkedCluster(3, overrides);
  for (const id of [1, 2, 3]) cluster.shape(`n${id}`, `n${(id % 3) + 1}`, { rttMs, mbitPerSecond: 1000 });
  const kafka = cluster.client('near');
  await cluster.run(async () => {
    await kafka.admin.createTopics({ t: { partitions: 1, replicationFactor: 3 } });
    await kafka.producer().send('t', { value: 'first' });
  });
  const timeOf = (program: () => Promise<unknown>): Promise<Millis> =>
    cluster.run(async () => {
      const startedAt = cluster.now;
      await program();
      return cluster.now - startedAt;
    });
  const commit = (committedOffset: number) => {
    const topics = offsetsOf(committedOffset);
    const request = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', topics };
    return kafka.cluster.request(routeTo.groupCoordinator('g'), OffsetCommit, request, { maxVersion: 9 });
  };
  return { cluster, kafka, timeOf, commit };
}

test('the offset commits of a connection share round trips, and a later, lower one wins', async () => {
  const { cluster, kafka, timeOf, commit } = await start();
  await cluster.run(() => commit(0));
  expect(await timeOf(() => Promise.all(range(50).map((index) => commit(100 - index))))).toBeLessThan(3 * rttMs);
  expect(await cluster.run(() => kafka.admin.committedOffsets('g'))).toEqual({ t: { 0: 51 } });
});

test('concurrent handlers that commit each message share round trips', async () => {
  const { cluster, kafka } = await start();
  const partitions = 20;
  const records = range(5 * partitions).map((index) => ({ partition: index % partitions, value: 'x' }));
  const times: Millis[] = [];
  await cluster.run(async () => {
    await kafka.admin.createTopics({ wide: { partitions, replicationFactor: 3 } });
    await kafka.producer().send('wide', records);
    const consumer = kafka.consumer({ group: 'g', topics: ['wide'], from: 'earliest', commit: 'manual' });
    await consumer.run(
      async (message) => {
        await cluster.sleep(message.partition);
        const startedAt = cluster.now;
        await consumer.commit(message);
        times.push(cluster.now - startedAt);
        expect(consumer.uncommittedOffsets().map(({ partition }) => partition)).not.toContain(message.partition);
        if (times.length === records.length) consumer.stop();
      },
      { concurrency: partitions },
    );
  });
  expect(Math.max(...times)).toBeLessThan(3 * rttMs);
});

test.for(['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'InitProducerId', 'AddPartitionsToTxn'] as const)(
  '%s does not start before an earlier Produce on its connection has completed',
  async (name) => {
    const { cluster, kafka, commit } = await start();
    await cluster.run(async () => {
      await commit(0);
      const transactionalId = 'id';
      const init = { transactionalId, transactionTimeoutMs: 60_000 };
      const isOfGroup = name.endsWith('OffsetCommit');
      const target = isOfGroup ? routeTo.groupCoordinator('g') : routeTo.transactionCoordinator(transactionalId);
      const { producerId, producerEpoch } = await kafka.cluster.request(
        routeTo.transactionCoordinator(transactionalId),
        InitProducerId,
        init,
      );
      const producer = { transactionalId, producerId, producerEpoch };
      const coordinatorTopic = isOfGroup ? '__consumer_offsets' : '__transaction_state';
      const described = await kafka.admin.describeTopics([coordinatorTopic]);
      const { leaderId } = must(described[coordinatorTopic]?.partitions[0]);
      const follower = (leaderId % 3) + 1;
      await kafka.admin.createTopics({ stalled: { assignment: [[leaderId, follower]] } });
      await kafka.producer().send('stalled', { value: 'first' });

      const send = kafka.cluster.requestOnce.bind(kafka.cluster);
      const topics = offsetsOf(1);
      const added = [{ ...producer, verifyOnly: false, topics: [{ name: 't', partitions: [0] }] }];
      const sendSecond = {
        OffsetCommit: () => commit(1),
        TxnOffsetCommit: () => send(target, TxnOffsetCommit, { ...producer, groupId: 'g', topics }, { maxVersion: 5 }),
        EndTxn: () => send(target, EndTxn, { ...producer, committed: false }),
        InitProducerId: () => send(target, InitProducerId, init),
        AddPartitionsToTxn: () => send(target, AddPartitionsToTxn, { transactions: added }),
      }[name];
      // Each of these requests writes to a coordinator's log when it starts.
      const coordinatorBytes = async (): Promise<number> => {
        const { admin } = cluster.client('observer');
        const [directory] = must((await admin.describeLogDirs({ brokers: [leaderId] }))[leaderId]);
        const logs = must(directory).replicas.filter(({ topic }) => topic === coordinatorTopic);
        return must(logs[0]).bytes;
      };
      const before = await coordinatorBytes();
      const link = cluster.sim.network.link(`n${follower}`, `n${leaderId}`);
      link.settings.latencyMs = 500;
      const records = Chunks.of(buildBatch({ records: [{ key: null, value: Buffer.from('x'), timestamp: 0 }] }));
      const topicData = [{ name: 'stalled', partitionData: [{ index: 0, records }] }];
      const produced = send(
        routeTo.broker(leaderId),
        Produce,
        { acks: -1, timeoutMs: 30_000, topicData },
        { maxVersion: 12 },
      );
      const second = sendSecond();
      await cluster.sleep(300);
      expect(await coordinatorBytes()).toBe(before);
      await Promise.all([produced, second]);
      expect(await coordinatorBytes()).toBeGreaterThan(before);
    });
  },
);

test('the transactions of many producers are verified concurrently', async () => {
  const { cluster, kafka, timeOf } = await start();
  // The leader is not the coordinator, so it verifies over its connection to that broker.
  await cluster.run(() =>
    kafka.admin.createTopics({ spread: { assignment: [[1], [2], [3]], config: { 'min.insync.replicas': 1 } } }),
  );
  const producers = range(30).map((index) => cluster.client(`c${index}`).producer({ transactionalId: `${index}` }));
  const transactAll = () =>
    Promise.all(
      producers.map((producer, index) =>
        producer.transaction((transaction) => transaction.send('spread', { partition: index % 3, value: 'x' })),
      ),
    );
  await cluster.run(() => transactAll().then(() => cluster.sleep(1000)));
  expect(await timeOf(transactAll)).toBeLessThan(7 * rttMs);
});

/** Returns functions that send requests on one connection to the leader of `t`, which has no new records. */
async function startPolling() {
  const { cluster, kafka, timeOf } = await start();
  const leader = routeTo.leader('t', 0);
  const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }] }];
  const fetch = (replicaId = -1) =>
    kafka.cluster.request(leader, Fetch, { replicaId, maxWaitMs: 500, minBytes: 1, topics }, { maxVersion: 12 });
  const lookUp = () => kafka.cluster.request(leader, Metadata, { topics: [] });
  await cluster.run(lookUp);
  return { cluster, kafka, timeOf, fetch, lookUp };
}

test("a request of another API ends all of a consumer's earlier long polls", async () => {
  const { cluster, timeOf, fetch, lookUp } = await startPolling();
  await cluster.run(() => Promise.race([fetch(), fetch(), cluster.sleep(100)]));
  expect(await timeOf(lookUp)).toBeLessThan(10);
});

test('a client that sends another request after each fetch does not spin', async () => {
  const { timeOf, fetch, lookUp } = await startPolling();
  // The second fetch starts when its lookup has already arrived.
  const elapsedMs = await timeOf(() => Promise.all([fetch(), lookUp(), fetch(), lookUp()]));
  expect(elapsedMs).toBeGreaterThanOrEqual(50);
  expect(elapsedMs).toBeLessThan(100);
});

test('a fetch does not end an earlier fetch, so that two consumers on one connection do not spin', async () => {
  const { timeOf, fetch } = await startPolling();
  expect(await timeOf(() => Promise.race([fetch(), fetch()]))).toBeGreaterThanOrEqual(500);
});

test("another request does not end a follower's long poll", async () => {
  const { kafka, timeOf, fetch, lookUp } = await startPolling();
  const follower = (must(kafka.cluster.metadata.image.leaderOf('t', 0)).nodeId % 3) + 1;
  expect(await timeOf(() => Promise.all([fetch(follower), lookUp()]))).toBeGreaterThanOrEqual(500);
});

test("a client's transactional producers delay neither each other nor its ordinary sends", async () => {
  const { cluster, kafka, timeOf } = await start();
  const plain = kafka.producer();
  const producers = range(16).map((index) => kafka.producer({ transactionalId: `${index}` }));
  const transactAll = () =>
    Promise.all(
      producers.map((producer) => producer.transaction((transaction) => transaction.send('t', { value: 'x' }))),
    );
  const send = () => plain.send('t', { value: 'x' });
  await cluster.run(() => Promise.all([transactAll(), send()]).then(() => cluster.sleep(1000)));
  const transacting = transactAll();
  await cluster.run(() => cluster.sleep(10));
  const sendMs = await timeOf(send);
  expect(sendMs).toBeLessThan(2.5 * rttMs);
  expect(sendMs + (await timeOf(() => transacting))).toBeLessThan(8 * rttMs);
});

test('a producer closes its own connections, but only after its commit has ended', async () => {
  const { cluster } = await start();
  const failed: string[] = [];
  const onCompleted = ({ api, error }: RequestEvent): void => {
    if (error !== undefined) failed.push(api.name);
  };
  const kafka = cluster.client('closing', { requestListener: { onCompleted } });
  const countSockets = (): number =>
    cluster.sim.nodes.flatMap(({ owner }) => cluster.sim.network.socketsOf(must(owner))).length;
  const transactAndClose = async (): Promise<void> => {
    const producer = kafka.producer({ transactionalId: 'closing' });
    const written = Promise.withResolvers<unknown>();
    const committed = producer.transaction((transaction) =>
      transaction.send('t', { value: 'x' }).then(written.resolve),
    );
    await written.promise;
    // EndTxn is now waiting for the coordinator's replicas.
    await cluster.sleep(rttMs / 2);
    await Promise.all([producer.close(), committed]);
    await cluster.sleep(1000);
  };
  await cluster.run(transactAndClose);
  const before = countSockets();
  for (const _ of range(10)) await cluster.run(transactAndClose);
  expect(failed).toEqual([]);
  // The brokers can open a few more connections to each other.
  expect(countSockets()).toBeLessThan(before + 10);
});

/** Returns the time of 20 concurrent reads, each of which follows a write and therefore waits for the replicas. */
async function timeOfReads(value: string, read: (queue: Queue) => Promise<unknown>): Promise<Millis> {
  const { cluster, kafka, timeOf } = await start();
  const queue = kafka.queue('jobs', { replicationFactor: 3 });
  await cluster.run(() => queue.add(value, { id: 'job' }));
  return await timeOf(() => Promise.all(range(20).flatMap((index) => [queue.reschedule(`${index}`), read(queue)])));
}

test('lookups of jobs share their round trips', async () => {
  expect(await timeOfReads('small', (queue) => queue.get('job'))).toBeLessThan(3 * rttMs);
});

test.for([
  { what: 'scan', value: 'small', read: (queue: Queue) => queue.list({ state: 'waiting' }) },
  { what: 'lookup of a large job', value: 'x'.repeat(200_000), read: (queue: Queue) => queue.get('job') },
])('a connection runs one $what at a time, which bounds its memory', async ({ value, read }) => {
  expect(await timeOfReads(value, read)).toBeGreaterThan(15 * rttMs);
});

test('a lookup sees the effect of an earlier purge on its connection', async () => {
  const { cluster, kafka } = await start();
  await cluster.run(async () => {
    await kafka.queue('jobs').add('value', { id: 'job' });
    const leader = routeTo.leader('jobs', 0);
    const purge = { queue: 'jobs', action: QueueAction.PURGE, state: 0 };
    const { logEnd } = await kafka.cluster.request(leader, AlterQueue, purge);
    const [purged, found] = await Promise.all([
      kafka.cluster.request(leader, AlterQueue, { ...purge, logEnd }),
      kafka.cluster.request(leader, ListJobs, { queue: 'jobs', id: 'job' }),
    ]);
    expect([purged.count, found.jobs]).toEqual([1, []]);
  });
});

test('queues that are created together share requests, and each gets its own error', async () => {
  const { cluster } = await start();
  const sent: string[] = [];
  const kafka = cluster.client('creator', { requestListener: { onSent: ({ api }) => void sent.push(api.name) } });
  const factors = [...range(20).map(() => 1), 4, 100_000];
  const setUp = (replicationFactor: number, index: number) => kafka.queue(`q${index}`, { replicationFactor }).setUp();
  const results = await cluster.run(() => Promise.allSettled(factors.map(setUp)));
  expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([
    { reason: { code: 'INVALID_REPLICATION_FACTOR' } },
    { reason: { code: 'INVALID_ARGUMENT' } },
  ]);
  expect(sent.filter((name) => name === 'CreateTopics' || name === 'ListQueues')).toEqual([
    'ListQueues',
    'CreateTopics',
  ]);
});

test('a worker reports no error if the creation of its queue takes long', async () => {
  const { cluster, kafka } = await start();
  const createTopics = kafka.admin.createTopics.bind(kafka.admin);
  kafka.admin.createTopics = (topics) => cluster.sleep(15_000).then(() => createTopics(topics));
  const errors: unknown[] = [];
  await cluster.run(() =>
    kafka
      .queue('slow')
      .work(() => undefined, { onError: (error) => void errors.push(error) })
      .ready(),
  );
  expect(errors).toEqual([]);
});

test('a worker is unhealthy if its queue stays unknown after its creation', async () => {
  const { cluster, kafka } = await start();
  kafka.admin.createTopics = () => Promise.resolve({});
  const worker = kafka.queue('lost').work(() => undefined);
  await cluster.run(() => cluster.sleep(15_000));
  expect(worker.health().problems).toEqual([expect.stringContaining('was created, but its leader is not known yet')]);
});

test('a worker reports no error if stale metadata makes it wait for a second creation', async () => {
  const { cluster, kafka } = await start();
  const createTopics = kafka.admin.createTopics.bind(kafka.admin);
  kafka.admin.createTopics = () => {
    kafka.admin.createTopics = (topics) => cluster.sleep(15_000).then(() => createTopics(topics));
    return Promise.resolve({});
  };
  const errors: unknown[] = [];
  const worker = kafka.queue('slow').work(() => undefined, { onError: (error) => void errors.push(error) });
  await cluster.run(() => worker.ready());
  expect(errors).toEqual([]);
});

/** Adds a job to each of several new queues, one second apart, and returns the client's warnings. */
async function warningsOfAdds({ queues, creationMs }: Record<'queues' | 'creationMs', number>): Promise<unknown[]> {
  const { cluster } = await start();
  const warnings: unknown[] = [];
  const warn = (_: unknown, message?: string): void => void warnings.push(message);
  const kafka = cluster.client('creator', { logger: { ...silentLogger, warn } });
  const createTopics = kafka.admin.createTopics.bind(kafka.admin);
  kafka.admin.createTopics = (topics) => cluster.sleep(creationMs).then(() => createTopics(topics));
  const add = (index: number) => cluster.sleep(1000 * index).then(() => kafka.queue(`q${index}`).add('job'));
  await cluster.run(() => Promise.all(range(queues).map(add)));
  return warnings;
}

test('a call of add is not reported as blocked while the queues before its own are being created', async () => {
  expect(await warningsOfAdds({ queues: 2, creationMs: 8000 })).toEqual([]);
});

test('a call of add whose queue creation stalls blames neither the name nor the permissions', async () => {
  expect(await warningsOfAdds({ queues: 1, creationMs: 15_000 })).toEqual([
    'Adding jobs to queue q0 has been blocked for more than 10 s: Queue q0 is still being created',
  ]);
});
