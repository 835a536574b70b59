/**
 * A group consumer that runs as a separate process, so that a test can kill it. Prints each record's value on its own
 * line, and leaves the group on SIGTERM.
 *
 *    node group-member.ts kafkajs|platformatic <bootstrap> <group> <topic> <session timeout in ms>
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer, MessagesStreamModes, stringDeserializers } from '@platformatic/kafka';
import kafkajs from 'kafkajs';

const [client, bootstrap = '', groupId = '', topic = '', sessionMs = '6000'] = process.argv.slice(2);
const brokers = bootstrap.split(',');

if (client === 'kafkajs') await runKafkajs();
else await runPlatformatic();

async function runKafkajs(): Promise<void> {
  const retry = { retries: 50, initialRetryTime: 100, maxRetryTime: 1000 };
  const kafka = new kafkajs.Kafka({ clientId: 'member', brokers, logLevel: kafkajs.logLevel.NOTHING, retry });
  const consumer = kafka.consumer({ groupId, sessionTimeout: Number(sessionMs), heartbeatInterval: 500 });
  process.once('SIGTERM', () => void consumer.disconnect().finally(() => process.exit()));
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    autoCommitInterval: 500,
    eachMessage: ({ message }) => {
      process.stdout.write(`${message.value?.toString() ?? ''}\n`);
      return Promise.resolve();
    },
  });
}

/** Recreates the consumer whenever it fails, as a process supervisor would. */
async function runPlatformatic(): Promise<void> {
  let consumer: Consumer<string, string, string, string> | undefined;
  let isLeaving = false;
  process.once('SIGTERM', () => {
    isLeaving = true;
    void Promise.resolve(consumer?.close(true)).finally(() => process.exit());
  });
  // oxlint-disable-next-line no-unmodified-loop-condition -- the signal handler sets it
  while (!isLeaving) {
    try {
      consumer = new Consumer({
        clientId: 'member',
        bootstrapBrokers: brokers,
        groupId,
        groupProtocol: 'consumer',
        deserializers: stringDeserializers,
        autocommit: 500,
        retries: 10,
        retryDelay: 200,
      });
      const stream = await consumer.consume({
        topics: [topic],
        mode: MessagesStreamModes.COMMITTED,
        fallbackMode: 'earliest',
      });
      for await (const message of stream) process.stdout.write(`${message.value}\n`);
    } catch (error) {
      process.stderr.write(`${String(error)}\n`);
      await sleep(500);
    }
  }
}
