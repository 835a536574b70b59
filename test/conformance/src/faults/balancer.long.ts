/** The balancer with real processes: a cluster at every size of its life, and the moves that must do no harm. */
import { readdirSync } from 'node:fs';
import { must, silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { ProcessCluster, type NodeProcess } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Operator, start } from '../support/operator.ts';
import { requireThat } from '../support/requirements.ts';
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
  const draining = operator.run('tidelog balancer drain 4 5 --stall-timeout 3600');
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

const hostOf = (nodeId: number): string => `127.0.0.${11 + (nodeId % 3)}`;
const requireHosts = requireThat(process.platform === 'linux', 'only Linux has several loopback addresses by default');

test(
  'second brokers without broker.rack join, a source restarts, and a lost broker returns',
  requireHosts,
  async () => {
    const ports = await freePorts(18);
    const addresses = [1, 2, 3, 4, 5, 6].map((nodeId) => {
      const [port = 0, controllerPort = 0, httpPort = 0] = ports.splice(0, 3);
      return { nodeId, host: hostOf(nodeId), port, controllerPort, httpPort };
    });
    const settings = { 'unclean.leader.election.enable': true, 'balancer.max.disk.usage.percent': -1 };
    await using cluster = await ProcessCluster.prepare({ brokers: addresses, settings });
    const voters = cluster.nodes.slice(0, 3);
    const added = cluster.nodes.slice(3);
    for (const node of cluster.nodes) node.configure({ ...quorumOf(voters), ...replicationSettings(3) });
    for (const node of added) node.configure({ 'process.roles': 'broker', listeners: `PLAINTEXT://${node.bootstrap}` });
    await start(...voters);
    const brokers = voters.map(({ bootstrap }) => bootstrap).join(',');
    using operator = new Operator(brokers);
    await using kafka = new Kafka({ brokers, logger: silentLogger });
    const loads = () => expect.poll(() => loadsOf(kafka), polling);
    const records = 24_000;
    await operator.run(`
    ${setDefault} --add-config balancer.throttled.rate=5000
    tidelog topics create orders --partitions ${partitions}
    tidelog topics create sole --partitions ${partitions} --replication-factor 1
    seq 1000 | tidelog produce orders
    seq ${records} | sed "s/$/:$(printf %02000d 0)/" | tidelog produce sole --key-separator :`);

    // The partial copy of a partition must not replace its only complete replica.
    await start(...added);
    const soleMoves = async () => Object.values((await kafka.admin.listPartitionReassignments())['sole'] ?? {});
    await expect.poll(soleMoves, polling).not.toEqual([]);
    const source = cluster.node(must((await soleMoves())[0]?.removingReplicas[0]));
    await source.signal('SIGTERM');
    await start(source);
    expect(Number(await operator.run('tidelog consume sole --from earliest --exit | wc -l'))).toBe(records);

    await operator.run(`
    tidelog topics delete sole
    ${setDefault} --delete-config balancer.throttled.rate
    tidelog topics create later --partitions ${partitions}`);
    await loads().toEqual(evenOn(1, 2, 3, 4, 5, 6));
    await operator.waitFor('tidelog balancer status', 'No replicas need to move');
    const hostCounts = async (): Promise<Set<number>> => {
      const all = Object.values(await kafka.admin.describeTopics(['orders', 'later'])).flatMap((one) => one.partitions);
      return new Set(all.map(({ replicas }) => new Set(replicas.map(hostOf)).size));
    };
    expect(await hostCounts()).toEqual(new Set([3]));

    const lost = cluster.node(5);
    await operator.run(`${setDefault} --add-config replace.lost.replicas.after.ms=10000`);
    await lost.signal('SIGKILL');
    await expect.poll(async () => Object.keys((await loadsOf(kafka)) ?? {}).join(), polling).toBe('1,2,3,4,6');
    await start(lost);
    await loads().toEqual(evenOn(1, 2, 3, 4, 5, 6));
    expect(readdirSync(lost.dataDirectory).filter((name) => name.endsWith('-stray'))).toEqual([]);
    expect(await hostCounts()).toEqual(new Set([3]));
    expect(Number(await operator.run('tidelog consume orders --from earliest --exit | wc -l'))).toBe(1000);
    for (const node of cluster.nodes) expect(node.output()).not.toContain('NEW_LEADER_ELECTED');
  },
);

test('default topics get three replicas if brokers start late, and while one is down', async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 4 });
  const controller = cluster.node(4);
  const brokers = cluster.nodes.slice(0, 3);
  for (const node of cluster.nodes) node.configure(quorumOf([controller]));
  for (const node of brokers) node.configure({ 'process.roles': 'broker', listeners: `PLAINTEXT://${node.bootstrap}` });
  const listeners = `CONTROLLER://${controller.host}:${controller.controllerPort}`;
  controller.configure({ 'process.roles': 'controller', listeners });
  await start(controller, cluster.node(1));
  await using kafka = new Kafka({ brokers: cluster.node(1).bootstrap, logger: silentLogger });
  using operator = new Operator(cluster.node(1).bootstrap);
  const stateOf = async (topic: string) => {
    const { replicas, inSyncReplicas } = must((await kafka.admin.describeTopics([topic]))[topic]?.partitions[0]);
    const minIsr = (await kafka.admin.describeConfig({ topic }))['min.insync.replicas']?.value;
    return { replicas: replicas.length, inSync: inSyncReplicas.length, minIsr };
  };
  await operator.produceNumbers('first', 100);
  await start(cluster.node(2));
  await operator.produceNumbers('second', 100);
  expect(await stateOf('first')).toMatchObject({ replicas: 1 });
  expect(await stateOf('second')).toEqual({ replicas: 2, inSync: 2, minIsr: '1' });

  await start(cluster.node(3));
  for (const topic of ['first', 'second'])
    await expect.poll(() => stateOf(topic), polling).toEqual({ replicas: 3, inSync: 3, minIsr: '2' });
  await cluster.node(2).signal('SIGTERM');
  await operator.produceNumbers('third', 100);
  expect(await stateOf('third')).toEqual({ replicas: 3, inSync: 2, minIsr: '2' });
  for (const topic of ['first', 'second', 'third']) await operator.expectNumbers(topic, 100);
});
