/**
 * A producer writes steadily to a topic with `cleanup.policy=compact,delete`, whose replicas are cleaned all the time.
 * Once the faults have healed, no replica may keep a record for much longer than retention.ms.
 */
import type { Millis, SeededRandom } from '@tidelog/base';
import { expiringRetentionMs as retentionMs, expiringTopic as topic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Admin } from './admin.ts';
import { Application } from './application.ts';
import { SimClient } from './sim-client.ts';

const hostNumber = 910;
const sendIntervalMs: Millis = 1000;
const segmentMs: Millis = 2000;
const retentionCheckMs: Millis = 3000;
/** A segment spans segment.ms and one more record. A cleaning may add a tenth of retention.ms. */
const maxAgeMs: Millis = 1.1 * retentionMs + segmentMs + sendIntervalMs + retentionCheckMs;
const longerThanRunMs: Millis = 3_600_000;

export class ExpiringProducer {
  readonly #cluster: SimCluster;
  readonly #application: Application;
  readonly #admin: Admin;
  readonly #acknowledged: { readonly offset: number; readonly at: Millis }[] = [];
  #state: 'running' | 'stopping' | 'stopped' = 'running';

  constructor(cluster: SimCluster, random: SeededRandom) {
    const { scheduler, network, settings } = cluster;
    const { brokers } = settings;
    this.#cluster = cluster;
    this.#application = new Application({ cluster, random: random.fork(), name: 'expiring', number: hostNumber });
    const client = new SimClient({ scheduler, network, random, id: hostNumber + 1, brokers, topics: [topic] });
    this.#admin = new Admin(client, { settings: { ...settings, partitions: 1, segmentMs }, topics: [topic] });
  }

  get isStopped(): boolean {
    return this.#state === 'stopped';
  }

  /** Starts creating the topic. The returned function reports whether it exists. */
  createTopics(): () => boolean {
    let exists = false;
    this.#admin.createTopics(() => (exists = true));
    return () => exists;
  }

  start(): void {
    // A wrong clock can expire these records at any time. The other topics show that retention deletes nothing early.
    this.#cluster.deletedRecords.allowBelow(`${topic}-0`, Infinity);
    this.#application.spawn(() => this.#run());
  }

  stopProducing(): void {
    this.#state = 'stopping';
  }

  /** Returns true if the topic has overdue offsets, and every replica has deleted them. Call it while producing. */
  hasExpired(): boolean {
    const { clocks, scheduler, nodes } = this.#cluster;
    if (clocks.hasJumped) {
      this.#cluster.exempt('expiry by a wrong clock');
      return true;
    }
    const overdue = this.#acknowledged.findLast(({ at }) => scheduler.now - at > maxAgeMs + clocks.toleranceMs);
    if (overdue === undefined) return false;
    const replicas = nodes.flatMap(({ node }) => node?.broker?.broker.replicas.get(topic, 0) ?? []);
    return replicas.length > 0 && replicas.every(({ logStartOffset }) => logStartOffset > overdue.offset);
  }

  async #run(): Promise<void> {
    const application = this.#application;
    const producer = application.kafka.producer({ deliveryTimeoutMs: longerThanRunMs, idempotent: false });
    for (let count = 0; this.#state === 'running'; count++) {
      await application.awaitTopic(topic);
      // Runs of one key empty whole segments, and the other keys stay until they expire.
      const key = count % 10 < 5 ? 'shared' : `kept-${count}`;
      const { offset } = await producer.send(topic, { partition: 0, key, value: key });
      this.#acknowledged.push({ offset, at: application.now });
      await application.sleep(sendIntervalMs);
    }
    this.#state = 'stopped';
  }
}
