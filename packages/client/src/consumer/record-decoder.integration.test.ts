/** Tests that every way of reading retries a temporary deserialization failure, and sets aside only invalid records. */
import { runInNewContext } from 'node:vm';
import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { InvalidRecordError, json, Kafka, string, topic, type Consumer, type Message, type Serde } from '../index.ts';
import { committedOffset, filledTopic } from '../testing/filled-topic.ts';
import { eventually, isApacheKafka, quickShareGroups, sharedTopic, skippingClient } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1, settings: quickShareGroups });

const client = (): Kafka =>
  new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 5, retryBackoffMaxMs: 5 });

/** A serde that depends on a service. It finds the value `1` invalid. */
class RemoteSerde implements Serde<string> {
  readonly serialize: Serde<string>['serialize'] = (value) => Buffer.from(value);
  readonly #outage = Promise.withResolvers<void>();
  #failures = 0;
  #isDown = true;

  async deserialize(bytes: Buffer | null): Promise<string> {
    await Promise.resolve();
    if (this.#isDown) {
      if (++this.#failures === 10) this.#outage.resolve();
      throw new Error('connect ECONNREFUSED');
    }
    if (String(bytes) === '1') throw new InvalidRecordError('not a valid order');
    return String(bytes);
  }

  /** Resolves after more failures than any retry or delivery limit in these tests allows. */
  get outage(): Promise<void> {
    return this.#outage.promise;
  }

  recover(): void {
    this.#isDown = false;
  }
}

const stuck = { isHealthy: false, problems: [expect.stringContaining('ECONNREFUSED')] };

type Order = Message<Buffer | null, string>;
type Read = (consumer: Consumer<Order>, handle: (order: Order) => void, kafka: Kafka, name: string) => Promise<void>;

const ways: Record<string, Read> = {
  run: (consumer, handle) => consumer.run(handle, { attempts: 2, deadLetter: 'dead' }),
  runBatches: (consumer, handle) => consumer.runBatches(({ messages }) => messages.forEach(handle)),
  transform: (consumer, handle, kafka, transactionalId) =>
    consumer.transform(kafka.producer({ transactionalId }), ({ messages }) => messages.forEach(handle)),
  async loop(consumer, handle) {
    for await (const order of consumer) handle(order);
  },
  async batches(consumer, handle) {
    for await (const { messages } of consumer.batches()) messages.forEach(handle);
  },
  async stream(consumer, handle) {
    for await (const order of consumer.stream()) {
      handle(order);
      order.ack();
    }
  },
};

async function readDuringOutage(kafka: Kafka, name: string, read: Read) {
  const value = new RemoteSerde();
  const outcomes: string[] = [];
  const { group } = await filledTopic(kafka, name, 3);
  const onInvalid = (_: unknown, { offset }: Message): void => void outcomes.push(`invalid ${offset}`);
  const options = { group, topics: [topic(name, { value })], stopAtEnd: true, closeTimeoutMs: Infinity, onInvalid };
  const consumer = kafka.consumer(options);
  const reading = read(consumer, (order) => void outcomes.push(order.value), kafka, name);
  await value.outage;
  return { value, outcomes, consumer, reading };
}

test.each(Object.entries(ways))(
  '%s is unhealthy during an outage, then skips only the invalid record',
  async (way, read) => {
    await using kafka = client();
    const { value, outcomes, consumer, reading } = await readDuringOutage(kafka, `recovers-${way}`, read);
    expect([consumer.health(), outcomes]).toEqual([stuck, []]);
    value.recover();
    await reading;
    expect([consumer.health().problems, outcomes.sort()]).toEqual([[], ['0', '2', 'invalid 1']]);
  },
);

test.each(Object.entries(ways))('closing %s during an outage commits no record', async (way, read) => {
  await using kafka = client();
  const { outcomes, consumer, reading } = await readDuringOutage(kafka, `closes-${way}`, read);
  await Promise.all([consumer.close(), reading]);
  expect([outcomes, (await committedOffset(kafka, `closes-${way}`)) ?? 0]).toEqual([[], 0]);
});

test('overlapping next() calls skip no record during an outage', async () => {
  await using kafka = client();
  const value = new RemoteSerde();
  const { group } = await filledTopic(kafka, 'overlaps', 4);
  const options = { group, topics: [topic(group, { value })], stopAtEnd: true, onInvalid: () => undefined };
  const consumer = kafka.consumer(options);
  const messages = consumer[Symbol.asyncIterator]();
  const first = messages.next();
  await value.outage;
  // An application that polls with a timeout calls next() again.
  const later = Array.from({ length: 3 }, () => messages.next());
  await consumer.commit();
  expect(await committedOffset(kafka, group)).toBe(0);
  value.recover();
  const results = await Promise.all([first, ...later]);
  expect(results.map((result) => result.value?.value)).toEqual(['0', '2', '3', undefined]);
});

test('a serde may return the promises of another realm', async () => {
  await using kafka = client();
  const foreign = runInNewContext('Promise') as PromiseConstructor;
  const remote = new RemoteSerde();
  const value: Serde<string> = {
    serialize: (text) => foreign.resolve(Buffer.from(text)),
    deserialize: (bytes) => foreign.resolve(remote.deserialize(bytes)),
  };
  const orders = topic('realms', { value });
  await filledTopic(kafka, orders.name, 2);
  await kafka.producer().send(orders, { value: 'new' });
  const outcomes: unknown[] = [];
  const consumer = kafka.consumer({ topics: [orders], stopAtEnd: true, onInvalid: () => undefined });
  const running = consumer.run((message) => void outcomes.push(message.value));
  await Promise.race([remote.outage, running]);
  remote.recover();
  await running;
  expect(outcomes).toEqual(['0', 'new']);
});

test('a deserializer that hangs is a health problem, and does not delay close', async () => {
  await using kafka = skippingClient({ brokers: shared.servers.bootstrap });
  await filledTopic(kafka, 'hangs', 1);
  const called = Promise.withResolvers<void>();
  const value = { ...string, deserialize: () => (called.resolve(), new Promise<string>(() => undefined)) };
  const consumer = kafka.consumer({ topics: [topic('hangs', { value })], closeTimeoutMs: Infinity });
  const running = consumer.run(() => undefined);
  await called.promise;
  kafka.skip(11_000);
  expect(consumer.health().problems).toContainEqual(expect.stringContaining('offset 0 of hangs-0: no result for'));
  await Promise.all([consumer.close(), running]);
});

test("a handler's failure to read another topic does not make its own record invalid", async () => {
  await using kafka = client();
  const { topics } = await filledTopic(kafka, 'outer', 1);
  await kafka.producer().send('inner', { value: '{' });
  const inner = kafka.consumer({ topics: [topic('inner', { value: json() })] });
  const outer = kafka.consumer({ topics, stopAtEnd: true, onInvalid: () => undefined });
  await expect(outer.run(() => inner.run(() => undefined))).rejects.toThrow('offset 0 of inner-0');
});

test.each([true, false])('a share consumer with autoRenew %s uses up no delivery in an outage', async (autoRenew) => {
  await using kafka = client();
  const value = new RemoteSerde();
  const { group } = await sharedTopic(kafka, `share-${autoRenew}`, { count: 3 });
  const outcomes: string[] = [];
  const onInvalid = (_: unknown, { offset }: Message): void => void outcomes.push(`invalid ${offset}`);
  const consumer = kafka.shareConsumer({ group, topics: [topic(group, { value })], autoRenew, onInvalid });
  void consumer.run((message) => outcomes.push(`${message.value}#${message.deliveryCount}`));
  await value.outage;
  expect(consumer.health()).toEqual(stuck);
  value.recover();
  await eventually(() => expect(outcomes.toSorted()).toEqual(['0#1', '2#1', 'invalid 1']));
});

test.for(['run', 'loop'])(
  'restarting a share consumer (%s) in an outage uses up no delivery',
  async (way, { skip }) => {
    skip(isApacheKafka(shared));
    await using kafka = client();
    const { group } = await sharedTopic(kafka, `share-restarts-${way}`, { count: 2 });
    for (let restarts = 0; restarts < 2; restarts++) {
      const value = new RemoteSerde();
      const consumer = kafka.shareConsumer({ group, topics: [topic(group, { value })], closeTimeoutMs: 0 });
      const reading = way === 'run' ? consumer.run(() => undefined) : consumer[Symbol.asyncIterator]().next();
      await value.outage;
      await Promise.all([consumer.close(), reading]);
    }
    const counts: number[] = [];
    for await (const { deliveryCount } of kafka.shareConsumer({ group, topics: [group] }))
      if (counts.push(deliveryCount) === 2) break;
    expect(counts).toEqual([1, 1]);
  },
);

test("a key's serializer may fail after the value's serializer has thrown", async () => {
  await using kafka = client();
  const key = { ...string, serialize: () => Promise.reject(new Error('connect ECONNREFUSED')) };
  const sending = kafka.producer().send(topic('unsent', { key, value: json() }), { key: 'k', value: NaN });
  // Vitest fails the run if the key's rejection is unhandled.
  await expect(sending).rejects.toThrow('JSON cannot represent NaN');
});

test('a share consumer without autoRenew keeps its locks while a deserializer hangs', async () => {
  let renewals = 0;
  const onCompleted = ({ api }: RequestEvent): void => void (api.name === 'ShareAcknowledge' && renewals++);
  await using kafka = skippingClient({ brokers: shared.servers.bootstrap, requestListener: { onCompleted } });
  const { group } = await sharedTopic(kafka, 'share-hangs', { count: 2 });
  const called = Promise.withResolvers<void>();
  const recovered = Promise.withResolvers<void>();
  const deserialize = (bytes: Buffer | null) => (called.resolve(), recovered.promise.then(() => String(bytes)));
  const topics = [topic(group, { value: { ...string, deserialize } })];
  const outcomes: string[] = [];
  const reading = (async () => {
    for await (const { value, deliveryCount } of kafka.shareConsumer({ group, topics, autoRenew: false }))
      if (outcomes.push(`${value}#${deliveryCount}`) === 2) break;
  })();
  await called.promise;
  // Together, the steps exceed the lock duration of 30 seconds.
  for (let step = 0; step < 3; step++) {
    const before = renewals;
    kafka.skip(11_000);
    await eventually(() => expect(renewals).toBeGreaterThan(before));
  }
  recovered.resolve();
  await reading;
  expect(outcomes).toEqual(['0#1', '1#1']);
});

test('a queue worker uses up no attempt in an outage, and dead-letters only the invalid job', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  const value = new RemoteSerde();
  const queue = kafka.queue('jobs', { value, attempts: 1 });
  await queue.addBulk([{ value: '0' }, { value: '1' }]);
  const outcomes: string[] = [];
  const worker = queue.work((job) => outcomes.push(job.value), { onFailed: () => void outcomes.push('dead') });
  await value.outage;
  expect(worker.health()).toEqual(stuck);
  value.recover();
  await eventually(() => expect(outcomes.toSorted()).toEqual(['0', 'dead']));
  const dead = kafka.queue('jobs', { value: new RemoteSerde() }).dead();
  await expect(dead.next()).rejects.toThrow('ECONNREFUSED');
});

test('restarting a queue worker during an outage does not count against a job', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  let failed = Promise.withResolvers<void>();
  const deserialize = () => (failed.resolve(), Promise.reject(new Error('connect ECONNREFUSED')));
  const queue = kafka.queue('restarts', { value: { ...string, deserialize } });
  const { id } = await queue.add('valid');
  for (let restarts = 0; restarts < 5; restarts++) {
    failed = Promise.withResolvers();
    const worker = queue.work(() => undefined);
    await failed.promise;
    await worker.close();
  }
  const outcomes: string[] = [];
  kafka.queue('restarts', { value: string }).work((job) => outcomes.push(`${job.id} ${job.value} ${job.attempt}`));
  await eventually(async () => expect(((await queue.describe())?.dead ?? 0) + outcomes.length).toBe(1));
  expect(outcomes).toEqual([`${id} valid 1`]);
});
