/** The balancer with real brokers: its faults in a full run, the throttle and a filling disk. */
import { must } from '@tidelog/base';
import type { Replicas } from '@tidelog/broker';
import { routeTo } from '@tidelog/client';
import { AlterBalancer } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';
import { balancerFaults } from '../faults/balancer-faults.ts';
import { faultsNamed } from '../mutations/mutating.ts';
import { runSeed } from '../run-seed.ts';

const mebibyte = 2 ** 20;

test('moves of tiered topics and queues between brokers with two disks violate no invariant', async () => {
  const features = { brokers: 4, dataVolumes: 2, tiering: true, shareGroups: true, replacesLost: true } as const;
  const messages: string[] = [];
  const { violation, state } = await runSeed({
    seed: 1,
    faultMs: 20_000,
    faults: [...balancerFaults, ...faultsNamed('drain', 'kill')],
    settings: { ...withoutOptionalFeatures, ...features },
    onLine: ({ message }) => void messages.push(message),
  });
  expect(violation, state).toBeUndefined();
  expect(messages).toContainEqual(expect.stringMatching(/^the balancer reassigns .* \(drain\)/));
});

/** Returns a cluster whose topic `t` has one partition of 8 MiB on these brokers, and one more broker. */
async function clusterWithData(replicas: number[]) {
  const cluster = new LinkedCluster(replicas.length + 1, { 'balancer.throttled.rate': String(mebibyte / 2) });
  const kafka = cluster.client('client');
  const write = async (): Promise<void> => {
    const producer = kafka.producer({ compression: 'none' });
    for (let count = 0; count < 64; count++) await producer.send('t', { value: Buffer.alloc(mebibyte / 8) });
  };
  await cluster.run(() => kafka.admin.createTopics({ t: { assignment: [replicas] } }));
  await cluster.run(write);
  const replicasOf = (id: number): Replicas | undefined => cluster.sim.nodes[id - 1]?.node?.broker?.broker.replicas;
  const bytesOn = (id: number): number => replicasOf(id)?.get('t', 0)?.log?.sizeInBytes ?? 0;
  /** Returns the virtual seconds until the broker has this many bytes. */
  const secondsUntil = async (id: number, bytes: number): Promise<number> => {
    const startedAt = cluster.now;
    expect(await cluster.sim.runUntil(() => bytesOn(id) >= bytes, 60_000)).toBe(true);
    return (cluster.now - startedAt) / 1000;
  };
  return { cluster, kafka, write, bytesOn, secondsUntil };
}

test.each([
  ['its static value', null, 16],
  ['its dynamic value', 2 * mebibyte, 4],
])('a new replica is copied at balancer.throttled.rate: %s', async (_, rate, seconds) => {
  const { cluster, kafka, secondsUntil } = await clusterWithData([1, 2]);
  await cluster.run(async () => {
    const configs = { 'balancer.throttled.rate': rate };
    await kafka.admin.incrementalAlterConfigs([{ resource: { broker: null }, configs }]);
    await kafka.cluster.request(routeTo.controller, AlterBalancer, { drainBrokers: [2], replicationFactors: [] });
  });
  await secondsUntil(3, 1);
  const measured = await secondsUntil(3, 8 * mebibyte);
  // The first response and a second of saved credit are free.
  expect(measured).toBeGreaterThan(0.875 * seconds - 2);
  expect(measured).toBeLessThan(seconds + 2);
});

test('a pause stops a copy, but not a follower of the same partition that catches up', async () => {
  const { cluster, kafka, write, bytesOn, secondsUntil } = await clusterWithData([1, 2, 3]);
  const setMode = (mode: string) =>
    cluster.run(() =>
      kafka.admin.incrementalAlterConfigs([{ resource: { broker: null }, configs: { 'balancer.mode': mode } }]),
    );
  const request = { drainBrokers: [], replicationFactors: [{ topic: 't', replicationFactor: 4 }] };
  await cluster.run(() => kafka.cluster.request(routeTo.controller, AlterBalancer, request));
  await secondsUntil(4, 1);
  await setMode('paused');
  const follower = must(cluster.sim.nodes[1]);
  follower.supervised = false;
  follower.kill();
  await cluster.run(write);
  const copied = bytesOn(4);
  follower.start();
  expect(await secondsUntil(2, 16 * mebibyte)).toBeLessThan(8);
  await cluster.run(() => cluster.sleep(10_000));
  expect(bytesOn(4)).toBe(copied);
  await setMode('auto');
  await secondsUntil(4, 16 * mebibyte);
});

test('a replaced broker deletes its old logs, except one that has missed an unclean election', async () => {
  const cluster = new LinkedCluster(5, { 'replace.lost.replicas.after.ms': '3000', 'min.insync.replicas': '1' });
  const { sim } = cluster;
  const kafka = cluster.client('client');
  const fourth = must(sim.nodes[3]);
  const fifth = must(sim.nodes[4]);
  const stop = (node: SimNode) => cluster.run(() => new Promise<void>((done) => node.stop(30_000, done)));
  const topicsOn = (id: number): string[] => {
    const topics = [...(sim.nodes[0]?.node?.broker?.broker.replicas.image.topics ?? [])];
    return topics.filter(({ partitions }) => partitions.get(0)?.replicas.includes(id)).map(({ name }) => name);
  };
  const producer = kafka.producer();
  await cluster.run(async () => {
    await kafka.admin.createTopics({ clean: { assignment: [[1, 5]] }, unclean: { assignment: [[5, 4]] } });
    for (const topic of ['clean', 'unclean']) await producer.send(topic, { value: 'old' });
  });
  // Broker 4 leaves the ISR first, so only an unclean election can make it the leader.
  await stop(fourth);
  await stop(fifth);
  fourth.start();
  expect(await sim.runUntil(() => fourth.state === 'up', 60_000)).toBe(true);
  const election = kafka.admin.electLeaders('unclean');
  const isReplaced = (): boolean => {
    // The oracle must see the unclean election.
    sim.views.poll();
    return topicsOn(5).length === 0;
  };
  expect(await sim.runUntil(isReplaced, 60_000)).toBe(true);
  await election;

  fifth.start();
  await cluster.run(() => cluster.sleep(10_000));
  const names = fifth.dataVolumes.flatMap(({ disk, mountPoint }) => disk.list(mountPoint));
  const oldLogs = names.filter((name) => name.includes('clean')).map((name) => name.replace(/\..*-/, ' '));
  expect(oldLogs.sort()).toEqual(['clean-0 delete', 'unclean-0 stray']);
});

test('replicas leave a filling disk, but no more than necessary while their deletion is delayed', async () => {
  const cluster = new LinkedCluster(3);
  const kafka = cluster.client('client');
  const producer = kafka.producer({ compression: 'none' });
  await cluster.run(async () => {
    await kafka.admin.createTopics({ t: { partitions: 30, replicationFactor: 1 } });
    for (let partition = 0; partition < 30; partition++)
      await producer.send('t', { partition, value: Buffer.alloc(mebibyte / 4) });
  });
  const node = must(cluster.sim.nodes[0]);
  const { disk } = must(node.dataVolumes[0]);
  const count = (): number => [...(node.node?.broker?.broker.replicas.all() ?? [])].length;
  disk.capacityBytes = Math.round(disk.usedBytes() / 0.86);
  await cluster.run(() => cluster.sleep(200_000));
  expect(count()).toBeLessThan(10);
  expect(disk.usedBytes() / disk.capacityBytes).toBeLessThan(0.8);
  expect(disk.usedBytes() / disk.capacityBytes).toBeGreaterThan(0.7);
});
