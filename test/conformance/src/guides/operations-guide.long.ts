/** Follows the procedures of the operations and deployment guides with broker processes. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must, silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import type { NodeSettings } from '@tidelog/config';
import { clusterId, ProcessCluster, type NodeProcess } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { codeBlocks, documentedSettings } from '../support/documented-commands.ts';
import { Operator, restart, start } from '../support/operator.ts';
import { startCluster } from '../support/start-cluster.ts';

const operations = 'docs/operate/operations.md';
const balancer = 'docs/operate/balancer.md';
const deployment = 'docs/operate/deployment.md';
const fewPartitions = {
  'offsets.topic.num.partitions': 2,
  'transaction.state.log.num.partitions': 2,
  'share.coordinator.state.topic.num.partitions': 2,
};

const controllerAddress = (node: NodeProcess): string => `${node.host}:${node.controllerPort}`;

/** Returns the deployment guide's configuration for a node, with the addresses of the given three voters. */
function threeNodeSettings(node: NodeProcess, voters: readonly NodeProcess[]): NodeSettings {
  const addresses = ['one:9093', 'two:9093', 'three:9093'];
  return documentedSettings(deployment, 'Three-node cluster', {
    'node.id=1': `node.id=${node.nodeId}`,
    '<cluster ID>': clusterId,
    'one:9092': node.bootstrap,
    '//:9092': `//${node.bootstrap}`,
    '//:9093': `//${controllerAddress(node)}`,
    '/var/lib/tidelog': node.dataDirectory,
    ...Object.fromEntries(voters.map((voter, i) => [addresses[i], controllerAddress(voter)])),
  });
}

function directoryId(node: NodeProcess): string {
  return must(/directory\.id *= *(.*)/.exec(readFileSync(join(node.dataDirectory, 'meta.properties'), 'utf8'))?.[1]);
}

async function commitTransaction(brokers: string, value: string): Promise<void> {
  await using kafka = new Kafka({ brokers, logger: silentLogger });
  await kafka.producer({ transactionalId: 'shop' }).transaction((transaction) => transaction.send('orders', { value }));
}

test('a single node grows to three, which survive the loss of the original', async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 3, settings: fewPartitions });
  const original = cluster.node(1);
  const registries = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  for (const [i, node] of cluster.nodes.entries()) node.configure({ 'schema.registry.listeners': registries[i] });
  original.configure({
    'process.roles': undefined,
    'node.id': undefined,
    'controller.quorum.voters': undefined,
    'controller.listener.names': undefined,
    listeners: `PLAINTEXT://${original.bootstrap}`,
  });
  await start(original);
  using operator = new Operator(cluster.bootstrap, { 'server.properties': original.propertiesFile });
  await commitTransaction(original.bootstrap, '1');
  await operator.run(`
    tidelog consume orders --group billing --exit
    tidelog configs alter --group packers --add-config share.auto.offset.reset=earliest
    tidelog consume orders --share-group packers --max-messages 1
    echo '"long"' > id.avsc
    tidelog schemas register ids-value id.avsc --schema-registry ${registries[0]}`);

  await original.signal('SIGTERM');
  expect(await operator.step(operations, 'tidelog storage info -c server.properties')).toContain(clusterId);
  for (const node of cluster.nodes) node.configure(threeNodeSettings(node, cluster.nodes));
  await cluster.startAll();
  await operator.follow(operations, 'Growing from one node to three');
  for (const topic of [
    'orders',
    '__consumer_offsets',
    '__transaction_state',
    '__share_group_state',
    '__schema_registry',
  ])
    await operator.waitFor(`tidelog configs describe --topic ${topic} --all`, /^ *min\.insync\.replicas +2 /m);
  await operator.waitFor('tidelog doctor');

  await original.signal('SIGKILL');
  await commitTransaction(cluster.bootstrap, '2');
  await operator.waitFor('tidelog consume orders --exit', /^1\n2\n$/);
  expect(await operator.run('tidelog consume orders --group billing --exit')).toBe('2\n');
  expect(await operator.run('tidelog consume orders --share-group packers --max-messages 1')).toBe('2\n');
  await operator.waitFor(`tidelog schemas get ids-value --schema-registry ${registries[1]}`, 'long');
});

