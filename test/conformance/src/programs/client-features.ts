/**
 * Uses each feature of the published clients that depends on the JavaScript runtime. It never calls
 * `process.exit`, so it ends only if the clients release their sockets and timers.
 *
 * The argument is a JSON file with the {@link Clusters}.
 */
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, RetryLater, type KafkaOptions, type Message, type StreamMessage } from '@tidelog/client';
import { CompressionTypes, Kafka as KafkaJs, logLevel, type KafkaConfig } from '@tidelog/kafkajs';

export interface Clusters {
  readonly plaintext: string;
  /** A cluster that requires both mutual TLS and SASL. */
  readonly secured: string;
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
  /** Valid for PLAIN and both SCRAM mechanisms. */
  readonly user: { readonly username: string; readonly password: string };
  readonly token: string;
}

const { plaintext, secured, tls, user, token } = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as Clusters;
const kafka = new Kafka(plaintext);
const letters = ['a', 'b', 'c'];
/** One value is compressible, and one spans many socket reads and TLS records. */
const payloads = ['small', 'pizza '.repeat(20_000), randomBytes(300_000).toString('base64')];

const recordsOf = (values: readonly string[]): { value: string }[] => values.map((value) => ({ value }));

async function topicWith(values: readonly string[]): Promise<string> {
  const name = randomUUID();
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  await kafka.producer().send(name, recordsOf(values));
  return name;
}

/** Converts the values only after the last fetch, to detect a receive buffer that is overwritten. */
async function valuesOf(messages: AsyncIterable<Message>): Promise<string[]> {
  const values: unknown[] = [];
  for await (const { value } of messages) values.push(value);
  return values.map(String);
}

const read = (name: string, client = kafka): Promise<string[]> =>
  valuesOf(client.consumer({ topics: [name], stopAtEnd: true }));

const committedOffset = async (name: string): Promise<unknown> => (await kafka.admin.committedOffsets(name))[name]?.[0];

async function roundTrip(options: KafkaOptions): Promise<void> {
  await using client = new Kafka(options);
  const name = randomUUID();
  await client.admin.createTopics({ [name]: { partitions: 1 } });
  await client.producer().send(name, recordsOf(payloads));
  assert.deepEqual(await read(name, client), payloads);
}

async function kafkajsRoundTrip(config: KafkaConfig): Promise<void> {
  const client = new KafkaJs({ ...config, logLevel: logLevel.ERROR });
  const topic = randomUUID();
  const admin = client.admin();
  const producer = client.producer();
  const consumer = client.consumer({ groupId: topic });
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
  await producer.send({ topic, compression: CompressionTypes.GZIP, messages: recordsOf(payloads) });
  await consumer.subscribe({ topic, fromBeginning: true });
  const values: string[] = [];
  const received = Promise.withResolvers<void>();
  await consumer.run({
    async eachMessage({ message }) {
      if (values.push(String(message.value)) === payloads.length) received.resolve();
    },
  });
  await received.promise;
  await consumer.disconnect();
  assert.deepEqual(values, payloads);
  const [offsets] = await admin.fetchOffsets({ groupId: topic, topics: [topic] });
  assert.equal(offsets?.partitions[0]?.offset, String(payloads.length));
  await Promise.all([admin.disconnect(), producer.disconnect()]);
}

