import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';
import { startOrdersCluster } from '../testing/orders-cluster.ts';

test('configs accepts a topic as a positional argument', async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka({ brokers: cluster.bootstrapBrokers });
  await kafka.admin.createTopics({ orders: {} });
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const at = ['--bootstrap-server', cluster.bootstrapBrokers.join(',')];
  await runCommand('configs', 'alter', 'orders', '--add-config', 'retention.ms=1000', ...at);
  await runCommand('configs', 'describe', 'orders', '--json', ...at);
  expect(log.mock.lastCall?.[0]).toContain('"retention.ms"');
  const deleteKey = (...args: string[]) => runCommand('configs', 'alter', ...args, ...at);
  await expect(deleteKey('orders', '--delete-config', 'nope')).rejects.toThrow('invalid --delete-config "nope"');
  await deleteKey('orders', '--delete-config', 'retention.ms,segment.ms');
  await deleteKey('--entity-type', 'brokers', '--entity-default', '--delete-config', 'log.retention.ms');
});

test('configs alter warns about settings that have no effect', async () => {
  await using cluster = await createCluster();
  using _log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const at = ['--bootstrap-server', cluster.bootstrap];
  const change = ['--add-config', 'num.io.threads=9,unclean.leader.election.enable=true'];
  await runCommand('configs', 'alter', '--entity-type', 'brokers', '--entity-default', ...change, ...at);
  expect(error.mock.calls.flat()).toEqual([
    'warning: Tidelog ignores num.io.threads because Tidelog runs on a single event loop',
  ]);
});

test.each([
  [['--broker', ''], 'the entity name is empty'],
  [['--entity-type', 'brokers', '--entity-name', ''], 'the entity name is empty'],
  [['--entity-type', 'brokers', '--entity-name', '1', '--entity-default'], 'specify only one'],
])('an empty or ambiguous broker name does not alter the cluster-wide default: %j', async (entity, message) => {
  await using cluster = await createCluster();
  const change = ['--add-config', 'log.retention.ms=1', '--bootstrap-server', cluster.bootstrap];
  await expect(runCommand('configs', 'alter', ...entity, ...change)).rejects.toThrow(message);
});

test('configs reads settings from a file and describes all topics', async () => {
  const { run, fileWith } = await startOrdersCluster();
  await run(`configs alter orders --add-config-file ${fileWith('cleanup.policy=compact,delete\n')}`);
  const described = async (): Promise<unknown> => JSON.parse(await run('configs describe --entity-type topics --json'));
  const policy = expect.objectContaining({ name: 'cleanup.policy', value: 'compact,delete' });
  await expect
    .poll(described, { timeout: 30_000 })
    .toContainEqual({ name: 'orders', configs: expect.arrayContaining([policy]) });
});
