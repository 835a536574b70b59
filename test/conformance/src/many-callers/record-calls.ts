/** The calls of the producer and the consumer. */
import assert from 'node:assert/strict';
import type { Consumer, Producer } from '@tidelog/client';
import { occasional, perRecord, range, type Calls, type Row, type Setting, type Table } from './scenario.ts';

async function valuesIn({ kafka, name }: Setting): Promise<number[]> {
  await using consumer = kafka.consumer({ topics: [name], stopAtEnd: true });
  return await Array.fromAsync(consumer, ({ value }) => Number(String(value)));
}

/** Each call writes its index. The broker creates a missing topic, with one partition. */
function onProducer(write: (producer: Producer, index: number, setting: Setting) => unknown): Row['prepare'] {
  return async (setting) => {
    const { kafka, name, exists, callers } = setting;
    if (exists) await kafka.admin.createTopics({ [name]: { partitions: 1 } });
    const producer = kafka.producer({ deliveryTimeoutMs: 600_000 });
    return {
      call: (index) => write(producer, index, setting),
      async verify() {
        await producer.close();
        assert.deepEqual(await valuesIn(setting), range(callers));
      },
    };
  };
}

export const producerCalls: Table<Producer, 'setCompression' | 'sendReporting'> = {
  send: perRecord(
    onProducer(async (producer, index, { name, options }) => {
      assert.equal((await producer.send(name, { value: `${index}` }, options)).offset, index);
    }),
  ),
  enqueue: perRecord(onProducer((producer, index, { name }) => producer.enqueue(name, { value: `${index}` }))),
  ready: perRecord(
    onProducer((producer, index, { name }) => producer.ready().then(() => producer.send(name, { value: `${index}` }))),
  ),
  flush: perRecord(
    onProducer((producer, index, { name }) => {
      producer.enqueue(name, { value: `${index}` });
      return producer.flush();
    }),
  ),
  close: occasional(async ({ kafka, name, exists }) => {
    if (exists) await kafka.admin.createTopics({ [name]: { partitions: 1 } });
    const producer = kafka.producer({ closeTimeoutMs: 300_000 });
    const sent = producer.send(name, { value: 'only' });
    return { call: () => producer.close(), verify: async () => assert.equal((await sent).offset, 0) };
  }),
  // Transactions run one at a time, so most calls time out while they wait.
  transaction: perRecord(async (setting) => {
    const { kafka, name, exists, options } = setting;
    if (exists) await kafka.admin.createTopics({ [name]: { partitions: 1 } });
    const producer = kafka.producer({ transactionalId: name, transactionTimeoutMs: 20_000 });
    const committed: number[] = [];
    return {
      async call(index) {
        await producer.transaction((transaction) => transaction.send(name, { value: `${index}` }), options);
        committed.push(index);
      },
      errors: ['TIMED_OUT', 'TRANSACTION_ABORTABLE'],
      async verify() {
        // The next transaction begins only after the markers of the last one are written.
        await producer.transaction((transaction) => transaction.send(name, { value: '-1' }));
        await producer.close();
        assert.deepEqual(
          (await valuesIn(setting)).filter((value) => value >= 0),
          committed,
        );
      },
    };
  }),
};

/** Creates the topic with one record per caller. */
async function fill({ kafka, name, callers }: Setting): Promise<void> {
  await using producer = kafka.producer({ deliveryTimeoutMs: 600_000 });
  await producer.send(
    name,
    range(callers).map((index) => ({ value: `${index}` })),
  );
}

/** A consumer has one reader, so each caller has its own. `read` resolves with the first value that arrives. */
function reading(read: (consumer: Consumer, setting: Setting, group: string) => Promise<unknown>): Row {
  return occasional(async (setting) => {
    const { kafka, name, exists } = setting;
    if (exists) await fill(setting);
    return {
      async call(index) {
        const group = `${name}-${index}`;
        await using consumer = kafka.consumer({ group, topics: [name], protocol: 'classic' });
        const first = read(consumer, setting, group);
        if (!exists && index === setting.callers - 1) await fill(setting);
        assert.equal(String(await first), '0');
      },
    };
  });
}

