/** The producers of a run, for `@tidelog/client` and for the drop-in. Each reports the outcome of its writes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode, KafkaError, type ProducerOptions } from '@tidelog/client';
import { KafkaJSError, KafkaJSProtocolError, type Producer, type Transaction } from '@tidelog/kafkajs';
import { vi } from 'vitest';
import { pollOptions } from '../support/timeouts.ts';
import type { Write } from './history.ts';
import {
  dataTopic,
  maxMessageBytes,
  openClient,
  openDropIn,
  partitionCount,
  transactionTimeoutMs,
  type Participant,
} from './scenario.ts';

interface NewRecord {
  readonly name: string;
  readonly partition: number;
  readonly value: string;
}

interface Writer extends AsyncDisposable {
  /** A transactional writer makes one write at a time, to several partitions. */
  readonly isTransactional: boolean;
  /** The number of records that one write can store atomically. */
  readonly maxRecords: number;
  write(records: NewRecord[]): Promise<Pick<Write, 'outcome' | 'baseOffset'>>;
}

type OpenWriter = (participant: Participant) => Writer | Promise<Writer>;

const abortChance = 0.15;

class DeliberateAbort extends Error {}

export const writers: Readonly<Record<string, OpenWriter>> = {
  defaults: (participant) => sender(participant, {}),
  'small-batches': (participant) => sender(participant, { batchBytes: 200 }),
  gzip: (participant) => sender(participant, { compression: 'gzip', lingerMs: 5 }),
  'short-timeout': (participant) => sender(participant, { deliveryTimeoutMs: 900, batchBytes: 200 }),
  transactions: transactionalSender,
  'drop-in': dropInSender,
  'drop-in-transactions': dropInTransactionalSender,
};

/** Writes in bursts until the faults have healed, and then until a write succeeds. */
export async function produce(participant: Participant, writer: Writer): Promise<Write[]> {
  const { name: producer, random, healed } = participant;
  const writes: Write[] = [];
  let created = 0;
  const write = async (): Promise<Write> => {
    const commonPartition = random.below(partitionCount);
    const records = Array.from({ length: 1 + random.below(writer.maxRecords) }, () => {
      const name = `${producer}.${created++}`;
      const partition = writer.isTransactional ? random.below(partitionCount) : commonPartition;
      return { name, partition, value: `${name} ${pickPadding(participant)}` };
    });
    return { producer, records, ...(await writer.write(records)) };
  };
  while (!healed.aborted || writes.at(-1)?.outcome !== 'written') {
    const length = writer.isTransactional || healed.aborted ? 1 : 1 + random.below(40);
    writes.push(...(await Promise.all(Array.from({ length }, write))));
    await sleep(10 * length);
  }
  return writes;
}

/** A few records make their batch too large for the topic, and a few are too large by themselves. */
function pickPadding({ random }: Participant): string {
  const draw = random.next();
  if (draw < 0.004) return random.bytes(1.5 * maxMessageBytes).toString('base64');
  return 'x'.repeat(draw < 0.05 ? 0.45 * maxMessageBytes : 20);
}

function sender(participant: Participant, options: ProducerOptions): Writer {
  const kafka = openClient(participant);
  const producer = kafka.producer(options);
  return {
    isTransactional: false,
    maxRecords: 1,
    async write(records) {
      try {
        const [metadata] = await producer.send(dataTopic, records);
        return { outcome: 'written', baseOffset: Number(metadata?.offset) };
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return { outcome: error.code === 'TIMED_OUT' ? 'unknown' : 'failed' };
      }
    },
    [Symbol.asyncDispose]: () => kafka.close(),
  };
}

function transactionalSender(participant: Participant): Writer {
  const kafka = openClient(participant);
  const options = { transactionalId: participant.name, transactionTimeoutMs, batchBytes: 200, deliveryTimeoutMs: 4000 };
  let producer = kafka.producer(options);
  return {
    isTransactional: true,
    maxRecords: 20,
    async write(records) {
      try {
        await producer.transaction((transaction) => {
          for (const record of records) void transaction.send(dataTopic, record);
          if (participant.random.next() < abortChance) throw new DeliberateAbort();
        });
        return { outcome: 'written' };
      } catch (error) {
        if (!(error instanceof KafkaError || error instanceof DeliberateAbort)) throw error;
        // The producer's own late InitProducerId request can fence it.
        if (hasCode(error, 'PRODUCER_FENCED')) producer = kafka.producer(options);
        return { outcome: hasCode(error, 'COMMIT_UNKNOWN') ? 'unknown' : 'failed' };
      }
    },
    [Symbol.asyncDispose]: () => kafka.close(),
  };
}

async function dropInSender(participant: Participant): Promise<Writer> {
  const producer = openDropIn(participant).producer();
  // The short request timeout can expire on a busy machine.
  await vi.waitFor(() => producer.connect(), pollOptions);
  return {
    isTransactional: false,
    maxRecords: 3,
    async write(messages) {
      try {
        const [metadata] = await producer.send({ topic: dataTopic, messages });
        return { outcome: 'written', baseOffset: Number(metadata?.baseOffset) };
      } catch (error) {
        onlyKafkaJSErrors(error);
        return { outcome: error instanceof KafkaJSProtocolError ? 'failed' : 'unknown' };
      }
    },
    [Symbol.asyncDispose]: () => producer.disconnect(),
  };
}

function dropInTransactionalSender(participant: Participant): Writer {
  let producer = transactionalDropIn(participant);
  return {
    isTransactional: true,
    maxRecords: 8,
    async write(records) {
      let outcome: Write['outcome'] = 'failed';
      try {
        await inTransaction(producer, async (transaction) => {
          await Promise.all(records.map((record) => transaction.send({ topic: dataTopic, messages: [record] })));
          if (participant.random.next() < abortChance) throw new DeliberateAbort();
          outcome = 'unknown';
        });
        return { outcome: 'written' };
      } catch (error) {
        if (!(error instanceof DeliberateAbort)) onlyKafkaJSErrors(error);
        if (error instanceof KafkaJSProtocolError && /PRODUCER_(FENCED|EPOCH)/.test(error.type)) {
          await producer.disconnect();
          producer = transactionalDropIn(participant);
        }
        return { outcome };
      }
    },
    [Symbol.asyncDispose]: () => producer.disconnect(),
  };
}

export function transactionalDropIn(participant: Participant): Producer {
  const options = { transactionalId: participant.name, transactionTimeout: transactionTimeoutMs, idempotent: true };
  return openDropIn(participant).producer(options);
}

/** Commits if `work` succeeds, and aborts otherwise. */
export async function inTransaction(
  producer: Producer,
  work: (transaction: Transaction) => Promise<void>,
): Promise<void> {
  await producer.connect();
  const transaction = await producer.transaction();
  try {
    await work(transaction);
    await transaction.commit();
  } finally {
    if (transaction.isActive()) await transaction.abort();
  }
}

export function onlyKafkaJSErrors(error: unknown): void {
  if (!(error instanceof KafkaJSError)) throw error;
}
