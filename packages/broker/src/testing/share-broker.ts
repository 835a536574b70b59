/**
 * A standalone broker for tests of share-partitions, with a real share coordinator and a manual clock. The tests
 * initialize the share state themselves, so they need no group membership.
 */
import { ConfigResourceType } from '@tidelog/config';
import { type ShareStateRead } from '@tidelog/coordinator';
import {
  Chunks,
  createNodeWorld,
  must,
  NodeTimers,
  randomUuid,
  SeededRandom,
  shareStateTopic,
  type Timers,
  type Uuid,
  type World,
} from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { newPartition } from '@tidelog/metadata';
import {
  batchesOf,
  buildBatch,
  ErrorCode,
  errorName,
  InitializeShareGroupState,
  Produce,
  recordsOf,
  type BatchInput,
  type Record as LogRecord,
  type RecordInput,
} from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { SharePartitionStats } from '../share/share-metrics.ts';
import { until } from './client.ts';
import { ShareMember } from './share-member.ts';
import { StandaloneBroker, type BrokerFactory } from './standalone-broker.ts';

type Configs = Readonly<Record<string, string | number | boolean | null>>;

export interface TestQueueOptions {
  readonly partitions?: number;
  readonly topic?: Configs;
  readonly group?: Configs;
  /** Defaults to 0. */
  readonly startOffset?: number;
}

/** Code uses a timer of at most 1 ms to yield to the event loop, so such a timer advances the clock by itself. */
function yieldingTimers(time: VirtualTime): Timers {
  const real = new NodeTimers();
  return {
    endOfTurn: (callback) => real.endOfTurn(callback),
    after: (delayMs, callback) => {
      const timer = time.timers.after(delayMs, callback);
      if (delayMs > 1) return timer;
      const deadline = time.clock.monotonic() + delayMs;
      const trigger = real.after(0, () => time.jump(Math.max(0, deadline - time.clock.monotonic())));
      return {
        cancel: () => {
          trigger.cancel();
          timer.cancel();
        },
      };
    },
  };
}

export class ShareBroker {
  readonly #random = new SeededRandom(1);
  readonly standalone: StandaloneBroker;
  readonly world: World;
  readonly time: VirtualTime;
  readonly #queues: TestQueue[] = [];

  private constructor(standalone: StandaloneBroker, world: World, time: VirtualTime) {
    this.standalone = standalone;
    this.world = world;
    this.time = time;
  }

