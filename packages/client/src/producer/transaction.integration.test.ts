import { coordinatorPartition, createNodeWorld, must, silentLogger } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import {
  DescribeTransactions,
  EndTxn,
  ErrorCode,
  LeaveGroup,
  Produce,
  TransactionLogKey,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseBrokers } from '../bootstrap.ts';
import { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { Consumer } from '../consumer/consumer.ts';
import type { Message } from '../consumer/message.ts';
import { KafkaError } from '../kafka-error.ts';
import { Kafka } from '../kafka.ts';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { Producer } from './producer.ts';
import type { Transaction } from './transaction.ts';

const settings = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500 };
let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 3, settings })));
afterAll(async () => await servers[Symbol.asyncDispose]());

async function valuesIn(kafka: Kafka, name: string): Promise<string[]> {
  const values: string[] = [];
  const topics = [topic(name, { value: string })];
  for await (const { value } of kafka.consumer({ topics, stopAtEnd: true })) values.push(value);
  return values.sort();
}

/** Polls for the expected values, because committed records become visible only after the markers are written. */
async function expectIn(kafka: Kafka, name: string, values: readonly string[]): Promise<void> {
  await expect.poll(() => valuesIn(kafka, name), { timeout: 60_000 }).toEqual(values);
}

test('a transaction sends an array, and aborts if a call fails that is not awaited', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ arrays: { partitions: 1 } });
  const producer = kafka.producer({ transactionalId: 'arrays' });
  const sent = await producer.transaction((one) => one.send('arrays', [{ value: 'a' }, { value: 'b' }]));
  expect(sent).toMatchObject([{ offset: 0 }, { offset: 1 }]);
  const invalid = [{ value: 'c' }, { value: 'd', partition: 9 }];
  await expect(producer.transaction((one) => void one.send('arrays', invalid))).rejects.toThrow('partition');
  const signal = AbortSignal.abort('stop');
  await expect(producer.transaction((one) => void one.send('arrays', { value: 'e' }, { signal }))).rejects.toBe('stop');
  await producer.transaction((one) => void one.send('arrays', [{ value: 'f' }]));
  await expectIn(kafka, 'arrays', ['a', 'b', 'f']);
});

test('commits records to several topics atomically and aborts when the callback throws', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ a: { partitions: 2 }, b: { partitions: 2 } });
  const producer = kafka.producer({ transactionalId: 'pairs' });
  for (let round = 0; round < 6; round++) {
    const ended = producer.transaction((transaction) => {
      for (const name of ['a', 'b']) void transaction.send(name, { key: String(round), value: `${name}${round}` });
      if (round % 2 === 1) throw new Error('deliberate abort');
    });
    if (round % 2 === 1) await expect(ended).rejects.toThrow('deliberate abort');
    else await ended;
  }
  await expectIn(kafka, 'a', ['a0', 'a2', 'a4']);
  await expectIn(kafka, 'b', ['b0', 'b2', 'b4']);
  expect(() => producer.enqueue('a', { value: 'alone' })).toThrow('Use transaction.send');
});

test("the producer's own methods cannot write to the open transaction, which may be another caller's", async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ enqueued: {} });
  const producer = kafka.producer({ transactionalId: 'enqueued', lingerMs: 60_000 });
  await producer.transaction(async (transaction) => {
    expect(() => producer.enqueue('enqueued', { value: 'enqueued' })).toThrow('Use transaction.send');
    await expect(producer.send('enqueued', { value: 'sent' })).rejects.toThrow('Use transaction.send');
    void transaction.send('enqueued', { value: 'a' });
  });
  await expectIn(kafka, 'enqueued', ['a']);
});

test('a new producer with the same transactional ID fences the old one', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ fenced: {} });
  const old = kafka.producer({ transactionalId: 'one' });
  const young = kafka.producer({ transactionalId: 'one' });
  await old.transaction((transaction) => transaction.send('fenced', { value: 'old' }));
  await young.transaction((transaction) => transaction.send('fenced', { value: 'young' }));
  const late = old.transaction((transaction) => transaction.send('fenced', { value: 'late' }));
  await expect(late).rejects.toMatchObject({ code: 'PRODUCER_FENCED', fatal: true });
  await expect(old.transaction(() => 1)).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  await expectIn(kafka, 'fenced', ['old', 'young']);
});

