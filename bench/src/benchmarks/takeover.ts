/**
 * Measures how long the surviving brokers' event loops stall when the leader of 1,000 busy partitions is killed. This
 * is a worst case, because the survivors must switch roles for all partitions at once while every client waits for
 * them.
 *
 * The stall is measured in CPU time, because wall time would include waiting for a CPU on a machine with few cores.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareCluster } from '../support/broker-process.ts';
import { atMost, resultOf } from '../support/result.ts';
import { clientOf } from '../support/steady-producer.ts';

const topic = 'busy';
const partitions = 1000;
const value = Buffer.alloc(1024, 'x');
/** Number of records per partition produced before the kill, and again after it. */
const waves = 30;
const probe = ['--import', resolve(import.meta.dirname, '../programs/event-loop-probe.ts')];

export const takeover: Benchmark = {
  name: 'takeover',
  description: 'event loop stall of the surviving brokers when the leader of 1,000 busy partitions is killed',
  async run({ rounds, note }) {
    const values: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const iterations = await longestIterations({ killsController: round % 2 === 0 });
      note(`${iterations.map(Math.round).join(' and ')} ms`);
      values.push(...iterations);
    }
    const name = 'leader of 1,000 partitions killed: longest event loop iteration';
    return [resultOf({ part: 'takeover', name, unit: 'ms CPU', values, quantile: 1, goals: atMost(50) })];
  },
};

/** Returns the longest event loop iteration of each surviving broker, in milliseconds of CPU time. */
async function longestIterations({ killsController }: { readonly killsController: boolean }): Promise<number[]> {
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
    for (const id of others) await longestIterationMs(cluster, id);
    await cluster.node(leader).signal('SIGKILL');
  });
  return await Promise.all(others.map((id) => longestIterationMs(cluster, id)));
}

/** Produces continuously to all partitions, and calls `midway` halfway through while records are in flight. */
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

/** Returns a broker's longest event loop iteration since the previous call, in milliseconds of CPU time. */
async function longestIterationMs(cluster: ProcessCluster, id: number): Promise<number> {
  const reports = (): RegExpExecArray[] => [
    ...cluster
      .node(id)
      .output()
      .matchAll(/^\{"longestIterationMs":([\d.]+)\}$/gm),
  ];
  const before = reports().length;
  process.kill(cluster.node(id).pid, 'SIGUSR2');
  while (reports().length === before) await sleep(5);
  return Number(reports().at(-1)?.[1]);
}
