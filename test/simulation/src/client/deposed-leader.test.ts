import { must } from '@tidelog/base';
import type { Kafka } from '@tidelog/client';
import { ErrorCode, Fetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

/** Starts three brokers, of which the first leads a partition with one record. It keeps leading when it is isolated. */
async function start() {
  const cluster = new LinkedCluster(3, { 'self.healing.enable': 'false' });
  const reader = cluster.client('reader', { brokers: ['n1:9092'] });
  const send = reader.cluster.requestOnce.bind(reader.cluster);
  // Beyond its log end, a deposed leader of Tidelog returns NOT_LEADER_OR_FOLLOWER, and Kafka's OFFSET_OUT_OF_RANGE.
  const requestOnce: typeof send<typeof Fetch> = async (target, api, request, options) => {
    const response = await send(target, api, request, options);
    const partitions = api === Fetch ? response.responses.flatMap((topic) => topic.partitions) : [];
    for (const partition of partitions.filter(({ errorCode }) => errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER))
      Object.assign(partition, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
    return response;
  };
  Object.assign(reader.cluster, { requestOnce });
  await cluster.run(async () => {
    await cluster.sleep(5000);
    await reader.admin.createTopics({ orders: { assignment: [[1, 2, 3]] } });
    await reader.producer().send('orders', { value: 'first' });
  });
  const linksOf = (host: string) =>
    ['n2', 'n3'].flatMap((other) => [cluster.sim.network.link(host, other), cluster.sim.network.link(other, host)]);
  return { cluster, reader, linksOf };
}

function readFrom(kafka: Kafka, offset: number) {
  const consumer = kafka.consumer({ topics: ['orders'], onAssigned: (): void => consumer.seek('orders', 0, offset) });
  return { consumer, first: consumer[Symbol.asyncIterator]().next() };
}

test('a consumer keeps a position that is out of range only on a deposed leader', async () => {
  const { cluster, reader, linksOf } = await start();
  await cluster.run(async () => {
    for (const link of [...linksOf('n1'), ...linksOf('reader')]) link.cut();
    await cluster.sleep(20_000);
    const producer = cluster.client('writer', { brokers: ['n2:9092'] }).producer();
    await producer.send('orders', [{ value: 'second' }, { value: 'third' }]);

    const { consumer, first } = readFrom(reader, 2);
    await cluster.sleep(45_000);
    expect(consumer.lag()).toMatchObject([{ processed: 2 }]);
    expect(consumer.health().isHealthy).toBe(false);
    for (const link of linksOf('reader')) link.heal();
    expect((await first).value).toMatchObject({ offset: 2 });
  });
});

test('a consumer keeps its position if the confirmation reveals a new leader', async () => {
  const { cluster, reader, linksOf } = await start();
  await cluster.run(async () => {
    for (const link of linksOf('n1')) link.cut();
    await cluster.sleep(20_000);
    const producer = cluster.client('writer', { brokers: ['n2:9092'] }).producer();
    await producer.send('orders', [{ value: 'second' }, { value: 'third' }]);
    expect((await readFrom(reader, 2).first).value).toMatchObject({ offset: 2 });
  });
});

test('a consumer resets a position that is out of range although a follower is down', async () => {
  const { cluster, reader } = await start();
  cluster.sim.nodes[2]?.kill();
  const { value } = await cluster.run(() => readFrom(reader, 2).first, 20_000);
  expect(value).toMatchObject({ offset: 0 });
});

test('a seek is kept at any moment between OFFSET_OUT_OF_RANGE and its confirmation', async () => {
  const { cluster, reader } = await start();
  for (const broker of ['n1', 'n2', 'n3']) cluster.shape('reader', broker, { rttMs: 200, mbitPerSecond: 100 });
  await cluster.run(async () => {
    await reader.producer().send('orders', { value: 'second' });
    for (let delayMs = 50; delayMs < 2000; delayMs += 100) {
      const assigned = Promise.withResolvers<void>();
      await using consumer = reader.consumer({ topics: ['orders'], onAssigned: () => assigned.resolve() });
      let offsets: number[] = [];
      void consumer.run(({ offset }) => void offsets.push(offset));
      await assigned.promise;
      consumer.seek('orders', 0, 9);
      await cluster.sleep(delayMs);
      offsets = [];
      consumer.seek('orders', 0, 1);
      await cluster.sleep(3000);
      expect({ delayMs, offsets }).toEqual({ delayMs, offsets: [1] });
    }
  });
});

test('a consumer keeps a position that the log reaches during the confirmation', async () => {
  const { cluster, reader } = await start();
  cluster.shape('reader', 'n3', { rttMs: 2000, mbitPerSecond: 100 });
  await cluster.run(async () => {
    const { first } = readFrom(reader, 2);
    await cluster.sleep(500);
    await reader.producer().send('orders', { value: 'second' });
    await cluster.sleep(10_000);
    await reader.producer().send('orders', { value: 'third' });
    expect((await first).value).toMatchObject({ offset: 2 });
  });
});

test('a consumer and the leader both report a reset that waits for a fenced replica', async () => {
  const lines: string[] = [];
  const cluster = new LinkedCluster(3, {}, { dedicatedControllers: true, hosts: false });
  cluster.onLine = (line) => lines.push(JSON.stringify(line));
  const reader = cluster.client('reader', { brokers: ['n1:9092'] });
  const follower = must(cluster.sim.nodes[1]);
  await cluster.run(async () => {
    await cluster.sleep(5000);
    await reader.admin.createTopics({ orders: { assignment: [[1, 2]], config: { 'min.insync.replicas': '2' } } });
    await reader.producer().send('orders', { value: 'first' });
    follower.pause();
    await cluster.sleep(20_000);
    const atEnd = readFrom(reader, 1).consumer;
    const { consumer, first } = readFrom(reader, 9);
    await cluster.sleep(90_000);
    expect(atEnd.health().problems).toEqual([]);
    expect(consumer.health().problems).toEqual([
      expect.stringContaining('9 in orders-0 is above the high watermark 1'),
    ]);
    expect(lines.filter((line) => line.includes('reset waits for broker 2'))).toHaveLength(2);
    follower.resume();
    expect((await first).value).toMatchObject({ offset: 0 });
    expect(consumer.health().problems).toEqual([]);
  });
});