test('transform rejects if an output record is too large, and commits nothing', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ scans: {}, thumbnails: { config: { 'max.message.bytes': 1000 } } });
  await kafka.producer().send('scans', { value: 'a' });
  await using consumer = kafka.consumer({ group: 'resizing', topics: ['scans'], stopAtEnd: true });
  const transforming = consumer.transform(kafka.producer({ transactionalId: 'resizing' }), (_, transaction) => {
    void transaction.send('thumbnails', { value: Buffer.alloc(2000) });
  });
  await expect(transforming).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
  await consumer.close();
  expect(await kafka.admin.committedOffsets('resizing')).toEqual({});
});

test('transform is unhealthy until a batch whose transaction keeps failing is committed', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({ drafts: {} });
  await kafka.producer().send('drafts', { value: 'a' });
  await using consumer = kafka.consumer({ group: 'publishing', topics: ['drafts'] });
  const problems: (readonly string[])[] = [];
  const transforming = consumer.transform(kafka.producer({ transactionalId: 'publishing' }), () => {
    if (problems.push(consumer.health().problems) < 3) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', 'no topic');
  });
  await expect.poll(() => [problems.length, consumer.health().isHealthy], { timeout: 60_000 }).toEqual([3, true]);
  const problem = 'Cannot transform the batch at offset 0 of drafts-0: no topic (retrying)';
  expect(problems).toEqual([[], [problem], [problem]]);
  await Promise.all([consumer.close(), transforming]);
});

test('transform writes each record exactly once even if handlers fail after producing', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 3 }, invoices: { partitions: 3 } });
  const orders = topic('orders', { value: string });
  await kafka.producer().send(
    orders,
    Array.from({ length: 300 }, (_, i) => ({ value: String(i).padStart(3, '0') })),
  );
  const producer = kafka.producer({ transactionalId: 'invoicing' });
  let attempts = 0;
  for (let isDone = false; !isDone;) {
    await using consumer = kafka.consumer({ group: 'invoicing', topics: [orders], stopAtEnd: true });
    const transforming = consumer.transform(
      producer,
      async (batch, transaction) => {
        for (const { value } of batch) await transaction.send('invoices', { value });
        if (++attempts % 4 === 3) throw new Error('crash');
      },
      { maxMessages: 40 },
    );
    isDone = await transforming.then(
      () => true,
      () => false,
    );
  }
  expect(attempts).toBeGreaterThan(8);
  await expectIn(
    kafka,
    'invoices',
    Array.from({ length: 300 }, (_, i) => String(i).padStart(3, '0')),
  );
});

/** A Cluster that injects EndTxn and Produce failures. */
class FaultyCluster extends Cluster {
  dropResponses = 0;
  /** How many EndTxn requests to drop before they reach the broker. */
  dropRequests = 0;
  /** If set, fails the next Produce request with NOT_ENOUGH_REPLICAS after a delay. */
  isShortOfReplicas = false;
  /** Runs after the next EndTxn response arrives. If it throws, the error replaces the response. */
  afterEnd: (() => unknown) | undefined;

  override async requestOnce<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.requestOnce<A>>
  ): Promise<ResponseOf<A>> {
    const [, api, request] = args;
    if (api.name === EndTxn.name && this.afterEnd !== undefined) {
      const response = await super.requestOnce<A>(...args);
      const { afterEnd } = this;
      this.afterEnd = undefined;
      await afterEnd();
      return response;
    }
    if (api.name !== Produce.name || !this.isShortOfReplicas) return await super.requestOnce<A>(...args);
    this.isShortOfReplicas = false;
    await pause(100);
    const { topicData } = request as RequestInputOf<typeof Produce>;
    const rejected = { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, currentLeader: { leaderId: -1, leaderEpoch: -1 } };
    const responses = topicData.map(({ name, topicId, partitionData }) => {
      return { name, topicId, partitionResponses: partitionData.map(({ index }) => ({ index, ...rejected })) };
    });
    return { responses, nodeEndpoints: [] } as unknown as ResponseOf<A>;
  }

  override async request<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.request<A>>
  ): Promise<ResponseOf<A>> {
    const [, api, request] = args;
    if (api.name === EndTxn.name && this.dropRequests > 0) {
      this.dropRequests--;
      throw new KafkaError('TIMED_OUT', 'EndTxn was not sent');
    }
    const response = await super.request<A>(...args);
    if (api.name !== EndTxn.name || this.dropResponses === 0) return response;
    const { committed } = request as RequestInputOf<typeof EndTxn>;
    if (!committed) return response;
    this.dropResponses--;
    throw new KafkaError('TIMED_OUT', 'EndTxn response was lost');
  }
}

