/** Tests a transactional ID whose latest transactions were lost in a power cut, so that its epoch has decreased. */
import type { Producer } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

const settings = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' };

test('a new producer commits after the old one has sent a batch with its lost epoch', async () => {
  const cluster = new LinkedCluster(3, settings);
  const kafka = cluster.client('application');
  const { allNodes } = cluster.sim;
  const old = kafka.producer({ transactionalId: 'shop' });
  const commit = (producer = old): Promise<unknown> =>
    producer.transaction((transaction) => transaction.send('orders', { value: 'order' }));
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 1, replicationFactor: 3 } });
    await commit();
    await cluster.sleep(1000);
    const restores = allNodes.flatMap(({ volumes }) => volumes.map((volume) => volume.snapshot()));
    for (let count = 0; count < 20; count++) await commit();
    for (const node of allNodes) node.losePower(0);
    for (const restore of restores) restore();
    for (const node of allNodes) node.start();
    await cluster.sleep(30_000);

    await expect(commit()).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
    await commit(kafka.producer({ transactionalId: 'shop' }));
  }, 900_000);
});

/** The next producer is a new one, or an older one whose fencing the coordinator has lost too. */
const cases = (['new', 'older'] as const).flatMap((next) => [
  ...[0, 1, 2].flatMap((lostCommits) => [0, 30_000].map((waitMs) => ({ next, lostCommits, waitMs, elr: 1 }))),
  { next, lostCommits: 1, waitMs: 0, elr: 0 },
]);

test.for(cases)('a lost epoch that a partition still knows is not issued again: %j', async (parameters) => {
  const { next, lostCommits, waitMs, elr } = parameters;
  const cluster = new LinkedCluster(3, settings);
  cluster.sim.hasLostRecords = true;
  const kafka = cluster.client('application');
  const { allNodes } = cluster.sim;
  const newProducer = (): Producer => kafka.producer({ transactionalId: 'shop' });
  const commit = (producer: Producer, topic: string, value: string): Promise<unknown> =>
    producer.transaction((transaction) => transaction.send(topic, { value }));
  /** The operating system writes back each file at its own time. */
  const writeBack = (topic?: string): Promise<unknown> => {
    const replicas = allNodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    return Promise.all(replicas.flatMap((one) => (one.topic === (topic ?? one.topic) ? (one.log?.flush() ?? []) : [])));
  };
  const read: string[] = [];
  await cluster.run(async () => {
    const shape = { partitions: 1, replicationFactor: 3 };
    await kafka.admin.createTopics({ orders: shape, other: shape });
    await kafka.admin.updateFeatures({ 'eligible.leader.replicas.version': elr }, { downgrade: 'safe' });
    const older = newProducer();
    const old = newProducer();
    await commit(older, 'other', 'before');
    await cluster.sleep(1000);
    await writeBack();
    for (let count = 0; count < lostCommits; count++) await commit(old, 'orders', 'before');
    await new Promise((onSent) => {
      void old.transaction((open) => open.send('orders', { value: 'open' }).then(onSent).then(never));
    });
    await writeBack('orders');
    for (const node of allNodes) node.losePower(0);
    for (const node of allNodes) node.start();
    await cluster.sleep(waitMs);

    // Advance to the epoch of the open transaction. A new producer takes the first step with InitProducerId.
    const producer = next === 'new' ? newProducer() : older;
    for (let count = next === 'new' ? 1 : 0; count <= lostCommits; count++) await commit(producer, 'other', 'after');
    await commit(producer, 'orders', 'after');
    await cluster.sleep(30_000);
    await kafka.consumer({ topics: ['orders'], stopAtEnd: true }).run(({ value }) => void read.push(String(value)));
  }, 900_000);
  expect(read).toEqual([...Array.from({ length: lostCommits }, () => 'before'), 'after']);
});

test.for([false, true])('a commit needs no controller after a restart (earlier crash: %s)', async (hasCrashed) => {
  const cluster = new LinkedCluster(3, settings, { dedicatedControllers: true, hosts: false });
  const kafka = cluster.client('application');
  const { nodes: brokers, allNodes } = cluster.sim;
  const producer = kafka.producer({ transactionalId: 'shop' });
  /** Commits a transaction, and returns the producer ID of the next one. */
  const commit = async (): Promise<number | undefined> => {
    await producer.transaction((transaction) => transaction.send('orders', { value: 'order' }));
    await cluster.sleep(100);
    return (await kafka.admin.listTransactions())[0]?.producerId;
  };
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 1, replicationFactor: 3 } });
    await commit();
    if (hasCrashed) {
      for (const node of brokers) node.kill();
      for (const node of brokers) node.start();
    }
    const before = await commit();
    for (const node of brokers) {
      await new Promise<void>((onStopped) => node.stop(30_000, onStopped));
      node.start();
      await cluster.sleep(15_000);
    }
    for (const node of allNodes) if (!brokers.includes(node)) node.kill();
    const isReplaced = (await commit()) !== before;
    expect(isReplaced).toBe(hasCrashed);
  }, 900_000);
});

function never(): Promise<never> {
  return new Promise(() => undefined);
}
