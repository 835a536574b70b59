/** Tests the commands for share groups. */
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../kafka-tools.ts';
import { runCommand } from '../testing/formatted-nodes.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster({ topics: { orders: { records: ['a', 'b', 'c'].map((value) => ({ value })) } } });
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest' });
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

/** Returns a command's standard output and error, followed by its exit code if it sets one. */
async function run(line: string): Promise<string> {
  let output = '';
  const append = (text: unknown): void => void (output += `${String(text)}\n`);
  using _log = vi.spyOn(console, 'log').mockImplementation(append);
  using _error = vi.spyOn(console, 'error').mockImplementation(append);
  using _write = vi.spyOn(process.stdout, 'write').mockImplementation((piece) => Boolean((output += String(piece))));
  await runCommand(...translateKafkaTool(line.split(' ')), '--bootstrap-server', cluster.bootstrap);
  const { exitCode } = process;
  process.exitCode = undefined;
  return exitCode === undefined ? output : `${output}exit ${exitCode}`;
}

const json = async (line: string): Promise<unknown> => JSON.parse(await run(`${line} --json`));
const start = (group: string) =>
  run(`groups reset-offsets ${group} --type share --topic orders --to-earliest --execute`);

test('consume acknowledges the printed records and uses no delivery of the others', async () => {
  await start('packers');
  await kafka.admin.alterConfig({ group: 'packers' }, { 'share.retry.backoff.ms': 0 });
  const consume = (options: string) => run(`consume orders --share-group packers --format %s%d, ${options}`);
  expect(await consume('-n 1 --release')).toBe('a1,');
  expect(await consume('-n 2')).toBe('a2,b1,');
  expect(await run('groups describe packers')).toMatch(/packers +orders +0 +2 +1/);
  expect(await consume('-n 1 --reject')).toBe('c1,');
  expect(await json('groups list --type share')).toContainEqual(
    expect.objectContaining({ groupId: 'packers', lag: 0 }),
  );
});

test('debug perf consume prints the summary line of kafka-share-consumer-perf-test', async () => {
  await start('measured');
  const [header, summary] = (await run('debug perf consume orders --share-group measured --num-records 3')).split('\n');
  expect([header, summary].map((line) => line?.split(', ')[5])).toEqual(['data.consumed.in.nMsg', '3']);
});

test('reset-offsets changes the start offset only with --execute, and delete-offsets removes it', async () => {
  await start('reset');
  const offsets = () => run('groups describe reset');
  await run('groups reset-offsets reset --all-topics --shift-by 2');
  expect(await offsets()).toMatch(/orders +0 +0 +3/);
  await run('groups reset-offsets reset --all-topics --shift-by 2 --execute');
  expect(await offsets()).toMatch(/orders +0 +2 +1/);
  await run('groups delete-offsets reset --topic orders');
  expect(await offsets()).not.toContain('orders');
  expect(await run('groups delete reset')).toBe('Deleted share group reset.\n');
});

test('a group with members shows them, and cannot be reset or deleted', async () => {
  await start('active');
  await using consumer = kafka.shareConsumer({ group: 'active', topics: ['orders'] });
  void consumer.run(() => undefined);
  await cluster.waitForGroup('active', { members: 1 });
  expect(await run('groups describe active --members')).toContain('orders:0');
  expect(await json('groups describe active --state')).toMatchObject([{ state: 'Stable', members: 1 }]);
  expect(await start('active')).toMatch(/NON_EMPTY_GROUP.*exit 1$/s);
  expect(await run('groups delete active')).toMatch(/NON_EMPTY_GROUP.*exit 1$/s);
});

test('list and --all-groups select consumer groups by default', async () => {
  await start('shared');
  expect(await json('groups list --names')).toEqual(['billing']);
  expect(await json('groups list --type share --names')).not.toContain('billing');
  expect(await json('groups list --type share')).toContainEqual(expect.objectContaining({ groupId: 'shared', lag: 3 }));
  for (const line of ['groups describe --all-groups', 'groups reset-offsets --all-groups --all-topics --to-latest']) {
    expect(await run(line)).toMatch(/^(?!.*shared).*billing/s);
    expect(await run(`${line} --type share`)).toMatch(/^(?!.*billing).*shared/s);
    expect(await run(`${line} --type consumer`)).not.toMatch(/billing|shared/);
  }
});

test.each([
  ['groups delete --all-groups --type classic,share', 'expected either share'],
  ['groups delete --all-groups --type shared', 'Expected one or more of'],
  ['groups delete mixed billing', 'mixed is a share group, but billing is not'],
  ['groups delete-offsets mixed --topic orders:0', 'for a whole topic'],
])('%s is rejected', async (line, message) => {
  await start('mixed');
  await expect(run(line)).rejects.toThrow(message);
});

test.each([
  '--describe',
  '--delete',
  '--delete-offsets --topic orders',
  '--reset-offsets --topic orders --to-latest --dry-run',
  '--reset-offsets --topic orders --to-latest --execute',
])("Kafka's group tools reject %s for a group of the other type", async (action) => {
  await start('scoped');
  for (const tool of ['kafka-consumer-groups --group scoped', 'kafka-share-groups --group billing']) {
    expect(await run(`${tool} ${action}`).catch(String)).toMatch(/GROUP_ID_NOT_FOUND|is a \w+ group/);
  }
  expect(await run('kafka-share-groups --describe --group scoped')).toMatch(/scoped +orders +0 +0 +3/);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 0 } });
});