function faultyCluster(): FaultyCluster {
  const bootstrap = parseBrokers(servers.bootstrap);
  return new FaultyCluster({ world: createNodeWorld(), logger: silentLogger, clientId: 'deaf', bootstrap });
}

test('transform writes each record exactly once when a commit response is lost', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ source: {}, copied: {} });
  const values = Array.from({ length: 60 }, (_, i) => String(i).padStart(2, '0'));
  await kafka.producer().send(
    'source',
    values.map((value) => ({ value })),
  );
  await using cluster = faultyCluster();
  cluster.dropResponses = 2;
  await using producer = new Producer(cluster, { transactionalId: 'deaf' });
  await using consumer = new Consumer(cluster, { group: 'deaf', topics: ['source'], stopAtEnd: true }, () => undefined);
  const copy = (batch: Iterable<Message>, transaction: Transaction): void => {
    for (const { value } of batch) void transaction.send('copied', { value });
  };
  await consumer.transform(producer, copy, { maxMessages: 10 });
  expect(cluster.dropResponses).toBe(0);
  await expectIn(kafka, 'copied', values);
});

test('transform resumes immediately after a crash left a transaction open', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ estate: {}, heirs: {} });
  await kafka.producer().send('estate', [{ value: 'house' }, { value: 'boat' }]);
  const dying = new Kafka(servers.bootstrap);
  const transactionalId = 'testament';
  const last = dying.producer({ transactionalId, transactionTimeoutMs: 900_000 }).transaction(async (transaction) => {
    await transaction.send('heirs', { value: 'house' });
    await transaction.commitOffsets('heirs', [{ topic: 'estate', partition: 0, offset: 1 }]);
    dying.cluster.close();
  });
  await expect(last).rejects.toThrow();

  const consumer = kafka.consumer({ group: 'heirs', topics: ['estate'], stopAtEnd: true });
  await consumer.transform(kafka.producer({ transactionalId }), (batch, transaction) => {
    for (const { value } of batch) void transaction.send('heirs', { value });
  });
  await expectIn(kafka, 'heirs', ['boat', 'house']);
});

test('a lost commit response raises COMMIT_UNKNOWN, and the next transaction resolves it', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ unsure: {} });
  await using cluster = faultyCluster();
  cluster.dropResponses = 1;
  await using producer = new Producer(cluster, { transactionalId: 'unsure' });
  const write = (value: string): Promise<unknown> => producer.transaction((tx) => tx.send('unsure', { value }));
  const unsure = { code: 'COMMIT_UNKNOWN', retriable: false, abortable: false, fatal: false };
  await expect(write('a')).rejects.toMatchObject(unsure);
  await write('b');
  await expectIn(kafka, 'unsure', ['a', 'b']);

  // A producer that was fenced while its commit was unresolved must not reclaim the transactional ID.
  cluster.dropResponses = 1;
  await expect(write('c')).rejects.toMatchObject(unsure);
  await kafka.producer({ transactionalId: 'unsure' }).transaction((tx) => tx.send('unsure', { value: 'd' }));
  await expect(write('e')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  await expect(write('f')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  await expectIn(kafka, 'unsure', ['a', 'b', 'c', 'd']);
});

