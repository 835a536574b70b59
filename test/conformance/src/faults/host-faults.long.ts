/** Runs two brokers on each of three hosts, which are network namespaces. One host has a fault under load. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings } from '@tidelog/config';
import { ProcessCluster, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { nodeIds as hostIds } from '../chaos/links.ts';
import { cutPower, LoopVolume } from '../chaos/matrix/loop-volume.ts';
import { drop, runInside } from '../chaos/matrix/partial-faults.ts';
import { NamespaceLinks } from '../chaos/namespace-links.ts';
import { requireThat } from '../support/requirements.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';

const topic = 'orders';
const partitions = 18;
const maxOutageMs = 20_000;
const eventually = { timeout: 180_000, interval: 500 };
const options = {
  ...requireThat(process.platform === 'linux' && process.getuid?.() === 0, 'Host faults need root on Linux'),
  timeout: 900_000,
};

test('writes continue during a firewall fault and a power cut of a host with two brokers', options, async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-hosts-'));
  using volume = LoopVolume.create(directory.path);
  await using links = must(NamespaceLinks.create());
  await using cluster = await prepareHosts(links);
  const faulty = cluster.nodes.filter((node) => hostIdOf(node) === 1);
  for (const node of faulty) node.configure({ 'log.dirs': `${volume.path}-${node.nodeId}` });
  await cluster.startAll();
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ [topic]: { partitions } });
  const writer = new SteadyWriter({ kafka, topic, partitions, pauseMs: 500 });
  const describe = async () => must((await kafka.admin.describeTopics([topic]))[topic]).partitions;
  const faultyLeaders = async (): Promise<number> => {
    const leaders = (await describe()).map(({ leaderId }) => leaderId);
    return faulty.filter(({ nodeId }) => leaders.includes(nodeId)).length;
  };
  const awaitRecovery = async (): Promise<void> => {
    await expect
      .poll(async () => (await describe()).every((one) => one.inSyncReplicas.length === 3), eventually)
      .toBe(true);
    await expect.poll(faultyLeaders, eventually).toBe(2);
    writer.takeLongestStallMs();
  };
  const expectFailover = async (fault: string): Promise<void> => {
    const { count } = writer;
    await expect.poll(() => writer.count, eventually).toBeGreaterThan(count + 6000);
    const outageMs = writer.takeLongestStallMs();
    console.log(`${fault}: writes stalled for ${outageMs} ms`);
    expect(outageMs, fault).toBeLessThan(maxOutageMs);
    await expect.poll(faultyLeaders, eventually).toBe(0);
  };
  await expect.poll(() => writer.count, eventually).toBeGreaterThan(0);
  await awaitRecovery();

  const host = { node: cluster.node(1), links, volumes: new Map() };
  const repair = drop({ inbound: `tcp dport { ${faulty.map(({ port }) => port).join()} }` }).inject(host);
  await expectFailover('firewall');
  await repair();
  await awaitRecovery();

  // A host without power sends no resets, not even to the clients.
  runInside(host, 'nft -f -', 'table ip off {\nchain out { type filter hook output priority 0; policy drop; }\n}\n');
  await cutPower(faulty, [volume]);
  await expectFailover('power cut');
  runInside(host, 'nft delete table ip off');
  for (const node of faulty) node.spawn();
  await awaitRecovery();

  const count = await writer.stop();
  expect(await numbersIn(kafka, topic, partitions)).toEqual(numbersBy(partitions, count));
});

function hostIdOf({ nodeId }: NodeProcess): number {
  return 1 + ((nodeId - 1) % hostIds.length);
}

/** Each host has one combined node and one plain broker. */
async function prepareHosts(links: NamespaceLinks): Promise<ProcessCluster> {
  const voters = hostIds.map((id) => links.addressOf(id));
  const plain = voters.map((one) => ({ ...one, nodeId: one.nodeId + hostIds.length, port: 9094, httpPort: 8081 }));
  const settings = { ...replicationSettings(3), 'leader.imbalance.check.interval.seconds': 5 };
  const cluster = await ProcessCluster.prepare({ brokers: [...voters, ...plain], settings });
  for (const node of cluster.nodes) {
    const hostId = hostIdOf(node);
    node.configure({ ...combinedNodeSettings(node, voters, node.dataDirectory), 'broker.rack': `host-${hostId}` });
    if (node.nodeId !== hostId)
      node.configure({ 'process.roles': 'broker', listeners: `PLAINTEXT://${node.bootstrap}` });
    node.runtime = { ...node.runtime, server: [...links.launcherOf(hostId), ...node.runtime.server] };
  }
  return cluster;
}
