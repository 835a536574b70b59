/**
 * Generates network partitions, pauses and reassignments while records are committed. A client without leader epochs,
 * such as kafkajs, can take any replica for the leader, and resets its position after OFFSET_OUT_OF_RANGE. No replica
 * may therefore report a committed offset as out of range, however stale its own metadata is.
 */
import { modelSeeds, must, SeededRandom } from '@tidelog/base';
import { routeTo, type Kafka } from '@tidelog/client';
import { errorName, Fetch, Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';
import { oneOf } from '../random-choice.ts';

const replicas = [1, 2, 3, 4];
/** A broker that has no replica and no fault. */
const observerId = 5;
const rounds = 4;
const once = { totalTimeoutMs: 30_000 };

async function stateIn({ cluster }: Kafka, brokerId: number) {
  const request = { topics: [{ name: 'orders' }] };
  const { topics } = await cluster.requestOnce(routeTo.broker(brokerId), Metadata, request, once);
  const { leaderId = -1, isrNodes = [] } = topics[0]?.partitions[0] ?? {};
  return { topicId: topics[0]?.topicId, leaderId, isrNodes };
}

async function errorOfFetch(kafka: Kafka, brokerId: number, fetchOffset: number): Promise<string> {
  const { topicId } = await stateIn(kafka, brokerId);
  const partitions = [{ partition: 0, currentLeaderEpoch: -1, fetchOffset, partitionMaxBytes: 1000 }];
  const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', topicId, partitions }] };
  const { responses } = await kafka.cluster.requestOnce(routeTo.broker(brokerId), Fetch, request, once);
  return errorName(responses[0]?.partitions[0]?.errorCode ?? 0);
}

/** Cuts the links between some nodes and all nodes that are not `spared`. Returns the steps of the repair. */
function cut({ sim }: LinkedCluster, ids: number[], spared: number[]) {
  const links = sim.allNodes
    .filter(({ id }) => ids.includes(id))
    .flatMap((victim) =>
      sim.allNodes
        .filter((other) => other !== victim && !spared.includes(other.id))
        .flatMap(({ hostName }) => [
          sim.network.link(victim.hostName, hostName),
          sim.network.link(hostName, victim.hostName),
        ]),
    );
  for (const link of links) link.cut();
  return links.map((link) => () => link.heal());
}

/** Separates the leader, and maybe a follower, from the other nodes. Returns them and the steps of the repair. */
async function injectFault(cluster: LinkedCluster, kafka: Kafka, random: SeededRandom) {
  const { leaderId } = await stateIn(kafka, observerId);
  const others = replicas.filter((id) => id !== leaderId);
  const followerId = oneOf(random, others);
  const ids = random.next() < 0.7 ? [leaderId, followerId] : [leaderId];
  const spared = random.next() < 0.6 ? ids : [];
  const repairs: (() => void)[] = [];
  const reassign = async (target: number[], isDone: (isr: number[]) => boolean): Promise<void> => {
    await kafka.admin.alterPartitionReassignments({ orders: { 0: target } });
    while (!isDone((await stateIn(kafka, observerId)).isrNodes)) await cluster.sleep(100);
  };
  if (random.next() < 0.5) {
    // The follower misses the reassignment that adds the leader's successors.
    await reassign([leaderId, followerId], (isr) => isr.length === 2);
    await cluster.sleep(1000);
    if (ids.includes(followerId)) repairs.push(...cut(cluster, [followerId], spared));
    await reassign(replicas, (isr) => replicas.every((id) => ids.includes(id) || isr.includes(id)));
  }
  if (random.next() < 0.8) return { ids, repairs: [...repairs, ...cut(cluster, ids, spared)] };
  const victims = cluster.sim.nodes.filter(({ id }) => ids.includes(id));
  for (const node of victims) node.pause();
  return { ids, repairs: [...repairs, ...victims.map((node) => () => node.resume())] };
}

test.each(modelSeeds(4))('no stale replica makes a consumer reset its position: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const settings = { 'self.healing.enable': String(seed % 2 === 0) };
  const cluster = new LinkedCluster(5, settings, { dedicatedControllers: true, hosts: false });
  const kafka = cluster.client('admin', { brokers: [`n${observerId}:9092`] });
  const errors = new Set<string>();
  let committedEnd = 0;
  const ended = new AbortController();
  const probe = async (brokerId: number): Promise<void> => {
    const reader = cluster.client(`reader-${brokerId}`);
    while (!ended.signal.aborted) {
      errors.add(await errorOfFetch(reader, brokerId, committedEnd).catch(() => 'no response'));
      await cluster.sleep(100);
    }
  };

  await cluster.run(async () => {
    await cluster.sleep(5000);
    await kafka.admin.createTopics({ orders: { assignment: [replicas], config: { 'min.insync.replicas': '2' } } });
    await kafka.producer().send('orders', { value: 'first' });
    const probes = Promise.all(replicas.map(probe));
    for (let round = 0; round < rounds; round++) {
      const { ids, repairs } = await injectFault(cluster, kafka, random);
      const healthyId = must(replicas.find((id) => !ids.includes(id)));
      while ([-1, ...ids].includes((await stateIn(kafka, healthyId)).leaderId)) await cluster.sleep(100);
      // The stale replicas may or may not have noticed the fault when the new leader commits.
      await cluster.sleep(oneOf(random, [0, 0, random.below(15_000)]));
      await using writer = cluster.client('writer', { brokers: [`n${healthyId}:9092`] });
      committedEnd = (await writer.producer().send('orders', { value: `round ${round}` })).offset + 1;
      await cluster.sleep(random.below(8000));
      while (repairs.length > 0) {
        repairs.splice(random.below(repairs.length), 1)[0]?.();
        await cluster.sleep(random.below(200));
      }
      await cluster.sleep(25_000);
    }
    ended.abort();
    await probes;
  }, 1_000_000);
  expect([...errors]).not.toContain('OFFSET_OUT_OF_RANGE');
  expect([...errors]).toEqual(expect.arrayContaining(['NONE', 'NOT_LEADER_OR_FOLLOWER']));
});
