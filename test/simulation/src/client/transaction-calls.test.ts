/** Tests concurrent calls of `transaction()`, and closing a producer during them. */
import { string, topic, type Kafka, type RequestEvent, type Transaction } from '@tidelog/client';
import { EndTxn } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

const forever = new Promise<never>(() => undefined);
const outcomeOf = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);

async function valuesIn(kafka: Kafka, name: string): Promise<string[]> {
  const consumer = kafka.consumer({ topics: [topic(name, { value: string })], stopAtEnd: true });
  return await Array.fromAsync(consumer, ({ value }) => value);
}

/** `orders` has one record in each of its two partitions, and `bills` is empty. */
async function start() {
  const cluster = new LinkedCluster(1, {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  });
  const kafka = cluster.client('application');
  const observer = cluster.client('observer');
  const producer = kafka.producer({ transactionalId: 'shop' });
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 2 }, bills: { partitions: 1 }, failed: { partitions: 1 } });
    for (const partition of [0, 1]) await observer.producer().send('orders', { value: 'order', partition });
  });
  /** Returns the committed bills. Fails if an open transaction hides a later record. */
  const bills = async (): Promise<string[]> => {
    await observer.producer().send('bills', { value: 'end' });
    await cluster.sleep(1000);
    const values = await valuesIn(observer, 'bills');
    expect(values.at(-1)).toBe('end');
    return values.filter((value) => value !== 'end');
  };
  const bill = (value: string) => (transaction: Transaction) => transaction.send('bills', { value });
  return { cluster, kafka, observer, producer, bill, bills, link: cluster.sim.network.link('application', 'n1') };
}

describe('concurrent calls', () => {
  test('run in call order, and a failure affects only its own call', async () => {
    const { cluster, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const calls = Array.from('abcd', (value) =>
        producer.transaction(async (transaction) => {
          await bill(value)(transaction);
          if (value === 'b') throw new Error('no');
          await bill(value)(transaction);
          return value;
        }),
      );
      expect(await Promise.all(calls.map(outcomeOf))).toEqual(['a', new Error('no'), 'c', 'd']);
      expect(await bills()).toEqual(['a', 'a', 'c', 'c', 'd', 'd']);
    });
  });

  test('stop waiting after the transaction timeout or with their signal, and never run', async () => {
    const { cluster, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const slow = producer.transaction(() => cluster.sleep(70_000));
      const controller = new AbortController();
      const late = outcomeOf(producer.transaction(bill('late')));
      const canceled = outcomeOf(producer.transaction(bill('canceled'), { signal: controller.signal }));
      controller.abort('canceled');
      expect(await canceled).toBe('canceled');
      expect(await Promise.race([late, slow])).toMatchObject({ code: 'TIMED_OUT' });
      await producer.transaction(bill('next'));
      expect(await bills()).toEqual(['next']);
    });
  });

  test('wait for a callback whose signal has aborted its transaction', async () => {
    const { cluster, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const controller = new AbortController();
      const lateSends: unknown[] = [];
      const work = async (transaction: Transaction): Promise<void> => {
        await bill('aborted')(transaction);
        controller.abort('canceled');
        await cluster.sleep(5000);
        lateSends.push(await outcomeOf(bill('late')(transaction)));
        lateSends.push(await outcomeOf(producer.send('bills', { value: 'late' })));
      };
      expect(await outcomeOf(producer.transaction(work, { signal: controller.signal }))).toBe('canceled');
      expect(lateSends).toEqual([]);
      await producer.transaction((transaction) => Promise.all([bill('next')(transaction), cluster.sleep(10_000)]));
      expect(lateSends).toMatchObject(['canceled', { code: 'INVALID_ARGUMENT' }]);
      expect(await bills()).toEqual(['next']);
    });
  });

  test("are rejected in the producer's own callback, but not once that callback has finished", async () => {
    const { cluster, kafka, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const other = kafka.producer({ transactionalId: 'other' });
      const { later } = await producer.transaction(async () => {
        await cluster.sleep(10);
        const nested = await outcomeOf(other.transaction(() => producer.transaction(bill('nested'))));
        expect(nested).toMatchObject({ code: 'INVALID_ARGUMENT', message: expect.stringContaining('wait for itself') });
        return { later: cluster.sleep(1000).then(() => producer.transaction(bill('later'))) };
      });
      await Promise.all([later, producer.transaction(() => cluster.sleep(2000))]);
      expect(await bills()).toEqual(['later']);
    });
  });
});

