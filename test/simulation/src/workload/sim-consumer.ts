/**
 * Consumes one partition from the beginning, from the leader or from the preferred read replica in its rack (KIP-392).
 * Checks that offsets are consecutive, whichever replica serves them. With `rereads`, it occasionally seeks back for a
 * few fetches, which forces reads from disk.
 */
import type { Millis } from '@tidelog/core';
import {
  batchesOf,
  ErrorCode,
  errorName,
  Fetch,
  isRetriable,
  recordsOf,
  verifyCrc,
  type ResponseOf,
} from '@tidelog/protocol';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { Violation } from '../violation.ts';
import { onlyNetworkErrors, type SimClient } from './sim-client.ts';

export interface SimConsumerOptions {
  readonly client: SimClient;
  readonly topic: string;
  readonly partition: number;
  readonly history: PartitionHistory;
  /** The consumer's rack, or an empty string for none. */
  readonly rack: string;
  /** Returns true while a replica is corrupt. Fetch errors are then retried instead of reported as violations. */
  readonly toleratesCorruption: () => boolean;
  readonly rereads: boolean;
}

type Fetched = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

/** The preferred read replica, and the time at which the consumer returns to the leader. */
interface ReadReplica {
  readonly nodeId: number;
  readonly until: Millis;
}

const retryMs = 40;
const rereadChance = 0.03;
const rereadFetches = 20;
/** How long the consumer keeps a preferred read replica. Corresponds to metadata.max.age.ms. */
const readReplicaMs: Millis = 8000;

export class SimConsumer {
  readonly #options: SimConsumerOptions;
  #position = 0;
  /**
   * The highest position that the consumer has reached. After seeking back, the consumer makes `#fetchesBack` fetches
   * and then jumps forward to this position.
   */
  #frontier = 0;
  #fetchesBack = 0;
  #readReplica: ReadReplica | undefined;
  #stopped = false;
  #isSettled = false;

  constructor(options: SimConsumerOptions) {
    this.#options = options;
  }

  get partition(): number {
    return this.#options.partition;
  }

  get position(): number {
    return this.#position;
  }

  start(): void {
    this.#options.client.spawn(() => this.#run());
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Stops seeking back, so that the consumer reaches the end of the log. */
  settle(): void {
    this.#isSettled = true;
  }

  async #run(): Promise<void> {
    const { client, rereads } = this.#options;
    while (!this.#stopped) {
      if (rereads) this.#maybeSeekBack();
      const fetched = await this.#fetch();
      if (fetched !== undefined && this.#take(fetched)) continue;
      // Return to the leader after an error, except for UNKNOWN_LEADER_EPOCH, which only means that the read replica's
      // metadata is stale.
      if (fetched?.errorCode !== ErrorCode.UNKNOWN_LEADER_EPOCH) this.#readReplica = undefined;
      await client.sleep(retryMs * (1 + client.random.next()));
      await client.refresh();
    }
  }

  #maybeSeekBack(): void {
    const { random } = this.#options.client;
    this.#frontier = Math.max(this.#frontier, this.#position);
    if (!this.#isSettled && random.next() < rereadChance) {
      this.#position = Math.floor(this.#frontier * random.next() ** 3);
      this.#fetchesBack = rereadFetches;
    } else if (this.#fetchesBack > 0 && --this.#fetchesBack === 0) {
      this.#position = this.#frontier;
    }
  }

  async #fetch(): Promise<Fetched | undefined> {
    const { client, topic, partition, rack } = this.#options;
    const leader = client.leaderOf(topic, partition);
    const topicId = client.topicId(topic);
    if (leader === undefined || topicId === undefined) return undefined;
    if (this.#readReplica !== undefined && this.#readReplica.until <= client.now) this.#readReplica = undefined;
    const position = {
      partition,
      currentLeaderEpoch: leader.leaderEpoch,
      fetchOffset: this.#position,
      partitionMaxBytes: 16_384,
    };
    const request = {
      maxWaitMs: 300,
      minBytes: 1,
      maxBytes: 65_536,
      topics: [{ topic, topicId, partitions: [position] }],
      forgottenTopicsData: [],
      rackId: rack,
    };
    const to = { nodeId: this.#readReplica?.nodeId ?? leader.nodeId, channel: `fetch-${partition}` };
    const response = await client.send(to, Fetch, request).catch(onlyNetworkErrors);
    return response?.responses[0]?.partitions[0];
  }

  /** Checks and consumes a fetch response. Returns false if the caller should back off and refresh the metadata. */
  #take(fetched: Fetched): boolean {
    // A follower may lag behind the position, so retry on the leader.
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && this.#readReplica !== undefined) return false;
    const { deletedEnd } = this.#options.history;
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && this.#position < deletedEnd) {
      // Skip deleted records only up to this broker's log start offset. The broker may be a former leader, whose log
      // can end before the offset up to which the new leader deleted.
      this.#position = Math.min(deletedEnd, Math.max(this.#position, fetched.logStartOffset));
      return false;
    }
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.#fail(
        'committed record lost',
        `offset ${this.#position} was reached earlier, but is now out of range on the leader`,
      );
    }
    if (fetched.errorCode !== ErrorCode.NONE) {
      if (isRetriable(fetched.errorCode) || this.#options.toleratesCorruption()) return false;
      this.#fail(
        'unexpected error code',
        `the fetch at offset ${this.#position} failed with ${errorName(fetched.errorCode)}`,
      );
    }
    if (fetched.preferredReadReplica >= 0) {
      this.#readReplica = { nodeId: fetched.preferredReadReplica, until: this.#options.client.now + readReplicaMs };
    }
    if (fetched.records === null) return true;
    for (const { header, bytes } of batchesOf(fetched.records)) {
      if (header.lastOffset < this.#position) continue;
      if (!verifyCrc(bytes, 0, header)) {
        this.#fail('corrupt record served', `the batch at offset ${header.baseOffset} has an invalid CRC`);
      }
      if (header.lastOffset >= fetched.highWatermark) {
        this.#fail(
          'served before commit',
          `the batch at ${header.baseOffset} is beyond high watermark ${fetched.highWatermark}`,
        );
      }
      for (const { offset, value } of recordsOf(bytes)) this.#see(offset, value);
    }
    return true;
  }

  #see(offset: number, value: Buffer | null): void {
    if (offset < this.#position) return;
    if (offset > this.#position) {
      this.#fail('offset skipped', `expected offset ${this.#position}, but received ${offset}`);
    }
    this.#position = offset + 1;
    this.#options.history.onSeen(offset, nameOf(value));
  }

  #fail(invariant: string, message: string): never {
    const { client, topic, partition } = this.#options;
    throw new Violation(invariant, `${topic}-${partition}, consumer ${client.hostName}: ${message}`);
  }
}

/** Returns the name that the producer gave a record, which is its value without the padding. */
export function nameOf(value: Buffer | null): string {
  const text = value?.toString('latin1') ?? '';
  const end = text.indexOf(' ');
  return end < 0 ? text : text.slice(0, end);
}
