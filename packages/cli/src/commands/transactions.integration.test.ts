import { Kafka, routeTo } from '@tidelog/client';
import { Chunks } from '@tidelog/base';
import { buildBatch, Produce } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../testing/formatted-nodes.ts';

vi.setConfig({ testTimeout: 30_000 });
let printed: string[] = [];
beforeEach(() => void vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line)));
afterEach(() => void vi.restoreAllMocks());

test('abort and commit end a hanging transaction, but an active one needs force-terminate', async () => {
  const alone = { 'offsets.topic.replication.factor': '1', 'transaction.state.log.replication.factor': '1' };
  // Disable partition verification, so that a client can start a transaction that no coordinator knows about, as was
  // possible before KIP-890.
  const unverified = { 'transaction.partition.verification.enable': 'false' };
  await using nodes = await FormattedNodes.create(1, { ...alone, ...unverified });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  const bootstrap = nodes.brokerAddress(1);
  await using kafka = new Kafka(bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 2 } });
  const run = async (...args: string[]): Promise<string> => {
    printed = [];
    await runCommand('transactions', ...args, '--bootstrap-server', bootstrap);
    return printed.join('\n');
  };
  await kafka.producer().send('orders', { value: 'before', partition: 1 });
  const producer = { producerId: 4711, producerEpoch: 3, baseSequence: 0, isTransactional: true };
  const records = [{ key: null, value: Buffer.from('lost'), timestamp: Date.now() - 20 * 60_000 }];
  const batch = Chunks.of(buildBatch({ ...producer, records }));
  const topicData = [{ name: 'orders', partitionData: [{ index: 1, records: batch }] }];
  const request = { transactionalId: 'gone', acks: -1, timeoutMs: 30_000, topicData };
  const { responses } = await kafka.cluster.request(routeTo.leader('orders', 1), Produce, request, { maxVersion: 11 });
  expect(responses[0]?.partitionResponses[0]).toMatchObject({ errorCode: 0, baseOffset: 1 });

  expect(await run('describe-producers', 'orders', '--partition', '1')).toMatch(/orders +1 +4711 +3 .* 1\s*$/m);
  expect(await run('find-hanging')).toContain('tidelog transactions abort orders --partition 1 --start-offset 1');
  expect(await run('find-hanging', '--max-transaction-timeout', '21')).toBe('No hanging transactions found.');
  const abort = ['abort', 'orders', '--partition', '1', '--start-offset'];
  expect(await run(...abort, '1')).toBe('Aborted the open transaction of producer 4711 in orders-1.');
  await expect(run(...abort, '1')).rejects.toThrow('no open transaction starts at offset 1 of orders-1');

  const kept = buildBatch({
    ...producer,
    producerId: 4712,
    records: [{ key: null, value: Buffer.from('kept'), timestamp: Date.now() }],
  });
  const other = {
    ...request,
    topicData: [{ name: 'orders', partitionData: [{ index: 1, records: Chunks.of(kept) }] }],
  };
  await kafka.cluster.request(routeTo.leader('orders', 1), Produce, other, { maxVersion: 11 });
  expect(await run('commit', ...abort.slice(1), '3')).toBe(
    'Committed the open transaction of producer 4712 in orders-1.',
  );

  const alive = kafka.producer({ transactionalId: 'alive' }).transaction(async (transaction) => {
    const { offset } = await transaction.send('orders', { value: 'after', partition: 1 });
    expect(await run('find-hanging', '--max-transaction-timeout', '0')).toBe('No hanging transactions found.');
    await expect(run(...abort, String(offset))).rejects.toThrow('tidelog transactions force-terminate alive');
    await expect(run('force-terminate', 'alvie')).rejects.toThrow('TRANSACTIONAL_ID_NOT_FOUND');
    await run('force-terminate', 'alive');
  });
  await expect(alive).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  const seen: string[] = [];
  for await (const { value } of kafka.consumer({ topics: ['orders'], stopAtEnd: true })) seen.push(String(value));
  expect(seen).toEqual(['before', 'kept']);

  expect(await run('list', '--transactional-id-pattern', 'a.*e')).toContain('alive');
  expect(await run('list', '--transactional-id-pattern', 'a')).not.toContain('alive');
  await expect(run('list', '--transactional-id-pattern', '(')).rejects.toThrow('INVALID_REGULAR_EXPRESSION');
});

test('transactions abort fails if the coordinator of the transaction is unavailable', async () => {
  const settings = { 'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1 };
  await using cluster = await createCluster({ brokers: 3, settings });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.fenceProducers(['alive']);
  const coordinator = (await kafka.admin.listTransactions())[0]?.coordinatorId ?? 0;
  const other = (coordinator % 3) + 1;
  await kafka.admin.createTopics({ orders: { assignment: [[other]] } });
  const at = ['--bootstrap-server', cluster.bootstrapBrokers[other - 1] ?? ''];
  await using watcher = new Kafka(at[1] ?? '');
  await kafka.producer({ transactionalId: 'alive' }).transaction(async (transaction) => {
    await transaction.send('orders', { value: 'one' });
    await cluster.stop(coordinator);
    await expect.poll(async () => (await watcher.admin.describeCluster()).brokers).toHaveLength(2);
    const abort = ['transactions', 'abort', 'orders', '--partition', '0', '--start-offset', '0'];
    const output = await runCommand(...abort, ...at).then(() => printed.at(-1), String);
    await cluster.restart(coordinator);
    expect(output).toContain('has no leader');
  });
});
