import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Kafka } from '@tidelog/client';
import { createNodeWorld, Scheduler, SeededRandom } from '@tidelog/base';
import { gapBatches, sparseBatch } from '@tidelog/protocol/testing';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { produceBatches } from '@tidelog/testing/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RecordPage, RecordView } from '../api/records.ts';
import { DecoderThread } from '../decoders/decoder-thread.ts';
import { RecordDecoder } from '../decoders/record-decoder.ts';
import { SchemaRegistry } from '../decoders/schema-registry.ts';
import { corruptFirstSegment } from '../testing/corruption.ts';
import { readRecords } from './record-search.ts';
import type { RecordsRequest } from './search-ranges.ts';

type Query = Omit<RecordsRequest, 'limit'> & { readonly limit?: number };

const decoder = new RecordDecoder(Scheduler.of(createNodeWorld()), new DecoderThread());
let servers: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  servers = await createCluster();
  kafka = new Kafka(servers.bootstrap);
});

afterAll(async () => {
  await kafka.close();
  await servers[Symbol.asyncDispose]();
});

const read = (query: Query, scanMs = Infinity, client = kafka): Promise<RecordPage> =>
  readRecords({ kafka: client, decoder, scanMs }, { limit: 50, ...query });

async function readAll(query: Query, scanMs?: number): Promise<RecordPage[]> {
  const pages = [await read(query, scanMs)];
  for (let last = pages[0]; last?.cursor !== undefined; last = pages.at(-1)) {
    pages.push(await read({ ...query, cursor: last.cursor }, scanMs));
  }
  return pages;
}

const recordsOf = (pages: readonly RecordPage[]): RecordView[] => pages.flatMap(({ records }) => records);
const textsOf = (pages: readonly RecordPage[]): string[] =>
  recordsOf(pages).map(({ value }) => (value !== null && 'text' in value ? value.text : ''));

test('pages are ordered by timestamp across partitions, and are not shifted by new records', async () => {
  await kafka.admin.createTopics({ paged: { partitions: 3 } });
  const numbers = Array.from({ length: 100 }, (_, i) => i);
  const producer = kafka.producer();
  const partitionOf = (i: number): number => (i < 60 ? i % 3 : 1);
  await producer.send(
    'paged',
    numbers.map((i) => ({ value: `${i}`, timestamp: 1e12 + i, partition: partitionOf(i) })),
  );
  expect(textsOf(await readAll({ topic: 'paged', from: 'oldest', limit: 7 }))).toEqual(numbers.map(String));
  const first = await read({ topic: 'paged', limit: 7 });
  await producer.send('paged', { value: 'later' });
  const rest = await readAll({ topic: 'paged', limit: 7, cursor: first.cursor });
  expect(textsOf([first, ...rest])).toEqual(numbers.toReversed().map(String));
});

test('paging returns each committed match once, despite disordered timestamps, large records and aborts', async () => {
  await kafka.admin.createTopics({ mixed: { partitions: 2 } });
  const random = new SeededRandom(7);
  const below = (limit: number): number => random.bytes(2).readUInt16BE() % limit;
  const producer = kafka.producer({ transactionalId: 'mixed' });
  const committed: string[] = [];
  for (let round = 0; round < 8; round++) {
    const records = Array.from({ length: 5 + below(60) }, (_, i) => ({
      key: 'x'.repeat(below(12) === 0 ? 150_000 : 1),
      value: `{"id":"${round}-${i}","odd":${i % 2 === 1}}`,
      timestamp: 1e12 + below(1000),
      partition: below(2),
    }));
    const isAborted = round % 3 === 1;
    const sent = producer.transaction(async (transaction) => {
      await Promise.all(records.map((record) => transaction.send('mixed', record)));
      if (isAborted) throw new Error('abort');
    });
    await (isAborted ? expect(sent).rejects.toThrow('abort') : sent);
    if (!isAborted) committed.push(...records.map(({ value }) => value));
  }
  await expect.poll(async () => (await read({ topic: 'mixed' })).uncommitted, { timeout: 60_000 }).toBe(0);
  const odd = committed.filter((text) => text.includes('true'));
  for (const from of ['newest', 'oldest'] as const) {
    // Without scan time, every request ends after its first slice of records.
    for (const scanMs of [0, Infinity]) {
      const pages = await readAll({ topic: 'mixed', from, limit: 23 }, scanMs);
      expect(textsOf(pages).toSorted()).toEqual(committed.toSorted());
      const offsets = recordsOf(pages).flatMap(({ partition, offset }) => (partition === 0 ? [offset] : []));
      expect(offsets).toEqual(offsets.toSorted((a, b) => (from === 'oldest' ? a - b : b - a)));
      const found = await readAll({ topic: 'mixed', from, limit: 23, where: 'value.odd = true' }, scanMs);
      expect(textsOf(found).toSorted()).toEqual(odd.toSorted());
    }
  }
});

