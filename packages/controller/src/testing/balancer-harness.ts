/**
 * Runs the balancer on the controller's real decisions. A model of the brokers copies logs, joins the ISRs, deletes
 * logs after a delay and sends heartbeats. The simulator covers real brokers.
 */
import { getOrCreate, must, randomUuid, runSteps, type LogEvent, type Millis, type Uuid } from '@tidelog/base';
import type { TestSettings } from '@tidelog/config/testing';
import { isReassigning, type PartitionImage, type TopicImage } from '@tidelog/metadata';
import { Balancer } from '../core/balancer/balancer.ts';
import { withRequest, type AlterBalancerRequest } from '../core/balancer/intentions.ts';
import { decideAlterBalancer } from '../core/decisions/alter-balancer.ts';
import { decideFenceStaleBroker } from '../core/decisions/nodes/fence-stale-brokers.ts';
import { planChange } from '../core/partition-changes.ts';
import { CoreHarness, type NewTopic } from './core-harness.ts';
import { checkImage } from './partition-invariants.ts';

export interface ModelVolume {
  readonly name: string;
  totalBytes: number;
  /** The bytes of other programs. */
  foreignBytes: number;
}

interface ModelLog {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
  bytes: number;
  removedAt?: Millis;
}

interface ModelBroker {
  readonly volumes: Map<Uuid, ModelVolume>;
  readonly logs: Map<string, ModelLog>;
  deleted: ModelLog[];
  rack: string | null;
  isRunning: boolean;
}

export interface PartitionView extends PartitionImage {
  readonly topic: TopicImage;
  readonly partitionId: number;
  readonly bytes: number;
}

export interface StartOptions {
  readonly rack?: string | null;
  /** Defaults to a host of its own. */
  readonly host?: string;
  /** One for each log directory. They replace the disks of a broker that has run before. */
  readonly volumes?: readonly ModelVolume[];
}

const deleteDelayMs = 20_000;
/** Even a small copy takes this long, so that the balancer sees each move in progress. */
const minCopySeconds = 3;
const noRequest: AlterBalancerRequest = {
  validateOnly: false,
  cancelAll: false,
  drainBrokers: [],
  rebalance: false,
  replicationFactors: [],
  growTo: 0,
};

export function volume(name: string, totalBytes = 2 ** 50, foreignBytes = 0): ModelVolume {
  return { name, totalBytes, foreignBytes };
}

export class BalancerHarness extends CoreHarness {
  balancer = new Balancer(this.now);
  /** The highest rate of each copy. */
  bytesPerSecond = Infinity;
  /** Runs once, after the next round has taken the metadata image that it plans from. */
  duringRound: (() => void) | undefined;
  /** The number of new replicas that moves have started. */
  copies = 0;
  /** The highest usage to which a copy has filled a volume. */
  highestUsage = 0;
  /** The number of log size reports. */
  sizeReports = 0;
  readonly events: LogEvent[] = [];
  readonly #brokers = new Map<number, ModelBroker>();
  readonly #sizes = new Map<string, readonly number[]>();
  readonly #wantsSizes = new Set<number>();

  constructor(settings: TestSettings = {}, seed = 1) {
    super({ settings, seed });
  }

