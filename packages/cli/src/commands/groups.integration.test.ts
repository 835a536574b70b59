import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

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
  await runCommand('groups', ...line.split(' '), '--bootstrap-server', cluster.bootstrap);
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

test('delete-offsets accepts the group as an argument', async () => {
  await kafka.admin.alterConsumerGroupOffsets('positional', { orders: 'earliest' });
  await run('delete-offsets positional --topic orders');
  expect(await kafka.admin.committedOffsets('positional')).toEqual({});
});

test.each([
  ['typo --all-topics --to-earliest', 'GROUP_ID_NOT_FOUND'],
  ['early --topic orders --to-datetime 2026-02-31T00:00:00', 'invalid --to-datetime'],
])('reset-offsets %s fails', async (line, message) => {
  await expect(run(`reset-offsets ${line} --execute`)).rejects.toThrow(message);
});

test.each([
  ['groups describe described nope', /described +orders +0/],
  ['topics offsets orders nope', /orders:0:3/],
])('an unknown name does not suppress the other results: %#', async (line, result) => {
  await kafka.admin.alterConsumerGroupOffsets('described', { orders: 'earliest' });
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => void (process.exitCode = undefined));
  await runCommand(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  expect(log.mock.calls.join('\n')).toMatch(result);
  expect(error.mock.calls.join('\n')).toContain('nope');
  expect(process.exitCode).toBe(1);
});