  static async start(
    authorizer?: Parameters<typeof StandaloneBroker.start>[1],
    createBroker?: BrokerFactory,
  ): Promise<ShareBroker> {
    const time = new VirtualTime({ wallStart: 1_700_000_000_000, minDelayMs: 0 });
    const world = {
      ...createNodeWorld(),
      clock: time.clock,
      timers: yieldingTimers(time),
      random: new SeededRandom(2),
    };
    const standalone = await time.runUntil(StandaloneBroker.start(world, authorizer, createBroker));
    const started = new ShareBroker(standalone, world, time);
    started.standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 2 });
    await started.createTopic(shareStateTopic, { configs: { 'max.message.bytes': 1 << 24 } });
    await until(() => started.standalone.broker.shareState.coordinator.serves(0), 'the share coordinator');
    return started;
  }

  async createTopic(
    name: string,
    { partitions = 1, configs = {} }: { readonly partitions?: number; readonly configs?: Configs } = {},
  ): Promise<Uuid> {
    const topicId = randomUuid(this.#random);
    const ids = Array.from({ length: partitions }, (_, partitionId) => partitionId);
    this.standalone.commit(
      { type: 'topic', name, topicId },
      ...ids.map((partitionId) => newPartition({ topicId, partitionId, replicas: [1] })),
      ...configRecords(ConfigResourceType.TOPIC, name, configs),
    );
    await until(() => ids.every((id) => this.standalone.broker.replicas.get(name, id)?.role === 'leader'), name);
    return topicId;
  }

  configure(type: 'TOPIC' | 'GROUP' | 'BROKER', name: string, configs: Configs): void {
    const records = configRecords(ConfigResourceType[type], name, configs);
    if (records.length > 0) this.standalone.commit(...records);
  }

  /** Creates a topic and a share group with the same new name. */
  async createQueue({
    partitions = 1,
    topic = {},
    group = {},
    startOffset = 0,
  }: TestQueueOptions = {}): Promise<TestQueue> {
    const name = `jobs${this.#queues.length}`;
    const configs = { 'message.timestamp.after.max.ms': Number.MAX_SAFE_INTEGER, ...topic };
    const topicId = await this.createTopic(name, { partitions, configs });
    this.configure('GROUP', name, { 'share.retry.backoff.ms': 0, ...group });
    const queue = new TestQueue(this.standalone, this.time, { name, topicId, partitions });
    this.#queues.push(queue);
    await queue.initialize({ stateEpoch: 1, startOffset });
    return queue;
  }

  /** Returns the committed records of a topic's first partition. */
  async records(topic: string): Promise<LogRecord[]> {
    const replica = must(this.standalone.broker.replicas.get(topic, 0));
    const read = await replica.read({ offset: 0, maxBytes: 1 << 24, minOneBatch: true, upTo: 'highWatermark' });
    return [...batchesOf(read.kind === 'data' ? read.records : Chunks.empty)].flatMap(({ bytes }) => [
      ...recordsOf(bytes),
    ]);
  }

  /** Closes the connections of all members, which ends their sessions. */
  disconnectAll(): void {
    for (const queue of this.#queues) for (const member of queue.members.splice(0)) member.disconnect();
  }

  stop(): Promise<void> {
    return this.time.runUntil(this.standalone.stop());
  }
}

function configRecords(resourceType: number, resourceName: string, configs: Configs) {
  return Object.entries(configs).map(([name, value]) => {
    return { type: 'config', resourceType, resourceName, name, value: value === null ? null : String(value) } as const;
  });
}

export class TestQueue {
  readonly #standalone: StandaloneBroker;
  readonly #time: VirtualTime;
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: number;
  readonly members: ShareMember[] = [];

  constructor(
    standalone: StandaloneBroker,
    time: VirtualTime,
    topic: Pick<TestQueue, 'name' | 'topicId' | 'partitions'>,
  ) {
    this.#standalone = standalone;
    this.#time = time;
    this.name = topic.name;
    this.topicId = topic.topicId;
    this.partitions = topic.partitions;
  }

  get replica(): Replica {
    return must(this.#standalone.broker.replicas.get(this.name, 0));
  }

  /** The state of the first partition, if it is loaded. */
  get stats(): SharePartitionStats | undefined {
    return [...this.#standalone.broker.shares.stats()].find(({ groupId }) => groupId === this.name);
  }

  /** Initializes the share state, as the group coordinator does for a new group or when offsets are altered. */
  async initialize(state: { readonly stateEpoch: number; readonly startOffset: number }): Promise<void> {
    const partitions = Array.from({ length: this.partitions }, (_, partition) => ({ partition, ...state }));
    const request = { groupId: this.name, topics: [{ topicId: this.topicId, partitions }] };
    const { results } = await this.#standalone.request(InitializeShareGroupState, request);
    check(results[0]?.partitions[0]?.errorCode);
  }

  /** Returns the persisted state of the first partition. */
  persisted(): Promise<ShareStateRead> {
    const key = { groupId: this.name, topicId: this.topicId, partition: 0 };
    return this.#standalone.broker.shareState.persister.read(key, { leaderEpoch: -1, endOffsetOf: () => undefined });
  }

  /** Appends one batch, with the given records or with that number of records. */
  async add(
    records: number | readonly Partial<RecordInput>[],
    { partition = 0, ...batch }: Partial<BatchInput> & { readonly partition?: number } = {},
  ): Promise<void> {
    const defaults = { key: null, value: Buffer.from('job'), timestamp: this.#time.clock.wall() };
    const list = typeof records === 'number' ? Array.from({ length: records }, () => ({})) : records;
    const bytes = buildBatch({ ...batch, records: list.map((record) => ({ ...defaults, ...record })) });
    const topicData = [{ topicId: this.topicId, partitionData: [{ index: partition, records: Chunks.of(bytes) }] }];
    const { responses } = await this.#standalone.request(Produce, { acks: -1, timeoutMs: 5000, topicData });
    check(responses[0]?.partitionResponses[0]?.errorCode);
  }

  member(memberId: string): ShareMember {
    const { name: groupId, topicId, partitions } = this;
    const member = new ShareMember(this.#standalone, { groupId, memberId, topicId, partitions });
    this.members.push(member);
    return member;
  }

  /** Starts a new leader epoch, on this broker by default. */
  async elect(leader = 1): Promise<void> {
    const { replica } = this;
    const { leaderEpoch } = replica;
    this.#standalone.commit({ type: 'partitionChange', topicId: this.topicId, partitionId: 0, leader });
    await until(() => replica.leaderEpoch > leaderEpoch, 'the new leader epoch');
  }
}

function check(errorCode: number | undefined): void {
  if (errorCode !== ErrorCode.NONE) throw new Error(`the request failed with ${errorName(errorCode ?? -1)}`);
}