test('reports COMMIT_UNKNOWN if the producer is fenced before it retries a commit', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ replaced: {} });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: 'replaced' });
  const write = (by: Producer, value: string): Promise<unknown> =>
    by.transaction((tx) => tx.send('replaced', { value }));
  cluster.afterEnd = async () => {
    await write(kafka.producer({ transactionalId: 'replaced' }), 'b');
    throw new KafkaError('REQUEST_TIMED_OUT', 'EndTxn response was lost');
  };
  const ended = await write(producer, 'a').catch((error: unknown) => error);
  await expectIn(kafka, 'replaced', ['a', 'b']);
  expect(ended).toMatchObject({ code: 'COMMIT_UNKNOWN' });
  await expect(write(producer, 'c')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
});

test('a record sent during an abort is rejected and not committed with the next transaction', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ leaked: {} });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: 'leaked', lingerMs: 60_000 });
  let rejection: unknown;
  // Simulate a branch of Promise.all that keeps running after another branch has failed.
  const aborted = producer.transaction((transaction) => {
    cluster.afterEnd = () => {
      transaction.send('leaked', { value: 'late' }).catch((error: unknown) => (rejection = error));
    };
    void transaction.send('leaked', { value: 'a' });
    throw new Error('deliberate abort');
  });
  await expect(aborted).rejects.toThrow('deliberate abort');
  await producer.transaction((transaction) => void transaction.send('leaked', { value: 'b' }));
  await expect.poll(() => valuesIn(kafka, 'leaked'), { timeout: 60_000 }).toContain('b');
  expect(await valuesIn(kafka, 'leaked')).toEqual(['b']);
  expect(rejection).toMatchObject({ code: 'INVALID_ARGUMENT' });
});

/** Simulates the expiry of a transactional ID (transactional.id.expiration.ms) by writing its tombstone. */
async function forget(transactionalId: string): Promise<void> {
  const topicName = '__transaction_state';
  await using kafka = new Kafka({ brokers: servers.bootstrap, clientId: '__admin_client' });
  const { partitions } = must((await kafka.admin.describeTopics([topicName]))[topicName]);
  const key = Buffer.concat([Buffer.alloc(2), ...TransactionLogKey.encode({ transactionalId }, 0).pieces]);
  const partition = coordinatorPartition(transactionalId, partitions.length);
  await kafka.producer().send(topicName, { partition, key, value: null });
  // Restart the coordinator, so that the tombstone is loaded from the log.
  await servers.restart(must(partitions[partition]).leaderId);
}

test('a producer recovers from an expired transactional ID unless another producer has taken it', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ forgotten: {} });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: 'forgotten' });
  const write = (by: Producer, value: string): Promise<unknown> =>
    by.transaction((tx) => tx.send('forgotten', { value }));
  cluster.dropResponses = 1;
  await expect(write(producer, 'a')).rejects.toMatchObject({ code: 'COMMIT_UNKNOWN' });
  await forget('forgotten');
  await write(producer, 'b');

  cluster.dropResponses = 1;
  await expect(write(producer, 'c')).rejects.toMatchObject({ code: 'COMMIT_UNKNOWN' });
  await forget('forgotten');
  const young = kafka.producer({ transactionalId: 'forgotten' });
  await write(young, 'd');
  await expect(write(producer, 'e')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  await write(young, 'f');
  await expectIn(kafka, 'forgotten', ['a', 'b', 'c', 'd', 'f']);
});

test('a transaction that exceeds its timeout fails with TRANSACTION_ABORTABLE', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ slow: {} });
  // Do not make this timeout much shorter, because Apache Kafka's coordinator also applies it to the replication of its
  // own log writes.
  const producer = kafka.producer({ transactionalId: 'slow', transactionTimeoutMs: 200 });
  const slow = producer.transaction(async (transaction) => {
    await transaction.send('slow', { value: 'a' });
    const isOver = async (): Promise<boolean> => {
      const request = { transactionalIds: ['slow'] };
      const response = await kafka.cluster.request(
        routeTo.transactionCoordinator('slow'),
        DescribeTransactions,
        request,
      );
      return response.transactionStates[0]?.transactionState === 'CompleteAbort';
    };
    await expect.poll(isOver, { timeout: 30_000 }).toBe(true);
  });
  await expect(slow).rejects.toMatchObject({ code: 'TRANSACTION_ABORTABLE', abortable: true });
  await expect(slow).rejects.toThrow('because it exceeded its timeout of 200 ms');
  await expectIn(kafka, 'slow', []);
});

