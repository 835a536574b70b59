import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../../kafka-tools.ts';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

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
