import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';
import { addGroups } from './groups.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster();
  kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: {} });
  await kafka.producer().send('orders', [{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function run(line: string): Promise<void> {
  using _ = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand(addGroups, 'groups', ...line.split(' '), '--bootstrap-server', cluster.bootstrap);
}

test.each(['--to-datetime 1970-01-01T00:00:00+01:00', '--by-duration P99999D'])(
  'a time before 1970 resets to the earliest offset, not the latest: %s',
  async (where) => {
    await run(`reset-offsets early --topic orders ${where} --execute`);
    expect(await kafka.admin.committedOffsets('early')).toEqual({ orders: { 0: 0 } });
  },
);

test('--shift-by fails for a partition without a committed offset', async () => {
  const shifted = run('reset-offsets fresh --topic orders --shift-by -1 --execute');
  await expect(shifted).rejects.toThrow('orders-0: group fresh has no committed offset');
});

test("no group's offsets are reset if the reset is invalid for another group", async () => {
  await kafka.admin.alterConsumerGroupOffsets('first', { orders: { 0: 2 } });
  await expect(run('reset-offsets first second --topic orders --shift-by -1 --execute')).rejects.toThrow('second');
  expect(await kafka.admin.committedOffsets('first')).toEqual({ orders: { 0: 2 } });
});

test('delete-offsets without a topic is an error', async () => {
  await kafka.admin.alterConsumerGroupOffsets('kept', { orders: 'earliest' });
  await expect(run('delete-offsets --group kept')).rejects.toThrow('specify a topic');
});