test('a transaction that the coordinator aborts early does not report a timeout', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ early: {} });
  const producer = kafka.producer({ transactionalId: 'early', transactionTimeoutMs: 900_000 });
  using _ = servers.intercept({ api: 'EndTxn', times: 1, error: 'INVALID_TXN_STATE' });
  await expect(producer.transaction((transaction) => transaction.send('early', { value: 'a' }))).rejects.toMatchObject({
    code: 'TRANSACTION_ABORTABLE',
    message: expect.stringContaining('was aborted before its timeout of 900000 ms'),
  });
});

test('a producer can start a new transaction after the previous one timed out', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ late: {} });
  const producer = kafka.producer({ transactionalId: 'late', transactionTimeoutMs: 200 });
  const late = producer.transaction(async (transaction) => {
    await transaction.send('late', { value: 'a' });
    // Keep sending until the coordinator's abort causes an error. The producer is not notified otherwise.
    for (;;) await transaction.send('late', { value: 'b' });
  });
  await expect(late).rejects.toMatchObject({ code: 'TRANSACTION_ABORTABLE', fatal: false });
  // Retry, because later transactions may also time out on a busy machine.
  const write = async (): Promise<string> => {
    const sent = producer.transaction((transaction) => transaction.send('late', { value: 'c' }));
    return await sent.then(
      () => 'written',
      (error: KafkaError) => error.code,
    );
  };
  await expect.poll(write, { timeout: 30_000 }).toBe('written');
  await expectIn(kafka, 'late', ['c']);
});

test('transform aborts a batch whose partition was lost and reassigned during the handler', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ lost: {}, found: {} });
  await kafka.producer().send('lost', [{ value: 'a' }, { value: 'b' }]);
  const assigned: (() => void)[] = [];
  const consumer = kafka.consumer({
    group: 'expelled',
    topics: ['lost'],
    stopAtEnd: true,
    protocol: 'classic',
    heartbeatIntervalMs: 50,
    onAssigned: () => assigned.pop()?.(),
  });
  let attempts = 0;
  await consumer.transform(kafka.producer({ transactionalId: 'expelled' }), async (batch, transaction) => {
    for (const { value } of batch) void transaction.send('found', { value });
    if (attempts++ > 0) return;
    const isBack = new Promise<void>((resolve) => assigned.push(resolve));
    const { members } = await kafka.admin.describeGroup('expelled');
    const leaving = members.map(({ memberId }) => ({ memberId, groupInstanceId: null }));
    await kafka.cluster.request(routeTo.groupCoordinator('expelled'), LeaveGroup, {
      groupId: 'expelled',
      members: leaving,
    });
    await isBack;
  });
  expect(attempts).toBe(2);
  await expectIn(kafka, 'found', ['a', 'b']);
});

test('calls on an ended transaction are rejected and do not affect the next one', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ over: {} });
  const producer = kafka.producer({ transactionalId: 'over' });
  const { over } = await producer.transaction((transaction) => ({ over: transaction }));
  await producer.transaction(async (transaction) => {
    await transaction.send('over', { value: 'a' });
    await expect(over.send('over', { value: 'late' })).rejects.toThrow('has ended');
    const position = { topic: 'over', partition: 0, offset: 1 };
    await expect(over.commitOffsets('over', [position])).rejects.toThrow('has ended');
  });
  await expectIn(kafka, 'over', ['a']);
  expect(await kafka.admin.committedOffsets('over')).toEqual({});
});

test('an empty transaction with an empty offset commit succeeds', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.producer({ transactionalId: 'nothing' }).transaction((transaction) => transaction.commitOffsets('g', []));
});

test('transform keeps its position after a failed commit when the group has no offset', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ news: {}, print: {} });
  await kafka.producer().send('news', { value: 'old' });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: 'press' });
  await using consumer = kafka.consumer({ group: 'press', topics: ['news'], from: 'latest' });
  const stop = new AbortController();
  let attempts = 0;
  const running = consumer.transform(
    producer,
    async (batch, transaction) => {
      for (const { value } of batch) await transaction.send('print', { value });
      if (++attempts === 1) cluster.dropRequests = 1;
      else stop.abort();
    },
    { signal: stop.signal },
  );
  await expect.poll(() => consumer.lag()[0]?.processed).toBe(1);
  await kafka.producer().send('news', { value: 'new' });
  await running;
  await expectIn(kafka, 'print', ['new']);
});

