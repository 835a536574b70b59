/**
 * Deletes, recreates and expands a topic while producers write to it. If a record was produced by topic ID and
 * acknowledged, it must stay at its offset until that topic is deleted. As in Kafka, a record produced by topic name
 * may end up in either the old or the recreated topic.
 */
import { Chunks, type Millis } from '@tidelog/base';
import { buildBatch, CreatePartitions, ErrorCode, errorName, isRetriable, Produce } from '@tidelog/protocol';
import type { ClusterSettings } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { contentOf } from '../oracle/final-check.ts';
import { Violation } from '../violation.ts';
import type { Admin } from './admin.ts';
import { onlyNetworkErrors, type Leader, type SimClient } from './sim-client.ts';

export const churnTopic = 'churn';
const firstPartitions = 5;
const maxPartitions = 7;
const maxTopicLifetimeMs: Millis = 6000;
/**
 * The number of producers per partition. There are several, so that the load continues while one producer's request is
 * waiting on the leader of a deleted topic.
 */
const producers = 3;
const intervalMs: Millis = 200;
const retryMs: Millis = 40;
const produceTimeoutMs: Millis = 3000;
/** The last Produce version that identifies topics by name. */
const byName = 12;

interface Written {
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
  readonly leader: Leader;
  readonly acks: number;
}

export interface ChurnOptions {
  readonly cluster: SimCluster;
  readonly client: SimClient;
  readonly admin: Admin;
}

export class Churn {
  readonly #options: ChurnOptions;
  /** The acknowledged records by offset, keyed by topic ID and partition. */
  readonly #acknowledged = new Map<string, Map<number, string>>();
  #records = 0;
  #isOver = false;
  #busy = 1;

  constructor(options: ChurnOptions) {
    this.#options = options;
  }

  start(): void {
    const { client } = this.#options;
    client.spawn(() => this.#operate());
    for (let i = 0; i < maxPartitions * producers; i++) client.spawn(() => this.#produce(i % maxPartitions, i));
  }

  /** Returns the settings that the topic is created with. */
  static settingsOf(settings: ClusterSettings): ClusterSettings {
    return { ...settings, partitions: firstPartitions };
  }

  /** Stops producing and stops recreating the topic. The most recently created topic is not deleted. */
  stop(): void {
    this.#isOver = true;
  }

  /** True once the producers and the operator have finished. */
  get isQuiescent(): boolean {
    return this.#busy === 0;
  }

  /** Checks that the most recently created topic contains all of its acknowledged records. */
  async check(): Promise<void> {
    const { cluster } = this.#options;
    for (const node of cluster.nodes) {
      for (const replica of node.node?.broker?.broker.replicas.all() ?? []) {
        const acknowledged = this.#acknowledged.get(`${replica.topicId}-${replica.partition}`);
        if (acknowledged === undefined) continue;
        const records = await contentOf(cluster, replica, node.id);
        for (const [offset, value] of acknowledged) {
          if (records.get(offset) === value) continue;
          const found = records.get(offset) ?? 'nothing';
          const where = `${churnTopic}-${replica.partition} (${replica.topicId}) on node ${node.id}`;
          throw new Violation(
            'acknowledged record lost',
            `${where} has ${found} at offset ${offset}, expected ${value}`,
          );
        }
      }
    }
  }

  async #operate(): Promise<void> {
    const { client, admin, cluster } = this.#options;
    while (!this.#isOver) {
      if (client.random.next() < 0.15) await this.#grow();
      else {
        cluster.note(`the topic "${churnTopic}" is deleted and recreated`);
        await admin.recreateNow(churnTopic);
        // Let the producers learn the new topic ID before all brokers have deleted the old replicas.
        await client.refresh();
      }
      await client.sleep(maxTopicLifetimeMs * client.random.next() ** 2);
    }
    // Make sure that the topic exists, even if the last attempt to recreate it failed.
    await admin.create(churnTopic, Infinity);
    this.#busy--;
  }

  async #grow(): Promise<void> {
    const { client, cluster } = this.#options;
    const count = client.partitionsOf(churnTopic) + 1;
    if (count > maxPartitions) return;
    cluster.note(`the topic "${churnTopic}" grows to ${count} partitions`);
    const topics = [{ name: churnTopic, count, assignments: null }];
    await client.call(CreatePartitions, { topics, timeoutMs: produceTimeoutMs, validateOnly: false });
  }

