/**
 * Samples the high watermarks of consumed partitions on demand, and keeps their history for lag estimates. If this
 * broker has an in-sync replica of a partition, it reads the high watermark locally. For all other partitions, it sends
 * batched ListOffsets requests to their leaders.
 */
import type { TopicPartition, World } from '@tidelog/core';
import type { PeerConnections } from '@tidelog/net';
import type { Replicas } from '../replication/replicas.ts';
import { LogEndHistory } from './core/log-end-history.ts';
import { RemoteEndOffsets } from './remote-end-offsets.ts';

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

const partitionsPerStep = 256;

export class LogEnds {
  readonly #deps: LogEndsDeps;
  readonly #remote: RemoteEndOffsets;
  /**
   * The sample histories, by topic ID and partition. The map is reused across rounds, because rebuilding it would
   * account for most of the memory that a scrape allocates.
   */
  readonly #histories = new Map<string, Map<number, SampledPartition>>();
  #round = 0;

  constructor(deps: LogEndsDeps) {
    this.#deps = deps;
    this.#remote = new RemoteEndOffsets(deps.peers);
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
    this.#remote.close();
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

  #fetchEndOffsets(leader: number, partitions: readonly TopicPartition[]): Promise<void> {
    const { clock } = this.#deps.world;
    return this.#remote.fetch(leader, partitions, (partition, end) =>
      this.of(partition)?.observe(end, clock.monotonic()),
    );
  }
}
