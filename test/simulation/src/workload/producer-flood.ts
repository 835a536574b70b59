/**
 * Writes each record with a new producer ID and an old timestamp, so that brokers keep evicting producers. It checks
 * that they stay within max.producer.ids. The other workloads get no exemption: their retries must still be detected.
 */
import { Chunks, sumOf, type Millis } from '@tidelog/base';
import { buildBatch, ErrorCode, IncrementalAlterConfigs, Produce } from '@tidelog/protocol';
import { maxProducerIdsOf } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { Admin, brokerResource } from './admin.ts';
import { onlyNetworkErrors, type SimClient } from './sim-client.ts';

export const floodTopic = 'flood';

const partitions = 3;
const intervalMs: Millis = 100;
const operatorIntervalMs: Millis = 10_000;
/** Longer than producer.id.eviction.idle.ms. */
const ageMs: Millis = 900_000;
/** The flood spares a leader above this usage, because no run lasts until that leader evicts its idle producers. */
const maxLeaderUsage = 0.6;
/** A broker evicts in steps of a twentieth of the limit. */
const maxUsage = 1.05;

export class ProducerFlood {
  readonly #cluster: SimCluster;
  readonly #client: SimClient;
  /** Above the IDs that the controller assigns. */
  #nextProducerId = 2 ** 48;
  #isStopped = false;

  constructor(cluster: SimCluster, client: SimClient) {
    this.#cluster = cluster;
    this.#client = client;
  }

  /** Starts creating the topic. The returned function reports whether it exists. */
  createTopic(): () => boolean {
    const settings = { ...this.#cluster.settings, partitions };
    let exists = false;
    new Admin(this.#client, { settings, topics: [floodTopic] }).createTopics(() => (exists = true));
    return () => exists;
  }

  start(): void {
    for (let partition = 0; partition < partitions; partition++) this.#client.spawn(() => this.#flood(partition));
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * From now on, raises the limit once a broker reaches it, as the broker's warning advises. New producers would
   * otherwise wait for the eviction of idle ones, which comes after the end of the run.
   */
  heal(): void {
    const client = this.#client;
    const configs = [{ name: 'max.producer.ids', value: '1000000', configOperation: 0 }];
    const request = { resources: [{ resourceType: brokerResource, resourceName: '', configs }], validateOnly: false };
    client.spawn(async () => {
      do await client.sleep(operatorIntervalMs);
      while (!this.#cluster.nodes.some(({ id }) => this.#usageOf(id) >= 1));
      this.#cluster.note('the operator raises max.producer.ids');
      this.stop();
      while ((await client.call(IncrementalAlterConfigs, request))?.responses[0]?.errorCode !== ErrorCode.NONE)
        await client.sleep(operatorIntervalMs);
    });
  }

  async #flood(partition: number): Promise<void> {
    const client = this.#client;
    while (!this.#isStopped) {
      const isWritten = await this.#write(partition);
      if (!this.#isStopped) this.#checkUsage();
      await client.sleep((isWritten ? 2 : 10) * intervalMs * client.random.next());
      if (!isWritten) await client.refresh();
    }
  }

  async #write(partition: number): Promise<boolean> {
    const client = this.#client;
    const nodeId = client.leaderOf(floodTopic, partition)?.nodeId;
    const topicId = client.topicId(floodTopic);
    if (nodeId === undefined || topicId === undefined || this.#usageOf(nodeId) > maxLeaderUsage) return false;
    const producerId = this.#nextProducerId++;
    const records = [{ key: null, value: Buffer.from(`f${producerId}`), timestamp: client.world.clock.wall() - ageMs }];
    const batch = buildBatch({ records, producerId, producerEpoch: 0, baseSequence: 0 });
    const topicData = [{ name: floodTopic, topicId, partitionData: [{ index: partition, records: Chunks.of(batch) }] }];
    const response = await client
      .send({ nodeId, channel: `flood-${partition}` }, Produce, { acks: 1, timeoutMs: 3000, topicData })
      .catch(onlyNetworkErrors);
    return response?.responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE;
  }

  #checkUsage(): void {
    for (const { id } of this.#cluster.nodes) {
      const usage = this.#usageOf(id);
      if (usage <= maxUsage) continue;
      throw new Violation(
        'producer state unbounded',
        `node ${id} uses ${Math.round(100 * usage)}% of max.producer.ids`,
      );
    }
  }

  /** Returns the used part of a running broker's limit. */
  #usageOf(nodeId: number): number {
    const { nodes, settings } = this.#cluster;
    const broker = nodes.find(({ id }) => id === nodeId)?.node?.broker?.broker;
    if (broker?.state !== 'running') return 0;
    const online = [...broker.replicas.all()].filter(({ log }) => log?.offline === undefined);
    return sumOf(online, ({ log }) => log?.producers.size ?? 0) / maxProducerIdsOf(nodeId, settings);
  }
}
