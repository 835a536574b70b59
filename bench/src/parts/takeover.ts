/**
 * How long the loops of the others are held when a broker dies that led a thousand busy partitions: they become leaders
 * and followers of all of them at once, just when every client waits for them. In processor time, since on a machine
 * with fewer cores than processes the time that passes tells of the others.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import { prepareCluster } from '../support/broker-process.ts';
import { atMost, figureOf } from '../support/figure.ts';
import type { Part } from '../support/part.ts';
import { clientOf } from '../support/steady-producer.ts';

const topic = 'busy';
const partitions = 1000;
const value = Buffer.alloc(1024, 'x');
/** Records for each partition before the death, and as many after it. */
const waves = 30;
const probe = ['--import', resolve(import.meta.dirname, '../programs/turn-probe.ts')];

export const takeover: Part = {
  name: 'takeover',
  about: 'the longest turn of the others when a broker is killed that led 1,000 busy partitions',
  async run({ rounds, note }) {
    const values: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const turns = await longestTurns({ killsController: round % 2 === 0 });
      note(`${turns.map(Math.round).join(' and ')} ms`);
      values.push(...turns);
    }
    const name = 'leader of 1,000 partitions killed: longest turn of all';
    return [figureOf({ part: 'takeover', name, unit: 'ms CPU', values, quantile: 1, goals: atMost(50) })];
  },
};

/** Of each of the two that live on. */
async function longestTurns({ killsController }: { readonly killsController: boolean }): Promise<number[]> {
  await using cluster = await prepareCluster({ name: 'tidelog', nodeFlags: probe });
  const ids = cluster.nodes.map(({ nodeId }) => nodeId);
  for (const node of cluster.nodes) node.spawn();
  await using kafka = clientOf(cluster);
  while ((await kafka.admin.describeCluster()).brokers.length < ids.length) await sleep(20);
  const { leaderId: controller } = await kafka.admin.describeMetadataQuorum();
  const leader = killsController ? controller : (controller % ids.length) + 1;
  const others = ids.filter((id) => id !== leader);
  const assignment = Array.from({ length: partitions }, (_, i) => [leader, ...(i % 2 ? others : others.toReversed())]);
  await kafka.admin.createTopics({ [topic]: { assignment } });
  await produce(kafka, async () => {
    for (const id of others) await longestTurnMs(cluster, id);
    await cluster.node(leader).signal('SIGKILL');
  });
  return await Promise.all(others.map((id) => longestTurnMs(cluster, id)));
}

/** To all partitions without a rest; what happens midway meets records that are under way. */
async function produce(kafka: Kafka, midway: () => Promise<void>): Promise<void> {
  await using producer = kafka.producer();
  const write = async (): Promise<void> => {
    for (let wave = 0; wave < waves; wave++) {
      for (let partition = 0; partition < partitions; partition++) producer.enqueue(topic, { value, partition });
      await producer.flush();
    }
  };
  await write();
  await Promise.all([write(), midway()]);
}

/** Since it was asked last. */
async function longestTurnMs(cluster: ProcessCluster, id: number): Promise<number> {
  const told = (): RegExpExecArray[] => [
    ...cluster
      .node(id)
      .output()
      .matchAll(/^\{"longestTurnMs":([\d.]+)\}$/gm),
  ];
  const before = told().length;
  process.kill(cluster.node(id).pid, 'SIGUSR2');
  while (told().length === before) await sleep(5);
  return Number(told().at(-1)?.[1]);
}
