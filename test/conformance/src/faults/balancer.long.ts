/** Takes a cluster of processes through every size of its life, while a producer writes numbered records. */
import { must, silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { ProcessCluster, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { Operator, start } from '../support/operator.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const partitions = 12;
const polling = { timeout: waitTimeoutMs, interval: 1000 };
const setDefault = 'tidelog configs alter --entity-type brokers --entity-default';

const quorumOf = (nodes: readonly NodeProcess[]) => ({
  'controller.quorum.voters': nodes.map((node) => `${node.nodeId}@${node.host}:${node.controllerPort}`).join(','),
});

/** Returns each broker's replicas and leaders of `orders`, or undefined while an ISR is incomplete. */
async function loadsOf({ admin }: Kafka): Promise<Record<number, { replicas: number; leaders: number }> | undefined> {
  const all = Object.values(await admin.describeTopics(await admin.listTopics({ internal: true })));
  const states = all.flatMap((topic) => topic.partitions);
  if (states.some(({ replicas, inSyncReplicas }) => replicas.length !== 3 || inSyncReplicas.length !== 3))
    return undefined;
  const loads: Record<number, { replicas: number; leaders: number }> = {};
  for (const { replicas, leaderId } of must(all.find(({ name }) => name === 'orders')).partitions) {
    for (const id of replicas) {
      const load = (loads[id] ??= { replicas: 0, leaders: 0 });
      load.replicas++;
      if (id === leaderId) load.leaders++;
    }
  }
  return loads;
}

/** Matches loads that only these brokers have, each within one of the mean. */
function evenOn(...ids: readonly number[]): object {
  const near = (total: number): unknown =>
    expect.toSatisfy((count) => Math.abs(Number(count) - total / ids.length) <= 1);
  return Object.fromEntries(ids.map((id) => [id, { replicas: near(3 * partitions), leaders: near(partitions) }]));
}

test('a cluster grows from one node to three and six, loses a broker, and shrinks during a failover', async () => {
  const settings = { 'offsets.topic.num.partitions': 3, 'balancer.max.disk.usage.percent': -1 };
  await using cluster = await ProcessCluster.prepare({ brokers: 6, settings });
  const first = cluster.node(1);
  const voters = cluster.nodes.slice(0, 3);
  const added = cluster.nodes.slice(3);
  const brokers = voters.map(({ bootstrap }) => bootstrap).join(',');
  using operator = new Operator(brokers);
  first.configure({ ...quorumOf([first]), ...replicationSettings(1) });
  await start(first);
  await operator.run(`
    tidelog topics create orders --partitions ${partitions}
    seq 1000 | tidelog produce history
    tidelog consume history --group billing --exit`);

  await first.signal('SIGTERM');
  for (const node of cluster.nodes) node.configure({ ...quorumOf(voters), ...replicationSettings(3) });
  await start(...voters);
  await using kafka = new Kafka({ brokers, logger: silentLogger });
  const loads = () => expect.poll(() => loadsOf(kafka), polling);
  const writer = new SteadyWriter({ kafka, topic: 'orders', partitions, pauseMs: 500 });
  await operator.run('tidelog cluster grow');
  await loads().toEqual(evenOn(1, 2, 3));

  for (const node of added) node.configure({ 'process.roles': 'broker', listeners: `PLAINTEXT://${node.bootstrap}` });
  await start(...added);
  await loads().toEqual(evenOn(1, 2, 3, 4, 5, 6));
  await operator.waitFor('tidelog balancer status', 'No replicas need to move');

  await operator.run(`${setDefault} --add-config replace.lost.replicas.after.ms=10000`);
  await cluster.node(6).signal('SIGKILL');
  await expect.poll(async () => Object.keys((await loadsOf(kafka)) ?? {}).join(), polling).toBe('1,2,3,4,5');
  await operator.run(`
    ${setDefault} --delete-config replace.lost.replicas.after.ms
    tidelog cluster unregister --id 6`);

  // The low throttle keeps the drain from completing before the failover.
  await operator.run(`${setDefault} --add-config balancer.throttled.rate=100`);
  const draining = operator.run('tidelog brokers drain 4 5 --stall-timeout 3600');
  await operator.waitFor('tidelog reassign list', 'drain');
  const controller = cluster.node((await kafka.admin.describeMetadataQuorum()).leaderId);
  await controller.signal('SIGKILL');
  await operator.waitFor('tidelog balancer status', 'Requested: drain broker 4');
  await start(controller);
  await operator.run(`${setDefault} --delete-config balancer.throttled.rate`);
  expect(await draining).toContain('Broker 5 has no replicas left');
  await operator.waitFor('tidelog brokers can-remove 4 5');
  for (const id of [4, 5]) {
    await cluster.node(id).signal('SIGTERM');
    await operator.run(`tidelog cluster unregister --id ${id}`);
  }
  await expect.poll(async () => Object.keys((await loadsOf(kafka)) ?? {}).join(), polling).toBe('1,2,3');

  const count = await writer.stop();
  expect(await numbersIn(kafka, 'orders', partitions)).toEqual(numbersBy(partitions, count));
  await operator.expectNumbers('history', 1000);
  expect(await operator.run('tidelog consume history --group billing --exit')).toBe('');
  await operator.waitFor('tidelog doctor', /^(?!.*\[balancer-)/s);
});
