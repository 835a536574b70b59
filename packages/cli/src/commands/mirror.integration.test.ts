/** Tests the flags, output and exit codes. The tests of the mirror itself are in its package. */
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { runMirror } from '@tidelog/mirror';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

let from: TestCluster;
let to: TestCluster;
let source: Kafka;
let target: Kafka;
beforeAll(async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const settings = { 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' };
  [from, to] = await Promise.all([createCluster({ settings }), createCluster({ settings })]);
  source = new Kafka(from.bootstrap);
  target = new Kafka(to.bootstrap);
});
afterAll(async () => {
  await Promise.all([source.close(), target.close()]);
  await Promise.all([from.close(), to.close()]);
});

/** Creates a topic with three records, and runs a mirror of the same name. Returns a function that stops it. */
async function copy(name: string): Promise<() => Promise<void>> {
  await from.createTopics({ [name]: { records: ['a', 'b', 'c'].map((value) => ({ value })) } });
  const topics = (topic: string): boolean => topic === name;
  const options = { source, target, name, topics, acls: true, intervalMs: 200, logger: silentLogger };
  const controller = new AbortController();
  // A cutover ends the mirror with an error.
  const ended = runMirror(options, controller.signal).catch(() => undefined);
  const stop = async (): Promise<void> => {
    controller.abort();
    await ended;
  };
  onTestFinished(stop);
  await expect.poll(() => to.records(name)).toHaveLength(3);
  return stop;
}

async function cli(name: string, ...args: string[]) {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const flags = ['--from', from.bootstrap, '--to', to.bootstrap, '--name', name, '--topic', `${name}.*`];
  await runCommand('mirror', ...args, ...flags).catch(console.error);
  const { exitCode = 0 } = process;
  process.exitCode = undefined;
  return { exitCode, text: [...log.mock.calls, ...error.mock.calls].join('\n') };
}

const output = (exitCode: number, text: RegExp) => ({ exitCode, text: expect.stringMatching(text) });

test('status, verify and cutover print their results and warnings', async () => {
  const acl = { principal: 'User:eve', operation: 'READ', resourceType: 'TOPIC', resourceName: 'orders' } as const;
  await source.admin.createAcls([acl]);
  await copy('orders');
  await source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  await expect.poll(() => cli('orders', 'status')).toEqual(output(0, /lag of 0.*billing +ready/s));
  expect(await cli('orders', 'verify')).toEqual(output(0, /Verified 3 records/));
  await expect.poll(() => target.admin.describeAcls()).toMatchObject([acl]);
  await source.admin.deleteAcls(acl);
  expect(await cli('orders', 'cutover', '--acls')).toEqual(output(0, /is complete.*Warning: ALLOW User:eve READ/s));
});

test.each(['status', 'verify', 'cutover'])('%s exits with 1 if it finds a problem', async (command) => {
  const stop = await copy(command);
  await stop();
  await to.produce(command, [{ value: 'foreign' }]);
  expect(await cli(command, command)).toEqual(output(1, /tidelog: .*did not write/));
});

test('status --json prints the lag of a stopped mirror', async () => {
  const stop = await copy('stopped');
  await stop();
  await from.produce('stopped', [{ value: 'd' }]);
  expect(await cli('stopped', 'status', '--json')).toEqual(output(1, /"lag": 1,.*not running/s));
});

test('--dry-run prints the plan', async () => {
  await from.createTopics({ dry: { partitions: 2, config: { 'flush.messages': 1 } } });
  expect(await cli('dry', '--dry-run')).toEqual(output(0, /dry +2 +create.*dry: the setting flush.messages/s));
});

test('cutover --force prints the age of the copy', async () => {
  await copy('forced');
  expect(await cli('forced', 'cutover', '--force')).toEqual(output(0, /is complete.*the copied records are/s));
});

test('a wrong combination of flags exits with 2', async () => {
  expect(await cli('wrong', '--header', 'a=b')).toEqual(output(2, /--header requires --merge/));
});