  get partitions(): PartitionView[] {
    return [...this.state.image.topics].flatMap((topic) =>
      Array.from(topic.partitions, ([partitionId, partition]) => {
        return { ...partition, topic, partitionId, bytes: this.#sizes.get(topic.name)?.[partitionId] ?? 0 };
      }),
    );
  }

  get assignment(): (readonly number[])[] {
    return this.partitions.map(({ replicas }) => replicas);
  }

  get moving(): PartitionView[] {
    return this.partitions.filter(isReassigning);
  }

  /** The cause and obstacle of each wait. */
  get waits(): string[] {
    return this.balancer.report.waits.map(({ cause, obstacle }) => `${cause}: ${obstacle}`);
  }

  replicasOn(brokerId: number): number {
    return this.state.index.replicasOn(brokerId);
  }

  usageOf(target: ModelVolume): number {
    return this.#usedBytes(target) / target.totalBytes;
  }

  start(brokerId: number, { rack, host = `host ${brokerId}`, volumes }: StartOptions = {}): void {
    if (volumes !== undefined || !this.#brokers.has(brokerId)) {
      const disks = (volumes ?? [volume(`disk ${brokerId}`)]).map((one) => [randomUuid(this.random), one] as const);
      const before = this.#brokers.get(brokerId)?.rack ?? null;
      this.#brokers.set(brokerId, {
        volumes: new Map(disks),
        logs: new Map(),
        deleted: [],
        rack: before,
        isRunning: true,
      });
    }
    const broker = must(this.#brokers.get(brokerId));
    const previousBrokerEpoch = volumes === undefined ? this.state.image.cluster.brokerEpoch(brokerId) : -1;
    broker.rack = rack === undefined ? broker.rack : rack;
    broker.isRunning = true;
    this.register(brokerId, { host, rack: broker.rack, logDirs: [...broker.volumes.keys()], previousBrokerEpoch });
    this.#sendHeartbeat(brokerId, broker);
  }