test('a search continues to the end of a topic in both directions, and reports its progress', async () => {
  await kafka.admin.createTopics({ long: { partitions: 1 } });
  const records = Array.from({ length: 60_000 }, (_, i) => ({ value: i % 59_999 === 0 ? 'needle' : '' }));
  await kafka.producer({ compression: 'zstd' }).send('long', records);
  for (const from of ['newest', 'oldest'] as const) {
    const first = await read({ topic: 'long', from, text: 'needle' }, 0);
    expect(first).toMatchObject({ total: 60_000, remaining: 60_000 - first.searched, isComplete: false });
    const last = await read({ topic: 'long', from, text: 'needle', cursor: first.cursor });
    expect(last).toMatchObject({ searched: first.remaining, remaining: 0, isComplete: true });
    expect(textsOf([first, last])).toEqual(['needle', 'needle']);
  }
  const canceled = { kafka, decoder, signal: AbortSignal.abort(), scanMs: Infinity };
  expect((await readRecords(canceled, { topic: 'long', text: 'x', limit: 50 })).searched).toBeLessThan(1000);
});

test('a key search starts in the partition of the key, and also finds the key in others', async () => {
  await kafka.admin.createTopics({ keyed: { partitions: 6 } });
  const producer = kafka.producer();
  const { partition } = await producer.send('keyed', { key: 'k-1', value: 'default' });
  await producer.send('keyed', { key: 'k-1', value: 'custom', partition: partition === 0 ? 1 : 0 });
  expect(textsOf(await readAll({ topic: 'keyed', key: 'k-1' }, 0))).toEqual(['default', 'custom']);
});

test('a cursor skips the records that were deleted since the previous page', async () => {
  await kafka.producer().send(
    'expiring',
    ['a', 'b', 'c', 'd'].map((value) => ({ value })),
  );
  const { cursor } = await read({ topic: 'expiring', from: 'oldest', limit: 1 });
  await kafka.admin.deleteRecords({ expiring: { 0: 3 } });
  expect(textsOf(await readAll({ topic: 'expiring', from: 'oldest', cursor }))).toEqual(['d']);
});

test('records after an open transaction are counted, and are returned with read_uncommitted', async () => {
  await kafka.admin.createTopics({ blocked: { partitions: 1 } });
  await kafka.producer().send('blocked', { value: 'before' });
  await kafka.producer({ transactionalId: 'open' }).transaction(async (transaction) => {
    await transaction.send('blocked', { value: 'open' });
    await kafka.producer().send('blocked', { value: 'after' });
    const page = await read({ topic: 'blocked' });
    expect([textsOf([page]), page.uncommitted]).toEqual([['before'], 2]);
    const all = await read({ topic: 'blocked', isolation: 'read_uncommitted' });
    expect([textsOf([all]), all.uncommitted]).toEqual([['after', 'open', 'before'], 0]);
  });
});

