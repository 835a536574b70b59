/**
 * A fixture for the unit tests of the client and of the packages that use it: a real client, and a listener that
 * responds like a single broker. The listener checks nothing. It records the client's writes, and delays or rejects the
 * requests that a test selects. It needs Vitest, so `index.ts`, which the simulator loads, does not export it.
 *
 * Every topic exists and has two partitions. A group member is assigned partition 0 of `orders`.
 */
import { Chunks, earliest, getOrCreate, must, randomUuid, silentLogger, type Uuid } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import type { BoundHandler } from '@tidelog/net';
import { startListener, until, world } from '@tidelog/net/testing';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  buildBatch,
  ConsumerGroupHeartbeat,
  DescribeConfigs,
  EndTxn,
  ErrorCode,
  errorName,
  Fetch,
  FindCoordinator,
  InitProducerId,
  ListOffsets,
  Metadata,
  OffsetCommit,
  OffsetFetch,
  OffsetForLeaderEpoch,
  Produce,
  recordsOf,
  ShareGroupHeartbeat,
  TxnOffsetCommit,
  type Api,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { expect, onTestFinished } from 'vitest';
import { Kafka } from '../index.ts';

/** For the tests of a package that may not import `@tidelog/protocol`. */
export { EndTxn, Fetch, Metadata, Produce };

interface Entry {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly leaderEpoch: number;
}

interface Commit {
  readonly committedOffset: number;
  readonly committedLeaderEpoch?: number;
  readonly metadata?: string | null;
}

/** `errorCode` is the one that the test has selected for this request. */
type Respond<A extends Api> = (
  request: RequestOf<A>,
  errorCode: ErrorCode,
) => ResponseInputOf<A> | Promise<ResponseInputOf<A>>;

interface ScriptedBrokerOptions {
  readonly transactionVersion?: number;
  /** Returns the handlers for further APIs. */
  readonly handlers?: (broker: ScriptedBroker) => BoundHandler[];
}

const nodeId = 1;
const heartbeatIntervalMs = 2;
const host = '127.0.0.1';
const compacted = { name: 'cleanup.policy', value: 'compact', readOnly: false, isSensitive: false, synonyms: [] };
/** The loop time that a client gets to make a mistake, such as not waiting for a response. */
const settleMs = 10;

export const settle = (): Promise<void> => pause(settleMs);

export class ScriptedBroker {
  /** False makes the coordinator respond like Apache Kafka's. */
  guardsFinishedRanges = true;
  /** The writes in the order of their responses, such as `Produce orders-0 a b` or `EndTxn abort: PRODUCER_FENCED`. */
  readonly writes: string[] = [];
  /** The group's offsets by partition name. */
  readonly commits = new Map<string, Commit>();
  readonly #transactionCommits = new Map<string, Commit>();
  readonly #logs = new Map<string, Entry[]>();
  readonly #topicIds = new Map<string, Uuid>();
  readonly #requests = new Map<Api, unknown[]>();
  readonly #errors = new Map<Api, ErrorCode[]>();
  readonly #delays = new Map<Api, () => Promise<void>>();
  #kafka: Kafka | undefined;
  #port = 0;
  #leaderEpoch = 0;
  #producerEpoch = 0;
  #memberEpoch = 0;
  #nextAssignment: number[] | undefined;

  static async start({ transactionVersion = 2, handlers }: ScriptedBrokerOptions = {}): Promise<ScriptedBroker> {
    const broker = new ScriptedBroker();
    const features = [
      { name: 'transaction.version', minVersion: 0, maxVersion: transactionVersion },
      { name: 'share.version', minVersion: 0, maxVersion: 1 },
    ];
    const { listener, log } = await startListener({
      features: () => ({ supported: features, finalized: features, finalizedEpoch: 0 }),
      handlers: [
        ...broker.#metadataHandlers(),
        ...broker.#logHandlers(),
        ...broker.#groupHandlers(),
        ...broker.#transactionHandlers(),
        ...(handlers?.(broker) ?? []),
      ],
    });
    broker.#port = listener.port;
    broker.#kafka = new Kafka({ brokers: broker.address, world, logger: silentLogger, retryBackoffMs: 1 });
    onTestFinished(async () => {
      const closed = broker.kafka.close();
      // A test that has failed may have left requests that never finish.
      broker.kafka.cluster.close();
      await Promise.all([closed, listener.stop({ graceMs: 0 })]);
      expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
    });
    return broker;
  }

