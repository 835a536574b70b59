/** Third-party consumers that connect with TLS and SCRAM, read a number of records, and commit exactly those. */
import { readFileSync } from 'node:fs';
import { toolPath } from '@tidelog/harness';
import { Kafka, logLevel } from 'kafkajs';
import { java } from './java.ts';
import { runProgram } from './run-program.ts';
import { waitTimeoutMs } from './timeouts.ts';

type Options = Readonly<Record<'bootstrap' | 'caFile' | 'username' | 'password' | 'group' | 'topic', string>>;

const commonSettings = ({ group }: Options) => ({
  'group.id': group,
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'SCRAM-SHA-512',
  'isolation.level': 'read_committed',
  'auto.offset.reset': 'earliest',
});

const pythonConsumer = `
import json, sys
from confluent_kafka import Consumer
consumer = Consumer(json.loads(sys.argv[1]))
consumer.subscribe([sys.argv[2]])
for _ in range(int(sys.argv[3])):
    print(consumer.poll().value().decode())
consumer.commit(asynchronous=False)
consumer.close()
`;

/** Each function returns the values that it has read. */
export const scramConsumers: Record<string, (options: Options, count: number) => Promise<string[]>> = {
  async java(options, count) {
    const { bootstrap, caFile, username, password, topic } = options;
    const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
    const settings = Object.entries({
      ...commonSettings(options),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': caFile,
      'sasl.jaas.config': `${module} required username="${username}" password="${password}";`,
    }).flatMap((entry) => ['--command-property', entry.join('=')]);
    const flags = ['--bootstrap-server', bootstrap, '--topic', topic, '--max-messages', `${count}`, ...settings];
    const output = await runProgram(java('org.apache.kafka.tools.consumer.ConsoleConsumer', ...flags));
    return output.trimEnd().split('\n').slice(-count);
  },

  async librdkafka(options, count) {
    const settings = {
      ...commonSettings(options),
      'bootstrap.servers': options.bootstrap,
      'ssl.ca.location': options.caFile,
      'sasl.username': options.username,
      'sasl.password': options.password,
      // The automatic commit in close() sometimes skips the prefetched records of a transactional topic (seen in 2.16).
      'enable.auto.commit': false,
    };
    const args = ['-c', pythonConsumer, JSON.stringify(settings), options.topic, `${count}`];
    const output = await runProgram({ program: 'python3', args, environment: { PYTHONPATH: toolPath('librdkafka') } });
    return output.trimEnd().split('\n');
  },

  async kafkajs({ bootstrap, caFile, username, password, group, topic }, count) {
    const consumer = new Kafka({
      brokers: bootstrap.split(','),
      ssl: { ca: readFileSync(caFile) },
      sasl: { mechanism: 'scram-sha-512', username, password },
      connectionTimeout: waitTimeoutMs,
      logLevel: logLevel.NOTHING,
    }).consumer({ groupId: group, maxWaitTimeInMs: 100 });
    await using _ = { [Symbol.asyncDispose]: () => consumer.disconnect() };
    const values: string[] = [];
    const offsets = new Map<number, string>();
    const done = Promise.withResolvers<void>();
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || done.reject(payload.error));
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ partition, message }) => {
        if (values.length === count) return;
        offsets.set(partition, `${Number(message.offset) + 1}`);
        if (values.push(String(message.value)) === count) done.resolve();
      },
    });
    await done.promise;
    await consumer.commitOffsets(Array.from(offsets, ([partition, offset]) => ({ topic, partition, offset })));
    return values;
  },
};
