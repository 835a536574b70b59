import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../../kafka-tools.ts';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';
import { startOrdersCluster } from '../../testing/orders-cluster.ts';

test('topics offsets, topics delete-records and disks list report and change the state of a topic', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.createTopics({ orders: { partitions: 2 } });
  const records = ['a', 'b', 'c'].map((value, i) => ({ value, partition: 0, timestamp: 1000 * (i + 1) }));
  await kafka.producer().send('orders', records);

  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const printed = async (...args: readonly string[]): Promise<unknown[]> => {
    log.mockClear();
    await runCommand(...args, '--bootstrap-server', nodes.brokerAddress(1));
    return log.mock.calls.map(([line]) => line as unknown);
  };
  expect(await printed('topics', 'offsets')).toEqual(['orders:0:3', 'orders:1:0']);
  expect(await printed('topics', 'offsets', 'orders:0', '--time', '1970-01-01T00:00:02Z')).toEqual(['orders:0:1']);
  // As in kafka-get-offsets, the offset is empty if no record is at or after the timestamp.
  expect(await printed('topics', 'offsets', 'orders:0', '--time', '9000')).toEqual(['orders:0:']);
  expect(await printed('topics', 'offsets', 'orders:0', '--time', 'earliest-local')).toEqual(['orders:0:0']);
  expect(await printed('topics', 'offsets', 'orders:0', '--time', 'latest-tiered')).toEqual(['orders:0:']);
  expect(await printed('topics', 'offsets', 'orders', '--partitions', '1,7')).toEqual(['orders:1:0']);
  const unknownPartition = printed('topics', 'offsets', 'orders', '--partitions', '7');
  await expect(unknownPartition).rejects.toThrow('partition 7 does not exist');

  const deleted = await printed('topics', 'delete-records', 'orders:0', '--before', '1');
  expect(deleted).toEqual(['orders-0 now starts at offset 1.']);
  const file = join(nodes.directory, 'offsets.json');
  writeFileSync(file, '{"partitions":[{"topic":"orders","partition":0,"offset":-1}]}');
  await printed('topics', 'delete-records', '--offset-json-file', file);
  const kafkaArguments = translateKafkaTool(['kafka-get-offsets', '--topic', 'orders', '--time', '-2']);
  expect(await printed(...kafkaArguments)).toEqual(['orders:0:3', 'orders:1:0']);

  const [document] = await printed(...translateKafkaTool(['kafka-log-dirs', '--describe', '--topic-list', 'orders']));
  expect(JSON.parse(String(document))).toMatchObject({
    version: 1,
    brokers: [
      { broker: 1, logDirs: [{ error: null, partitions: [{ partition: 'orders-0' }, { partition: 'orders-1' }] }] },
    ],
  });
  const table = await printed('disks', 'list', 'orders', '--partitions');
  expect(String(table[0])).toMatch(/orders-0 +1 +\d+ B +0 +- /);
});

test('offsets selects partitions by pattern', async () => {
  const { run } = await startOrdersCluster();
  expect(await run('topics offsets --topic-partitions ord.*:1-')).toBe('orders:1:0');
  expect(await run('topics offsets --topic .* --exclude-internal-topics')).toBe('orders:0:3\norders:1:0');
});

test('offsets prints the error of a partition instead of assuming that it has no leader', async () => {
  const { kafka, run } = await startOrdersCluster();
  const acl = { resourceType: 'TOPIC', resourceName: 'orders', principal: 'User:other' } as const;
  const prototype = Object.getPrototypeOf(kafka.admin) as Kafka['admin'];
  // Revoke the permission after the command has read the topic's metadata.
  using _ = vi.spyOn(prototype, 'listOffsets').mockImplementationOnce(async function (this: Kafka['admin'], ...args) {
    await kafka.admin.createAcls([{ ...acl, operation: 'READ', permission: 'ALLOW' }]);
    await expect.poll(() => kafka.admin.listTopics()).not.toContain('orders');
    return await this.listOffsets(...args);
  });
  using errors = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await run('topics offsets orders:0');
  expect(errors.mock.calls.join()).toContain('TOPIC_AUTHORIZATION_FAILED');
});