  get address(): string {
    return `${host}:${this.#port}`;
  }

  get kafka(): Kafka {
    return must(this.#kafka);
  }

  /** Appends one record for each letter, which is both its key and its value. */
  append(partition: string, letters: string): void {
    for (const letter of letters) this.#append(partition, { key: Buffer.from(letter), value: Buffer.from(letter) });
  }

  /** Elects a leader that lacks the records from `offset`. */
  truncate(partition: string, offset: number): void {
    this.#logOf(partition).splice(offset);
    this.#leaderEpoch++;
  }

  /** Gives a topic a new ID, and deletes the records and the offset of its first partition. */
  recreate(topic: string): void {
    this.#topicIds.delete(topic);
    this.#logs.delete(`${topic}-0`);
    this.commits.delete(`${topic}-0`);
  }

  topicIdOf(topic: string): Uuid {
    return getOrCreate(this.#topicIds, topic, () => randomUuid(world.random));
  }

  /** Changes the member's partitions of `orders` with its next heartbeat. */
  assign(partitions: number[]): void {
    this.#nextAssignment = partitions;
  }

  /** Gives the member a new epoch with its next heartbeat, as the end of a rebalance does. */
  bumpMemberEpoch(): void {
    this.#memberEpoch++;
  }

  requestsOf<A extends Api>(api: A): RequestOf<A>[] {
    return getOrCreate(this.#requests, api, () => []) as RequestOf<A>[];
  }

  /** Responds to the next requests of an API with these error codes. */
  failNext(api: Api, ...errorCodes: ErrorCode[]): void {
    this.#errors.set(api, errorCodes);
  }

  /** Withholds the next request of an API until `meanwhile` has finished. Resolves when it has. */
  delayNext(api: Api, meanwhile: () => unknown = settle): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#delays.set(api, async () => {
      await meanwhile();
      resolve();
    });
    return promise;
  }

  untilWritten(write: string): Promise<void> {
    return until(() => this.writes.includes(write), write);
  }

  /** Returns a handler for an API up to `maxVersion`, which follows `failNext` and `delayNext`. */
  serve<A extends Api>(api: A, maxVersion: number, respond: Respond<A>): BoundHandler {
    const handle = async (request: RequestOf<A>): Promise<ResponseInputOf<A>> => {
      this.requestsOf(api).push(request);
      const delay = this.#delays.get(api);
      this.#delays.delete(api);
      await delay?.();
      return await respond(request, this.#errors.get(api)?.shift() ?? ErrorCode.NONE);
    };
    return { api, versions: [api.versions.min, maxVersion], pipelined: false, handle };
  }

  #onWrite(text: string, errorCode: ErrorCode): void {
    this.writes.push(errorCode === ErrorCode.NONE ? text : `${text}: ${errorName(errorCode)}`);
  }

  #logOf(partition: string): Entry[] {
    return getOrCreate(this.#logs, partition, () => []);
  }

