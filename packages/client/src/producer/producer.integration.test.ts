import { createNodeWorld, silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { CreateTopics } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { parseBrokers } from '../bootstrap.ts';
import { Cluster } from '../cluster/cluster.ts';
import { json, Kafka, string, routeTo, topic } from '../index.ts';
import { readPartition, readValues } from '../testing/read-all.ts';
import { eventually, skippingClient } from '../testing/share-groups.ts';
import { Producer } from './producer.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 3 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

async function createTopic({ cluster }: Kafka, name: string, numPartitions: number, configs = {}): Promise<void> {
  const pairs = Object.entries(configs).map(([key, value]) => ({ name: key, value: String(value) }));
  const topics = [{ name, numPartitions, replicationFactor: 3, assignments: [], configs: pairs }];
  await cluster.request(routeTo.controller, CreateTopics, { topics, timeoutMs: 30_000 });
}

test("send auto-creates the topic and returns the record's partition, offset and timestamp", async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer({ headers: () => ({ traceparent: '00-1-2-01' }) });
  const first = await producer.send('made', { key: 'k', value: 'hello', headers: { trace: 'abc' }, timestamp: 1000 });
  expect(first).toEqual({ topic: 'made', partition: first.partition, offset: 0, timestamp: 1000, logStartOffset: 0 });
  expect(await producer.send('made', { key: 'k', value: null })).toMatchObject({
    partition: first.partition,
    offset: 1,
  });
  const [record, tombstone] = await readPartition(kafka.cluster, 'made', first.partition);
  expect(record?.value?.toString()).toBe('hello');
  expect(record?.timestamp).toBe(1000);
  expect(record?.headers.map(({ key, value }) => [key.toString(), value?.toString()])).toEqual([
    ['traceparent', '00-1-2-01'],
    ['trace', 'abc'],
  ]);
  expect(tombstone?.value).toBeNull();
});

test('send accepts an array of records that are type-checked against the topic', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const orders = topic('orders', { key: string, value: json<{ amount: number }>() });
  const amounts = [1, 2, 3].map((amount) => ({ key: 'same', value: { amount } }));
  const deliveries = await kafka.producer().send(orders, amounts);
  expect(deliveries.map(({ offset }) => offset)).toEqual([0, 1, 2]);
  // @ts-expect-error the value has no `amount`
  const wrong = () => kafka.producer().send(orders, { key: 'x', value: { price: 1 } });
  expect(wrong).toBeTypeOf('function');
  expect((await readValues(kafka.cluster, 'orders')).flat()).toEqual(['{"amount":1}', '{"amount":2}', '{"amount":3}']);
});

test.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('compresses small and large batches with %s', async (codec) => {
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer({ compression: codec });
  const values = Array.from({ length: 400 }, (_, i) => `${i} `.repeat(100));
  for (const value of values.slice(0, 10)) await producer.send(`packed-${codec}`, { value, partition: 0 });
  await producer.send(
    `packed-${codec}`,
    values.slice(10).map((value) => ({ value, partition: 0 })),
  );
  expect((await readValues(kafka.cluster, `packed-${codec}`))[0]).toEqual(values);
});

test('enqueue applies backpressure when the buffer is full, and flush awaits all records', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer({ maxBufferedBytes: 100_000 });
  await createTopic(kafka, 'hot', 4);
  let waits = 0;
  for (let i = 0; i < 20_000; i++) {
    if (producer.enqueue('hot', { key: `k${i % 100}`, value: `v${i}` })) continue;
    expect(() => producer.enqueue('hot', { value: 'one too many' })).toThrow('await ready()');
    await producer.ready();
    waits++;
  }
  await producer.flush();
  expect(waits).toBeGreaterThan(3);
  const values = await readValues(kafka.cluster, 'hot');
  expect(values.flat()).toHaveLength(20_000);
  for (const partition of values) {
    const numbers = partition.map((value) => Number(value.slice(1)));
    expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
  }
});

test('splits an oversized batch and rejects an oversized record', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'small', 1, { 'max.message.bytes': 5000 });
  const producer = kafka.producer();
  const values = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(300, '.'));
  const deliveries = await producer.send(
    'small',
    values.map((value) => ({ value })),
  );
  expect(deliveries.map(({ offset }) => offset)).toEqual(values.map((_, i) => i));
  expect(await readValues(kafka.cluster, 'small')).toEqual([values]);
  const warn = vi.spyOn(kafka.cluster.logger, 'warn');
  const large = producer.send('small', { value: 'x'.repeat(6000) });
  await expect(large).rejects.toMatchObject({
    code: 'MESSAGE_TOO_LARGE',
    message: expect.stringContaining('max.message'),
  });
  expect(await producer.send('small', { value: 'after the failure' })).toMatchObject({ offset: 100 });
  expect(warn).not.toHaveBeenCalledWith(expect.anything(), expect.stringContaining('sequence numbers'));
  producer.enqueue('small', { value: 'x'.repeat(6000) });
  await expect(producer.flush()).rejects.toThrow(
    '1 record was not delivered: Cannot produce to small-0: MESSAGE_TOO_LARGE',
  );
  await producer.flush();
});

