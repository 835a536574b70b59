/** Measures end-to-end latency from an acks=all producer to a waiting consumer, one record at a time. */
import { Chunks } from '@tidelog/core';
import { connectTo } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { buildBatch, ErrorCode, errorName, Fetch, Produce } from '@tidelog/protocol';
import type { LiveCluster } from './live-cluster.ts';

/** Number of initial records that open the connections and are not measured. */
const warmup = 10;

/** Returns the latency of each record in milliseconds. The topic must be empty. */
export async function endToEndLatencies(cluster: LiveCluster, topic: string, records: number): Promise<number[]> {
  const { port } = await cluster.leaderOf(topic);
  const [producer, consumer] = [connectTo(port), connectTo(port)];
  try {
    const latencies: number[] = [];
    for (let offset = 0; offset < warmup + records; offset++) {
      const received = receive(consumer, topic, offset);
      const from = performance.now();
      await Promise.all([send(producer, topic), received]);
      if (offset >= warmup) latencies.push((await received) - from);
    }
    return latencies;
  } finally {
    producer.close();
    consumer.close();
  }
}

async function send(producer: Connection, topic: string): Promise<void> {
  const records = Chunks.of(buildBatch({ records: [{ key: null, value: Buffer.alloc(100), timestamp: Date.now() }] }));
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  const response = await producer.send(Produce, { acks: -1, timeoutMs: 30_000, topicData }, { version: 9 });
  const code = response.responses[0]?.partitionResponses[0]?.errorCode;
  if (code !== ErrorCode.NONE) throw new Error(`produce failed: ${errorName(code ?? -1)}`);
}

/** Fetches until the record at the offset arrives, and returns the time of its arrival. */
async function receive(consumer: Connection, topic: string, fetchOffset: number): Promise<number> {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }];
  const wanted = { maxWaitMs: 10_000, minBytes: 1, maxBytes: 1 << 20, topics: [{ topic, partitions }] };
  for (;;) {
    const response = await consumer.send(Fetch, wanted, { version: 12 });
    const bytes = response.responses[0]?.partitions[0]?.records?.byteLength ?? 0;
    if (bytes > 0) return performance.now();
  }
}
