import { afterEach, expect, test } from 'vitest';
import { DescribeLogDirs, ErrorCode } from '@tidelog/protocol';
import { pause, produce, until } from '../testing/client.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const records = 20;
let cluster: ScriptedCluster;

afterEach(() => cluster.stop());

function configure(resourceType: number, resourceName: string, name: string, value: string | null): void {
  cluster.controller.commit({ type: 'config', resourceType, resourceName, name, value });
}

function endOf(nodeId: number): number {
  return cluster.broker(nodeId).replicas.get('events', 0)?.logEndOffset ?? -1;
}

/** Produces 10 kB records while broker 2 is down, then restarts it with `side` throttled to one byte per second. */
async function start(side: 'leader' | 'follower', throttledReplicas: string): Promise<void> {
  const settings = {
    'replica.fetch.max.bytes': 15_000,
    'replica.fetch.wait.max.ms': 20,
    'replica.fetch.backoff.ms': 20,
  };
  cluster = await ScriptedCluster.start({ brokers: 2, settings });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  configure(2, 'events', `${side}.replication.throttled.replicas`, throttledReplicas);
  configure(4, '', `${side}.replication.throttled.rate`, '1');
  const stopped = await cluster.stopBroker(2);
  cluster.controller.elect(topicId, 0, { leader: 1, isr: [1] });
  for (let n = 0; n < records; n++) await produce(cluster.broker(1), { topicId, values: ['x'.repeat(10_000)] });
  await cluster.startBroker(2, stopped);
}

test.each(['leader', 'follower'] as const)(
  'a lagging replica is throttled by the %s replication quota',
  async (side) => {
    await start(side, '*');
    await until(() => endOf(2) > 0, 'the first records');
    await pause(300);
    expect(endOf(2)).toBeLessThan(records);
    configure(4, '', `${side}.replication.throttled.rate`, null);
    await until(() => endOf(2) === records, 'the remaining records after the quota is removed');
  },
);

test.each([
  ['leader', '0:2,1:1'],
  ['follower', '0:1,1:2'],
] as const)('a replica that is not in %s.replication.throttled.replicas is not throttled', async (side, list) => {
  await start(side, list);
  await until(() => endOf(2) === records, 'all records');
});

test.each(['leader', 'follower'] as const)('an in-sync replica is not throttled by the %s quota', async (side) => {
  await start(side, `0:${side === 'leader' ? 1 : 2}`);
  await until(() => endOf(2) > 0, 'the first records');
  configure(2, 'events', `${side}.replication.throttled.replicas`, null);
  await until(
    () => cluster.controller.image.topics.partition(topicId, 0)?.isr.length === 2,
    'the follower to join the ISR',
  );
  configure(2, 'events', `${side}.replication.throttled.replicas`, '*');
  for (let n = 0; n < 3; n++) {
    // A completed reassignment starts a new leader epoch, in which the follower does not know the high watermark yet.
    if (n === 2) cluster.controller.elect(topicId, 0, { leader: 1, isr: [1, 2] });
    const response = await produce(cluster.broker(1), { topicId, timeoutMs: 10_000 });
    expect(response.errorCode).toBe(ErrorCode.NONE);
  }
});

test("DescribeLogDirs reports a throttled follower's lag behind the leader's high watermark", async () => {
  await start('follower', '*');
  await until(() => endOf(2) > 0, 'the first records');
  const { results } = await cluster.broker(2).request(DescribeLogDirs, { topics: null });
  expect(results[0]?.topics[0]?.partitions[0]?.offsetLag).toBeGreaterThan(0);
});
