import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster();
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function run(line: string): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using _ = vi.spyOn(console, 'error').mockImplementation((text: string) => console.log(text));
  await runCommand(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return log.mock.calls.flat().join('\n');
}

const read = (topic: string) => Array.fromAsync(kafka.consumer({ topics: [topic], stopAtEnd: true }));

test("a replay copies a consumer's matching dead letters without their headers, and leaves them in place", async () => {
  const deadLetter = 'failed';
  const replay = 'orders.billing.replay';
  await kafka.admin.createTopics({ orders: {}, [deadLetter]: {}, [replay]: {} });
  await kafka.producer().send(
    'orders',
    ['down', 'invalid', 'down'].map((value, n) => ({ key: `o-${n}`, value, headers: { trace: 't' } })),
  );
  await using consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  await consumer.run(({ value }) => Promise.reject(new Error(`cause:${String(value)}`)), { attempts: 1, deadLetter });
  await kafka.producer().send(deadLetter, { value: 'not selected' });
  const command = 'topics replay failed --contains cause:down --yes';
  expect(await run(`${command} --dry-run`)).toMatch(/Selected 2 dead letters.*2 +cause:down/s);
  await expect(run(command)).rejects.toThrow(`--to ${replay}`);
  await expect(run(`${command} --to failed`)).rejects.toThrow('into the same topic');
  await expect(run(`${command} --to missing`)).rejects.toThrow('Cannot describe topic missing');
  expect(await run(`${command} --to ${replay}`)).toMatch(/Replayed 2 of 2.*The originals remain/s);
  const copies = (await read(replay)).map(({ key, value, headers }) => [String(key), String(value), headers.toJSON()]);
  expect(copies).toEqual(['o-0', 'o-2'].map((key) => [key, 'down', { trace: 't' }]));
  expect(await read(deadLetter)).toHaveLength(4);
  expect((await kafka.admin.listGroups()).map(({ groupId }) => groupId)).toEqual(['billing']);
});

test('on a terminal, a replay prompts with its count, and copies nothing if the user declines', async () => {
  await kafka.admin.createTopics({ letters: {}, declined: {} });
  await kafka.producer().send('letters', { value: 'x', headers: { 'dead-letter-error': 'down' } });
  const input = Object.assign(Readable.from(['n\n']), { isTTY: true });
  const write = vi.fn<(text: string) => void>();
  using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue({ isTTY: true, write } as never);
  await expect(run('topics replay letters --to declined --json')).rejects.toThrow('nothing was replayed');
  expect(write).toHaveBeenCalledWith('Copy 1 dead letter to declined? [y/N] ');
  expect(await read('declined')).toEqual([]);
});

test('a replay copies records of any format, and requires --yes for them without a terminal', async () => {
  await kafka.admin.createTopics({ mixed: {}, copies: {} });
  const records = [
    { key: 'a', value: 'nest', headers: { 'x-original-topic': 'orders' } },
    { key: 'b', value: null, headers: {} },
    { key: null, value: null, headers: { signal: '1' } },
  ];
  const withoutOriginal = { value: null, headers: { '__dlq.errors.offset': '1' } };
  await kafka.producer().send('mixed', [...records, withoutOriginal]);
  await expect(run('topics replay mixed --to copies')).rejects.toThrow(/3 records without known .* add --yes/);
  expect(await read('copies')).toEqual([]);
  const output = await run('topics replay mixed --to copies --yes');
  expect(output).toMatch(/omitted 1 dead letter.*Replayed 3 of 3 records/s);
  expect(output).not.toContain('compacted');
  const copies = (await read('copies')).map(({ key, value, headers }) => {
    return { key: key && String(key), value: value && String(value), headers: headers.toJSON() };
  });
  expect(copies).toEqual(records);

  await expect(run('topics replay mixed --to copies -p 0 --from 3')).rejects.toThrow('nothing was replayed');
  expect(await run('topics replay mixed --to copies --contains absent')).toContain('Replayed 0 of 0');
});

