/** Follows the procedures that connect a cluster to a bucket, change that bucket and give it up. */
import { cpSync, renameSync, rmSync } from 'node:fs';
import { ProcessCluster } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { Operator, restart, start } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';

const tiering = 'docs/operate/tiered-storage.md';
const backup = 'docs/operate/backup.md';
const settings = {
  'offsets.topic.num.partitions': 1,
  'remote.tail.interval.ms': 1000,
  'log.retention.check.interval.ms': 1000,
  'log.initial.task.delay.ms': 1000,
};

function operatorOf(cluster: ProcessCluster): Operator {
  return new Operator(cluster.bootstrap, { 'server.properties': cluster.node(1).propertiesFile });
}

function bucketAt(operator: Operator, name: string): { 'remote.storage.url': string } {
  return { 'remote.storage.url': `file://${operator.path(name)}` };
}

/** Waits until the bucket has an intact backup of everything that was written before this call. */
async function waitForBackup(operator: Operator): Promise<void> {
  await operator.waitFor(`tidelog backup verify -c server.properties --json | jq -e '.consistentAt > ${Date.now()}'`);
}

test(
  'tiering is enabled on an existing cluster, restores a topic and is disabled again',
  requireTools('jq'),
  async () => {
    await using cluster = await startCluster({ brokers: 3, settings });
    using operator = operatorOf(cluster);
    await operator.produceNumbers('orders', 100);
    await operator.run('tidelog consume orders --group billing --exit');

    await restart(cluster.nodes, bucketAt(operator, 'bucket'));
    await waitForBackup(operator);
    await operator.follow(tiering, 'Enabling tiering on an existing cluster');
    await operator.follow(backup, 'Verifying a backup');

    await operator.run('tidelog topics delete orders');
    await operator.follow(backup, 'Before a recovery');
    await operator.step(backup, 'tidelog backup restore-topic orders --apply-offsets');
    await operator.follow(backup, 'A topic was deleted');
    await operator.expectNumbers('orders', 100);
    await operator.produceNumbers('events', 100);

    const disable = 'tidelog cluster features disable --feature remote.storage.version';
    for (const topic of ['orders', 'events']) await operator.follow(tiering, 'Disabling tiering', { orders: topic });
    await expect(operator.step(tiering, disable)).rejects.toThrow('__consumer_offsets');
    await operator.follow(tiering, 'Disabling tiering', { orders: '__consumer_offsets' });
    await operator.step(tiering, disable);
    await restart(cluster.nodes, { 'remote.storage.url': undefined });
    await operator.expectNumbers('events', 100);
    expect(await operator.run('tidelog groups describe billing')).toMatch(/orders +0 +100 +100/);
    await operator.waitFor('tidelog doctor');
  },
);

test('a cluster survives a wrong URL, moves to another bucket and passes a drill', requireTools('jq'), async () => {
  await using cluster = await startCluster({ brokers: 1, settings });
  const node = cluster.node(1);
  using operator = operatorOf(cluster);
  await restart([node], bucketAt(operator, 'old'));
  await operator.run('tidelog topics create orders -c local.retention.ms=1');
  await operator.produceNumbers('orders', 100);
  await operator.waitFor('tidelog topics offsets orders --time earliest-local', '100');
  await waitForBackup(operator);

  // An outdated copy is the one wrong prefix that a node can take for its own.
  await node.signal('SIGTERM');
  cpSync(operator.path('old'), operator.path('wrong'), { recursive: true });
  node.configure(bucketAt(operator, 'wrong'));
  await start(node);
  await operator.run('tidelog produce orders 101');
  await operator.waitFor('tidelog topics offsets orders --time earliest-local', '101');
  // The segment of this topic stays active, so the bucket has its records in a tail.
  await operator.produceNumbers('events', 100);
  await waitForBackup(operator);
  await node.signal('SIGTERM');
  await operator.run('cp -r wrong/topics wrong/tails old');
  node.configure(bucketAt(operator, 'old'));
  await start(node);
  await operator.expectNumbers('orders', 101);
  await waitForBackup(operator);

  await node.signal('SIGTERM');
  await operator.run('cp -r old new && rm -r old wrong');
  node.configure(bucketAt(operator, 'new'));
  await start(node);
  await operator.run('tidelog produce orders 102');
  await waitForBackup(operator);

  await using drill = await ProcessCluster.prepare({ brokers: 1, settings: bucketAt(operator, 'new') });
  using drillOperator = new Operator(drill.bootstrap, { 'drill.properties': drill.node(1).propertiesFile });
  await drillOperator.step(backup, 'tidelog backup restore -c drill.properties --force');
  await drill.startAll();
  await drillOperator.expectNumbers('orders', 102);
  await drillOperator.expectNumbers('events', 100);
});

test('a cluster keeps the data of a volume snapshot, and resumes its backup', requireTools('jq'), async () => {
  await using cluster = await startCluster({ brokers: 1, settings });
  const node = cluster.node(1);
  using operator = operatorOf(cluster);
  await restart([node], bucketAt(operator, 'bucket'));
  await operator.produceNumbers('orders', 100);
  await waitForBackup(operator);
  await node.signal('SIGTERM');
  cpSync(node.dataDirectory, operator.path('snapshot'), { recursive: true });
  await start(node);
  await operator.run('tidelog produce orders unwanted');
  await waitForBackup(operator);
  await node.signal('SIGKILL');
  rmSync(node.dataDirectory, { recursive: true });
  renameSync(operator.path('snapshot'), node.dataDirectory);

  await operator.follow('docs/operate/disaster-recovery.md', 'Restoring volume snapshots');
  await start(node);
  await operator.step(backup, 'tidelog backup promote');
  await operator.run('tidelog produce orders 101');
  await waitForBackup(operator);
  await operator.follow(backup, 'Records were deleted or overwritten', {
    '2026-03-01T14:05:00Z': new Date().toISOString(),
  });
  for (const topic of ['orders', 'orders-old']) await operator.expectNumbers(topic, 101);
});