test('the internal topics are decoded and can be filtered', async () => {
  await kafka.admin.createTopics({ menu: { partitions: 1 } });
  await kafka.producer({ transactionalId: 'cook' }).transaction((one) => one.send('menu', { value: 'a' }));
  await using consumer = kafka.consumer({ group: 'billing', topics: ['menu'], protocol: 'classic' });
  for await (const _ of consumer) break;
  await kafka.admin.alterConsumerGroupOffsets('audit', { menu: { 0: 1 } });
  const decoded = async (topic: string, where: string): Promise<unknown[]> => {
    const [record] = (await read({ topic, where })).records;
    return [record?.key, record?.value].map((part) => JSON.parse(part?.decoded?.json ?? 'null') as unknown);
  };
  expect(await decoded('__consumer_offsets', 'key.group = audit and key.type = OffsetCommit')).toMatchObject([
    { topic: 'menu', partition: 0 },
    { offset: 1 },
  ]);
  expect(await decoded('__consumer_offsets', 'value.members[*].subscription.topics[*] = menu')).toMatchObject([
    { type: 'GroupMetadata', group: 'billing' },
    { protocolType: 'consumer' },
  ]);
  expect(
    await decoded('__transaction_state', 'key.transactionalId = cook and value.transactionStatus = Ongoing'),
  ).toMatchObject([{ type: 'TransactionLog' }, { transactionPartitions: [{ topic: 'menu' }] }]);
});

test('a read by time is empty if no record is that recent, and fails if the lookup fails', async () => {
  await using own = await createCluster({ storage: 'disk' });
  await using client = new Kafka(own.bootstrap);
  await client.producer().send(
    'orders',
    [1000, 2000, 3000].map((timestamp) => ({ value: 'a', timestamp })),
  );
  const countFrom = async (time: number): Promise<number> =>
    (await read({ topic: 'orders', time }, Infinity, client)).records.length;
  expect.soft(await Promise.all([1000.5, -1, -1000, 4000, 1e30].map(countFrom))).toEqual([2, 3, 3, 0, 0]);

  corruptFirstSegment(own, 'orders-0');
  expect(await countFrom(4000)).toBe(0);
  await expect(countFrom(2000)).rejects.toMatchObject({ code: 'LEADER_NOT_AVAILABLE', retriable: true });
});

test('a page names a partition without a leader, and its cursor keeps that partition', async () => {
  await using own = await createCluster({ brokers: 3 });
  await using client = new Kafka(own.bootstrap);
  await client.admin.createTopics({ orders: { partitions: 3, replicationFactor: 1 } });
  const page = (cursor?: string): Promise<RecordPage> => read({ topic: 'orders', cursor }, Infinity, client);
  await client.producer().send(
    'orders',
    [0, 1, 2].map((partition) => ({ value: 'a', partition })),
  );
  await own.stop(3);
  const { records, unavailable, cursor, isComplete, remaining } = await page();
  expect([records.length, unavailable.length, isComplete, remaining]).toEqual([2, 1, false, 0]);
  await own.restart(3);
  await expect
    .poll(() => page(cursor), { timeout: 60_000 })
    .toMatchObject({ records: [{ partition: unavailable[0]?.partition }], isComplete: true });
});

test('a record with very many headers is returned with the first hundred', async () => {
  const headers = Array.from({ length: 50_000 }, () => ['', ''] as const);
  await kafka.producer().send('headers', { value: 'a', headers });
  const [record] = (await read({ topic: 'headers', text: 'a' })).records;
  expect([record?.headers.length, record?.omittedHeaders]).toEqual([100, 49_900]);
  expect(await read({ topic: 'headers', where: 'header.late exists' })).toMatchObject({ records: [], unreadable: 1 });
});

test('a page is limited by the size of its records, including their headers', async () => {
  const headers = [['large', Buffer.alloc(70_000)] as const];
  await kafka.producer({ compression: 'zstd' }).send(
    'large',
    Array.from({ length: 40 }, () => ({ value: 'a', headers })),
  );
  const pages = await readAll({ topic: 'large' });
  expect([pages.length, recordsOf(pages).length]).toEqual([2, 40]);
});

