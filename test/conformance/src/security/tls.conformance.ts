/**
 * Tests a cluster that requires mutual TLS on all broker, controller and client connections. kcat (librdkafka), kafkajs
 * and @tidelog/client produce to one topic, and all their records must be readable.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, string, topic } from '@tidelog/client';
import { testCa, testClient, testNode } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { createCluster, type LogLine } from '@tidelog/testing';
import { Kafka as KafkaJs, logLevel } from 'kafkajs';
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': testNode.key,
  'ssl.keystore.certificate.chain': testNode.cert,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': testCa,
  'ssl.client.auth': 'required',
};
const secrets = topic('secrets', { key: string, value: string });

test('kafkajs and @tidelog/client exchange records over mutual TLS', async () => {
  const warnings: LogLine[] = [];
  const onLog = (line: LogLine): void => void (line.level === 'warn' && warnings.push(line));
  await using cluster = await createCluster({ brokers: 3, settings, onLog });
  const brokers = cluster.bootstrapBrokers;
  const ssl = { ca: [testCa], ...testClient };
  await using kafka = new Kafka({ brokers, tls: ssl });
  await kafka.admin.createTopics({ secrets: { partitions: 3 } });

  await kafka.producer().send(secrets, { key: 'tidelog', value: 'from tidelog' });
  await writeWithKafkaJs(new KafkaJs({ brokers, ssl, logLevel: logLevel.NOTHING }));

  const seen: string[] = [];
  for await (const { key, value } of kafka.consumer({ group: 'all', topics: [secrets], stopAtEnd: true })) {
    seen.push(`${key} ${value}`);
  }
  expect(seen.toSorted()).toEqual(['kafkajs from kafkajs', 'tidelog from tidelog']);
  expect(warnings).toEqual([]);

  await using plaintext = new Kafka({ brokers, timeoutMs: 1000, world: createLoopWorld() });
  await expect(plaintext.admin.listTopics()).rejects.toThrow();
  expect(warnings[0]?.message).toContain('the client sent plaintext to a TLS port');
});

test('kcat and @tidelog/client exchange records over mutual TLS', requireTools('kcat'), async () => {
  await using cluster = await createCluster({ brokers: 3, settings });
  await using kafka = new Kafka({ brokers: cluster.bootstrapBrokers, tls: { ca: [testCa], ...testClient } });
  await kafka.admin.createTopics({ secrets: { partitions: 3 } });
  await kafka.producer().send(secrets, { key: 'tidelog', value: 'from tidelog' });
  expect(await writeAndReadWithKcat(cluster.bootstrap)).toEqual(['kcat from kcat', 'tidelog from tidelog']);
});

async function writeWithKafkaJs(kafka: KafkaJs): Promise<void> {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: secrets.name, messages: [{ key: 'kafkajs', value: 'from kafkajs' }] });
  await producer.disconnect();
}

async function writeAndReadWithKcat(bootstrap: string): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-tls-'));
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const files = {
    'ssl.ca.location': write('ca.pem', testCa),
    'ssl.certificate.location': write('client.pem', testClient.cert),
    'ssl.key.location': write('client.key', testClient.key),
  };
  const options = Object.entries({ 'security.protocol': 'SSL', ...files }).flatMap((entry) => ['-X', entry.join('=')]);
  const common = ['-b', bootstrap, ...options, '-t', secrets.name];
  try {
    const stdin = write('records', 'kcat from kcat\n');
    await runProgram({ program: 'kcat', args: [...common, '-P', '-K', ' '], stdin });
    const read = await runProgram({ program: 'kcat', args: [...common, '-C', '-e', '-q', '-f', '%k %s\\n'] });
    return read.trim().split('\n').toSorted();
  } finally {
    rmSync(directory, { recursive: true });
  }
}