test('no record is lost, duplicated or reordered while leaders are killed', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'faults', 3);
  const producer = kafka.producer({ batchBytes: 2000 });
  const sent: Promise<unknown>[] = [];
  let next = 0;
  for (const victim of [1, 2, 3]) {
    const until = next + 1500;
    for (; next < until; next++) {
      sent.push(producer.send('faults', { key: `k${next % 30}`, value: `v${next}` }));
      if (next % 50 === 0) await new Promise((done) => void setImmediate(done));
      if (next === until - 700) servers.kill(victim);
    }
    await servers.restart(victim);
  }
  await Promise.all(sent);
  const values = await readValues(kafka.cluster, 'faults');
  for (const partition of values) {
    const numbers = partition.map((value) => Number(value.slice(1)));
    expect(numbers).toEqual([...new Set(numbers)].toSorted((a, b) => a - b));
  }
  expect(values.flat()).toHaveLength(next);
});

test('send times out with the broker address in the error when the cluster is unreachable', async () => {
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', timeoutMs: 300, world: createLoopWorld() });
  const producer = kafka.producer({ deliveryTimeoutMs: 300 });
  const sent = producer.send('nowhere', { value: 'x' });
  await expect(sent).rejects.toMatchObject({ code: 'TIMED_OUT', message: expect.stringContaining('127.0.0.1:1') });
});

test('a batch that expires while it waits for a slow leader names that leader', async () => {
  await using kafka = skippingClient({ brokers: servers.bootstrap });
  await createTopic(kafka, 'slow', 1);
  const producer = kafka.producer({ batchBytes: 1024, closeTimeoutMs: 0 });
  await producer.send('slow', { value: 'first' });
  using slow = servers.intercept({ api: 'Produce', topic: 'slow', delayMs: 600_000 });
  const sent = Array.from({ length: 20 }, () => producer.send('slow', { value: 'x'.repeat(1000) }).catch(String));
  await eventually(() => expect(slow.requests).not.toEqual([]));
  kafka.skip(121_000);
  expect(await sent.at(-1)).toMatch(/waited for earlier requests to broker \d, the leader of slow-0/);
  await expect(producer.close()).rejects.toThrow('closeTimeoutMs');
});

test('rejects invalid options and records with a message that states the valid values', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  expect(() => kafka.producer({ acks: 1, idempotent: true })).toThrow("an idempotent producer requires acks 'all'");
  expect(() => kafka.producer({ lingerMs: -1 })).toThrow('lingerMs must be at least 0');
  const producer = kafka.producer();
  await expect(producer.send('made', { value: 7 as never })).rejects.toThrow("topic('name', { value: json() })");
  await expect(producer.send('made', { value: 'x', partition: 99 })).rejects.toThrow('partitions 0 to');
  await producer.close();
  await expect(producer.send('made', { value: 'x' })).rejects.toMatchObject({ code: 'CLOSED' });
});

test.each([0, 1] as const)('delivers a record with acks=%s', async (acks) => {
  await using kafka = new Kafka(servers.bootstrap);
  const name = `acks-${acks}`;
  await createTopic(kafka, name, 1);
  const delivery = await kafka.producer({ acks }).send(name, { value: 'x' });
  expect(delivery.offset).toBe(acks === 0 ? -1 : 0);
  await expect.poll(async () => (await readValues(kafka.cluster, name))[0], { timeout: 60_000 }).toEqual(['x']);
});

test('an invalid record fails without affecting the other records in its batch', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'strange', 1);
  const producer = kafka.producer();
  const rejecting = topic('strange', { value: { ...string, serialize: () => Promise.reject(new Error('no schema')) } });
  const sent = [
    producer.send(rejecting, { value: 'x' }),
    producer.send(rejecting, { value: 'y' }),
    producer.send('strange', { value: 'a' }),
    producer.send('strange', { value: 'x', headers: { attempt: 1 as never } }),
    producer.send('strange', { value: 'x', timestamp: 1_700_000_000.5 }),
    producer.send('strange', { value: 'b' }),
  ];
  const ends = (await Promise.allSettled(sent)).map((end) => (end.status === 'rejected' ? String(end.reason) : 'sent'));
  expect(ends).toEqual([
    'Error: no schema',
    'Error: no schema',
    'sent',
    'TypeError: Invalid header attempt: expected a string, bytes or null, got number',
    expect.stringContaining('expected integer milliseconds since the Unix epoch, got 1'),
    'sent',
  ]);
  expect(await readValues(kafka.cluster, 'strange')).toEqual([['a', 'b']]);
});