  kill(...brokerIds: readonly number[]): void {
    for (const id of brokerIds) {
      must(this.#brokers.get(id)).isRunning = false;
      this.sessions.expire(id, 'connectionRefused', this.now);
    }
    for (let stale; (stale = decideFenceStaleBroker(this.context)) !== undefined;) this.apply(stale.records);
  }

  failDirectory(brokerId: number, directoryId: Uuid): void {
    const { volumes, logs } = must(this.#brokers.get(brokerId));
    volumes.delete(directoryId);
    // The broker does not recreate these logs while their replicas stay assigned to the directory.
    for (const log of logs.values()) if (log.directoryId === directoryId) log.bytes = 0;
    this.heartbeat(brokerId, { offlineLogDirs: [directoryId] });
  }

  /** Creates a topic whose partitions have these sizes. */
  addTopic(name: string, sizes: readonly number[], topic: Partial<NewTopic> = {}): void {
    const placed = topic.assignments === undefined ? { numPartitions: sizes.length, replicationFactor: 3 } : {};
    const { errorMessage } = this.createTopic(name, { ...placed, ...topic });
    if (errorMessage !== null) throw new Error(errorMessage);
    this.#sizes.set(name, sizes);
    for (const partition of this.partitions) this.#replicate(partition);
  }

  setSizes(topic: string, sizes: readonly number[]): void {
    this.#sizes.set(topic, sizes);
  }

  /** Returns the error code. */
  request(request: Partial<AlterBalancerRequest>): number {
    return this.decide((context) => decideAlterBalancer(context, { ...noRequest, ...request })).errorCode;
  }

  dryRun(request: Partial<AlterBalancerRequest>) {
    for (;;) {
      const intentions = runSteps(withRequest(this.context, { ...noRequest, ...request }));
      if ('errorCode' in intentions) throw new Error(intentions.errorMessage);
      const steps = this.balancer.preview(this.context, intentions);
      if (steps !== undefined) return runSteps(steps);
      this.run(1);
    }
  }

  failOver(): void {
    this.commit();
    this.revert();
    this.balancer = new Balancer(this.now);
  }

  run(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      this.now += 1000;
      for (const partition of this.partitions) this.#replicate(partition);
      for (const [id, broker] of this.#brokers) if (broker.isRunning) this.#sendHeartbeat(id, broker);
      this.#runBalancer();
    }
    checkImage(this.state.image);
  }

  runUntil(isDone: () => boolean): void {
    for (let seconds = 0; !isDone(); seconds++) {
      if (seconds === 5000) throw new Error(`the condition is not met; the balancer waits for: ${this.waits.join()}`);
      this.run(1);
    }
  }

  /** Runs until the metadata has not changed for longer than any short timer of the balancer. */
  settle(): void {
    let { offset } = this.state.image;
    let changedAt = this.now;
    this.runUntil(() => {
      if (this.state.image.offset !== offset) changedAt = this.now;
      ({ offset } = this.state.image);
      return this.now - changedAt > 100_000;
    });
  }

  #runBalancer(): void {
    for (let isUnfinished = true; isUnfinished;) {
      const { records, events = [], unfinished = false } = this.balancer.decide(this.context);
      this.apply(records);
      this.events.push(...events);
      isUnfinished = unfinished;
      if (!unfinished || records.length > 0) continue;
      this.duringRound?.();
      this.duringRound = undefined;
    }
  }

  #replicate(view: PartitionView): void {
    const { topic, partitionId, replicas, directories, isr, leader, addingReplicas, bytes } = view;
    const caughtUp = new Map<number, Uuid>();
    for (const [position, id] of replicas.entries()) {
      const broker = must(this.#brokers.get(id));
      if (!broker.isRunning) continue;
      const log = getOrCreate(broker.logs, `${topic.id}:${partitionId}`, () => {
        if (addingReplicas.includes(id)) this.copies++;
        const own = [...broker.volumes.keys()];
        const directoryId = own.find((one) => one === directories[position]) ?? own[broker.logs.size % own.length];
        return { topicId: topic.id, partition: partitionId, directoryId: must(directoryId), bytes: 0 };
      });
      const before = log.bytes;
      const rate = Math.min(this.bytesPerSecond, Math.ceil(bytes / minCopySeconds));
      if (isr.includes(id)) log.bytes = bytes;
      else if (leader >= 0) log.bytes = Math.min(bytes, log.bytes + rate);
      if (addingReplicas.includes(id) && log.bytes > before)
        this.highestUsage = Math.max(this.highestUsage, this.usageOf(must(broker.volumes.get(log.directoryId))));
      if (log.bytes === bytes && (!isr.includes(id) || directories[position] !== log.directoryId))
        caughtUp.set(id, log.directoryId);
    }
    if (leader < 0 || caughtUp.size === 0) return;
    const target = { isr: [...new Set([...isr, ...caughtUp.keys()])], directories: caughtUp };
    const change = planChange(this.context, { topic, partitionId, partition: view, target });
    if (change !== undefined) this.apply([change]);
  }

  #sendHeartbeat(brokerId: number, broker: ModelBroker): void {
    for (const [key, log] of broker.logs) {
      if (this.state.image.topics.partition(log.topicId, log.partition)?.replicas.includes(brokerId) === true) continue;
      broker.logs.delete(key);
      broker.deleted.push({ ...log, removedAt: this.now + deleteDelayMs });
    }
    broker.deleted = broker.deleted.filter(({ removedAt = 0 }) => removedAt > this.now);
    const logDirs = Array.from(broker.volumes, ([directoryId, one]) => {
      const deletedBytes = bytesIn(directoryId, broker.deleted);
      return {
        directoryId,
        volume: one.name,
        totalBytes: one.totalBytes,
        usedBytes: this.#usedBytes(one),
        deletedBytes,
      };
    });
    const logSizes = this.#wantsSizes.delete(brokerId) ? Array.from(broker.logs.values(), (log) => ({ ...log })) : null;
    if (logSizes !== null) this.sizeReports++;
    if (this.heartbeat(brokerId, { logDirs, logSizes }).wantsLogSizes === true) this.#wantsSizes.add(brokerId);
  }

  #usedBytes(target: ModelVolume): number {
    let bytes = target.foreignBytes;
    for (const { volumes, logs, deleted } of this.#brokers.values()) {
      for (const [id, one] of volumes) if (one === target) bytes += bytesIn(id, logs.values()) + bytesIn(id, deleted);
    }
    return bytes;
  }
}

function bytesIn(directoryId: Uuid, logs: Iterable<ModelLog>): number {
  let bytes = 0;
  for (const log of logs) if (log.directoryId === directoryId) bytes += log.bytes;
  return bytes;
}
