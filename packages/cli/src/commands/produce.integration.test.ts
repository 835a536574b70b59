import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { Kafka, type Message } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../testing/formatted-nodes.ts';

beforeEach(() => {
  vi.spyOn(console, 'log').mockImplementation(() => undefined);
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
});
afterEach(() => void vi.restoreAllMocks());

test('the produce command sends records from arguments and files, with keys and headers', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  vi.mocked(console.log).mockClear();
  const at = ['--bootstrap-server', nodes.brokerAddress(1)];
  await runCommand('produce', 'hello', 'one', 'two', '--key', 'k', '--header', 'a=1', ...at);
  expect(vi.mocked(console.log).mock.calls).toEqual([
    ['Written to hello, partition 0, offset 0.'],
    ['Written to hello, partition 0, offset 1.'],
  ]);
  const file = join(nodes.directory, 'people.txt');
  writeFileSync(file, 'ada:three\ngrace:four\n');
  await runCommand('produce', '--topic', 'hello', '--file', file, '--key-separator', ':', ...at);
  expect(vi.mocked(console.error).mock.calls).toEqual([['2 records written to hello.']]);
  await runCommand('produce', 'hello', '--file', file, '--whole', '--compression-codec', 'zstd', ...at);
  const messages: Message[] = [];
  await using kafka = new Kafka(nodes.brokerAddress(1));
  for await (const message of kafka.consumer({ topics: ['hello'], stopAtEnd: true })) messages.push(message);
  expect(messages.map(({ key, value }) => `${key?.toString()}=${value?.toString()}`)).toEqual([
    'k=one',
    'k=two',
    'ada=three',
    'grace=four',
    'undefined=ada:three\ngrace:four\n',
  ]);
  expect(messages[0]?.headers.toJSON()).toEqual({ a: '1' });
  using written = vi.spyOn(process.stdout, 'write').mockImplementation(() => true);
  await runCommand('consume', 'hello', '--partition', '0', '--from', '3', '--max-messages', '1', ...at);
  expect(written.mock.calls.map(([text]) => text)).toEqual(['four\n']);
  written.mockClear();
  await runCommand('consume', 'hello', '--max-messages', '0', ...at);
  expect(written).not.toHaveBeenCalled();
  const misspelt = runCommand('consume', 'hello', '--exit', '--isolation-level', 'read-uncommitted', ...at);
  await expect(misspelt).rejects.toThrow('read_uncommitted');
  const unknownPartition = runCommand('consume', 'hello', '--partition', '7', '--exit', ...at);
  await expect(unknownPartition).rejects.toThrow('topic hello has no partition 7: its partitions are 0 to 0');
});

test('an unreachable cluster or an unknown topic is reported immediately', async () => {
  const nowhere = ['--bootstrap-server', '127.0.0.1:1'];
  const sent = runCommand('produce', 'hello', 'one', ...nowhere);
  await expect(sent).rejects.toThrow('Cannot reach any broker at 127.0.0.1:1');
  const read = runCommand('consume', 'hello', ...nowhere);
  await expect(read).rejects.toThrow('Cannot reach any broker at 127.0.0.1:1');

  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  const missing = runCommand('consume', 'hello', '--exit', '--bootstrap-server', nodes.brokerAddress(1));
  await expect(missing).rejects.toThrow('topic hello does not exist');
});

test('after Ctrl-C, the records that are still in the pipe are produced', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.createTopics({ piped: {} });
  const main = join(import.meta.dirname, '../main.ts');
  const args = ['--conditions=source', main, 'produce', 'piped', '--bootstrap-server', nodes.brokerAddress(1)];
  const producing = spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'ignore'] });
  const ended = once(producing, 'exit');
  producing.stdin.write('before\n');
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: ['piped'] })) {
    values.push(String(value));
    if (values.length === 2) break;
    producing.kill('SIGINT');
    producing.stdin.end('after\n');
  }
  expect(values).toEqual(['before', 'after']);
  expect(await ended).toEqual([0, null]);
});

test("--header values are used verbatim and appended to a record's own headers", async () => {
  await using cluster = await createCluster({ storage: 'disk' });
  const file = join(cluster.directory, 'records.json');
  writeFileSync(file, '{"value":"v","headers":{"own":"1"}}\n');
  const added = ['--header', 'tags=["a","b"]', '--header', 'tracestate=a=1,b=2'];
  const at = ['--bootstrap-server', cluster.bootstrap];
  await runCommand('produce', 'copy', '--json-lines', '--file', file, ...added, ...at);
  await using kafka = new Kafka(cluster.bootstrap);
  const headers: string[] = [];
  for await (const message of kafka.consumer({ topics: ['copy'], stopAtEnd: true })) {
    headers.push(...Array.from(message.headers, ([name, value]) => `${name} ${String(value)}`));
  }
  expect(headers).toEqual(['own 1', 'tags ["a","b"]', 'tracestate a=1,b=2']);
});

test.each(['--file=a.txt', '--json-lines', '--key-separator=:'])(
  '%s is rejected together with a value argument',
  async (option) => {
    const sent = runCommand('produce', 'hello', option, 'b.txt', '--bootstrap-server', '127.0.0.1:1');
    await expect(sent).rejects.toThrow('value arguments cannot be combined with');
  },
);

test('no records are produced if one of the files is missing', async () => {
  await using cluster = await createCluster({ storage: 'disk' });
  const file = join(cluster.directory, 'there.txt');
  writeFileSync(file, 'one\n');
  const files = ['--file', file, '--file', `${file}.not`];
  const sent = runCommand('produce', 'half', ...files, '--bootstrap-server', cluster.bootstrap);
  await expect(sent).rejects.toThrow('ENOENT');
  await using kafka = new Kafka(cluster.bootstrap);
  expect(await kafka.admin.listOffsets({ half: 'latest' })).toEqual({ half: { 0: 0 } });
});

test('a rejected record is reported before the input ends', async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ keyed: { config: { 'cleanup.policy': 'compact' } } });
  const input = new PassThrough();
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Object.assign(input, { isTTY: true }) as never);
  const sent = runCommand('produce', 'keyed', '--bootstrap-server', cluster.bootstrap);
  input.write('no key\n');
  await expect.poll(() => vi.mocked(console.error).mock.calls.join()).toMatch(/not delivered.*INVALID_RECORD/);
  input.end();
  await expect(sent).rejects.toThrow('1 record was not delivered');
});

test('--keep-partition produces each line to its partition, and fails if the topic lacks it', async () => {
  await using cluster = await createCluster({ storage: 'disk', topics: { copy: { partitions: 3 }, small: {} } });
  const file = join(cluster.directory, 'records.json');
  writeFileSync(file, [2, 0, 1].map((n) => `{"partition":${n},"key":"same","value":"${n}"}\n`).join(''));
  const flags = ['--json-lines', '--keep-partition', '--file', file, '--bootstrap-server', cluster.bootstrap];
  await runCommand('produce', 'copy', ...flags);
  const records = await cluster.records('copy');
  expect(records.map(({ partition, value }) => `${partition}=${value}`).toSorted()).toEqual(['0=0', '1=1', '2=2']);
  await expect(runCommand('produce', 'small', ...flags)).rejects.toThrow(/partition/);
});
