/** The group members of a run, for `@tidelog/client` and for the drop-in. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode, type Consumer, type Kafka, type Message } from '@tidelog/client';
import type { Consumer as DropInConsumer, ConsumerRunConfig } from '@tidelog/kafkajs';
import type { GroupEvent } from './history.ts';
import { inTransaction, onlyKafkaJSErrors, transactionalDropIn } from './producers.ts';
import { dataTopic, nameOf, openClient, openDropIn, transactionTimeoutMs, type Participant } from './scenario.ts';

interface Member extends Participant {
  readonly group: string;
  /** The events of all the group's members. */
  readonly events: GroupEvent[];
  /** Aborts when the member must leave its group. */
  readonly stopped: AbortSignal;
}

/** Runs a member until it is stopped, or ends for a reason that the faults explain. */
export type MemberProgram = (member: Member) => Promise<void>;
type Protocol = 'classic' | 'consumer';

export const sessionTimeoutMs = 5000;
export const heartbeatIntervalMs = 500;
const rebalanceTimeoutMs = 8000;

class HandlerFailure extends Error {}

/** The groups that process each record at least once. */
export const processors: Readonly<Record<string, MemberProgram>> = {
  run: (member) =>
    runClient(member, 'consumer', (consumer) =>
      consumer.run((message) => handleMessage(member, consumer, message), { concurrency: 3, attempts: 5 }),
    ),
  loop: (member) =>
    runClient(member, 'classic', async (consumer) => {
      for await (const message of consumer) await handleMessage(member, consumer, message);
    }),
  'each-message': (member) =>
    runDropIn(member, 'classic', (consumer) => ({
      partitionsConsumedConcurrently: 2,
      async eachMessage(payload) {
        const { topic, partition, message } = payload;
        if (happens(member, 0.01)) resumeLater(member, payload.pause());
        await handle(member, partition, message);
        if (happens(member, 0.004)) consumer.seek({ topic, partition, offset: message.offset });
      },
    })),
  'each-batch': (member) =>
    runDropIn(member, 'consumer', () => ({
      eachBatchAutoResolve: false,
      async eachBatch(payload) {
        for (const message of payload.batch.messages) {
          if (!payload.isRunning() || payload.isStale() || happens(member, 0.01)) return;
          await handle(member, payload.batch.partition, message);
          payload.resolveOffset(message.offset);
          await payload.heartbeat();
        }
      },
    })),
};

/** The groups that copy each record exactly once, to the topic that has the group's name. */
export const copiers: Readonly<Record<string, MemberProgram>> = {
  transform: (member) =>
    runClient(member, 'consumer', (consumer, kafka) =>
      consumer.transform(
        kafka.producer({ transactionalId: member.name, transactionTimeoutMs }),
        (batch, transaction) => {
          for (const { partition, value } of batch)
            void transaction.send(member.group, { partition, value: nameOf(value) });
        },
      ),
    ),
  'drop-in-copier': copyWithDropIn,
};

async function copyWithDropIn(member: Member): Promise<void> {
  const producer = transactionalDropIn(member);
  const eachBatch: ConsumerRunConfig['eachBatch'] = ({ batch: { topic, partition, messages } }) =>
    inTransaction(producer, async (transaction) => {
      const output = messages.map(({ value }) => ({ partition, value: nameOf(value) }));
      const partitions = [{ partition, offset: String(Number(messages.at(-1)?.offset) + 1) }];
      await transaction.send({ topic: member.group, messages: output });
      await transaction.sendOffsets({ consumerGroupId: member.group, topics: [{ topic, partitions }] });
    });
  try {
    await runDropIn(member, 'classic', () => ({ autoCommit: false, eachBatch }));
  } finally {
    await producer.disconnect();
  }
}

async function runClient(
  member: Member,
  protocol: Protocol,
  read: (consumer: Consumer, kafka: Kafka) => Promise<void>,
): Promise<void> {
  await using kafka = openClient(member);
  const timeouts = { sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs, closeTimeoutMs: 3000 };
  const consumer = kafka.consumer({
    ...timeouts,
    protocol,
    group: member.group,
    topics: [dataTopic],
    commitIntervalMs: 200,
  });
  member.stopped.addEventListener('abort', () => consumer.stop());
  try {
    await read(consumer, kafka);
  } catch (error) {
    // A late InitProducerId request can fence a copier, and a stop can interrupt its retries.
    if (!(error instanceof HandlerFailure || hasCode(error, 'PRODUCER_FENCED') || member.stopped.aborted)) throw error;
  }
}

async function runDropIn(
  member: Member,
  groupProtocol: Protocol,
  configOf: (consumer: DropInConsumer) => ConsumerRunConfig,
): Promise<void> {
  const consumer = openDropIn(member).consumer({
    groupId: member.group,
    groupProtocol,
    sessionTimeout: sessionTimeoutMs,
    heartbeatInterval: heartbeatIntervalMs,
    rebalanceTimeout: rebalanceTimeoutMs,
    maxWaitTimeInMs: 500,
  });
  const stopped = once(member.stopped, 'abort');
  const crashed = new Promise<void>((resolve) => {
    consumer.on('consumer.crash', ({ payload }) => (payload.restart ? undefined : resolve()));
  });
  try {
    await consumer.connect();
    await consumer.subscribe({ topic: dataTopic, fromBeginning: true });
    await consumer.run(configOf(consumer));
    await Promise.race([stopped, crashed]);
  } catch (error) {
    onlyKafkaJSErrors(error);
  } finally {
    await consumer.disconnect();
  }
}

async function handleMessage(member: Member, consumer: Consumer, message: Message): Promise<void> {
  const { topic, partition } = message;
  if (happens(member, 0.01)) {
    consumer.pause(topic, partition);
    resumeLater(member, () => consumer.resume(topic, partition));
  }
  await handle(member, partition, message);
}

async function handle(
  member: Member,
  partition: number,
  { offset, value }: { readonly offset: number | string; readonly value: Buffer | null },
): Promise<void> {
  const record = { partition, offset: Number(offset), name: nameOf(value) };
  member.events.push({ kind: 'delivered', ...record });
  if (happens(member, 0.03)) await sleep(member.random.below(40));
  if (happens(member, 0.004)) throw new HandlerFailure();
  member.events.push({ kind: 'processed', ...record });
}

function resumeLater({ random, stopped }: Member, resume: () => void): void {
  setTimeout(() => (stopped.aborted ? undefined : resume()), random.below(300));
}

function happens({ healed, random }: Member, probability: number): boolean {
  return !healed.aborted && random.next() < probability;
}
