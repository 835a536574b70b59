/** Follows the recovery procedures in which an operator moves files by hand. */
import { cpSync, existsSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { ProcessCluster, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { Operator, restart, start } from '../support/operator.ts';
import { startCluster } from '../support/start-cluster.ts';

const recovery = 'docs/operate/disaster-recovery.md';
const troubleshooting = 'docs/operate/troubleshooting.md';
const metadataOf = (node: NodeProcess): string => join(node.dataDirectory, '__cluster_metadata-0');

/** Starts node 1 as the only controller, and the others as brokers. */
async function startWithOneController(brokers: number): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.prepare({ brokers, settings: { 'offsets.topic.replication.factor': 1 } });
  const { host, controllerPort } = cluster.node(1);
  for (const node of cluster.nodes) {
    node.configure({ 'controller.quorum.voters': `1@${host}:${controllerPort}` });
    if (node.nodeId !== 1) node.configure({ 'process.roles': 'broker', listeners: `PLAINTEXT://${node.bootstrap}` });
  }
  await cluster.startAll();
  return cluster;
}

async function loseDisks(...nodes: readonly NodeProcess[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.signal('SIGKILL')));
  for (const node of nodes) rmSync(node.dataDirectory, { recursive: true });
}

/** Writes the numbers 1 to 4 to `orders`, each into its own segment. Returns the path of the second segment. */
async function writeSegments(node: NodeProcess): Promise<string> {
  await using kafka = new Kafka(node.bootstrap);
  await kafka.admin.createTopics({ orders: { config: { 'segment.bytes': 1024 * 1024 } } });
  const producer = kafka.producer({ compression: 'none' });
  for (const value of '1234') await producer.send('orders', { key: Buffer.alloc(700_000), value });
  return must(globSync(join(node.dataDirectory, 'orders-0/*.log')).toSorted()[1]);
}

test("a new controller recovers the quorum from a broker's metadata", async () => {
  await using cluster = await startWithOneController(2);
  const controller = cluster.node(1);
  const broker = cluster.node(2);
  using operator = new Operator(cluster.bootstrap, { 'server.properties': controller.propertiesFile });
  await operator.run('tidelog topics create orders --replica-assignment 1:2');
  await operator.produceNumbers('orders', 100);
  await loseDisks(controller);
  await broker.signal('SIGKILL');

  cpSync(broker.propertiesFile, operator.path('broker.properties'));
  await operator.run('tidelog cluster quorum recover -c broker.properties --dry-run');
  await controller.format();
  rmSync(metadataOf(controller), { recursive: true, force: true });
  cpSync(metadataOf(broker), metadataOf(controller), { recursive: true });
  await operator.follow(recovery, 'Lost majority');
  // The empty replica must not become the leader, although it starts first.
  controller.spawn();
  await operator.waitFor('tidelog topics describe orders');
  await start(broker);
  await operator.waitForReplicas();
  await operator.expectNumbers('orders', 100);
});

test('a node that stopped with conflicting metadata becomes the only survivor', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const survivor = cluster.node(1);
  const others = cluster.nodes.slice(1);
  using operator = new Operator(cluster.bootstrap, { 'server.properties': survivor.propertiesFile });
  const outdated = cluster.node(2);
  await outdated.signal('SIGTERM');
  await operator.run('tidelog topics create orders --replica-assignment 3:1');
  await operator.produceNumbers('orders', 100);
  await survivor.signal('SIGTERM');
  await loseDisks(cluster.node(3));
  cpSync(outdated.propertiesFile, operator.path('outdated.properties'));
  await operator.run('tidelog cluster quorum recover -c outdated.properties');
  await start(...others);
  await expect(start(survivor)).rejects.toThrow('conflicts with the log of the quorum leader');
  expect(existsSync(join(metadataOf(survivor), 'log-conflict'))).toBe(true);

  await loseDisks(...others);
  await operator.follow(recovery, 'Lost majority');
  await cluster.startAll();
  await operator.waitForReplicas();
  await operator.expectNumbers('orders', 100);
});

