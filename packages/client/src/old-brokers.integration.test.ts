import { silentLogger } from '@tidelog/base';
import { bind, handler } from '@tidelog/net';
import { startListener } from '@tidelog/net/testing';
import { ApiVersions, DescribeCluster, OffsetFetch } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { Kafka, routeTo } from './index.ts';

/** Connects twice to a listener that serves OffsetFetch up to this version, and returns the client's warnings. */
async function warningsFor(maxVersion: number): Promise<string[]> {
  const handlers = [
    bind(
      handler(OffsetFetch, [1, maxVersion], () => ({})),
      undefined,
    ),
  ];
  const { listener } = await startListener({ handlers });
  onTestFinished(() => listener.stop());
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
  await using kafka = new Kafka({ brokers: `127.0.0.1:${listener.port}`, logger });
  const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
  for (const purpose of ['one', 'other']) {
    await kafka.cluster.request(routeTo.anyBroker, ApiVersions, request, { purpose });
  }
  return warnings;
}

test('a broker that is older than Kafka 2.5 causes one warning', async () => {
  expect(await warningsFor(6)).toEqual([
    expect.stringMatching(/127.0.0.1:\d+ is older than Apache Kafka 2.5.*OffsetFetch v6 instead of v7/),
  ]);
});

test('a broker with the API versions of Kafka 2.5 causes no warning', async () => {
  expect(await warningsFor(7)).toEqual([]);
});

test('a classic group is described if the broker advertises ConsumerGroupDescribe but rejects it', async () => {
  await using cluster = await createCluster({ topics: { orders: {} } });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest' });
  cluster.intercept({ api: 'ConsumerGroupDescribe', error: 'UNSUPPORTED_VERSION' });
  expect(await kafka.admin.describeGroup('billing')).toMatchObject({ groupId: 'billing', members: [] });
});

test('a broker that cannot report fenced brokers describes the others', async () => {
  const describe = handler(DescribeCluster, [0, 0], () => ({ errorCode: 0, clusterId: 'old', brokers: [] }));
  const { listener } = await startListener({ handlers: [bind(describe, undefined)] });
  onTestFinished(() => listener.stop());
  await using kafka = new Kafka(`127.0.0.1:${listener.port}`);
  expect(await kafka.admin.describeCluster({ includeFencedBrokers: true })).toMatchObject({ clusterId: 'old' });
});
