/** Sends raw protocol requests, for tests and benchmarks that must not depend on a client's batching and backoff. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks, createNodeWorld, must, silentLogger } from '@tidelog/base';
import { Connection, type ConnectionSecurity } from '@tidelog/net';
import {
  batchesOf,
  buildBatch,
  CreateTopics,
  ErrorCode,
  errorName,
  Fetch,
  ListOffsets,
  Metadata,
  Produce,
  recordsOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { TestCluster } from '@tidelog/testing';

/**
 * Opens a connection to a broker. After a failure, the connection retries every 2 ms, so that reconnect backoff
 * does not distort measurements.
 */
export function connectTo(port: number, security: ConnectionSecurity = {}, host = '127.0.0.1'): Connection {
  return new Connection({
    world: createNodeWorld(),
    logger: silentLogger,
    host,
    port,
    security,
    clientId: 'bench',
    reconnectBackoffMs: 2,
    reconnectBackoffMaxMs: 2,
  });
}

/** Auto-creates a topic and produces one record to partition 0, retrying every 2 ms for up to 30 seconds. */
export async function firstAcknowledgedRecord(connection: Connection, name: string): Promise<void> {
  const attempt = async (): Promise<boolean> => {
    const request = { topics: [{ name }], allowAutoTopicCreation: true };
    const { topics } = await connection.send(Metadata, request, { version: 9 });
    if ((topics[0]?.partitions[0]?.leaderId ?? -1) < 0) return false;
    return (await produceOne(connection, { name, value: 'first', acks: 1, timeoutMs: 10_000 })) !== undefined;
  };
  const deadline = performance.now() + 30_000;
  while (performance.now() < deadline) {
    if (await attempt().catch(() => false)) return;
    await sleep(2);
  }
  throw new Error(`no record was acknowledged on topic ${name} within 30 seconds`);
}

/** Creates topics, by default with one replica. Throws if any of them cannot be created. */
export async function createTopics(
  connection: Connection,
  topics: readonly { readonly name: string; readonly partitions: number; readonly replicationFactor?: number }[],
): Promise<void> {
  const specs = topics.map(({ name, partitions, replicationFactor = 1 }) => {
    return { name, numPartitions: partitions, replicationFactor, assignments: [], configs: [] };
  });
  const request = { topics: specs, timeoutMs: 60_000, validateOnly: false };
  const response = await connection.send(CreateTopics, request, { version: 5, timeoutMs: 60_000 });
  for (const { name, errorCode } of response.topics) {
    if (errorCode !== ErrorCode.NONE) throw new Error(`cannot create topic ${name}: ${errorName(errorCode)}`);
  }
}

/** Returns the latest offset of partition 0 according to ListOffsets, or -1 if the broker returns an error. */
export async function logEndOffset(connection: Connection, name: string, timeoutMs?: number): Promise<number> {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
  const options = { version: 7, ...(timeoutMs === undefined ? {} : { timeoutMs }) };
  const response = await connection.send(ListOffsets, { replicaId: -1, isolationLevel: 0, topics }, options);
  return response.topics[0]?.partitions[0]?.offset ?? -1;
}

/** Produces one record to partition 0. Returns its offset, or undefined if the broker returns an error. */
async function produceOne(
  connection: Connection,
  { name, value, acks, timeoutMs }: { name: string; value: string; acks: number; timeoutMs: number },
): Promise<number | undefined> {
  const records = buildBatch({ records: [{ key: null, value: Buffer.from(value), timestamp: Date.now() }] });
  const topicData = [{ name, partitionData: [{ index: 0, records: Chunks.of(records) }] }];
  const options = { version: 9, timeoutMs: timeoutMs + 500 };
  const { responses } = await connection.send(Produce, { acks, timeoutMs, topicData }, options);
  const partition = responses[0]?.partitionResponses[0];
  return partition?.errorCode === ErrorCode.NONE ? partition.baseOffset : undefined;
}

/**
 * The request timeout is short, so that a request to a paused or partitioned broker is soon retried on another broker.
 */
const requestTimeoutMs = 1500;

/** Writes to and reads from single-partition topics of an in-process cluster, following the leader across failovers. */
export class WireClient implements Disposable {
  readonly #cluster: TestCluster;
  readonly #connections: ReadonlyMap<number, Connection>;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    this.#connections = new Map(cluster.brokers.map(({ id, port }) => [id, connectTo(port)]));
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  /** Requests a topic's metadata from one broker. */
  async metadata(broker: number, name: string): Promise<ResponseOf<typeof Metadata>> {
    return await this.#to(broker).send(Metadata, { topics: [{ name }] }, { version: 9, timeoutMs: requestTimeoutMs });
  }

  /** Creates a topic with one partition and three replicas, and waits until it has a leader. */
  async createTopic(name: string): Promise<void> {
    await createTopics(this.#to(1), [{ name, partitions: 1, replicationFactor: 3 }]);
    await this.leaderOf(name);
  }

  /** Polls the running brokers until one of them reports a leader other than `except`, and returns that leader. */
  async leaderOf(name: string, { except }: { readonly except?: number } = {}): Promise<number> {
    for (;;) {
      for (const { id } of this.#cluster.brokers) {
        if (id === except || !this.#cluster.isRunning(id)) continue;
        const response = await this.metadata(id, name).catch(() => undefined);
        const leader = response?.topics[0]?.partitions[0]?.leaderId ?? -1;
        if (leader >= 0 && leader !== except) return leader;
      }
      await sleep(10);
    }
  }

  /** Produces a record with acks=all until it is acknowledged, and returns its offset. Retries may add duplicates. */
  async produce(name: string, value: string): Promise<number> {
    for (;;) {
      const leader = this.#to(await this.leaderOf(name));
      const offset = await produceOne(leader, { name, value, acks: -1, timeoutMs: 1000 }).catch(() => undefined);
      if (offset !== undefined) return offset;
      await sleep(10);
    }
  }

  /** Returns every committed record as `offset=value`. Retries, because the leader metadata may be stale. */
  async readAll(name: string): Promise<string[]> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await readAllFrom(this.#to(await this.leaderOf(name)), name);
      } catch (error) {
        if (attempt === 50) throw error;
        await sleep(100);
      }
    }
  }

  #to(broker: number): Connection {
    return must(this.#connections.get(broker));
  }
}

async function readAllFrom(leader: Connection, name: string): Promise<string[]> {
  const end = await logEndOffset(leader, name, requestTimeoutMs);
  if (end < 0) throw new Error(`ListOffsets failed for topic ${name}`);
  const values: string[] = [];
  const limits = { maxWaitMs: 100, minBytes: 1, maxBytes: 1 << 20, isolationLevel: 0, sessionId: 0, sessionEpoch: -1 };
  for (let offset = 0; offset < end;) {
    const topics = [{ topic: name, partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 1 << 20 }] }];
    const request = { replicaId: -1, ...limits, topics, forgottenTopicsData: [], rackId: '' };
    const response = await leader.send(Fetch, request, { version: 12, timeoutMs: requestTimeoutMs });
    const records = response.responses[0]?.partitions[0]?.records;
    if (records === null || records === undefined) throw new Error(`cannot fetch topic ${name} at offset ${offset}`);
    for (const { header, bytes } of batchesOf(records)) {
      for (const record of recordsOf(bytes, header)) values.push(`${record.offset}=${record.value?.toString() ?? ''}`);
      offset = header.lastOffset + 1;
    }
  }
  return values;
}
