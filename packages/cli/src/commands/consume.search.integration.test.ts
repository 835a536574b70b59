import { Kafka } from '@tidelog/client';
import { likelyPartitionOf } from '@tidelog/operations';
import { SchemaRegistry } from '@tidelog/schemas';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../kafka-tools.ts';
import { runCommand } from '../testing/formatted-nodes.ts';

let cluster: TestCluster;
let kafka: Kafka;
let avro: Buffer;
let protobuf: Buffer;
const unregistered = Buffer.from([0, 0, 0, 9, 9, 65]);

async function encoded(subject: string, schemaType: 'AVRO' | 'PROTOBUF', schema: string, json: string) {
  const registry = new SchemaRegistry(cluster.schemaRegistryUrl);
  const id = await registry.register(subject, { schemaType, schema });
  return Buffer.from((await registry.dynamic({ id }).serialize(json, { topic: 'mixed', part: 'value' })) ?? []);
}

beforeAll(async () => {
  cluster = await createCluster({ schemaRegistry: true });
  kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: {}, mixed: {}, spread: { partitions: 4 } });
  await kafka.producer().send('orders', [
    { key: 'a', value: '{"total":5,"item":"Pizza"}' },
    { key: 'ab', value: '{"total":500}', headers: { source: 'web' } },
    { key: 'a', value: '{"total":700}' },
  ]);
  const note = { type: 'record', name: 'Note', fields: [{ name: 'user_id', type: ['null', 'int'] }] };
  avro = await encoded('a', 'AVRO', JSON.stringify(note), '{"user_id":{"int":7}}');
  protobuf = await encoded('p', 'PROTOBUF', 'syntax = "proto3"; message Note { int32 user_id = 1; }', '{"userId":8}');
  await kafka.producer().send(
    'mixed',
    [avro, protobuf, 'text', unregistered].map((value) => ({ value })),
  );
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

interface RunOptions {
  readonly isTerminal?: boolean;
  readonly registry?: string;
  readonly onOutput?: () => void;
}

/** Runs a command line, in which no argument has a space. */
async function run(
  line: string,
  { isTerminal = false, registry = cluster.schemaRegistryUrl, onOutput }: RunOptions = {},
) {
  let stdout = '';
  let stderr = '';
  using _out = vi.spyOn(process.stdout, 'write').mockImplementation((piece) => {
    stdout += Buffer.from(piece).toString('latin1');
    if (piece.length > 0) onOutput?.();
    return true;
  });
  using _error = vi.spyOn(console, 'error').mockImplementation((text) => void (stderr += `${text}\n`));
  const { isTTY } = process.stdout;
  process.stdout.isTTY = isTerminal;
  vi.stubEnv('SCHEMA_REGISTRY_URL', registry);
  try {
    await runCommand(...translateKafkaTool([...line.split(' '), '--bootstrap-server', cluster.bootstrap]));
  } finally {
    process.stdout.isTTY = isTTY;
    vi.unstubAllEnvs();
  }
  return { stdout, stderr };
}

test.each([
  ['--with-key a', '0,2,'],
  ['--contains pizza', '0,'],
  ['--contains WEB', '1,'],
  ['--filter value.total>100', '1,2,'],
  ['--filter header.source=web', '1,'],
  ['--with-key a --filter value.total>100', '2,'],
  ['--filter value.total>100 --max-messages 1', '1,'],
  ['--with-key a --max-messages 1', '0,'],
  ['--with-key a --from -1', '2,'],
  ['--with-key none', ''],
])('consume %s prints the offsets %s', async (options, offsets) => {
  expect((await run(`consume orders --exit --format %o, ${options}`)).stdout).toBe(offsets);
});

test('a filter is rejected if it is invalid, or together with a group', async () => {
  await expect(run('consume orders --filter total>1')).rejects.toThrow('Invalid filter at "total>1"');
  for (const options of ['--group g --with-key a', '--group g --contains a', '--share-group g --filter key=a']) {
    await expect(run(`consume orders ${options}`)).rejects.toThrow('the group would skip the records');
  }
  expect(await kafka.admin.listGroups()).toEqual([]);
});

test("a search by key reads the key's partition first, then the others, and then new records", async () => {
  const likely = likelyPartitionOf('key', 4);
  expect(likely).not.toBe(0);
  const producer = kafka.producer();
  await producer.send(
    'spread',
    [0, 1, 2, 3].map((partition) => ({ key: 'key', value: 'old', partition })),
  );
  const { stdout } = await run('consume spread --with-key key --exit --format %p');
  expect(stdout[0]).toBe(String(likely));
  expect(stdout.split('').toSorted()).toEqual(['0', '1', '2', '3']);
  let sent: Promise<unknown> | undefined;
  const onOutput = (): void => void (sent ??= producer.send('spread', { key: 'key', value: 'new' }));
  const following = await run('consume spread --with-key key --max-messages 5 --format %s,', { onOutput });
  await sent;
  expect(following.stdout.split(',').toSorted()).toEqual(['', 'new', 'old', 'old', 'old', 'old']);
});

test('a terminal gets the records that have a registered schema as JSON, and a pipe gets the bytes', async () => {
  const { stdout } = await run('consume mixed --exit', { isTerminal: true });
  expect(stdout).toBe('{"user_id":7}\n{"user_id":8}\ntext\n\\x00\\x00\\x00\t\tA\n');
  const bytes = [avro, protobuf, Buffer.from('text'), unregistered].map((value) => `${value.toString('latin1')}\n`);
  expect((await run('consume mixed --exit')).stdout).toBe(bytes.join(''));
  expect((await run('consume mixed --exit --filter value.user_id=8')).stdout).toBe(bytes[1]);
});

test.each(['consume mixed --raw', 'kafka-console-consumer --topic mixed --from-beginning'])(
  '%s does not decode on a terminal',
  async (line) => {
    expect((await run(`${line} --max-messages 1`, { isTerminal: true })).stdout).toMatch(/^\\x00/);
  },
);

test('without a registry, a terminal gets the bytes, and a search reports the unchecked records', async () => {
  const options = { isTerminal: true, registry: 'http://127.0.0.1:1' };
  const { stdout, stderr } = await run('consume mixed --exit', options);
  expect(stdout).toMatch(/^\\x00.*\ntext\n/s);
  expect(stderr.match(/cannot decode with schema ID/g)).toHaveLength(1);
  const search = await run('consume mixed --exit --filter value.user_id=8', options);
  expect(search.stderr).toContain('may have missed matches in 3 records');
});

test.each([true, false])('--value-schema does not change what a filter selects (terminal: %s)', async (isTerminal) => {
  const line = 'consume mixed --exit --value-schema --skip-message-on-error --filter value.user_id>6';
  expect((await run(line, { isTerminal })).stdout).toBe('{"user_id":{"int":7}}\n{"userId":8}\n');
});

test('a search without a match reports on a terminal that it waits for new records', async () => {
  const { isTTY } = process.stderr;
  process.stderr.isTTY = true;
  try {
    const { stderr } = await run('consume orders --contains none --timeout-ms 4s');
    expect(stderr).toBe('Waiting for new records. Press Ctrl-C to stop.\n');
  } finally {
    process.stderr.isTTY = isTTY;
  }
});
