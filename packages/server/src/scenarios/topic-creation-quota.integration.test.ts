import { Kafka, routeTo } from '@tidelog/client';
import { Metadata } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test("automatic topic creation counts against the client's mutation quota, unlike in Kafka", async () => {
  const settings = { 'controller.quota.window.num': 1, 'quota.window.num': 2 };
  await using cluster = await createCluster({ brokers: 1, settings });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, clientId: 'maker' });
  await kafka.admin.alterClientQuotas({ clientId: 'maker' }, { controller_mutation_rate: 0.1 });
  await expect.poll(() => kafka.admin.describeClientQuotas()).toHaveLength(1);
  const ask = async (name: string): Promise<number> => {
    const request = { topics: [{ name }], allowAutoTopicCreation: true };
    return (await kafka.cluster.requestOnce(routeTo.anyBroker, Metadata, request)).throttleTimeMs;
  };
  expect(await ask('wanted')).toBeGreaterThan(0);
});
