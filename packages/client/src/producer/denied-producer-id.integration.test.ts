import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, type NewAcl } from '../index.ts';

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};

test('a producer that was denied a producer ID works once it is authorized', async () => {
  await using servers = await createCluster({ settings });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: {} });
  const denied = { principal: 'User:ANONYMOUS', permission: 'DENY' } as const;
  const allowed = { principal: 'User:ANONYMOUS', operation: 'ALL' } as const;
  const cluster = { resourceType: 'CLUSTER', resourceName: 'kafka-cluster' } as const;
  const topics = { resourceType: 'TOPIC', resourceName: '*' } as const;
  const acls: NewAcl[] = [
    { ...allowed, ...cluster },
    { ...allowed, ...topics },
    { ...denied, ...cluster, operation: 'IDEMPOTENT_WRITE' },
    { ...denied, ...topics, operation: 'WRITE' },
  ];
  await kafka.admin.createAcls(acls);
  await expect.poll(() => kafka.admin.describeAcls()).toHaveLength(acls.length);
  const producer = kafka.producer();
  const send = (): Promise<unknown> => producer.send('orders', { value: 'x' }).catch((error: unknown) => error);
  expect(await send()).toMatchObject({ code: 'CLUSTER_AUTHORIZATION_FAILED', fatal: false });
  expect(String(await send())).toContain('Write on the topic');
  const lenient = kafka.producer({ allowDeniedProducerId: true });
  await expect(lenient.send('orders', { value: 'x' })).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  await kafka.admin.deleteAcls(denied);
  await expect.poll(send).toMatchObject({ offset: 0 });
  const initialization = servers.intercept({ api: 'InitProducerId', delayMs: 1 });
  await lenient.send('orders', { value: 'x' });
  expect(initialization.requests).toHaveLength(1);
});