test('a replay stops before a rejected record, and then continues, skips it or starts again', async () => {
  await kafka.admin.createTopics({ keyless: {}, table: { config: { 'cleanup.policy': 'compact,delete' } } });
  await kafka.producer().send(
    'keyless',
    Array.from({ length: 250 }, (_, n) => ({ key: n === 100 ? null : `${n}`, value: 'x' })),
  );
  const command = 'topics replay keyless --to table --yes';
  expect(await run(`${command} --dry-run`)).toContain('warning: Topic table is compacted');
  for (const options of ['', '', ' --restart'])
    await expect(run(command + options)).rejects.toThrow('add --skip-rejected');
  expect(await run(`${command} --skip-rejected`)).toMatch(
    /copied or skipped 100 of them.*rejects record 0@100.*Replayed 249 of 250.*includes 100 .*Skipped 1/s,
  );
  expect(await read('table')).toHaveLength(100 + 249);
});

test('a filtered replay copies nothing during an outage of the registry, unless it reads the bytes', async () => {
  await using registry = createServer((_, response) => void response.writeHead(503).end());
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
  await kafka.admin.createTopics({ encoded: {}, found: {} });
  await kafka.producer().send('encoded', [{ value: Buffer.of(0, 0, 0, 0, 1, 2) }, { value: 'needle' }]);
  const command = `topics replay encoded --to found --yes --contains needle --schema-registry ${url}`;
  await expect(run(command)).rejects.toThrow(/the filter cannot check 1 record.*add --raw/s);
  expect(await read('found')).toEqual([]);
  expect(await run(`${command} --raw`)).toContain('Replayed 1 of 1');
});

test('a replay copies only the records between --from and --until', async () => {
  await kafka.admin.createTopics({ day: { partitions: 2, config: { 'retention.ms': -1 } }, hour: {} });
  const recordsAt = (hour: number) =>
    [0, 1].map((partition) => ({ partition, value: `${hour}/${partition}`, timestamp: Date.UTC(2020, 0, 1, hour) }));
  await kafka.producer().send('day', [1, 2, 3, 4].flatMap(recordsAt));
  await run('topics replay day --to hour --yes --from 2020-01-01T02:00Z --until 2020-01-01T03:00Z');
  expect((await read('hour')).map(({ value }) => String(value)).toSorted()).toEqual(['2/0', '2/1']);
});

test('a replay fails if its records were deleted after the preview', async () => {
  await kafka.admin.createTopics({ expiring: {}, late: {} });
  await kafka.producer().send('expiring', [{ value: 'a' }, { value: 'b' }]);
  const confirmAfterDeletion = async function* () {
    await kafka.admin.deleteRecords({ expiring: { 0: 2 } });
    await kafka.producer().send('expiring', { value: 'not previewed' });
    yield 'y\n';
  };
  const input = Object.assign(Readable.from(confirmAfterDeletion()), { isTTY: true });
  using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue({ isTTY: true, write: () => true } as never);
  await expect(run('topics replay expiring --to late')).rejects.toThrow('were deleted after the preview');
  expect(await read('late')).toEqual([]);
});

test('a replay that another one has overtaken copies nothing, and does not advise a new run', async () => {
  await kafka.admin.createTopics({ contested: {}, once: {} });
  await kafka.producer().send('contested', { value: 'a' });
  const command = ['topics', 'replay', 'contested', '--to', 'once', '--bootstrap-server', cluster.bootstrap];
  const confirmAfterOther = async function* () {
    await runCommand(...command, '--yes');
    yield 'y\n';
  };
  const input = Object.assign(Readable.from(confirmAfterOther()), { isTTY: true });
  using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue({ isTTY: true, write: () => true } as never);
  using _log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await expect(runCommand(...command)).rejects.toThrow('has ended since the preview');
  expect(error).toHaveBeenLastCalledWith(expect.stringContaining('a new run would copy them again'));
  expect(await read('once')).toHaveLength(1);
});