  async #produce(partition: number, producer: number): Promise<void> {
    const { client } = this.#options;
    this.#busy++;
    while (!this.#isOver) {
      const isWritten = await this.#write(partition, `churn-${producer}`);
      await client.sleep((isWritten ? intervalMs : retryMs) * 2 * client.random.next());
      if (!isWritten) await client.refresh();
    }
    this.#busy--;
  }

  async #write(partition: number, channel: string): Promise<boolean> {
    const { client } = this.#options;
    const leader = client.leaderOf(churnTopic, partition);
    const topicId = client.topicId(churnTopic);
    if (leader === undefined || topicId === undefined) return false;
    const value = `c${this.#records++}`;
    const isByName = client.random.next() < 0.2;
    const acks = client.random.next() < 0.5 ? 1 : -1;
    const record = { key: null, value: Buffer.from(value), timestamp: client.world.clock.wall() };
    const partitionData = [{ index: partition, records: Chunks.of(buildBatch({ codec: 'none', records: [record] })) }];
    const request = { acks, timeoutMs: produceTimeoutMs, topicData: [{ name: churnTopic, topicId, partitionData }] };
    const to = { nodeId: leader.nodeId, channel, ...(isByName && { maxVersion: byName }) };
    const response = await client.send(to, Produce, request).catch(onlyNetworkErrors);
    const reply = response?.responses[0]?.partitionResponses[0];
    if (reply === undefined) return false;
    const { errorCode, baseOffset: offset } = reply;
    const isWritten = errorCode === ErrorCode.NONE;
    if (isWritten && !isByName) this.#onAcknowledged({ topicId, partition, offset, value, leader, acks });
    if (isWritten || isRetriable(errorCode)) return isWritten;
    throw new Violation(
      'unexpected error code',
      `${churnTopic}-${partition}: producing ${value} failed with ${errorName(errorCode)}`,
    );
  }

  #onAcknowledged(written: Written): void {
    const { topicId, partition, offset, value, acks } = written;
    const where = `${churnTopic}-${partition} (${topicId})`;
    this.#options.cluster.trace(`${where}: ${value} acknowledged at ${offset}`);
    if (acks === -1) {
      const key = `${topicId}-${partition}`;
      let known = this.#acknowledged.get(key);
      if (known === undefined) this.#acknowledged.set(key, (known = new Map()));
      const other = known.get(offset);
      known.set(offset, value);
      if (other !== undefined) {
        throw new Violation(
          'inconsistent offset',
          `${where}: both ${other} and ${value} were acknowledged at offset ${offset}`,
        );
      }
    }
    const end = this.#endOf(written);
    if (end === Infinity) this.#options.cluster.exempt('acknowledgment by an unknown log');
    if (end > offset) return;
    throw new Violation(
      'acknowledged by the wrong log',
      `${where}: ${value} was acknowledged at offset ${offset}, but the log ends at ${end}`,
    );
  }

  /**
   * Returns the log end offset of the leader that acknowledged the record. Returns Infinity if leadership has changed
   * since, or if the topic may have been deleted.
   */
  #endOf({ topicId, partition, leader }: Written): number {
    const { nodes, views } = this.#options.cluster;
    views.poll();
    const view = views.of({ topicId, partition });
    if (view?.leader !== leader.nodeId || view.leaderEpoch !== leader.leaderEpoch) return Infinity;
    const ends = nodes.map(({ id, node }) => {
      const replicas = node?.broker?.broker.replicas;
      if (replicas?.image.topics.getById(topicId) === undefined) return Infinity;
      return id === leader.nodeId ? (replicas.getById(topicId, partition)?.logEndOffset ?? -1) : -1;
    });
    return Math.max(...ends);
  }
}
