/** Follows the guide to growing a cluster with nine processes, while a producer writes numbered records. */
import { setTimeout as sleep } from 'node:timers/promises';
import { must, silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { ProcessCluster, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { documentedSettings } from '../support/documented-commands.ts';
import { Operator, restart, start } from '../support/operator.ts';

const guide = 'docs/operate/growing.md';

const addressOf = (node: NodeProcess): string => `${node.host}:${node.controllerPort}`;
const asBroker = (node: NodeProcess) => ({ 'process.roles': 'broker', listeners: `PLAINTEXT://${node.bootstrap}` });
const quorumAt = (nodes: readonly NodeProcess[]) => ({
  'controller.quorum.voters': undefined,
  'controller.quorum.bootstrap.servers': nodes.map(addressOf).join(','),
});

test('six brokers on three hosts move from a static quorum to dedicated controllers', async () => {
  const settings = documentedSettings(guide, 'Fetching from the nearest replica');
  await using cluster = await ProcessCluster.prepare({ brokers: 9, settings });
  const combined = cluster.nodes.slice(0, 3);
  const added = cluster.nodes.slice(3, 6);
  const dedicated = cluster.nodes.slice(6);
  const voters = combined.map((node) => `${node.nodeId}@${addressOf(node)}`).join(',');
  for (const [i, node] of cluster.nodes.entries())
    node.configure({ 'controller.quorum.voters': voters, 'broker.rack': ['one', 'two', 'three'][i % 3] });
  for (const node of added) node.configure(asBroker(node));
  await start(...combined, ...added);
  const brokers = combined.map(({ bootstrap }) => bootstrap).join(',');
  using operator = new Operator(brokers);
  await using kafka = new Kafka({ brokers, logger: silentLogger });
  await kafka.admin.createTopics({ orders: { assignment: [[1, 5, 6]], config: { 'min.insync.replicas': 2 } } });
  const done = new AbortController();
  const producing = produceUntil(kafka, done.signal);

  await operator.follow(guide, 'Stopping a host');
  await expect(operator.run('tidelog brokers can-stop --rack one 5')).rejects.toThrow('stop fewer nodes');
  await operator.follow(guide, 'Moving to a dynamic quorum');
  await restart([...combined, ...added], quorumAt(combined));

  for (const node of dedicated) {
    const listeners = `CONTROLLER://${addressOf(node)}`;
    node.configure({
      ...quorumAt(combined),
      'process.roles': 'controller',
      listeners,
      'advertised.listeners': listeners,
    });
    node.spawn();
  }
  for (const [i, node] of dedicated.entries()) {
    await operator.waitFor('tidelog cluster quorum describe', new RegExp(`${node.nodeId} +observer`));
    const quorum = await kafka.admin.describeMetadataQuorum();
    await operator.follow(guide, 'Moving to dedicated controllers', {
      '--controller-id 101': `--controller-id ${node.nodeId}`,
      '--controller-id 1 ': `--controller-id ${i + 1} `,
      'one:9193': addressOf(node),
      $NEW: must(quorum.observers.find(({ nodeId }) => nodeId === node.nodeId)).directoryId,
      $OLD: must(quorum.voters.find(({ nodeId }) => nodeId === i + 1)).directoryId,
    });
  }
  for (const node of combined) node.configure(asBroker(node));
  await restart(cluster.nodes, quorumAt(dedicated));
  for (const { nodeId } of combined)
    await operator.step(guide, 'tidelog cluster unregister-controller --id 1', { '--id 1': `--id ${nodeId}` });
  await operator.waitFor('tidelog doctor');
  await operator.follow(guide, 'Stopping a host');
  done.abort();
  await operator.expectNumbers('orders', await producing);
});

/** Returns the number of records. */
async function produceUntil(kafka: Kafka, signal: AbortSignal): Promise<number> {
  const producer = kafka.producer();
  let count = 0;
  while (!signal.aborted) {
    await producer.send('orders', { value: String(++count) });
    await sleep(200);
  }
  return count;
}
