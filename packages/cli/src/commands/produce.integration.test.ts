import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { Kafka, string, topic as typedTopic, type Message } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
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

/** Returns a function that produces the contents of a file. */
function producerOfFiles({ directory, bootstrap }: TestCluster) {
  return (topic: string, content: string, ...flags: string[]): Promise<unknown> => {
    const file = join(directory, 'input');
    writeFileSync(file, content);
    return runCommand('produce', topic, '--file', file, ...flags, '--bootstrap-server', bootstrap);
  };
}

test('files are read as editors save them, and an error names its line and the records written', async () => {
  const topics = { saved: {}, small: { config: { 'max.message.bytes': 1000 } } };
  await using cluster = await createCluster({ storage: 'disk', topics });
  const produce = producerOfFiles(cluster);
  await produce('saved', '\ufeffa\t1\rb\t2\r\r', '--property', 'parse.key=True');
  await produce('saved', '\ufeff{"key":"c","value":3}\r\n \r\n', '--json-lines');
  expect((await cluster.records('saved')).map(({ key, value }) => `${key}=${value}`)).toEqual(['a=1', 'b=2', 'c=3']);
  await expect(produce('saved', 'a', '--property', 'parse.key=yes')).rejects.toThrow('expected true or false');
  const deep = `{"value":1}\n\n{"value":${'['.repeat(100_000)}${']'.repeat(100_000)}}\n{"value":2}`;
  await expect(produce('saved', deep, '--json-lines')).rejects.toThrow(
    /^line 3 of .*input: its JSON is nested too deeply \(the limit is 1000 levels\). 1 record was written to saved$/,
  );
  const large = 'x'.repeat(2000);
  const tooLarge = /^line 2 of .*max.message.bytes of 1000.* 1 record was written/;
  await expect(produce('small', `a\n${large}\nb`)).rejects.toThrow(tooLarge);
  await expect(produce('small', `{"value":"a"}\n{"value":"${large}"}`, '--json-lines')).rejects.toThrow(tooLarge);
  await produce('small', large, '--compression-codec', 'gzip');
  expect((await cluster.records('small')).map(({ value }) => value)).toEqual(['a', 'a', large]);
});

test('produce, replay, a table and the test kit write a record that is as large as its topic allows', async () => {
  const config = { 'max.message.bytes': 10e6 };
  const topics = {
    large: { config },
    again: { config },
    table: { config: { ...config, 'cleanup.policy': 'compact' } },
  };
  await using cluster = await createCluster({ storage: 'disk', topics });
  const value = randomBytes(1e6).toString('hex');
  await producerOfFiles(cluster)('large', value, '--whole');
  await cluster.produce('large', [{ value }]);
  await runCommand('topics', 'replay', 'large', '--to', 'again', '--yes', '--bootstrap-server', cluster.bootstrap);
  expect((await cluster.records('again')).map((record) => record.value === value)).toEqual([true, true]);
  await using kafka = new Kafka(cluster.bootstrap);
  await using table = await kafka.table(typedTopic('table', { key: string, value: string }));
  await table.set('key', value);
  expect(table.get('key') === value).toBe(true);
});

test('a record that an explicit retention would delete on arrival is rejected, unless that is allowed', async () => {
  const config = { 'retention.ms': 86_400_000 };
  const topics = {
    explicit: { config },
    unset: {},
    compacted: { config: { ...config, 'cleanup.policy': 'compact' } },
    stamped: { config: { ...config, 'message.timestamp.type': 'LogAppendTime' } },
  };
  await using cluster = await createCluster({ storage: 'disk', topics });
  const produce = producerOfFiles(cluster);
  const lines = `{"key":"a","value":"new","timestamp":${Date.now()}}\n{"key":"b","value":"old","timestamp":1700000000}`;
  await expect(produce('explicit', lines, '--json-lines')).rejects.toThrow(
    /line 2 .* 1970-01-20T.* retention.ms of 1 day.*--allow-expired. 1 record was written/,
  );
  await produce('explicit', lines, '--json-lines', '--allow-expired');
  for (const topic of ['unset', 'compacted', 'stamped']) await produce(topic, lines, '--json-lines');
  // A replay needs no check, because its copies get the current time.
  const before = Date.now();
  await runCommand('topics', 'replay', 'unset', '--to', 'explicit', '--yes', '--bootstrap-server', cluster.bootstrap);
  const isNew = (await cluster.records('explicit')).map(({ timestamp }) => timestamp >= before);
  expect(isNew.slice(2)).toEqual([false, true, true]);
});
