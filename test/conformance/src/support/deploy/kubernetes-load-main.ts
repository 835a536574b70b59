/**
 * Runs in a pod, writes to a release with acks=all, and serves its measurements on a local port. `/stall` returns the
 * longest write stall since the previous request. `/stop` stops the writer and returns the number of its records.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Kafka, type KafkaOptions } from '@tidelog/client';
import { must } from '@tidelog/base';
import { SteadyWriter } from '../steady-writer.ts';

const brokers = must(process.argv[2]);
const topic = must(process.argv[3]);
const partitions = Number(process.argv[4]);

function security(): Pick<KafkaOptions, 'tls' | 'sasl'> {
  if (!existsSync('/load/users')) return {};
  const password = must(/^admin=(.*)$/m.exec(readFileSync('/load/users', 'utf8'))?.[1]);
  return {
    tls: { ca: readFileSync('/load/ca.crt') },
    sasl: { mechanism: 'SCRAM-SHA-512', username: 'admin', password },
  };
}

const kafka = new Kafka({ brokers, ...security() });
await kafka.admin.createTopics({ [topic]: { partitions } });
const writer = new SteadyWriter({ kafka, topic, partitions, pauseMs: 200, deliveryTimeoutMs: 900_000 });

const respond = async (path?: string): Promise<number> =>
  path === '/stall' ? writer.takeLongestStallMs() : await writer.stop();
createServer(({ url }, response) => void respond(url).then((number) => response.end(`${number}`))).listen(8000);
