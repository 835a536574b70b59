/**
 * The canary is a well-behaved client that checks that the broker still works while malicious clients attack it. It
 * runs in its own process, so that the malicious clients cannot slow it down.
 *
 * In each round, the canary produces a numbered record with acks=all and reads it back. It prints one line after the
 * first successful round. When its standard input closes, it stops and prints a JSON report of round counts, latencies
 * and failures.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks, createNodeWorld, silentLogger } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import {
  batchesOf,
  buildBatch,
  CreateTopics,
  ErrorCode,
  errorName,
  Fetch,
  Metadata,
  Produce,
  recordsOf,
} from '@tidelog/protocol';
import { waitTimeoutMs } from '../timeouts.ts';

const [port = '', topic = 'canary'] = process.argv.slice(2);
const connection = new Connection({
  world: createNodeWorld(),
  host: '127.0.0.1',
  port: Number(port),
  clientId: 'canary',
  logger: silentLogger,
  requestTimeoutMs: waitTimeoutMs,
});
const perRound = 5;
const failures: string[] = [];
const times: number[] = [];
const work = { stopping: false };
let topicId = '';
let next = 0;
/**
 * The first Produce request is retried until this deadline, because a leader that is still creating many partitions may
 * reject it.
 */
let startsUntil = performance.now() + waitTimeoutMs;

process.stdin.on('end', () => (work.stopping = true)).resume();

async function produce(): Promise<void> {
  const values = Array.from({ length: perRound }, (_, i) => Buffer.from(`value ${next + i}`));
  const records = values.map((value) => ({ key: null, value, timestamp: Date.now() }));
  const partitions = [{ index: 0, records: Chunks.of(buildBatch({ records })) }];
  const request = {
    transactionalId: null,
    acks: -1,
    timeoutMs: waitTimeoutMs,
    topicData: [{ topicId, partitionData: partitions }],
  };
  const { responses } = await connection.send(Produce, {
    ...request,
    topicData: [{ name: topic, topicId, partitionData: partitions }],
  });
  const [response] = responses[0]?.partitionResponses ?? [];
  if (response?.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && performance.now() < startsUntil) {
    await sleep(20);
    return await produce();
  }
  startsUntil = 0;
  if (response?.errorCode !== 0) throw new Error(`produce: ${errorName(response?.errorCode ?? -1)}`);
  if (response.baseOffset !== next) throw new Error(`produced at offset ${response.baseOffset}, expected ${next}`);
}

async function readBack(): Promise<void> {
  const partitions = [{ partition: 0, fetchOffset: next, partitionMaxBytes: 65_536 }];
  const { errorCode, responses } = await connection.send(Fetch, {
    replicaId: -1,
    maxWaitMs: 5000,
    minBytes: 1,
    maxBytes: 1 << 20,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic, topicId, partitions }],
    forgottenTopicsData: [],
  });
  const part = responses[0]?.partitions[0];
  if (errorCode !== 0 || part?.errorCode !== 0) {
    throw new Error(`fetch: ${errorName(errorCode)}, ${errorName(part?.errorCode ?? -1)}`);
  }
  for (const batch of batchesOf(part.records ?? Chunks.empty)) {
    for (const { offset, value } of recordsOf(batch.bytes)) {
      if (offset < next) continue;
      if (offset !== next || value?.toString() !== `value ${next}`)
        throw new Error(`unexpected record at offset ${offset}: ${String(value)}`);
      next++;
    }
  }
}

async function round(): Promise<void> {
  const start = performance.now();
  const wanted = next + perRound;
  await produce();
  while (next < wanted) await readBack();
  times.push(performance.now() - start);
}

async function main(): Promise<void> {
  const spec = { name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  await connection.send(CreateTopics, { topics: [spec], timeoutMs: waitTimeoutMs });
  const { topics } = await connection.send(Metadata, { topics: [{ name: topic }], allowAutoTopicCreation: false });
  topicId = topics[0]?.topicId ?? '';
  while (!work.stopping && failures.length === 0) {
    await round().catch((error: unknown) => failures.push(`round ${times.length}: ${String(error)}`));
    if (times.length === 1) process.stdout.write('served\n');
    await sleep(5);
  }
  times.sort((a, b) => a - b);
  const at = (part: number): number => Math.round(times[Math.floor(times.length * part)] ?? 0);
  const report = { rounds: times.length, records: next, p50Ms: at(0.5), p99Ms: at(0.99), maxMs: at(0.9999), failures };
  process.stdout.write(`${JSON.stringify(report)}\n`);
  connection.close();
  process.exit(0);
}

await main();
