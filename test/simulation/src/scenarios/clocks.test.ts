/** Tests a running cluster in which the wall clocks of some or all nodes jump. */
import { must, SeededRandom } from '@tidelog/base';
import { ErrorCode, FindCoordinator, OffsetCommit, OffsetFetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import type { FaultContext } from '../faults/fault.ts';
import { faultsNamed } from '../mutations/mutating.ts';
import { ShareWorkload } from '../share/share-workload.ts';
import { Admin } from '../workload/admin.ts';
import { Application } from '../workload/application.ts';
import { SimClient } from '../workload/sim-client.ts';

const weekMs = 7 * 86_400_000;

// Each step moves the clocks of the first `nodes` brokers. The topic keeps its records for a week.
test.each([
  { name: 'are kept when NTP sets the time on all brokers together', nodes: 3, weeks: [4], logStartOffset: 0 },
  { name: 'are kept when one clock is a year ahead and is corrected', nodes: 1, weeks: [52, -52], logStartOffset: 0 },
  { name: 'expire although the machine sleeps repeatedly', nodes: 3, weeks: [0.6, 0.6, 0.6], logStartOffset: 1 },
])('records $name', async ({ nodes, weeks, logStartOffset }) => {
  const random = new SeededRandom(1);
  const overrides = { 'log.retention.check.interval.ms': '1000' };
  const settings = { ...pickSettings(random), ...withoutOptionalFeatures, brokers: 3, overrides };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  for (const node of cluster.nodes) node.start();
  await cluster.runUntil(() => false, 10_000);
  const partitions = [0, 1, 2];
  const application = new Application({ cluster, random, name: 'producer', number: 1 });
  const { kafka } = application;
  application.run(
    async () => {
      await kafka.admin.createTopics({
        t: { partitions: 3, replicationFactor: 3, config: { 'retention.ms': weekMs } },
      });
      const producer = kafka.producer();
      for (const partition of partitions) await producer.send('t', { partition, value: 'x' });
    },
    (error) => error && cluster.fail(error),
  );
  await cluster.runUntil(() => false, 30_000);

  for (const step of weeks) {
    for (const { wall } of cluster.nodes.slice(0, nodes)) wall.offsetMs += step * weekMs;
    await cluster.runUntil(() => false, 5000);
  }
  const logs = cluster.nodes.flatMap(({ node }) => partitions.map((partition) => node?.store.get('t', partition)));
  for (const log of logs) expect([log?.logStartOffset, log?.logEndOffset]).toEqual([logStartOffset, 1]);
  expect(cluster.violation).toBeUndefined();
});

test('an offset that was committed while the wall clock was set back survives the correction', async () => {
  const random = new SeededRandom(1);
  const picked = { ...pickSettings(random), ...withoutOptionalFeatures };
  const overrides = { ...picked.overrides, 'offsets.retention.check.interval.ms': '1000' };
  const settings = { ...picked, brokers: 1, replicationFactor: 1, minInsyncReplicas: 1, overrides };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  const { scheduler, network } = cluster;
  const client = new SimClient({ scheduler, network, random, id: 1, brokers: 1, topics: ['t'] });
  /** Runs the client's task, and lets the cluster run for five seconds. */
  const run = async <T>(task: () => Promise<T>): Promise<T | undefined> => {
    let result: T | undefined;
    client.spawn(async () => void (result = await task()));
    await cluster.runUntil(() => false, 5000);
    return result;
  };
  for (const node of cluster.nodes) node.start();
  await cluster.runUntil(() => false, 10_000);
  await run(() => new Admin(client, { settings, topics: ['t'] }).create('t', 1));
  await run(() => client.call(FindCoordinator, { keyType: 0, coordinatorKeys: ['g'] }));

  for (const { wall } of cluster.nodes) wall.offsetMs -= 4 * weekMs;
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] }];
  const commit = { groupId: 'g', memberId: '', generationIdOrMemberEpoch: -1, topics };
  const committed = await run(() => client.send({ nodeId: 1, channel: 'any', maxVersion: 9 }, OffsetCommit, commit));
  expect(committed?.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NONE);
  for (const { wall } of cluster.nodes) wall.offsetMs += 4 * weekMs;
  await cluster.runUntil(() => false, 5000);

  const fetched = await run(() => client.call(OffsetFetch, { groups: [{ groupId: 'g', topics: null }] }));
  expect(fetched?.groups?.[0]?.topics[0]?.partitions[0]?.committedOffset).toBe(5);
  expect(cluster.violation).toBeUndefined();
});

test('a node restarts with the right date after the share workload has corrected a wrong one', async () => {
  const random = new SeededRandom(1);
  const settings = { ...pickSettings(random), ...withoutOptionalFeatures, brokers: 3 };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  const workload = new ShareWorkload(cluster, random);
  const context = { cluster, random, note: () => undefined, later: () => undefined } as unknown as FaultContext;
  let wasInPast = false;
  for (let round = 0; round < 20; round++) {
    for (const node of cluster.nodes) node.start();
    expect(cluster.nodes.filter(({ wall }) => Math.abs(wall.offsetMs) > 10_000)).toHaveLength(0);
    await cluster.runUntil(() => cluster.nodes.every(({ node }) => node !== undefined), 10_000);
    must(faultsNamed('wrong date')[0]).inject(context);
    wasInPast ||= cluster.nodes.some(({ wall }) => wall.offsetMs < -10_000);
    workload.heal();
    for (const node of cluster.nodes) node.kill();
  }
  expect(wasInPast).toBe(true);
});