/** Resolves with the first value that a handler receives, once the consumer has stopped. */
async function firstOf(
  consumer: Consumer,
  run: (onValue: (value: unknown) => void) => Promise<void>,
): Promise<unknown> {
  const values: unknown[] = [];
  await run((value) => {
    values.push(value);
    consumer.stop();
  });
  return values[0];
}

/** All callers share a consumer, which has received its first record if the topic exists. */
function sharing(prepare: (consumer: Consumer, setting: Setting) => Calls): Row['prepare'] {
  return async (setting) => {
    const { kafka, name, exists } = setting;
    if (exists) await fill(setting);
    const consumer = kafka.consumer({ group: name, topics: [name], commit: 'manual' });
    const received = Promise.withResolvers<void>();
    const running = consumer.run(() => received.resolve());
    if (exists) await received.promise;
    const calls = prepare(consumer, setting);
    const verify = async (): Promise<void> => {
      await calls.verify?.();
      await Promise.all([consumer.close(), running]);
    };
    return { ...calls, verify };
  };
}

export const consumerCalls: Table<Consumer, 'commitAny' | 'isCaughtUp' | 'sourceOf' | 'finishClose'> = {
  run: reading((consumer) => firstOf(consumer, (onValue) => consumer.run(({ value }) => onValue(value)))),
  runBatches: reading((consumer) =>
    firstOf(consumer, (onValue) => consumer.runBatches(({ messages }) => onValue(messages[0]?.value))),
  ),
  batches: reading(async (consumer) => {
    for await (const { messages } of consumer.batches()) return messages[0]?.value;
    return undefined;
  }),
  stream: reading(async (consumer) => {
    for await (const { value } of consumer.stream()) return value;
    return undefined;
  }),
  transform: reading(async (consumer, { kafka }, transactionalId) => {
    await using producer = kafka.producer({ transactionalId });
    return await firstOf(consumer, (onValue) =>
      consumer.transform(producer, ({ messages }) => onValue(messages[0]?.value)),
    );
  }),
  commit: perRecord(
    sharing((consumer, { kafka, name, exists, callers }) => ({
      call: (index) => consumer.commit([{ topic: name, partition: 0, offset: index + 1 }]),
      errors: exists ? [] : ['INVALID_ARGUMENT'],
      verify: async () =>
        assert.equal((await kafka.admin.committedOffsets(name))[name]?.[0], exists ? callers : undefined),
    })),
  ),
  seek: perRecord(
    sharing((consumer, { name, exists }) => ({
      call: (index) => consumer.seek(name, 0, index % 2 === 0 ? index : 'earliest'),
      errors: exists ? [] : ['INVALID_ARGUMENT'],
    })),
  ),
  pause: perRecord(sharing((consumer, { name }) => ({ call: () => consumer.pause(name, 0) }))),
  resume: perRecord(sharing((consumer, { name }) => ({ call: (index) => consumer.resume(`${name}-${index}`) }))),
  lag: perRecord(
    sharing((consumer, { exists }) => ({ call: () => assert.equal(consumer.lag().length, Number(exists)) })),
  ),
  uncommittedOffsets: perRecord(
    sharing((consumer) => ({ call: () => assert(consumer.uncommittedOffsets().length <= 1) })),
  ),
  health: occasional(
    sharing((consumer, { exists }) => ({ call: () => assert(!exists || consumer.health().isHealthy) })),
  ),
  subscribe: occasional(sharing((consumer, { name }) => ({ call: () => consumer.subscribe([name, /^unmatched$/]) }))),
  stop: occasional(sharing((consumer) => ({ call: () => consumer.stop() }))),
  close: occasional(sharing((consumer) => ({ call: () => consumer.close() }))),
};
