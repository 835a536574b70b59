/**
 * Runs in a pod, writes to a secured release with acks=all, and serves its measurements on a local port. `/stall`
 * returns the longest write stall since the previous request. `/verify` stops the writer and checks every record.
 */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { numbersBy, numbersIn, SteadyWriter } from './steady-writer.ts';

const [topic, partitions] = ['load', 15];
const password = must(/^admin=(.*)$/m.exec(readFileSync('/load/users', 'utf8'))?.[1]);
const kafka = new Kafka({
  brokers: must(process.argv[2]),
  tls: { ca: readFileSync('/load/ca.crt') },
  sasl: { mechanism: 'SCRAM-SHA-512', username: 'admin', password },
});
await kafka.admin.createTopics({ [topic]: { partitions } });
const writer = new SteadyWriter({ kafka, topic, partitions, pauseMs: 200 });

async function respond(path: string | undefined): Promise<unknown> {
  if (path === '/stall') return writer.takeLongestStallMs();
  const acknowledged = await writer.stop();
  const found = await numbersIn(kafka, topic, partitions);
  const isIntact = isDeepStrictEqual(found, numbersBy(partitions, acknowledged));
  return { acknowledged, consumed: found.flat().length, isIntact };
}

createServer(({ url }, response) => void respond(url).then((body) => response.end(JSON.stringify(body)))).listen(8000);