test('a text search finds characters that the JSON serializer escaped', async () => {
  const value = String.raw`{"name":"M\u00DCller \ud83c\udf55","url":"a\/b?c\u003dd","path":"C:\\new"}`;
  const tooMany = String.raw`a\/`.repeat(20_000) + String.raw`x\u00e9`;
  await kafka.producer().send('escaped', [{ value }, { value: tooMany }]);
  for (const text of ['müller 🍕', 'a/b?c=d', String.raw`c:\new`, String.raw`\u003d`]) {
    expect(textsOf([await read({ topic: 'escaped', text })])).toEqual([value]);
  }
  expect(await read({ topic: 'escaped', text: 'xé' })).toMatchObject({ records: [], unreadable: 1 });
});

test('records that are only in tiered storage are found in both directions', async () => {
  const values = ['a', 'b', 'c'];
  const topics = { tiered: { config: { 'local.retention.ms': 1 }, records: values.map((value) => ({ value })) } };
  await using cluster = await createCluster({ tieredStorage: true, topics });
  await using client = new Kafka(cluster.bootstrap);
  await expect.poll(() => client.admin.listOffsets({ tiered: 'earliest-local' })).toEqual({ tiered: { 0: 3 } });
  expect(textsOf([await read({ topic: 'tiered' }, Infinity, client)])).toEqual(values.toReversed());
  expect(textsOf([await read({ topic: 'tiered', from: 'oldest' }, Infinity, client)])).toEqual(values);
});

test('pages cross skipped offsets in both directions', async () => {
  await kafka.admin.createTopics({ copy: { config: { 'message.offset.gaps.enable': true, 'retention.ms': -1 } } });
  const batches = [sparseBatch({ 7: 'a', 200_000_000: 'b' }), ...gapBatches(5e9), sparseBatch({ 5: 'c' })];
  await produceBatches(kafka, 'copy', [...gapBatches(5e9), ...batches, ...gapBatches(1e9)]);
  expect(textsOf(await readAll({ topic: 'copy', from: 'oldest', limit: 1 }))).toEqual(['a', 'b', 'c']);
  expect(textsOf(await readAll({ topic: 'copy', limit: 1 }))).toEqual(['c', 'b', 'a']);
});

test('an end offset or an end time excludes the later records from every page', async () => {
  await kafka.admin.createTopics({ ranged: { partitions: 1, config: { 'retention.ms': -1 } } });
  await kafka.producer().send(
    'ranged',
    [0, 1, 2, 3, 4].map((n) => ({ value: `${n}`, timestamp: 1000 * n })),
  );
  const texts = async (range: object) => textsOf(await readAll({ topic: 'ranged', limit: 1, ...range }));
  expect(await texts({ offset: 1, endOffset: 3 })).toEqual(['1', '2']);
  expect(await texts({ time: 1000, endTime: 3000 })).toEqual(['1', '2']);
  expect(await texts({ time: 3000, endTime: 9000 })).toEqual(['3', '4']);
  expect(await texts({ offset: 3, endOffset: 1 })).toEqual([]);
  expect(await texts({ endTime: 1500 })).toEqual(['1', '0']);
});

test.for([
  [503, true],
  [401, true],
  [403, true],
  [404, false],
] as const)(
  'a filtered page tells an outage of the registry from an unknown schema: %i',
  async ([status, isOutage]) => {
    const topic = `registry-${status}`;
    await servers.createTopics({ [topic]: {} });
    await servers.produce(topic, [{ value: Buffer.of(0, 0, 0, 0, 1, 2) }, { value: 'needle' }]);
    await using server = createServer((_, response) => void response.writeHead(status).end('{"error_code":40403}'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const registry = new SchemaRegistry({ url, authorization: undefined });
    const withRegistry = new RecordDecoder(Scheduler.of(createNodeWorld()), new DecoderThread(), registry);
    const page = await readRecords(
      { kafka, decoder: withRegistry, scanMs: Infinity },
      { topic, text: 'needle', limit: 50 },
    );
    expect(page).toMatchObject({ records: [{ offset: 1 }], unreadable: 1 });
    expect(page.registryOutage !== undefined).toBe(isOutage);
  },
);
