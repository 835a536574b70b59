import { createCluster } from '@tidelog/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { BreakableCluster } from '../testing/breakable-cluster.ts';
import { runCommand } from '../testing/formatted-nodes.ts';

vi.setConfig({ testTimeout: 120_000 });
afterEach(() => (process.exitCode = undefined));

const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 90_000, interval: 100 });

async function brokers(cluster: BreakableCluster, ...args: readonly string[]): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand('brokers', ...args, '--bootstrap-server', `127.0.0.1:${cluster.node(1).port}`);
  return `${process.exitCode ?? 0} ${log.mock.calls.join('\n')}`;
}

test('a node cannot stop until another node has returned to the quorum and the ISR', async () => {
  await using cluster = await BreakableCluster.start({
    nodes: 3,
    settings: ({ nodeId }) => ({ 'broker.rack': nodeId < 3 ? 'a' : 'b' }),
  });
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1, 2, 3]], config: { 'min.insync.replicas': 2 } } });
  await poll(() => brokers(cluster, 'can-remove', '3')).toMatch(/^1 .*node 3 is a voter.*broker 3 holds 1 replica/s);
  expect(await brokers(cluster, 'can-remove', '4', '5')).toBe('0 You can remove nodes 4, 5.');
  await poll(() => brokers(cluster, 'can-stop', '--rack', 'b')).toBe('0 You can stop rack b.');
  await poll(() => brokers(cluster, 'can-stop', '--rack', 'a')).toMatch(/^1 Do not stop rack a:.*only 1 would remain/s);
  await poll(() => brokers(cluster, 'can-stop', '2', '3')).toMatch(/^1 Do not stop nodes 2, 3:/);

  await cluster.node(3).process.stop();
  await poll(() => brokers(cluster, 'can-stop', '2')).toBe(`1 Do not stop node 2:
  the metadata quorum needs 2 replicas in sync: wait for node 3
  orders-0 needs 2 replicas in sync: wait for node 3`);
  const waiting = brokers(cluster, 'can-stop', '2', '--wait', '90s');
  await cluster.node(3).process.start();
  expect(await waiting).toBe('0 You can stop node 2.');
});

test('a ready broker becomes unready when it leaves an ISR, and the other brokers stay ready', async () => {
  await using cluster = await BreakableCluster.start({
    nodes: 3,
    settings: () => ({ 'replica.lag.time.max.ms': 1000 }),
  });
  const readiness = async (id: number) => (await fetch(`http://127.0.0.1:${cluster.node(id).httpPort}/readyz`)).json();
  const config = { 'min.insync.replicas': 2, 'flush.before.ack': true };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1, 2, 3]], config } });
  const producer = cluster.kafka.producer();
  await producer.send('orders', { value: 'before' });
  await poll(() => readiness(3)).toMatchObject({ status: 'ready' });

  cluster.node(3).faults.disk = 'hung';
  await producer.send('orders', { value: 'during' });
  await poll(() => readiness(3)).toMatchObject({ reason: expect.stringContaining('out of sync for orders-0') });
  for (const id of [1, 2]) await poll(() => readiness(id)).toMatchObject({ status: 'ready' });
});

test('can-stop keeps waiting after failed requests for as long as any broker reaches the controller', async () => {
  await using cluster = await createCluster({ brokers: 2 });
  const [first = ''] = cluster.bootstrapBrokers;
  // The first broker is the only bootstrap server, and it remains the client's choice because it responds.
  cluster.intercept({ node: 1, api: 'DescribeQuorum', error: 'REQUEST_TIMED_OUT', times: 2 });
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand('brokers', 'can-stop', '2', '--wait', '90s', '--bootstrap-server', first);
  expect(log.mock.calls[0]?.[0]).toContain('You can stop node 2');
});
