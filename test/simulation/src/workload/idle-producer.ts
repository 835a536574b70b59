/**
 * An idempotent producer idles until it has expired and compaction has removed its last batch. A new replica then
 * becomes the leader. The producer may store a late retry twice, but must get no sequence error.
 *
 * The topic's dirty ratio never triggers a cleaning, so its replicas also show that max.compaction.lag.ms is met.
 */
import { must, type Millis, type SeededRandom } from '@tidelog/base';
import { ErrorCode, Produce, readBatchHeader, recordsOf } from '@tidelog/protocol';
import { idleTopic as topic, maxCompactionLagMs } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { batchesIn } from '../oracle/final-check.ts';
import { Violation } from '../violation.ts';
import { Admin } from './admin.ts';
import { Application } from './application.ts';
import { SimClient } from './sim-client.ts';

const hostNumber = 900;
/** Longer than producer.id.expiration.ms and two expiration checks. */
const expiresWithinMs: Millis = 6000;
/** A follower of a tiered topic can need twice the lag. The rest is for the upload, the backoff and the cleaning. */
const compactedWithinMs: Millis = 2 * maxCompactionLagMs + 4000;
const reassignmentMs: Millis = 1500;
const longerThanRunMs: Millis = 3_600_000;

export class IdleProducer {
  readonly #cluster: SimCluster;
  readonly #application: Application;
  readonly #client: SimClient;
  readonly #admin: Admin;
  readonly #acknowledgedKeys = new Set<string>();
  /** The sequence numbers of the requests that got no response. A broker may still receive them. */
  readonly #lostSequences = new Set<number>();
  #mayReassign = true;
  #state: 'running' | 'stopping' | 'stopped' = 'running';

  constructor(cluster: SimCluster, random: SeededRandom) {
    const { scheduler, network, settings } = cluster;
    const { brokers } = settings;
    this.#cluster = cluster;
    this.#application = new Application({ cluster, random: random.fork(), name: 'idle', number: hostNumber });
    this.#client = new SimClient({ scheduler, network, random, id: hostNumber + 1, brokers, topics: [topic] });
    this.#admin = new Admin(this.#client, { settings: { ...settings, partitions: 1 }, topics: [topic] });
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
    this.#watchResponses();
    this.#application.spawn(() => this.#run());
  }

  stopReassigning(): void {
    this.#mayReassign = false;
  }

  stopProducing(): void {
    this.#state = 'stopping';
  }

  /** Waits for the compaction deadline, and checks that every replica then has exactly one record for each key. */
  async check(): Promise<void> {
    const cluster = this.#cluster;
    const { hasJumped, toleranceMs } = cluster.clocks;
    await cluster.runUntil(() => false, compactedWithinMs + (hasJumped ? 0 : toleranceMs));
    for (const { id } of cluster.nodes) {
      const replica = this.#replicaOn(id);
      if (replica === undefined) continue;
      const batches = await Array.fromAsync(batchesIn(cluster, replica, id));
      const keys = batches.flatMap(({ bytes }) => Array.from(recordsOf(bytes), ({ key }) => String(key)));
      const where = `${topic}-0 on node ${id}`;
      const lost = this.#acknowledgedKeys.values().find((key) => !keys.includes(key));
      if (lost !== undefined) throw new Violation('acknowledged record lost', `${where} lacks the key ${lost}`);
      const repeated = keys.find((key, index) => keys.indexOf(key) < index);
      if (repeated === undefined) continue;
      if (!hasJumped) throw new Violation('compaction deadline missed', `${where} has an old value of ${repeated}`);
      cluster.exempt('expiry by a wrong clock');
    }
  }

  async #run(): Promise<void> {
    const application = this.#application;
    const { kafka } = application;
    const idle = kafka.producer({ deliveryTimeoutMs: longerThanRunMs });
    const other = kafka.producer({ deliveryTimeoutMs: longerThanRunMs, idempotent: false });
    const send = async (producer: typeof idle, key: string, aheadMs = 0): Promise<void> => {
      await application.awaitTopic(topic);
      const timestamp = Math.floor(kafka.cluster.world.clock.wall()) + aheadMs;
      await producer.send(topic, { partition: 0, key, value: key, timestamp });
      this.#acknowledgedKeys.add(key);
    };
    for (let round = 0; ; round++) {
      // This batch survives. Its timestamp keeps a new replica from expiring the outdated state within a second.
      await send(idle, `kept-${round}`, longerThanRunMs);
      await send(idle, 'shared');
      if (this.#state !== 'running') break;
      await application.sleep(expiresWithinMs);
      await send(other, 'shared');
      await application.sleep(compactedWithinMs);
      await this.#moveToNewReplica();
    }
    this.#state = 'stopped';
  }

  /** If every broker has a replica, one of them loses it first. */
  async #moveToNewReplica(): Promise<void> {
    const { nodes, settings } = this.#cluster;
    const ids = nodes.map(({ id }) => id);
    const target = ids.find((id) => this.#replicaOn(id) === undefined) ?? 1 + this.#client.random.below(ids.length);
    const others = ids.filter((id) => id !== target).slice(0, settings.replicationFactor - 1);
    const reassign = (replicas: number[]) => () => this.#admin.reassign({ topic, partition: 0, replicas });
    const removal = this.#replicaOn(target) !== undefined && others.length >= 2 ? [reassign(others)] : [];
    for (const step of [...removal, reassign([target, ...others]), () => this.#admin.electPreferred()]) {
      if (!this.#mayReassign) return;
      step();
      await this.#application.sleep(reassignmentMs);
    }
  }

  /** The client would hide a sequence error by bumping its epoch. */
  #watchResponses(): void {
    this.#application.intercept(Produce, async ({ request, nodeId, send }) => {
      const { topicId, partitionData } = must(request.topicData[0]);
      const { baseSequence } = must(readBatchHeader(must(partitionData[0]?.records)));
      const response = await send().catch((error: unknown) => {
        this.#lostSequences.add(baseSequence);
        throw error;
      });
      const result = response.responses[0]?.partitionResponses[0];
      if (result?.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
        this.#onSequenceError(nodeId, must(topicId), result.errorMessage ?? '');
      return response;
    });
  }

  #onSequenceError(nodeId: number, topicId: string, message: string): void {
    const cluster = this.#cluster;
    cluster.views.poll();
    const leader = cluster.views.of({ topicId, partition: 0 })?.leader ?? nodeId;
    const lastSequence = Number(/the last sequence is (\d+)/.exec(message)?.[1]);
    if (leader !== nodeId) cluster.exempt('sequence error from a deposed leader');
    else if (this.#lostSequences.has(lastSequence)) cluster.exempt('rewound sequence');
    else this.#application.fail('idle producer rejected', `node ${nodeId}: ${message}`);
  }

  #replicaOn(nodeId: number) {
    return this.#cluster.nodes.find(({ id }) => id === nodeId)?.node?.broker?.broker.replicas.get(topic, 0);
  }
}