test('an unclean election recovers the records of an out-of-sync replica', async () => {
  await using cluster = await startWithOneController(3);
  using operator = new Operator(cluster.node(1).bootstrap, { '--partition 3': '--partition 0' });
  await operator.run('tidelog topics create orders --replica-assignment 3:2');
  await operator.produceNumbers('orders', 100);
  await cluster.node(2).signal('SIGTERM');
  await operator.run('tidelog produce orders lost');
  await loseDisks(cluster.node(3));

  cluster.node(2).spawn();
  await operator.waitFor('tidelog disks list --partitions', 'orders');
  await operator.follow(troubleshooting, 'No in-sync replica remains');
  await operator.step(troubleshooting, 'tidelog balancer drain 3');
  await operator.step(troubleshooting, 'tidelog cluster unregister --id 3');
  await operator.waitForReplicas();
  await operator.expectNumbers('orders', 100);
});

test('a lost segment is put back', async () => {
  await using cluster = await startCluster({ brokers: 1, settings: replicationSettings(1) });
  const node = cluster.node(1);
  using operator = new Operator(cluster.bootstrap);
  const segment = await writeSegments(node);
  await node.signal('SIGTERM');
  renameSync(segment, operator.path('copy'));
  await start(node);
  await expect.poll(() => node.output()).toContain('has lost the segment');

  await node.signal('SIGTERM');
  await operator.run(`cp copy ${segment} && rm ${node.dataDirectory}/orders-0/lost-segment.*`);
  await start(node);
  await operator.expectNumbers('orders', 4);
  await operator.waitFor('tidelog doctor');
});

test('a corrupt segment is replaced with a copy', async () => {
  await using cluster = await startCluster({ brokers: 1, settings: replicationSettings(1) });
  const node = cluster.node(1);
  using operator = new Operator(cluster.bootstrap);
  const segment = await writeSegments(node);
  await node.signal('SIGTERM');
  cpSync(segment, operator.path('copy'));
  writeFileSync(segment, readFileSync(segment).fill(1, 1000, 1001));
  await start(node);
  await operator.waitFor(
    'tidelog consume orders --timeout-ms 1000 || true; tidelog doctor --json || true',
    'corrupt-log',
  );

  await node.signal('SIGTERM');
  cpSync(operator.path('copy'), segment);
  await start(node);
  await operator.expectNumbers('orders', 4);
  await operator.waitFor('tidelog doctor');
});

test('a deleted meta.properties is put back', async () => {
  await using cluster = await startWithOneController(2);
  const node = cluster.node(2);
  const disk = join(node.directory, 'second');
  await restart([node], { 'metadata.log.dir': node.dataDirectory, 'log.dirs': disk });
  using operator = new Operator(cluster.bootstrap);
  await operator.run('tidelog topics create orders --replica-assignment 2');
  await operator.produceNumbers('orders', 100);
  await node.signal('SIGTERM');
  renameSync(join(disk, 'meta.properties'), operator.path('copy'));
  await start(node);

  await node.signal('SIGTERM');
  cpSync(operator.path('copy'), join(disk, 'meta.properties'));
  await start(node);
  await operator.expectNumbers('orders', 100);
});

test('a broken disk is replaced, and later removed from log.dirs', async () => {
  await using cluster = await startWithOneController(2);
  const node = cluster.node(2);
  const disk = join(node.directory, 'second');
  await restart([node], { 'log.dirs': `${node.dataDirectory},${disk}` });
  using operator = new Operator(cluster.bootstrap);
  await operator.run('tidelog topics create orders --replica-assignment 2:1');
  await operator.produceNumbers('orders', 100);

  for (const changes of [{}, { 'log.dirs': node.dataDirectory }]) {
    await operator.run(`tidelog disks move orders --broker 2 --to ${disk}`);
    await node.signal('SIGKILL');
    await operator.run(`find ${disk} -mindepth 1 -delete`);
    node.configure(changes);
    await start(node);
    await operator.waitForReplicas();
    await operator.run('tidelog topics leader-election --election-type preferred --topic orders --partition 0');
    await operator.expectNumbers('orders', 100);
  }
});