test.for([0, 9])('transform repeats a failed batch if the group offset %i is out of range', async (offset) => {
  const name = `expired-${offset}`;
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ [name]: {} });
  await kafka.producer().send(name, { value: 'old' });
  await kafka.admin.alterConsumerGroupOffsets(name, { [name]: { 0: offset } });
  await kafka.admin.deleteRecords({ [name]: { 0: 1 } });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: name });
  await using consumer = kafka.consumer({ group: name, topics: [name], from: 'latest' });
  let attempts = 0;
  const running = consumer.transform(producer, () => {
    if (++attempts === 1) cluster.dropRequests = 1;
  });
  await expect.poll(() => consumer.lag()[0]?.processed).toBe(1);
  await kafka.producer().send(name, { value: 'new' });
  await expect.poll(() => consumer.lag()[0]?.processed).toBe(2);
  await consumer.close();
  await running;
  expect(attempts).toBeGreaterThan(1);
});

test('the producer retries transactional batches that were sent after a rejected batch', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ overtaken: {} });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: 'overtaken' });
  const turn = (): Promise<unknown> => pause(10);
  for (const values of [['a'], ['b', 'c']]) {
    await producer.transaction(async (transaction) => {
      cluster.isShortOfReplicas = values.length > 1;
      for (const value of values) {
        void transaction.send('overtaken', { value });
        await turn();
      }
    });
  }
  await expectIn(kafka, 'overtaken', ['a', 'b', 'c']);
});

test.each(['signal', 'close'])('transform stops on %s even while EndTxn keeps failing', async (way) => {
  await using kafka = new Kafka(servers.bootstrap);
  const name = `stopped-by-${way}`;
  await kafka.admin.createTopics({ [name]: {} });
  await kafka.producer().send(name, { value: 'a' });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: name });
  const consumer = kafka.consumer({ group: name, topics: [name] });
  const stop = new AbortController();
  cluster.dropRequests = 10;
  const end = (): void => (way === 'signal' ? stop.abort() : void consumer.close());
  await expect(consumer.transform(producer, end, { signal: stop.signal })).rejects.toMatchObject({
    code: 'COMMIT_UNKNOWN',
  });
  expect(cluster.dropRequests).toBe(8);
});

test.each([
  { seeksAt: 'start', fault: 'dropRequests' },
  { seeksAt: 'start', fault: 'dropResponses' },
  { seeksAt: 'handler', fault: 'dropRequests' },
] as const)('records replayed by a seek are written once: $seeksAt, $fault', async ({ seeksAt, fault }) => {
  await using kafka = new Kafka(servers.bootstrap);
  const name = `replay-${seeksAt}-${fault}`;
  await kafka.admin.createTopics({ [name]: { partitions: 1 }, [`${name}-out`]: {} });
  await kafka.producer().send(name, [{ value: 'a' }, { value: 'b' }]);
  await kafka.admin.alterConsumerGroupOffsets(name, { [name]: { 0: seeksAt === 'start' ? 2 : 1 } });
  await using cluster = faultyCluster();
  await using producer = new Producer(cluster, { transactionalId: name });
  const onAssigned = (): void => (seeksAt === 'start' ? consumer.seek(name, 0, 0) : undefined);
  const consumer = kafka.consumer({ group: name, topics: [name], stopAtEnd: true, onAssigned });
  let attempts = 0;
  await consumer.transform(producer, (batch, transaction) => {
    for (const { value } of batch) void transaction.send(`${name}-out`, { value });
    if (attempts++ > 0) return;
    cluster[fault] = 1;
    if (seeksAt === 'handler') consumer.seek(name, 0, 0);
  });
  expect(attempts).toBe(fault === 'dropRequests' ? 2 : 1);
  await expectIn(kafka, `${name}-out`, ['a', 'b']);
});
