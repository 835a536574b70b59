/** Tests that clients use the capacity of distant and slow links, and send each byte once. */
import type { KafkaOptions } from '@tidelog/client';
import { describe, expect, test } from 'vitest';
import { LinkedCluster, type LinkShape } from './linked-cluster.ts';

const slow = { rttMs: 300, mbitPerSecond: 0.128 };
const proxied = { ...slow, windowBytes: 4_000_000 };
const overrides = {
  'group.initial.rebalance.delay.ms': '0',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

const recordsOf = (count: number, bytes: number) =>
  Array.from({ length: count }, (_, index) => ({ key: `${index}`, value: Buffer.alloc(bytes) }));

/** Starts a broker with the topic `t`, a client beside it, and a client at the other end of the link. */
async function start(shape: LinkShape, partitions = 1, options: Partial<KafkaOptions> = {}) {
  const cluster = new LinkedCluster(1, overrides);
  const [near, far] = [cluster.client('near'), cluster.client('far', options)];
  const { forth, back } = cluster.shape('far', 'n1', shape);
  await cluster.run(() => near.admin.createTopics({ t: { partitions } }));
  /** Runs a program that transfers `bytes` of payload. */
  const measure = async (bytes: number, program: () => Promise<unknown>) => {
    const [startedAt, before] = [cluster.now, forth.sentBytes + back.sentBytes];
    await cluster.run(program);
    const ms = cluster.now - startedAt;
    const sentPerByte = (forth.sentBytes + back.sentBytes - before) / bytes;
    return { ms, sentPerByte, linkShare: bytes / ms / (125 * shape.mbitPerSecond) };
  };
  return { cluster, near, far, forth, back, measure };
}

describe('a transfer that takes longer than the request timeout', () => {
  test('is uploaded once, and so is the request behind it', async () => {
    const { cluster, far, measure } = await start(slow);
    const producer = far.producer();
    await cluster.run(() => producer.send('t', { value: 'first' }));
    const { sentPerByte } = await measure(1_400_000, () => producer.send('t', recordsOf(2, 700_000)));
    expect(sentPerByte).toBeLessThan(1.05);
  });

  test('is uploaded by the second attempt if a proxy hides its progress', async () => {
    const { far, measure } = await start(proxied);
    const { sentPerByte } = await measure(550_000, () => far.producer().send('t', recordsOf(1, 550_000)));
    expect(sentPerByte).toBeLessThan(2.05);
  });

  test('is downloaded once', async () => {
    const { cluster, near, far, measure } = await start(slow);
    await cluster.run(() => near.producer().send('t', recordsOf(1, 700_000)));
    const consumer = far.consumer({ topics: ['t'], stopAtEnd: true });
    const { sentPerByte } = await measure(700_000, () => consumer.run(() => undefined));
    expect(sentPerByte).toBeCloseTo(1, 1);
  });

  test('still ends after the delivery timeout', async () => {
    const { far, measure } = await start(slow, 1, { requestTimeoutMs: 3000 });
    const send = () => far.producer({ deliveryTimeoutMs: 5000 }).send('t', recordsOf(1, 700_000));
    const { ms } = await measure(0, () => expect(send()).rejects.toMatchObject({ code: 'TIMED_OUT' }));
    expect(ms).toBeLessThan(10_000);
  });

  test('times out one request timeout after the link fails', async () => {
    const failed = Promise.withResolvers<unknown>();
    const { cluster, far, forth, measure } = await start(slow, 1, {
      requestListener: { onCompleted: ({ error }) => void (error !== undefined && failed.resolve(error)) },
    });
    await cluster.run(() => Promise.race([far.producer().send('t', recordsOf(1, 700_000)), cluster.sleep(10_000)]));
    forth.cut();
    const { ms } = await measure(0, () => failed.promise);
    expect(ms / 1000).toBeCloseTo(30, 0);
  });
});