  #append(partition: string, { key, value }: Omit<Entry, 'leaderEpoch'>): void {
    this.#logOf(partition).push({ key, value, leaderEpoch: this.#leaderEpoch });
  }

  #metadataHandlers(): BoundHandler[] {
    const replicas = { errorCode: ErrorCode.NONE, leaderId: nodeId, replicaNodes: [nodeId], isrNodes: [nodeId] };
    return [
      this.serve(Metadata, 12, ({ topics }, errorCode) => ({
        brokers: [{ nodeId, host, port: this.#port }],
        topics: (topics ?? []).map(({ name }) => ({
          errorCode,
          name,
          topicId: this.topicIdOf(must(name)),
          partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, leaderEpoch: this.#leaderEpoch, ...replicas })),
        })),
      })),
      this.serve(FindCoordinator, 3, (_, errorCode) => ({ errorCode, nodeId, host, port: this.#port })),
      this.serve(DescribeConfigs, 4, ({ resources }, errorCode) => ({
        results: resources.map((resource) => ({ ...resource, errorCode, errorMessage: null, configs: [compacted] })),
      })),
    ];
  }

  #logHandlers(): BoundHandler[] {
    return [
      this.serve(Produce, 11, ({ topicData }, errorCode) => ({
        responses: topicData.map(({ name, partitionData }) => ({
          name,
          partitionResponses: partitionData.map(({ index, records }) => {
            return { index, errorCode, baseOffset: this.#produce(`${name}-${index}`, must(records), errorCode) };
          }),
        })),
      })),
      this.serve(Fetch, 12, async ({ topics }, errorCode) => {
        await pause(1);
        const responses = topics.map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.map((wanted) => this.#fetch(topic, wanted, errorCode)),
        }));
        return { responses };
      }),
      this.serve(ListOffsets, 7, ({ topics }, errorCode) => ({
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, timestamp }) => {
            const { length } = this.#logOf(`${name}-${partitionIndex}`);
            return { partitionIndex, errorCode, offset: timestamp === earliest ? 0 : length };
          }),
        })),
      })),
      this.serve(OffsetForLeaderEpoch, 4, ({ topics }, errorCode) => ({
        topics: topics.map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.map(({ partition, leaderEpoch }) => {
            const entries = this.#logOf(`${topic}-${partition}`).filter((entry) => entry.leaderEpoch <= leaderEpoch);
            return { partition, errorCode, leaderEpoch, endOffset: entries.length };
          }),
        })),
      })),
    ];
  }

  /** Returns the base offset. */
  #produce(partition: string, batch: Chunks, errorCode: ErrorCode): number {
    const records = [...recordsOf(batch)];
    const baseOffset = this.#logOf(partition).length;
    this.#onWrite(`Produce ${partition} ${records.map(({ value }) => String(value)).join(' ')}`, errorCode);
    if (errorCode === ErrorCode.NONE) for (const record of records) this.#append(partition, record);
    return baseOffset;
  }

  #fetch(topic: string, wanted: RequestOf<typeof Fetch>['topics'][number]['partitions'][number], errorCode: ErrorCode) {
    const { partition: partitionIndex, fetchOffset, currentLeaderEpoch } = wanted;
    const log = this.#logOf(`${topic}-${partitionIndex}`);
    const result = { partitionIndex, errorCode, highWatermark: log.length, abortedTransactions: null, records: null };
    if (errorCode !== ErrorCode.NONE) return result;
    if (currentLeaderEpoch < this.#leaderEpoch) return { ...result, errorCode: ErrorCode.FENCED_LEADER_EPOCH };
    if (fetchOffset > log.length) return { ...result, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
    const batches = log.map(({ key, value, leaderEpoch: partitionLeaderEpoch }, baseOffset) => {
      return buildBatch({ baseOffset, partitionLeaderEpoch, records: [{ key, value, timestamp: 0 }] });
    });
    return { ...result, records: Chunks.from(batches.slice(fetchOffset)) };
  }

  #groupHandlers(): BoundHandler[] {
    return [
      this.serve(ConsumerGroupHeartbeat, 1, (request, errorCode) => ({
        ...this.#heartbeat(request, errorCode),
        guardsFinishedRanges: this.guardsFinishedRanges,
      })),
      this.serve(ShareGroupHeartbeat, 1, (request, errorCode) => this.#heartbeat(request, errorCode)),
      this.serve(OffsetCommit, 9, ({ topics }, errorCode) => this.#commit(OffsetCommit, topics, errorCode)),
      this.serve(OffsetFetch, 9, ({ groups }, errorCode) => ({
        groups: groups.map(({ groupId, topics }) => ({
          groupId,
          errorCode,
          topics: (topics ?? [{ name: 'orders', partitionIndexes: [0, 1] }]).map(({ name, partitionIndexes }) => ({
            name,
            partitions: partitionIndexes.map((partitionIndex) => {
              const commit = errorCode === ErrorCode.NONE ? this.commits.get(`${name}-${partitionIndex}`) : undefined;
              return { partitionIndex, errorCode: ErrorCode.NONE, committedOffset: -1, metadata: null, ...commit };
            }),
          })),
        })),
      })),
    ];
  }

  #heartbeat({ memberId, memberEpoch }: { memberId: string; memberEpoch: number }, errorCode: ErrorCode) {
    if (errorCode !== ErrorCode.NONE) return { errorCode, memberEpoch, heartbeatIntervalMs };
    const isJoining = memberEpoch === 0;
    if (isJoining) this.#memberEpoch++;
    const partitions = this.#nextAssignment ?? (isJoining ? [0] : undefined);
    this.#nextAssignment = undefined;
    const assignment = partitions && { topicPartitions: [{ topicId: this.topicIdOf('orders'), partitions }] };
    return { errorCode, memberId, memberEpoch: this.#memberEpoch, heartbeatIntervalMs, assignment };
  }

  #commit(api: Api, topics: RequestOf<typeof OffsetCommit>['topics'], errorCode: ErrorCode) {
    const commits = api === TxnOffsetCommit ? this.#transactionCommits : this.commits;
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedMetadata: metadata, ...commit } of partitions) {
        this.#onWrite(`${api.name} ${name}-${partitionIndex}@${commit.committedOffset}`, errorCode);
        if (errorCode === ErrorCode.NONE) commits.set(`${name}-${partitionIndex}`, { ...commit, metadata });
      }
    }
    const results = topics.map(({ name, partitions }) => {
      return { name, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) };
    });
    return { topics: results };
  }

  #transactionHandlers(): BoundHandler[] {
    const nextEpoch = (errorCode: ErrorCode) => {
      if (errorCode === ErrorCode.NONE) this.#producerEpoch++;
      return { errorCode, producerId: 1, producerEpoch: this.#producerEpoch };
    };
    return [
      this.serve(InitProducerId, 5, (_, errorCode) => nextEpoch(errorCode)),
      this.serve(AddPartitionsToTxn, 3, (_, errorCode) => {
        this.#onWrite('AddPartitionsToTxn', errorCode);
        const resultsByPartition = [{ partitionIndex: 0, partitionErrorCode: errorCode }];
        return { resultsByTopicV3AndBelow: [{ name: '', resultsByPartition }] };
      }),
      this.serve(AddOffsetsToTxn, 3, (_, errorCode) => {
        this.#onWrite('AddOffsetsToTxn', errorCode);
        return { errorCode };
      }),
      this.serve(TxnOffsetCommit, 5, ({ topics }, errorCode) => this.#commit(TxnOffsetCommit, topics, errorCode)),
      this.serve(EndTxn, 5, ({ committed }, errorCode) => {
        this.#onWrite(committed ? 'EndTxn commit' : 'EndTxn abort', errorCode);
        if (errorCode === ErrorCode.NONE) this.#endTransaction({ committed });
        return nextEpoch(errorCode);
      }),
    ];
  }

  #endTransaction({ committed }: { readonly committed: boolean }): void {
    if (committed) for (const [partition, commit] of this.#transactionCommits) this.commits.set(partition, commit);
    this.#transactionCommits.clear();
  }
}