const scenarios: Record<string, () => Promise<void>> = {
  async compression() {
    for (const compression of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
      const name = await topicWith([]);
      // The broker verifies the checksum and decompresses each batch.
      const producer = kafka.producer({ compression });
      for (const value of payloads) await producer.send(name, { value });
      assert.deepEqual(await read(name), payloads);
    }
  },

  async 'acks=0'() {
    const name = await topicWith([]);
    await using producer = kafka.producer({ acks: 0, idempotent: false });
    await producer.send(name, recordsOf(payloads));
    while ((await read(name)).length < payloads.length) await sleep(10);
  },

  async 'commits with both group protocols'() {
    for (const protocol of ['consumer', 'classic'] as const) {
      const name = await topicWith(letters);
      await using consumer = kafka.consumer({
        group: name,
        topics: [name],
        protocol,
        commit: 'manual',
        stopAtEnd: true,
      });
      await consumer.run(async (message) => {
        await sleep(1);
        await consumer.commit(message);
        assert.equal(await committedOffset(name), message.offset + 1);
      });
      assert.equal(await committedOffset(name), letters.length);
    }
  },

  async transactions() {
    const input = await topicWith(letters);
    const output = await topicWith([]);
    const producer = kafka.producer({ transactionalId: input });
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send(output, { value: 'aborted' });
      await assert.rejects(
        producer.transaction(() => undefined),
        { code: 'INVALID_ARGUMENT' },
      );
      throw new Error('abort');
    });
    await Promise.all([assert.rejects(aborted, { message: 'abort' }), producer.transaction(() => undefined)]);
    await kafka
      .consumer({ group: input, topics: [input], stopAtEnd: true })
      .transform(producer, (batch, transaction) => {
        for (const { value } of batch) void transaction.send(output, { value });
      });
    while ((await read(output)).length < letters.length) await sleep(10);
    assert.deepEqual(await read(output), letters);
    assert.equal(await committedOffset(input), letters.length);
  },

  async streams() {
    const name = await topicWith(letters);
    const newConsumer = () => kafka.consumer({ group: name, topics: [name], stopAtEnd: true });
    const write = ({ ack }: StreamMessage<Message>, _: unknown, done: () => void): void => {
      ack();
      done();
    };
    const newSink = (): Writable => new Writable({ objectMode: true, write });
    // These streams would buffer messages that the consumer commits.
    const unsafe = { code: 'INVALID_ARGUMENT' };
    await assert.rejects(async () => await pipeline(newConsumer(), newSink()), unsafe);
    await assert.rejects(async () => await Readable.from(newConsumer()).toArray(), unsafe);
    await assert.rejects(async () => await ReadableStream.from(newConsumer()).getReader().read(), unsafe);
    await assert.rejects(async () => await pipeline(newConsumer().batches(), newSink()), unsafe);
    // Array.from must not be mistaken for ReadableStream.from.
    const reader = kafka.consumer({ group: randomUUID(), topics: [name], stopAtEnd: true });
    assert.deepEqual(await Promise.all(Array.from([reader], valuesOf)), [letters]);
    const consumer = newConsumer();
    await pipeline(consumer.stream(), newSink());
    await consumer.close();
    assert.equal(await committedOffset(name), letters.length);
  },

  async 'share consumer'() {
    const name = await topicWith(letters);
    await kafka.admin.alterConfig({ group: name }, { 'share.auto.offset.reset': 'earliest' });
    await using consumer = kafka.shareConsumer({ group: name, topics: [name] });
    const values: string[] = [];
    for await (const { value } of consumer) if (values.push(String(value)) === letters.length) break;
    assert.deepEqual(values, letters);
  },

  async 'job queue'() {
    const queue = kafka.queue(randomUUID());
    await queue.add('job');
    const done = Promise.withResolvers<unknown>();
    let calls = 0;
    const worker = queue.work(({ value }) => {
      if (++calls === 1) throw new RetryLater({ delayMs: 1 });
      done.resolve(value);
    });
    assert.equal(await done.promise, 'job');
    await worker.close();
  },

  async 'mutual TLS with each SASL mechanism'() {
    for (const mechanism of ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
      await roundTrip({ brokers: secured, tls, sasl: { mechanism, ...user } });
    }
    await roundTrip({ brokers: secured, tls: () => tls, sasl: { mechanism: 'OAUTHBEARER', token: () => token } });
  },

  async 'connection failures'() {
    const failure = async (options: KafkaOptions, expected: object): Promise<void> => {
      await using client = new Kafka(options);
      await assert.rejects(client.cluster.connect({ retry: false }), expected);
    };
    const sasl = { mechanism: 'PLAIN', ...user } as const;
    await failure({ brokers: '127.0.0.1:1' }, { message: /ECONNREFUSED/ });
    await failure({ brokers: secured, sasl, tls: { cert: tls.cert, key: tls.key } }, { message: /certificate/ });
    await failure(
      { brokers: secured, sasl, tls: { ...tls, servername: 'other.example' } },
      { message: /other.example/ },
    );
    await failure(
      { brokers: secured, tls, sasl: { ...sasl, password: 'wrong' } },
      { code: 'SASL_AUTHENTICATION_FAILED' },
    );
  },

  async 'custom sockets'() {
    await roundTrip({ brokers: plaintext, openStream: ({ host, port }, onOpen) => connect({ host, port }, onOpen) });
  },

  async kafkajs() {
    await kafkajsRoundTrip({ brokers: [plaintext] });
    await kafkajsRoundTrip({ brokers: [secured], ssl: tls, sasl: { mechanism: 'scram-sha-512', ...user } });
  },
};

for (const [name, scenario] of Object.entries(scenarios)) {
  // The test shows standard error if the program fails or hangs.
  console.error(`scenario: ${name}`);
  await scenario();
}
await kafka.close();
console.log('passed');
