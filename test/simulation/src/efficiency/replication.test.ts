/** Tests that a follower that catches up uses its link, downloads each byte once, and does not stall other writes. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LinkedCluster, type LinkShape } from './linked-cluster.ts';

interface CatchUp extends LinkShape {
  readonly partitions?: number;
  readonly batchBytes?: number;
  readonly isRestart?: boolean;
  /** The share of the link that the writes to each topic need. */
  readonly load?: { readonly live?: number; readonly old?: number };
  readonly backlogMs?: number;
}

const writeIntervalMs = 70;

/** Lets broker 3 copy the topic `old` from broker 1, while it is an in-sync replica of the topic `live`. */
async function catchUp({ partitions = 6, batchBytes = 30_000, isRestart, load, backlogMs = 5000, ...shape }: CatchUp) {
  const cluster = new LinkedCluster(3);
  const { admin, producer } = connect(cluster);
  const follower = must(cluster.sim.nodes[2]);
  const bytesPerMs = 125 * shape.mbitPerSecond;
  const link = cluster.shape('n1', 'n3', shape).forth;
  const all = [...Array(partitions).keys()];
  const replicaOf = (topic: string, partition = 0) =>
    must(cluster.sim.nodes[0]?.node?.broker?.broker.replicas.get(topic, partition));
  const hasJoined = (topic: string, partition = 0) => replicaOf(topic, partition).inSyncReplicas.includes(3);
  let storedBytes = 0;
  const write = (topic: string, partition: number, bytes: number) => {
    storedBytes += bytes;
    return producer.send(topic, { partition, value: Buffer.alloc(bytes) });
  };
  return await cluster.run(async () => {
    await cluster.sleep(10_000);
    const old = { assignment: all.map(() => (isRestart ? [1, 2, 3] : [1, 2])) };
    await admin.createTopics({ live: { assignment: [[1, 2, 3]] }, old });
    await write('live', 0, 1);
    if (isRestart) await new Promise<void>((resolve) => follower.stop(30_000, resolve));
    for (let n = 0; n * batchBytes < backlogMs * bytesPerMs; n++) await write('old', n % partitions, batchBytes);
    const startedAt = cluster.now;
    const sentBefore = link.sentBytes;
    if (isRestart) follower.start();
    // A partition that is added during a transfer makes the follower send a second Fetch.
    else for (const partition of all) await admin.alterPartitionReassignments({ old: { [partition]: [1, 2, 3] } });
    while (!hasJoined('live')) await cluster.sleep(10);
    const writes: Promise<number>[] = [];
    while (!all.every((partition) => hasJoined('old', partition))) {
      const sentAt = cluster.now;
      writes.push(write('live', 0, (load?.live ?? 0) * bytesPerMs * writeIntervalMs).then(() => cluster.now - sentAt));
      if (load?.old !== undefined) void write('old', 0, load.old * bytesPerMs * writeIntervalMs);
      await cluster.sleep(writeIntervalMs);
      expect(hasJoined('live')).toBe(true);
    }
    const linkShare = storedBytes / bytesPerMs / (cluster.now - startedAt);
    const latencies = (await Promise.all(writes)).toSorted((a, b) => a - b);
    const sentPerByte = (link.sentBytes - sentBefore) / storedBytes;
    return { linkShare, sentPerByte, medianMs: latencies[latencies.length >> 1], maxMs: latencies.at(-1) };
  });
}

function connect(cluster: LinkedCluster) {
  const kafka = cluster.client('application');
  return { admin: kafka.admin, producer: kafka.producer() };
}

test.each<[string, CatchUp]>([
  ['at 100 Mbit/s', { rttMs: 2, mbitPerSecond: 100, batchBytes: 200_000, backlogMs: 2000 }],
  ['at 10 Mbit/s', { rttMs: 30, mbitPerSecond: 10 }],
  ['after a restart', { rttMs: 30, mbitPerSecond: 10, isRestart: true }],
  ['with batches that take four seconds each', { rttMs: 30, mbitPerSecond: 2, batchBytes: 1_000_000, partitions: 1 }],
])('a catch-up %s is efficient, and other writes stay fast', async (_, options) => {
  const { linkShare, sentPerByte, medianMs, maxMs } = await catchUp(options);
  expect(sentPerByte).toBeLessThan(1.05);
  expect(linkShare).toBeGreaterThan(0.55);
  expect(medianMs).toBeLessThan(250);
  expect(maxMs).toBeLessThan(500);
});

test('a catch-up uses a link with a long round trip', async () => {
  const { linkShare } = await catchUp({ rttMs: 300, mbitPerSecond: 10, backlogMs: 10_000 });
  expect(linkShare).toBeGreaterThan(0.4);
});

test.each([{ live: 0.75 }, { old: 0.75 }])('a follower catches up although writes fill its link: %o', async (load) => {
  const { maxMs } = await catchUp({ rttMs: 60, mbitPerSecond: 4, partitions: 1, load, backlogMs: 2000 });
  expect(maxMs).toBeLessThan(2000);
});

test.each([
  { mbitPerSecond: 2, partitions: 6, records: 400, followers: ['n2', 'n3'], isHealthy: true },
  { mbitPerSecond: 2, partitions: 1, records: 400, followers: ['n3'], isHealthy: true },
  { mbitPerSecond: 10, partitions: 6, records: 1200, followers: ['n3'], isHealthy: true },
  { mbitPerSecond: 0.032, partitions: 6, records: 100, followers: ['n2', 'n3'], isHealthy: false },
])('a burst changes the leader or the ISR only if a link trickles: %j', async (options) => {
  const { mbitPerSecond, partitions, records, followers, isHealthy } = options;
  const cluster = new LinkedCluster(3);
  const { admin, producer } = connect(cluster);
  const send = (length: number, bytes: number) =>
    producer.send(
      't',
      Array.from({ length }, (_, index) => ({ key: `${index}`, value: Buffer.alloc(bytes) })),
    );
  await cluster.run(async () => {
    await cluster.sleep(10_000);
    await admin.createTopics({ t: { assignment: Array.from({ length: partitions }, () => [1, 2, 3]) } });
    for (const follower of followers) cluster.shape('n1', follower, { rttMs: 30, mbitPerSecond });
    await send(30, 10);
    await cluster.sleep(6000);
    void send(records, 10_000);
    const replica = must(cluster.sim.nodes[0]?.node?.broker?.broker.replicas.get('t', 0));
    const isUnchanged = () => replica.role === 'leader' && replica.inSyncReplicas.length === 3;
    expect(isUnchanged()).toBe(true);
    for (let step = 0; step < 60 && isUnchanged(); step++) await cluster.sleep(250);
    expect(isUnchanged()).toBe(isHealthy);
  });
});