describe('close()', () => {
  test.each([undefined, 0])(
    'with closeTimeoutMs %s aborts a running callback and rejects waiting calls',
    async (ms) => {
      const { cluster, kafka, bill, bills } = await start();
      await cluster.run(async () => {
        const producer = kafka.producer({ transactionalId: 'shop', closeTimeoutMs: ms });
        const sent = Promise.withResolvers<Transaction>();
        const running = producer.transaction(async (transaction) => {
          await bill('aborted')(transaction);
          sent.resolve(transaction);
          await forever;
        });
        const outcomes = [running, producer.transaction(bill('waiting'))].map(outcomeOf);
        const transaction = await sent.promise;
        await kafka.close();
        outcomes.push(outcomeOf(bill('late')(transaction)), outcomeOf(producer.transaction(() => undefined)));
        expect(await Promise.all(outcomes)).toMatchObject(outcomes.map(() => ({ code: 'CLOSED' })));
        expect(await bills()).toEqual([]);
      });
    },
  );

  test('lets a running handler and a transform commit', async () => {
    const { cluster, kafka, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const billSlowly = async (transaction: Transaction): Promise<void> => {
        await cluster.sleep(15_000);
        await bill('billed')(transaction);
      };
      const options = { topics: ['orders'], partitions: [0] };
      const other = kafka.producer({ transactionalId: 'other' });
      const runs = [
        kafka.consumer(options).run(() => producer.transaction(billSlowly)),
        kafka.consumer({ ...options, group: 'billing' }).transform(other, (_, transaction) => billSlowly(transaction)),
      ];
      await cluster.sleep(8000);
      await Promise.all([kafka.close(), ...runs]);
      expect(await bills()).toEqual(['billed', 'billed']);
    });
  });

  test('awaits a commit that has begun', async () => {
    const { cluster, kafka, producer, bill, bills, link } = await start();
    await cluster.run(async () => {
      const committed = producer.transaction((transaction) => bill('billed')(transaction).then(() => link.cut()));
      await cluster.sleep(5000);
      await Promise.all([kafka.close(), committed, cluster.sleep(5000).then(() => link.heal())]);
      expect(await bills()).toEqual(['billed']);
    });
  });

  test('aborts a transaction whose record it has abandoned', async () => {
    const { cluster, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const stuck = topic('failed', { value: { ...string, serialize: () => forever } });
      const outcome = outcomeOf(
        producer.transaction(async (transaction) => {
          await bill('aborted')(transaction);
          void transaction.send(stuck, { value: 'x' });
        }),
      );
      await cluster.sleep(5000);
      await expect(producer.close()).rejects.toThrow('without progress');
      expect([await outcome, await bills()]).toMatchObject([{ code: 'CLOSED' }, []]);
    });
  });

  test("cancels a begin, so that it cannot fence the ID's next producer", async () => {
    const { cluster, observer, producer, bill, link } = await start();
    await cluster.run(async () => {
      link.cut();
      const outcome = outcomeOf(producer.transaction(bill('never')));
      await cluster.sleep(1000);
      await producer.close();
      expect(await outcome).toMatchObject({ code: 'CLOSED' });
      await observer.producer({ transactionalId: 'shop' }).transaction(async (transaction) => {
        link.heal();
        await cluster.sleep(30_000);
        await bill('successor')(transaction);
      });
    });
  });

  test.each([5, 50])('%i s after an unconfirmed commit dead-letters nothing', async (seconds) => {
    const { cluster, observer, producer, bill, link } = await start();
    await cluster.run(async () => {
      const consumer = observer.consumer({ topics: ['orders'] });
      const handler = () => producer.transaction((transaction) => bill('x')(transaction).then(() => link.cut()));
      const running = outcomeOf(consumer.run(handler, { deadLetter: 'failed' }));
      await cluster.sleep(1000 * seconds);
      const closedAt = cluster.now;
      await producer.close();
      expect(await running).toMatchObject({ code: 'COMMIT_UNKNOWN', cause: { code: 'CLOSED' } });
      expect(cluster.now - closedAt).toBeLessThan(21_000);
      expect(await valuesIn(observer, 'failed')).toEqual([]);
    });
  });

  test('ends a transform with state, whose late handler takes no other batch', async () => {
    const { cluster, kafka, observer, producer, bill, bills } = await start();
    await cluster.run(async () => {
      const options = { group: 'billing', topics: ['orders'] };
      const state = topic('counts', { key: string, value: string });
      const consumer = kafka.consumer(options);
      const closed = Promise.withResolvers<void>();
      let calls = 0;
      const transforming = consumer.transform(
        producer,
        async (_, transaction, store) => {
          calls++;
          await bill('aborted')(transaction);
          await producer.close();
          store.set('seen', 'aborted');
          closed.resolve();
        },
        { state },
      );
      await expect(transforming).rejects.toMatchObject({ code: 'CLOSED' });
      await closed.promise;
      await cluster.sleep(1000);
      const closedAt = cluster.now;
      await consumer.close();
      expect([calls, cluster.now - closedAt < 5000]).toEqual([1, true]);
      const successor = observer.consumer({ ...options, stopAtEnd: true });
      await successor.transform(
        observer.producer({ transactionalId: 'other' }),
        (_, transaction, store) => bill(store.get('seen') ?? 'new')(transaction),
        { state },
      );
      expect(await bills()).toEqual(['new', 'new']);
    });
  });

  test('makes a transform report its unconfirmed commit', async () => {
    const { cluster, observer, link } = await start();
    await cluster.run(async () => {
      const consumer = observer.consumer({ group: 'billing', topics: ['orders'], partitions: [0] });
      const requestListener = { onSent: ({ api }: RequestEvent) => void (isBilled && api === EndTxn && link.cut()) };
      const own = cluster.client('application', { requestListener }).producer({ transactionalId: 'own' });
      let isBilled = false;
      const outcome = outcomeOf(consumer.transform(own, () => (isBilled = true)));
      await cluster.sleep(15_000);
      await own.close();
      expect(await outcome).toMatchObject({ code: 'COMMIT_UNKNOWN' });
    });
  });
});
