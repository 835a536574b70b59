/**
 * Measures how long the partitions of the load topic do not accept acks=all writes. The probe reads the metadata of
 * every broker and abandons a write as soon as the partition has a new leader, so it measures the cluster and not the
 * timeouts of a client.
 */
import { Chunks, type Millis } from '@tidelog/base';
import { buildBatch, ErrorCode, Produce } from '@tidelog/protocol';
import { loadTopic as topic } from '../cluster/settings.ts';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { onlyNetworkErrors, type SimClient } from './sim-client.ts';

/** How long one partition went without an acknowledgment. */
export interface Downtime {
  readonly partition: number;
  readonly longestMs: Millis;
  /** The sum of all outages. */
  readonly totalMs: Millis;
}

const intervalMs = 500;
const metadataIntervalMs = 1000;
const timeoutMs = 8000;
/** A shorter time between two acknowledgments counts as latency, not as an outage. */
const minOutageMs = 3000;
/** Makes each record larger than an Ethernet frame, so that a link that drops large packets drops the record. */
const padding = '.'.repeat(2000);

export class AvailabilityProbe {
  readonly #client: SimClient;
  readonly #acknowledgedAt = new Map<number, Millis[]>();
  #isStopped = false;

  constructor(client: SimClient, histories: ReadonlyMap<number, PartitionHistory>) {
    this.#client = client;
    for (let nodeId = 1; nodeId <= client.brokers; nodeId++) client.spawn(() => this.#followMetadata(nodeId));
    for (const [partition, history] of histories) {
      const times: Millis[] = [];
      this.#acknowledgedAt.set(partition, times);
      client.spawn(() => this.#probe(partition, history, times));
    }
  }

  /** True once every partition has acknowledged a write. */
  get isReady(): boolean {
    return [...this.#acknowledgedAt.values()].every((times) => times.length > 0);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns each partition's downtime between `since` and now, including an outage that has not ended. */
  downtimes(since: Millis): Downtime[] {
    return Array.from(this.#acknowledgedAt, ([partition, times]) => {
      const ends = [...times.filter((time) => time > since), this.#client.now];
      const gaps = ends.map((end, i) => end - (ends[i - 1] ?? since));
      const totalMs = gaps.filter((gap) => gap >= minOutageMs).reduce((sum, gap) => sum + gap, 0);
      return { partition, longestMs: Math.max(...gaps), totalMs };
    });
  }

  async #followMetadata(nodeId: number): Promise<void> {
    while (!this.#isStopped) {
      await this.#client.refreshFrom(nodeId);
      await this.#client.sleep(metadataIntervalMs);
    }
  }

  async #probe(partition: number, history: PartitionHistory, times: Millis[]): Promise<void> {
    const client = this.#client;
    const producer = `probe-${partition}`;
    const inFlightTo = new Set<number>();
    for (let index = 0; !this.#isStopped; await client.sleep(intervalMs)) {
      const nodeId = client.leaderOf(topic, partition)?.nodeId;
      if (nodeId === undefined || inFlightTo.has(nodeId)) continue;
      const value = `${producer}.${index}`;
      history.onSent(value, { producer, index: index++, idempotent: false });
      inFlightTo.add(nodeId);
      client.spawn(async () => {
        const offset = await this.#produce(nodeId, partition, value);
        inFlightTo.delete(nodeId);
        if (offset === undefined) return;
        history.onAcknowledged(value, offset);
        times.push(client.now);
      });
    }
  }

  /** Returns the offset of the record, or undefined if it was not acknowledged. */
  async #produce(nodeId: number, partition: number, value: string): Promise<number | undefined> {
    const client = this.#client;
    const record = { key: null, value: Buffer.from(`${value} ${padding}`), timestamp: client.world.clock.wall() };
    const partitionData = [{ index: partition, records: Chunks.of(buildBatch({ records: [record] })) }];
    const topicData = [{ name: topic, topicId: client.topicId(topic) ?? '', partitionData }];
    const to = { nodeId, channel: `probe-${partition}`, timeoutMs };
    const response = await client.send(to, Produce, { acks: -1, timeoutMs, topicData }).catch(onlyNetworkErrors);
    const reply = response?.responses[0]?.partitionResponses[0];
    return reply?.errorCode === ErrorCode.NONE ? reply.baseOffset : undefined;
  }
}