test('a three-node cluster is restarted, gains a broker and decommissions it', async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 4 });
  // The guide decommissions broker 3, so that one must not be a voter.
  const added = cluster.node(3);
  const voters = cluster.nodes.filter((node) => node !== added);
  for (const node of cluster.nodes) {
    const settings = threeNodeSettings(node, voters);
    node.configure({
      ...settings,
      'controller.quorum.voters': String(settings['controller.quorum.voters']).replace('3@', '4@'),
    });
  }
  await start(...voters);
  using operator = new Operator(cluster.node(1).bootstrap);
  await operator.run('tidelog topics create orders --partitions 4 --replication-factor 2');
  await operator.produceNumbers('orders', 1000);
  await operator.follow(operations, 'Changing the replication factor');
  for (const node of voters) {
    await operator.step(operations, 'tidelog brokers can-stop <id> --wait 10m', { '<id>': String(node.nodeId) });
    await restart([node]);
  }

  added.configure({ 'process.roles': 'broker', listeners: `PLAINTEXT://${added.bootstrap}` });
  await start(added);
  await operator.waitFor('tidelog topics describe orders --json', /"replicas": \[[^\]]*\b3\b/);
  await operator.follow(balancer, 'Pausing the balancer');
  await operator.follow(operations, 'Rebalancing brokers');
  await operator.follow(balancer, 'Following and canceling moves');
  await operator.follow(operations, 'Reassigning partitions');
  await expect(operator.run('tidelog brokers can-remove 3')).rejects.toThrow(/replicas/);

  const commands = codeBlocks(operations, 'Decommissioning a broker')[0].trim().split('\n');
  const unregister = must(commands.pop());
  await operator.run(commands.join('\n'));
  await added.signal('SIGTERM');
  await operator.run(unregister);
  await operator.waitFor('tidelog doctor');
  await operator.expectNumbers('orders', 1000);
});

test('a disk is emptied and removed', async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 1 });
  const node = cluster.node(1);
  const disks = { '/data/a': join(node.directory, 'a'), '/data/b': node.dataDirectory };
  node.configure({ 'log.dirs': `${disks['/data/b']},${disks['/data/a']}` });
  await start(node);
  using operator = new Operator(cluster.bootstrap, disks);
  await operator.run(`
    tidelog topics create orders --partitions 4
    tidelog topics create payments
    tidelog disks move orders payments --broker 1 --to /data/a`);
  await operator.produceNumbers('orders', 1000);

  await operator.follow(operations, 'Moving replicas between disks');
  await operator.run('tidelog balancer cancel --drain 1');
  await restart([node], { 'log.dirs': disks['/data/b'] });
  await operator.expectNumbers('orders', 1000);
});

test('a majority creates a cluster, and the missing controller joins later', async () => {
  const key = 'controller.quorum.majority.bootstrap.enable';
  await using cluster = await ProcessCluster.prepare({ brokers: 3 });
  const majority = cluster.nodes.slice(0, 2);
  for (const node of majority) node.configure({ [key]: true });
  await start(...majority);
  using operator = new Operator(cluster.bootstrap);
  await operator.produceNumbers('orders', 10);
  await start(cluster.node(3));
  await restart(majority, { [key]: undefined });
  await operator.expectNumbers('orders', 10);
});

test('a dynamic quorum replaces the disk of a controller, and then retires it', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  using operator = new Operator(cluster.node(1).bootstrap);
  await operator.produceNumbers('orders', 10);
  await operator.step('docs/operate/upgrading.md', 'tidelog cluster features upgrade --feature kraft.version=1');
  const node = cluster.node(3);
  const voter = (): string => `--controller-id 3 --controller-directory-id=${directoryId(node)}`;
  await node.signal('SIGKILL');
  rmSync(node.dataDirectory, { recursive: true });

  node.configure({
    'controller.quorum.voters': undefined,
    'controller.quorum.bootstrap.servers': cluster.nodes.map(controllerAddress).join(','),
  });
  node.spawn();
  const doctor = 'tidelog doctor --json || true';
  await operator.waitFor(doctor, 'has a new disk');
  // The nodes' reports in the output repeat the finding.
  const commands = new Set((await operator.run(doctor)).match(/tidelog cluster quorum \w+-controller [^\\]+/g));
  await operator.run([...commands].join('\n'));
  await operator.waitFor('tidelog cluster quorum describe', new RegExp(`3 +voter .*${directoryId(node)}`));
  await operator.waitForReplicas();

  await operator.run(`tidelog cluster quorum remove-controller ${voter()}`);
  await node.signal('SIGTERM');
  await operator.step(operations, 'tidelog cluster unregister-controller --id 4', { '--id 4': '--id 3' });
  await operator.expectNumbers('orders', 10);
});
