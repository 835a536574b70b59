import { must } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

interface Line {
  readonly event: string;
  readonly [field: string]: unknown;
}

/** Starts the command, and waits until it has written to both of its topics. */
async function startSoak(brokers: number, ...args: readonly string[]) {
  const cluster = await createCluster({ brokers, topics: { orders: {} } });
  const kafka = new Kafka(cluster.bootstrap);
  const lines: Line[] = [];
  const log = vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(JSON.parse(line) as Line));
  const before = process.listeners('SIGINT');
  onTestFinished(async () => {
    log.mockRestore();
    process.exitCode = undefined;
    await kafka.close();
    await cluster.close();
  });
  const running = runCommand('debug', 'soak', '--json', '--bootstrap-server', cluster.bootstrap, ...args);
  await expect.poll(() => lines[0]?.event).toBe('started');
  const [plain = '', transactional = ''] = must(lines[0])['topics'] as string[];
  const endOf = async (topic: string): Promise<number> =>
    must((await kafka.admin.listOffsets({ [topic]: { 0: 'latest' } }))[topic]?.[0]);
  /** Waits for more than five further transactions, of which one is aborted. */
  const writeMore = async (): Promise<void> => {
    for (const topic of [plain, transactional]) {
      const end = await endOf(topic);
      await expect.poll(() => endOf(topic)).toBeGreaterThan(end + 40);
    }
  };
  await writeMore();
  const finish = async (): Promise<Line> => {
    for (const listener of process.listeners('SIGINT')) if (!before.includes(listener)) listener('SIGINT');
    await running;
    return must(lines.at(-1));
  };
  const topics = async (): Promise<string[]> => (await kafka.admin.listTopics()).toSorted();
  return { cluster, kafka, lines, plain, transactional, writeMore, finish, topics };
}

const valueOf = (number: number): string => `${number} in partition 0`.padEnd(32, '.');
const noViolations = { lost: 0, duplicated: 0, reordered: 0, aborted: 0, corrupt: 0 };

test('outages, lost responses and redeliveries are no violations, and a passed run deletes its topics', async () => {
  const { cluster, lines, plain, writeMore, finish, topics } = await startSoak(3);
  for (const api of ['Produce', 'EndTxn'] as const) cluster.intercept({ api, times: 2, disconnect: 'after' });
  cluster.intercept({ api: 'OffsetCommit', times: 2, error: 'UNKNOWN_SERVER_ERROR' });
  await cluster.rebalance(must(lines[0])['group'] as string);
  // The writers share connections. A remaining disconnect could end the delay below, and the retry would not pause.
  await writeMore();
  cluster.intercept({ api: 'Produce', topic: plain, times: 1, delayMs: 1500 });
  const pause = { event: 'pause', activity: 'writes', start: expect.any(String) };
  await expect.poll(() => lines).toContainEqual(expect.objectContaining(pause));
  cluster.intercept({ api: 'Produce', times: 7, error: 'UNKNOWN_SERVER_ERROR' });
  await expect.poll(() => lines).toContainEqual(expect.objectContaining({ event: 'error' }));
  cluster.kill(2);
  await cluster.restart(2);
  await writeMore();

  const summary = await finish();
  const counts = { checked: summary['acknowledged'], unchecked: 0, ...noViolations };
  expect(summary).toMatchObject({ event: 'finished', verdict: 'passed', checks: { group: counts, reread: counts } });
  expect([process.exitCode, await topics()]).toEqual([0, ['orders']]);
});

test('reports duplicated, aborted and corrupt records, and keeps its topics', async () => {
  const { kafka, plain, transactional, finish, topics } = await startSoak(1);
  const producer = kafka.producer();
  await producer.send(
    plain,
    [valueOf(3), 'garbage'].map((value) => ({ partition: 0, value })),
  );
  const firstAborted = 20;
  await producer.send(transactional, { partition: 0, value: valueOf(firstAborted) });

  const counts = { ...noViolations, duplicated: 1, aborted: 1, corrupt: 1 };
  expect(await finish()).toMatchObject({ verdict: 'failed', checks: { group: counts, reread: counts } });
  expect([process.exitCode, await topics()]).toEqual([1, ['orders', plain, transactional]]);
});

test('the final reread reports records that were lost after the group had read them', async () => {
  const { kafka, lines, plain, finish } = await startSoak(1);
  const group = must(lines[0])['group'] as string;
  const committed = async () => (await kafka.admin.listConsumerGroupOffsets([group]))[group]?.[plain]?.[0]?.offset;
  await expect.poll(committed).toBeGreaterThan(10);
  await kafka.admin.deleteRecords({ [plain]: { 0: 10 } });

  expect(await finish()).toMatchObject({ verdict: 'failed', checks: { group: noViolations, reread: { lost: 10 } } });
  expect(lines).toContainEqual(expect.objectContaining({ event: 'violation', kind: 'lost', partition: `${plain}-0` }));
});

test('records that retention may have deleted are unchecked', async () => {
  const { kafka, plain, writeMore, finish } = await startSoak(1, '--config', 'retention.bytes=1000');
  await writeMore();
  await kafka.admin.deleteRecords({ [plain]: { 0: 10 } });
  const reread = { unchecked: 10, ...noViolations };
  expect(await finish()).toMatchObject({ verdict: 'passed', checks: { reread } });
});

test('reports a record that follows later ones', async () => {
  const { kafka, plain, finish } = await startSoak(1);
  await kafka.admin.deleteRecords({ [plain]: { 0: 1 } });
  await kafka.producer().send(plain, { partition: 0, value: valueOf(0) });
  expect(await finish()).toMatchObject({ verdict: 'failed', checks: { reread: { ...noViolations, reordered: 1 } } });
});

test('a run whose transactions never resume reports their pause, and is incomplete', async () => {
  const { cluster, lines, finish } = await startSoak(1);
  cluster.intercept({ api: 'EndTxn', times: 1_000_000, error: 'UNKNOWN_SERVER_ERROR' });
  await expect.poll(() => lines).toContainEqual(expect.objectContaining({ event: 'error', activity: 'transactions' }));
  const before = lines.length;
  expect(await finish()).toMatchObject({ verdict: 'incomplete' });
  expect(lines.slice(before)).toContainEqual(expect.objectContaining({ event: 'pause', activity: 'transactions' }));
});

test('a run in which no numbered record can be written is incomplete', async () => {
  await using cluster = await createCluster();
  onTestFinished(() => void (process.exitCode = undefined));
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand(
    'debug',
    'soak',
    '--duration',
    '1s',
    '--config',
    'max.message.bytes=80',
    '--bootstrap-server',
    cluster.bootstrap,
  );
  expect([process.exitCode, log.mock.lastCall]).toEqual([2, [expect.stringMatching(/^Incomplete/)]]);
});
