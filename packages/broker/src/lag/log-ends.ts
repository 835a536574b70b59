/**
 * Samples the high watermarks of consumed partitions on demand, and keeps their history for lag estimates. If this
 * broker has an in-sync replica of a partition, it reads the high watermark locally. For all other partitions, it sends
 * batched ListOffsets requests to their leaders.
 */
import type { Millis, World } from '@tidelog/core';
import type { PeerConnection, PeerConnections } from '@tidelog/net';
import { ErrorCode, ListOffsets } from '@tidelog/protocol';
import type { TopicPartition } from '../../../core/src/topic-partition.ts';
import type { Replicas } from '../replication/replicas.ts';
import { LogEndHistory } from './core/log-end-history.ts';

export interface LogEndsDeps {
  readonly world: World;
  readonly replicas: Replicas;
  readonly peers: PeerConnections;
  readonly nodeId: number;
}

interface SampledPartition {
  readonly history: LogEndHistory;
  /** The last sampling round that included this partition. */
  round: number;
}

/**
 * The timeout of ListOffsets requests. A metrics scrape waits for these requests, so the timeout is short to keep an
 * unresponsive broker from stalling the scrape.
 */
const requestTimeoutMs: Millis = 1000;
const partitionsPerStep = 256;
const partitionsPerRequest = 1000;
const latest = -1;

export class LogEnds {
  readonly #deps: LogEndsDeps;
  readonly #connections = new Map<number, PeerConnection>();
  /**
   * The sample histories, by topic ID and partition. The map is reused across rounds, because rebuilding it would
   * account for most of the memory that a scrape allocates.
   */
  readonly #histories = new Map<string, Map<number, SampledPartition>>();
  #round = 0;

  constructor(deps: LogEndsDeps) {
    this.#deps = deps;
  }

  /** Returns the partition's history, or undefined if the last sampling round did not include it. */
  of({ topic, partition }: TopicPartition): LogEndHistory | undefined {
    const topicId = this.#deps.replicas.image.topics.get(topic)?.id ?? '';
    return this.#histories.get(topicId)?.get(partition)?.history;
  }

  /**
   * Samples the given partitions and all local in-sync replicas. Sampling the local replicas builds up a history in
   * case this broker later becomes the coordinator of the groups that consume them.
   */
  *sample(read: Iterable<TopicPartition>): Generator<unknown, void, undefined> {
    const { replicas, world, nodeId } = this.#deps;
    const round = ++this.#round;
    const now = world.clock.monotonic();
    let steps = 0;
    for (const replica of replicas.all()) {
      if (++steps % partitionsPerStep === 0) yield;
      if (replica.log === undefined || !replica.inSyncReplicas.includes(nodeId)) continue;
      this.#seen(replica.topicId, replica.partition, round).observe(replica.highWatermark, now);
    }
    const elsewhere = new Map<number, TopicPartition[]>();
    for (const one of read) {
      if (++steps % partitionsPerStep === 0) yield;
      const topic = replicas.image.topics.get(one.topic);
      if (topic === undefined || this.#isSeen(topic.id, one.partition, round)) continue;
      // Keep the history even if the partition has no leader; its last sample remains valid.
      this.#seen(topic.id, one.partition, round);
      const leader = topic.partitions.get(one.partition)?.leader ?? -1;
      if (leader < 0 || leader === nodeId) continue;
      const pending = elsewhere.get(leader);
      if (pending === undefined) elsewhere.set(leader, [one]);
      else pending.push(one);
    }
    for (const [topicId, partitions] of this.#histories) {
      for (const [partition, known] of partitions) if (known.round < round) partitions.delete(partition);
      if (partitions.size === 0) this.#histories.delete(topicId);
      yield;
    }
    if (elsewhere.size > 0)
      yield Promise.allSettled(
        Array.from(elsewhere, ([leader, partitions]) => this.#fetchEndOffsets(leader, partitions)),
      );
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #isSeen(topicId: string, partition: number, round: number): boolean {
    return this.#histories.get(topicId)?.get(partition)?.round === round;
  }

  #seen(topicId: string, partition: number, round: number): LogEndHistory {
    let topic = this.#histories.get(topicId);
    if (topic === undefined) this.#histories.set(topicId, (topic = new Map()));
    let known = topic.get(partition);
    if (known === undefined) topic.set(partition, (known = { history: new LogEndHistory(), round }));
    known.round = round;
    return known.history;
  }

  async #fetchEndOffsets(leader: number, partitions: readonly TopicPartition[]): Promise<void> {
    let connection = this.#connections.get(leader);
    if (connection === undefined) {
      this.#connections.set(leader, (connection = this.#deps.peers.open(leader, 'lag')));
    }
    const options = { timeoutMs: requestTimeoutMs };
    for (let from = 0; from < partitions.length; from += partitionsPerRequest) {
      const topics = Array.from(
        Map.groupBy(partitions.slice(from, from + partitionsPerRequest), ({ topic }) => topic),
        ([name, of]) => ({
          name,
          partitions: of.map(({ partition }) => ({ partitionIndex: partition, timestamp: latest })),
        }),
      );
      const request = { replicaId: -1, isolationLevel: 0, topics };
      const response = await connection.send(ListOffsets, request, options);
      const now = this.#deps.world.clock.monotonic();
      for (const { name, partitions: results } of response.topics) {
        for (const { partitionIndex, errorCode, offset } of results) {
          if (errorCode !== ErrorCode.NONE || offset < 0) continue;
          this.of({ topic: name, partition: partitionIndex })?.observe(offset, now);
        }
      }
    }
  }
}
