import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { must } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await createCluster({ brokers: 3, topics: { orders: {} } });
});
afterAll(() => cluster.close());

/** Runs a command that knows only the address of broker 1, and returns its output. */
async function run(line: string): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand(...line.split(' '), '--bootstrap-server', must(cluster.bootstrap.split(',')[0]));
  return log.mock.calls.join('\n');
}

test.each([
  { line: 'topics describe orders', api: 'DescribeTopicPartitions', output: 'LEADER' },
  { line: 'configs describe orders --all', api: 'DescribeConfigs', output: 'retention.ms' },
  { line: 'cluster describe', api: 'DescribeCluster', output: 'BROKER' },
] as const)('$line tries another broker after a disconnect', async ({ line, api, output }) => {
  using closed = cluster.intercept({ api, node: 1, disconnect: 'before' });
  expect(await run(line)).toContain(output);
  expect(closed.requests).toHaveLength(1);
});

test('offsets repeats its request after the leader disconnects', async () => {
  using _ = cluster.intercept({ api: 'ListOffsets', clientId: 'tidelog-cli', times: 1, disconnect: 'before' });
  expect(await run('topics offsets orders')).toBe('orders:0:0');
});

test.each([
  { line: 'topics describe orders', api: 'DescribeTopicPartitions', attempts: 2 },
  { line: 'topics create added', api: 'CreateTopics', attempts: 1 },
  {
    line: 'configs alter orders --add-config retention.ms=1d',
    api: 'IncrementalAlterConfigs',
    attempts: 1,
  },
] as const)('$line points to doctor after disconnect number $attempts', async ({ line, api, attempts }) => {
  using closed = cluster.intercept({ api, disconnect: 'before' });
  await expect(run(line)).rejects.toThrow('Run "tidelog doctor"');
  expect(closed.requests).toHaveLength(attempts);
});

test('topics create points to doctor if the controller does not respond', async () => {
  using _ = cluster.intercept({ api: 'CreateTopics', error: 'REQUEST_TIMED_OUT' });
  await expect(run('topics create added')).rejects.toThrow('Run "tidelog doctor"');
});

test('the error for a listener that may require TLS does not suggest a lost quorum', async () => {
  await using server = createServer((socket) => socket.once('data', () => socket.end()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const listed = runCommand('topics', 'list', '--bootstrap-server', `127.0.0.1:${port}`);
  await expect(listed).rejects.toThrow(/may require TLS.* the TLS and SASL settings$/);
});