test('with acks=0, closing the client does not drop data still buffered in the socket', async () => {
  await using reader = new Kafka(servers.bootstrap);
  await reader.admin.createTopics({ unacked: { partitions: 1, replicationFactor: 1 } });
  const kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer({ acks: 0 });
  const value = 'x'.repeat(900_000);
  // More data than the socket buffers can hold.
  const sent = Array.from({ length: 40 }, () => producer.send('unacked', { value }));
  await Promise.all(sent);
  await kafka.close();
  const end = async (): Promise<unknown> => (await reader.admin.listOffsets({ unacked: 'latest' }))['unacked'];
  await expect.poll(end).toEqual({ 0: 40 });
});

test('a record can be sent from the rejection handler of the previous record', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer();
  const serialize = (value: string): Promise<Buffer> => {
    return value === 'bad' ? Promise.reject(new Error('no schema')) : Promise.resolve(Buffer.from(value));
  };
  const looked = topic('looked-up', { value: { ...string, serialize } });
  await producer.send(looked, { value: 'a' });
  const sent = producer.send(looked, { value: 'bad' }).catch(() => producer.send(looked, { value: 'b' }));
  expect(await sent).toMatchObject({ offset: 1 });
});

test('ready() does not busy-loop while records wait for topic metadata', async () => {
  const world = createNodeWorld();
  let turns = 0;
  const endOfTurn = (callback: () => void): void => {
    turns++;
    world.timers.endOfTurn(callback);
  };
  const timers: typeof world.timers = { endOfTurn, after: (ms, callback) => world.timers.after(ms, callback) };
  const bootstrap = parseBrokers('127.0.0.1:1');
  const options = { world: { ...world, timers }, logger: silentLogger, clientId: 'patient', bootstrap, timeoutMs: 300 };
  await using cluster = new Cluster(options);
  const producer = new Producer(cluster, { maxBufferedBytes: 1000 });
  expect(producer.enqueue('nowhere', { value: 'x'.repeat(2000) })).toBe(false);
  await producer.ready();
  expect(turns).toBeLessThan(100);
});

test('concurrent flushes both report undelivered records', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({ keyed: { partitions: 1, config: { 'cleanup.policy': 'compact' } } });
  const producer = kafka.producer();
  const write = (value: string): Promise<void> => {
    producer.enqueue('keyed', { value });
    return producer.flush();
  };
  const ends = await Promise.allSettled([write('a'), write('b')]);
  expect(ends.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  await producer.flush();
});

test('flush does not wait for records sent after it was called', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer();
  const schema = Promise.withResolvers<Buffer>();
  const slow = topic('flushed', { value: { ...string, serialize: () => schema.promise } });
  const first = producer.send('flushed', { value: 'a' });
  let isFlushed = false;
  const flushed = producer.flush().then(() => (isFlushed = true));
  producer.enqueue(slow, { value: 'b' });
  await first;
  await new Promise((resolve) => setImmediate(resolve));
  const wasFlushed = isFlushed;
  schema.resolve(Buffer.from('b'));
  await flushed;
  expect(wasFlushed).toBe(true);
});

test('a serializer that returns non-bytes fails only its own record', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'untyped', 1);
  const producer = kafka.producer();
  const later = topic('untyped', { value: { ...string, serialize: () => Promise.resolve({} as Buffer) } });
  const ends = await Promise.allSettled([
    producer.send('untyped', { value: 'a' }),
    producer.send(topic('untyped'), { value: { amount: 2 } as never }),
    producer.send(later, { value: 'x' }),
    producer.send('untyped', { value: 'b' }),
  ]);
  const rejection = { reason: { name: 'TypeError' } };
  expect(ends).toMatchObject([{ value: { offset: 0 } }, rejection, rejection, { value: { offset: 1 } }]);
});

test('sends to a partition that another client has just added', async () => {
  await using single = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(single.bootstrap);
  await using other = new Kafka(single.bootstrap);
  await other.admin.createTopics({ grown: { partitions: 1 } });
  const producer = kafka.producer();
  await producer.send('grown', { value: 'a' });
  await other.admin.createPartitions({ grown: 2 });
  expect(await producer.send('grown', { value: 'b', partition: 1 })).toMatchObject({ partition: 1, offset: 0 });
});

test('auto-creation does not apply to another topic whose metadata is fetched concurrently', async () => {
  await using single = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(single.bootstrap);
  await Promise.all([kafka.cluster.metadata.refresh(['awaited']), kafka.producer().send('own', { value: 'a' })]);
  expect(await kafka.admin.listTopics()).toEqual(['own']);
});
