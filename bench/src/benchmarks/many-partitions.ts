/** Measures startup time, memory and open files of one broker with 10,000 partitions that hold one record each. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks } from '@tidelog/core';
import { connectTo, createTopics, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { buildBatch, ErrorCode, errorName, Produce } from '@tidelog/protocol';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { openFiles, residentBytes } from '../support/process-stats.ts';
import { resultOf } from '../support/result.ts';

const topics = Array.from({ length: 10 }, (_, i) => ({ name: `many-${i}`, partitions: 1000 }));

export const manyPartitions: Benchmark = {
  name: 'many-partitions',
  description: '10,000 partitions on one broker: startup time, memory and open files',
  async run() {
    await using broker = await prepareBroker(tidelog);
    await started(broker, async (connection) => {
      for (const topic of topics) {
        await createTopics(connection, [topic]);
        await writeToAll(connection, topic);
      }
    });
    const memory: number[] = [];
    const files: number[] = [];
    const sample = (): void => {
      memory.push(residentBytes(broker.pid) / (1 << 20));
      files.push(openFiles(broker.pid));
    };
    sample();
    await broker.signal('SIGTERM');
    const afterCleanStop = await started(broker, () => Promise.resolve(sample()));
    await broker.signal('SIGKILL');
    const afterKill = await started(broker, () => Promise.resolve(sample()));
    await broker.signal('SIGTERM');
    const part = 'many-partitions';
    const goalMs = [{ kind: 'atMost', value: 20_000, of: 'figure' }] as const;
    return [
      resultOf({ part, name: 'startup after a clean shutdown', unit: 'ms', values: [afterCleanStop], goals: goalMs }),
      resultOf({ part, name: 'startup after SIGKILL', unit: 'ms', values: [afterKill], goals: goalMs }),
      resultOf({
        part,
        name: 'resident memory',
        unit: 'MiB',
        values: memory,
        goals: [{ kind: 'atMost', value: 1024, of: 'figure' }],
      }),
      resultOf({
        part,
        name: 'open files',
        unit: 'files',
        values: files,
        goals: [{ kind: 'atMost', value: 5000, of: 'figure' }],
      }),
    ];
  },
};

/** Starts the broker and calls `use`. Returns the milliseconds from spawn to the first acknowledged record. */
async function started(broker: NodeProcess, use: (connection: Connection) => Promise<void>): Promise<number> {
  const connection = connectTo(broker.port);
  const startedAt = performance.now();
  broker.spawn();
  try {
    await firstAcknowledgedRecord(connection, 'warm');
    const took = performance.now() - startedAt;
    await use(connection);
    return took;
  } finally {
    connection.close();
  }
}

async function writeToAll(connection: Connection, topic: { name: string; partitions: number }): Promise<void> {
  let open = Array.from({ length: topic.partitions }, (_, index) => index);
  const deadline = performance.now() + 30_000;
  while (open.length > 0) {
    const partitionData = open.map((index) => ({ index, records: Chunks.of(oneRecord()) }));
    const topicData = [{ name: topic.name, partitionData }];
    const { responses } = await connection.send(Produce, { acks: 1, timeoutMs: 30_000, topicData }, { version: 9 });
    const rejected = (responses[0]?.partitionResponses ?? []).filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
    open = rejected.map(({ index }) => index);
    if (performance.now() > deadline) {
      throw new Error(`produce still fails for ${open.length} partitions: ${errorName(rejected[0]?.errorCode ?? 0)}`);
    }
    if (open.length > 0) await sleep(100);
  }
}

function oneRecord(): Buffer {
  return buildBatch({ records: [{ key: null, value: Buffer.alloc(100), timestamp: Date.now() }] });
}
