import { statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

test('doctor prints the command that brings a truncated log online', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  const node = await nodes.start(1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.createTopics({ orders: { partitions: 1 } });
  for (const value of ['kept', 'lost']) await kafka.producer().send('orders', { value });
  await node.stop();
  const segment = join(nodes.logDir(1), 'orders-0/00000000000000000000.log');
  truncateSync(segment, statSync(segment).size - 1);
  await nodes.start(1);

  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const printed = async (...args: readonly string[]): Promise<string> => {
    log.mockClear();
    await runCommand(...args, '--bootstrap-server', nodes.brokerAddress(1));
    process.exitCode = 0;
    return log.mock.calls.join('\n');
  };
  const acceptLoss = (...args: readonly string[]) => printed('topics', 'accept-loss', ...args);
  await expect.poll(() => printed('doctor')).toMatch(/tidelog\s+topics\s+accept-loss\s+orders:0/);
  await expect(acceptLoss('orders')).rejects.toThrow('expected <topic>:<partition>');
  expect(JSON.parse(await acceptLoss('orders:0', '--dry-run', '--json'))).toMatchObject({
    losses: [{ from: 1, to: 2 }],
  });
  expect(await acceptLoss('orders:0')).toContain('Lost offsets of orders-0: 1 to 1');
  expect(await kafka.producer().send('orders', { value: 'new' })).toMatchObject({ offset: 2 });
});
