/**
 * Generates network partitions and pauses while records are committed. A client without leader epochs, such as kafkajs,
 * fetches from the leader that any broker names, and resets its position after OFFSET_OUT_OF_RANGE. That leader must
 * therefore never report a committed offset as out of range, however stale its own metadata is.
 */
import { modelSeeds, must, SeededRandom } from '@tidelog/base';
import { routeTo, type Kafka } from '@tidelog/client';
import { errorName, Fetch, Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';
import { oneOf } from '../random-choice.ts';

const replicas = [1, 2, 3, 4];
const rounds = 4;
const once = { totalTimeoutMs: 1000 };

async function leaderNamedBy({ cluster }: Kafka, brokerId: number) {
  const request = { topics: [{ name: 'orders' }] };
  const { topics } = await cluster.requestOnce(routeTo.broker(brokerId), Metadata, request, once);
  return { topicId: topics[0]?.topicId, leaderId: topics[0]?.partitions[0]?.leaderId ?? -1 };
}

/** Returns the error of a fetch from the leader that `brokerId` names. */
async function fetchVia(kafka: Kafka, brokerId: number, fetchOffset: number): Promise<string> {
  const { topicId, leaderId } = await leaderNamedBy(kafka, brokerId);
  const partitions = [{ partition: 0, currentLeaderEpoch: -1, fetchOffset, partitionMaxBytes: 1000 }];
  const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', topicId, partitions }] };
  const { responses } = await kafka.cluster.requestOnce(routeTo.broker(leaderId), Fetch, request, once);
  return errorName(responses[0]?.partitions[0]?.errorCode ?? 0);
}

/** Separates the leader, and maybe a follower, from the other nodes. Returns them and the steps of the repair. */
function injectFault({ sim }: LinkedCluster, random: SeededRandom, leaderId: number) {
  const others = replicas.filter((id) => id !== leaderId);
  const ids = random.next() < 0.7 ? [leaderId, oneOf(random, others)] : [leaderId];
  const victims = sim.nodes.filter(({ id }) => ids.includes(id));
  if (random.next() < 0.2) {
    for (const node of victims) node.pause();
    return { ids, repairs: victims.map((node) => () => node.resume()) };
  }
  const areLinked = random.next() < 0.5;
  const links = victims.flatMap((victim) =>
    sim.allNodes
      .filter((other) => other !== victim && !(areLinked && victims.includes(other)))
      .flatMap(({ hostName }) => [
        sim.network.link(victim.hostName, hostName),
        sim.network.link(hostName, victim.hostName),
      ]),
  );
  for (const link of links) link.cut();
  return { ids, repairs: links.map((link) => () => link.heal()) };
}

test.each(modelSeeds(4))('no stale replica makes a consumer reset its position: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const settings = { 'self.healing.enable': String(seed % 2 === 0) };
  const cluster = new LinkedCluster(5, settings, { dedicatedControllers: true, hosts: false });
  const reader = cluster.client('reader');
  const errors = new Set<string>();
  let committedEnd = 0;
  let isRunning = true;
  const probe = async (brokerId: number): Promise<void> => {
    while (isRunning) {
      errors.add(await fetchVia(reader, brokerId, committedEnd).catch(() => 'no response'));
      await cluster.sleep(100);
    }
  };

  await cluster.run(async () => {
    await cluster.sleep(5000);
    await reader.admin.createTopics({ orders: { assignment: [replicas], config: { 'min.insync.replicas': '2' } } });
    await reader.producer().send('orders', { value: 'first' });
    const probes = Promise.all(replicas.map(probe));
    for (let round = 0; round < rounds; round++) {
      const { ids, repairs } = injectFault(cluster, random, (await leaderNamedBy(reader, 5)).leaderId);
      await cluster.sleep(12_000 + random.below(13_000));
      await using writer = cluster.client('writer', {
        brokers: [`n${must(replicas.find((id) => !ids.includes(id)))}:9092`],
      });
      committedEnd = (await writer.producer().send('orders', { value: `round ${round}` })).offset + 1;
      await cluster.sleep(random.below(5000));
      while (repairs.length > 0) {
        repairs.splice(random.below(repairs.length), 1)[0]?.();
        await cluster.sleep(random.below(200));
      }
      await cluster.sleep(25_000);
    }
    isRunning = false;
    await probes;
  }, 1_000_000);
  expect([...errors]).not.toContain('OFFSET_OUT_OF_RANGE');
  expect([...errors]).toEqual(expect.arrayContaining(['NONE', 'NOT_LEADER_OR_FOLLOWER']));
});
