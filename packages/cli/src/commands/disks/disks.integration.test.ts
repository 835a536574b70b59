import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka, partitionName } from '@tidelog/client';
import { must } from '@tidelog/base';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

const rateKey = 'replica.alter.log.dirs.io.max.bytes.per.second';
let nodes: FormattedNodes;
let kafka: Kafka;
let a = '';
let b = '';

beforeAll(async () => {
  nodes = await FormattedNodes.create(1);
  a = join(nodes.directory, 'a');
  b = join(nodes.directory, 'b');
  nodes.configure(1, { 'log.dirs': `${a},${b}`, 'metadata.log.dir': nodes.logDir(1) });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.createTopics({ orders: { partitions: 2 } });
  await kafka.producer().send(
    'orders',
    [0, 1].map((partition) => ({ partition, value: 'x'.repeat(10_000) })),
  );
});

afterAll(async () => {
  await kafka.close();
  await nodes[Symbol.asyncDispose]();
});

async function run(...args: readonly string[]): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using _progress = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await runCommand(...args, '--bootstrap-server', nodes.brokerAddress(1));
  process.exitCode = undefined;
  return log.mock.calls.join('\n');
}

/** Returns the replicas in each directory. */
async function replicas(): Promise<string[][]> {
  const directories = must((await kafka.admin.describeLogDirs())[1]);
  return directories.map((one) =>
    one.replicas.map((replica) => `${partitionName(replica)}${replica.isFuture ? ' future' : ''}`).sort(),
  );
}

const rate = async (): Promise<unknown> => (await kafka.admin.describeConfig({ broker: 1 }))[rateKey]?.value;
const onDisk = (path: string): string[] => readdirSync(path).filter((name) => name.startsWith('orders'));

test('move relocates a topic while it is written to, and the original files are deleted', async () => {
  const producer = kafka.producer();
  const moved = new AbortController();
  const producing = (async () => {
    const offsets: number[] = [];
    while (!moved.signal.aborted) offsets.push((await producer.send('orders', { partition: 0, value: 'y' })).offset);
    return offsets;
  })();
  for (const path of [b, a]) await run('disks', 'move', 'orders', '--broker', '1', '--to', path);
  moved.abort();
  const offsets = await producing;
  expect(offsets).toEqual(offsets.map((_, i) => i + 1));
  expect(await replicas()).toEqual([['orders-0', 'orders-1'], []]);
  // The broker deletes the originals only after the controller has recorded the new directories.
  await expect.poll(() => [onDisk(a).sort(), onDisk(b)]).toEqual([['orders-0', 'orders-1'], []]);
  await expect(run('disks', 'move', 'orders-7', '--broker', '1', '--to', b)).rejects.toThrow('no replica of orders-7');
  const unknown = kafka.admin.alterReplicaLogDirs([{ topic: 'orders', partition: 0, brokerId: 1, path: '/nowhere' }]);
  await expect(unknown).rejects.toMatchObject({ code: 'LOG_DIR_NOT_FOUND' });
});

test('a reassignment file moves a replica; the throttled move can be verified, canceled and rolled back', async () => {
  const file = join(nodes.directory, 'move.json');
  const reassign = (action: string): Promise<string> => run('reassign', action, '--reassignment-json-file', file);
  const throttle = (value: number | null) =>
    kafka.admin.incrementalAlterConfigs([{ resource: { broker: 1 }, configs: { [rateKey]: value } }]);
  writeFileSync(
    file,
    JSON.stringify({ partitions: [{ topic: 'orders', partition: 1, replicas: [1], log_dirs: [b] }] }),
  );
  await throttle(1);
  await expect.poll(rate).toBe('1');
  await reassign('execute');
  expect(await replicas()).toEqual([['orders-0', 'orders-1'], ['orders-1 future']]);
  expect(await reassign('verify')).toBe('orders-1: in progress');
  expect(await reassign('cancel')).toBe('orders-1: reassignment canceled.');
  expect(await reassign('verify')).toBe(`orders-1: the replica on broker 1 is in ${a}`);
  const [, rollback = ''] = (await reassign('execute')).split('\n');
  await throttle(null);
  await expect.poll(() => reassign('verify')).toBe('orders-1: complete');
  writeFileSync(file, rollback);
  await reassign('execute');
  await expect.poll(replicas).toEqual([['orders-0', 'orders-1'], []]);
});

test('empty cordons a directory, moves its replicas and removes its throttle', async () => {
  await run('disks', 'empty', a, '--broker', '1', '--dry-run');
  expect((await replicas())[0]).toHaveLength(2);
  expect(await run('disks', 'empty', a, '--broker', '1', '--throttle', '10MB')).toContain('has no replicas left');
  await expect.poll(rate).toBeUndefined();
  await kafka.admin.createTopics({ payments: { partitions: 1 } });
  await expect.poll(replicas).toEqual([[], ['orders-0', 'orders-1', 'payments-0']]);
  await expect(run('disks', 'empty', b, '--broker', '1')).rejects.toThrow('no other log directory');
});
