import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { removeThrottles } from './throttle.ts';

test('removeThrottles keeps the throttles of moving partitions, and removes the rate with the last ones', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  const { admin } = kafka;
  const config = {
    'leader.replication.throttled.replicas': '0:3,1:4,2:3,2:4',
    'follower.replication.throttled.replicas': '0:1,1:1,2:1',
  };
  const rateKey = 'leader.replication.throttled.rate';
  await admin.createTopics({ orders: { partitions: 3, config } });
  await admin.incrementalAlterConfigs([{ resource: { broker: null }, configs: { [rateKey]: 1000 } }]);
  const limits = async (): Promise<unknown> => {
    const ofTopic = await admin.describeConfig({ topic: 'orders' });
    const ofBrokers = await admin.describeConfig({ broker: null });
    return [...Object.keys(config).map((key) => ofTopic[key]?.value), ofBrokers[rateKey]?.value];
  };
  await expect.poll(limits).toEqual([...Object.values(config), '1000']);
  await removeThrottles(admin, [{ topic: 'orders', partition: 2 }]);
  await expect.poll(limits).toEqual(['2:3,2:4', '2:1', '1000']);
  await removeThrottles(admin, []);
  await expect.poll(limits).toEqual(['', '', undefined]);
});
