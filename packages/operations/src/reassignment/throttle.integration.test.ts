import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { removeThrottles, setThrottleRate, throttleReassignments } from './throttle.ts';

test("removeThrottles keeps another drain's throttles and removes the rate when no drain is left", async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 3 } });
  await setThrottleRate(kafka.admin, 1000);
  for (const [partition, replicas] of [[3], [4], [3, 4]].entries()) {
    const state = { topic: 'orders', partition, leaderId: -1, replicas, inSyncReplicas: [], adding: [], leaving: [] };
    await throttleReassignments(kafka.admin, [{ ...state, replicas: [1] }], new Map([[`orders-${partition}`, state]]));
  }
  const limits = async (): Promise<unknown> => {
    const ofTopic = await kafka.admin.describeConfig({ topic: 'orders' });
    const ofBrokers = await kafka.admin.describeConfig({ broker: null });
    const lists = ['leader', 'follower'].map((side) => ofTopic[`${side}.replication.throttled.replicas`]?.value);
    return [...lists, ofBrokers['leader.replication.throttled.rate']?.value];
  };
  await expect.poll(limits).toEqual(['0:3,1:4,2:3,2:4', '0:1,1:1,2:1', '1000']);
  await removeThrottles(kafka.admin, ['orders'], (_, id) => id === 3, [{ topic: 'orders', partition: 2 }]);
  await expect.poll(limits).toEqual(['1:4,2:3,2:4', '1:1,2:1', '1000']);
  await removeThrottles(kafka.admin, ['orders'], (_, id) => id === 4, []);
  await expect.poll(limits).toEqual(['', '', undefined]);
});

test('a topic that was deleted since the last snapshot does not fail the run', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  const state = {
    topic: 'gone',
    partition: 0,
    leaderId: 1,
    replicas: [1],
    inSyncReplicas: [1],
    adding: [],
    leaving: [],
  };
  const throttling = throttleReassignments(kafka.admin, [{ ...state, replicas: [2] }], new Map([['gone-0', state]]));
  await expect(throttling).resolves.toBeUndefined();
});
