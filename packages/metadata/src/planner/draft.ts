/** The assignment that the planner is building, with the load of each broker and the usage of each volume. */
import { getOrCreate, must, zeroUuid, type Uuid } from '@tidelog/base';
import type { MoveCause } from '@tidelog/protocol';
import {
  diskLimitsOf,
  type Blocked,
  type DiskLimits,
  type PlanBroker,
  type PlanBrokerState,
  type PlanInput,
  type PlanPartition,
  type Volume,
} from './plan.ts';

export type DraftVolume = { -readonly [K in keyof Volume]: Volume[K] } & {
  /** The part of `usedBytes` that the replicas take. */
  logBytes: number;
};

interface DraftDirectory {
  readonly id: Uuid;
  readonly volume: DraftVolume;
  readonly isCordoned: boolean;
  replicas: number;
}

/** `declared` ignores the racks that are inferred from the hosts. */
export type RackKind = 'declared' | 'inferred';

export interface DraftBroker {
  readonly id: number;
  /** The position in `Draft.brokers`. */
  readonly index: number;
  /** The broker's rack by each `RackKind`. The broker ID stands for a rack of its own. */
  readonly racks: Readonly<Record<RackKind, string | number>>;
  readonly state: PlanBrokerState;
  readonly directories: readonly DraftDirectory[];
  /** The number of partitions that this broker shares with each other broker, by index. */
  readonly shared: Int32Array;
  replicas: number;
  bytes: number;
}

export interface DraftReplica {
  readonly broker: DraftBroker;
  /** Undefined for an existing replica on a broker that has not reported its directories. */
  readonly directory: DraftDirectory | undefined;
  /** True if the replica must be copied. */
  readonly isNew: boolean;
}

export interface DraftTopic {
  /** The number of the topic's replicas on each broker, by index. */
  readonly replicasOn: Int32Array;
  replicas: number;
}

export interface DraftPartition<P extends PlanPartition = PlanPartition> {
  readonly input: P;
  readonly topic: DraftTopic;
  readonly original: readonly DraftReplica[];
  /** Only `Draft` adds and removes replicas. */
  readonly replicas: DraftReplica[];
  /** The cause of the first change. */
  cause: MoveCause | undefined;
}

/** The rules for one more replica of a partition. */
export interface Demand {
  /** The most replicas of the partition that may already be in the broker's rack. */
  readonly maxRackMates: number;
  /** The racks to which that limit applies. Defaults to `inferred`, which the cost of a replica always uses. */
  readonly rackKind?: RackKind;
  /** If true, the replica fills a volume only up to `DiskLimits.fill`. */
  readonly isOptional: boolean;
  /** If set, the logs on a new replica's volume must stay below this fraction of its size. */
  readonly maxLogShare?: number;
  /** If set, only these brokers may get a new replica, except for another rack. */
  readonly receivers?: ReadonlySet<DraftBroker> | undefined;
}

/** Partitions that are much smaller than this count only by their number. */
const smallBytes = 65_536;
/** A topic counts as having at least this many replicas per broker, so that a small one does not outweigh the load. */
const minTopicShare = 4;
/** A broker with less than this fraction of its share is underloaded. */
const underloadedBelow = 0.95;
/** More than the replicas that a log directory can have. */
const aboveAnyCount = 2 ** 31;
/** The weights of the parts of the load, relative to the broker's share of the replicas and bytes. */
const weights = {
  topic: 0.4,
  /** A tie-breaker, so that a stopped broker's partitions have their other replicas on many brokers. */
  sharedPartitions: 0.02,
  /** The difference in load that is not worth a copy. */
  copy: 0.04,
  /** These two outweigh any load. */
  aboveFill: 1e4,
  rackMate: 1e6,
};

export class Draft<P extends PlanPartition = PlanPartition> {
  readonly brokers: readonly DraftBroker[];
  readonly limits: DiskLimits;
  readonly #byId: ReadonlyMap<number, DraftBroker>;
  readonly #topics = new Map<string, DraftTopic>();
  readonly #maxReplicas: number;
  /** The number of brokers that share the load. */
  readonly #sharers: number;
  #replicas = 0;
  #bytes = 0;

  constructor({ brokers, diskLimits = diskLimitsOf(90), maxReplicasPerBroker = Infinity }: PlanInput<P>) {
    const volumes = new Map<Volume, DraftVolume>();
    this.brokers = brokers.map((broker, index) => draftBroker(broker, { index, count: brokers.length, volumes }));
    this.limits = diskLimits;
    this.#byId = new Map(this.brokers.map((broker) => [broker.id, broker]));
    this.#maxReplicas = maxReplicasPerBroker;
    this.#sharers = Math.max(1, this.brokers.filter(isCandidate).length);
  }

  get replicasPerBroker(): number {
    return this.#replicas / this.#sharers;
  }

  get bytesPerBroker(): number {
    return this.#bytes / this.#sharers;
  }

  /** Returns the brokers that have clearly less than their share of the replicas or the bytes. */
  underloadedBrokers(): ReadonlySet<DraftBroker> {
    const isUnderloaded = ({ replicas, bytes }: DraftBroker): boolean =>
      replicas < underloadedBelow * this.replicasPerBroker || bytes < underloadedBelow * this.bytesPerBroker;
    return new Set(this.brokers.filter((broker) => broker.state === 'available' && isUnderloaded(broker)));
  }

  /** Adds a partition with its current replicas, which the usage of the volumes already includes. */
  load(input: P): DraftPartition<P> {
    const topic = getOrCreate(this.#topics, input.topic, () => {
      return { replicasOn: new Int32Array(this.brokers.length), replicas: 0 };
    });
    const original = input.replicas.map((id, at) => {
      const broker = must(this.#byId.get(id));
      return { broker, directory: directoryOf(broker, input.directories?.[at]), isNew: false };
    });
    const partition: DraftPartition<P> = { input, topic, original, replicas: [], cause: undefined };
    for (const replica of original) {
      this.#count(partition, replica, 1);
      partition.replicas.push(replica);
    }
    const replicationFactor = input.replicationFactor ?? original.length;
    topic.replicas += replicationFactor;
    this.#replicas += replicationFactor;
    this.#bytes += replicationFactor * input.bytes;
    return partition;
  }

  insert(partition: DraftPartition, position: number, replica: DraftReplica): void {
    this.#count(partition, replica, 1);
    occupy(replica, partition.input.bytes);
    partition.replicas.splice(position, 0, replica);
  }

  remove(partition: DraftPartition, position: number): DraftReplica {
    const replica = must(partition.replicas.splice(position, 1)[0]);
    this.#count(partition, replica, -1);
    occupy(replica, -partition.input.bytes);
    return replica;
  }

  /** Returns the replica that costs least among those that the partition could get, or undefined if there is none. */
  cheapestReplica(partition: DraftPartition, demand: Demand): DraftReplica | undefined {
    let cheapest: DraftReplica | undefined;
    let leastCost = Infinity;
    for (const broker of this.brokers) {
      const replica = this.replicaOn(broker, partition, demand);
      const cost = replica === undefined ? Infinity : this.costOf(partition, replica);
      if (cost >= leastCost) continue;
      cheapest = replica;
      leastCost = cost;
    }
    return cheapest;
  }

  /** Explains why `cheapestReplica` has found nothing. */
  obstacleOf(partition: DraftPartition, demand: Demand): Blocked {
    const candidates = this.candidatesFor(partition);
    if (candidates.length === 0) return { obstacle: 'too-few-brokers' };
    const suitable = candidates.filter((broker) => isSuitable(partition, broker, demand));
    const broker = suitable.find(({ state }) => state === 'unavailable') ?? suitable[0];
    if (broker === undefined) return { obstacle: 'racks' };
    if (broker.state === 'unavailable') return { obstacle: 'broker-unavailable', brokerId: broker.id };
    return { obstacle: broker.replicas >= this.#maxReplicas ? 'replica-limit' : 'disk-space', brokerId: broker.id };
  }

  /** Returns the brokers that could get a replica of the partition, now or when they are available and have space. */
  candidatesFor(partition: DraftPartition): DraftBroker[] {
    return this.brokers.filter((broker) => isCandidate(broker) && !hasReplicaOn(partition, broker));
  }

  /** Returns the cost of a replica that is not inserted. Its broker's replicas and bytes count by their share. */
  costOf(partition: DraftPartition, { broker, directory, isNew }: DraftReplica): number {
    const { input, topic, replicas } = partition;
    const { replicasPerBroker } = this;
    const averageBytes = Math.max(smallBytes, this.#bytes / this.#replicas);
    const size = input.bytes / averageBytes;
    // A large partition evens out the bytes, and a small one the number of replicas.
    const load = (broker.replicas + (size * broker.bytes) / averageBytes) / replicasPerBroker;
    const topicLoad = must(topic.replicasOn[broker.index]) / Math.max(minTopicShare, topic.replicas / this.#sharers);
    let shared = 0;
    for (const other of replicas) shared += must(broker.shared[other.broker.index]) / replicasPerBroker;
    const isAboveFill = isNew && this.#exceedsFill(partition, directory);
    const preference = weights.topic * topicLoad + weights.sharedPartitions * shared + (isNew ? weights.copy : 0);
    const penalty = weights.rackMate * rackMatesOf(partition, broker) + (isAboveFill ? weights.aboveFill : 0);
    return load + (1 + size) * (preference + penalty);
  }

  /** Returns the replica that the partition has had on the broker, or else a new one, if the rules allow it. */
  replicaOn(broker: DraftBroker, partition: DraftPartition, demand: Demand): DraftReplica | undefined {
    if (broker.state !== 'available' || !isSuitable(partition, broker, demand)) return undefined;
    const original = partition.original.find((replica) => replica.broker === broker);
    if (original !== undefined) return this.#mayFill(partition, original.directory, demand) ? original : undefined;
    const mayReceive = demand.receivers?.has(broker) !== false || improvesRacks(partition, broker, demand);
    if (!mayReceive || broker.replicas >= this.#maxReplicas) return undefined;
    const { bytes } = partition.input;
    let best: DraftDirectory | undefined;
    for (const directory of broker.directories) {
      const fits = this.admits(directory, bytes) && this.#mayFill(partition, directory, demand);
      if (directory.isCordoned || !fits) continue;
      if (best === undefined || this.#rankOf(directory, bytes) < this.#rankOf(best, bytes)) best = directory;
    }
    return best && { broker, directory: best, isNew: true };
  }

  /** Returns true if `bytes` can be copied to the directory before any other move has freed space. */
  admits(directory: DraftDirectory | undefined, bytes: number): boolean {
    if (directory === undefined) return true;
    const { peakBytes, totalBytes } = directory.volume;
    return (peakBytes + bytes) / totalBytes <= this.limits.admit;
  }

  /** Like the broker, prefers the directory with the fewest replicas. Above `fill`, prefers the emptiest one. */
  #rankOf({ volume, replicas }: DraftDirectory, bytes: number): number {
    const usage = usageWith(volume, bytes);
    return usage > this.limits.fill ? usage * aboveAnyCount : replicas;
  }

  #mayFill(partition: DraftPartition, directory: DraftDirectory | undefined, demand: Demand): boolean {
    if (directory === undefined || !demand.isOptional) return true;
    const isWithinShare = logShareWith(directory.volume, partition.input.bytes) < (demand.maxLogShare ?? Infinity);
    return isWithinShare && !this.#exceedsFill(partition, directory);
  }

  /** A replica that stays within a volume does not fill it, unless that volume must get emptier. */
  #exceedsFill({ input, original, replicas }: DraftPartition, directory: DraftDirectory | undefined): boolean {
    if (directory === undefined || usageWith(directory.volume, input.bytes) <= this.limits.fill) return false;
    const { volume } = directory;
    const leavesVolume = original.some((one) => one.directory?.volume === volume && !replicas.includes(one));
    return volume.isShedding === true || !leavesVolume;
  }

  #count({ input, topic, replicas }: DraftPartition, { broker, directory }: DraftReplica, change: 1 | -1): void {
    broker.replicas += change;
    broker.bytes += change * input.bytes;
    if (directory !== undefined) {
      directory.replicas += change;
      directory.volume.logBytes += change * input.bytes;
    }
    increase(topic.replicasOn, broker.index, change);
    for (const other of replicas) {
      increase(broker.shared, other.broker.index, change);
      increase(other.broker.shared, broker.index, change);
    }
  }
}

/** Returns true for a broker that gets replicas and leads partitions whenever it is running. */
export function isCandidate({ state }: DraftBroker): boolean {
  return state === 'available' || state === 'unavailable';
}

/** Returns the number of the partition's replicas on other brokers in the broker's rack. */
export function rackMatesOf({ replicas }: DraftPartition, broker: DraftBroker, kind: RackKind = 'inferred'): number {
  const rack = broker.racks[kind];
  let count = 0;
  for (const other of replicas) if (other.broker !== broker && other.broker.racks[kind] === rack) count++;
  return count;
}

export function usageWith({ usedBytes, totalBytes }: Volume, bytes: number): number {
  return (usedBytes + bytes) / totalBytes;
}

export function logShareWith({ logBytes, totalBytes }: DraftVolume, bytes: number): number {
  return (logBytes + bytes) / totalBytes;
}

export function increase(counts: Int32Array, index: number, change: number): void {
  counts[index] = must(counts[index]) + change;
}

function hasReplicaOn({ replicas }: DraftPartition, broker: DraftBroker): boolean {
  return replicas.some((replica) => replica.broker === broker);
}

function improvesRacks(partition: DraftPartition, broker: DraftBroker, { maxRackMates }: Demand): boolean {
  return rackMatesOf(partition, broker) < maxRackMates;
}

function isSuitable(partition: DraftPartition, broker: DraftBroker, { maxRackMates, rackKind }: Demand): boolean {
  return !hasReplicaOn(partition, broker) && rackMatesOf(partition, broker, rackKind) <= maxRackMates;
}

/** An existing replica keeps its space until its move has completed, so it does not change the peak. */
function occupy({ directory, isNew }: DraftReplica, bytes: number): void {
  if (directory === undefined) return;
  directory.volume.usedBytes += bytes;
  if (isNew) directory.volume.peakBytes += bytes;
}

/** The metadata hides the directory of a replica whose disk is full, so the fullest directory is the best guess. */
function directoryOf({ directories }: DraftBroker, id: Uuid | undefined): DraftDirectory | undefined {
  return (
    directories.find((directory) => directory.id === id) ??
    directories.toSorted((a, b) => usageWith(b.volume, 0) - usageWith(a.volume, 0))[0]
  );
}

function draftBroker(
  { id, rack, inferredRack, state, directories }: PlanBroker,
  { index, count, volumes }: { index: number; count: number; volumes: Map<Volume, DraftVolume> },
): DraftBroker {
  const unlimited = { id: zeroUuid, volume: { totalBytes: Infinity, usedBytes: 0, peakBytes: 0 }, isCordoned: false };
  return {
    id,
    index,
    racks: { declared: rack ?? id, inferred: rack ?? inferredRack ?? id },
    state,
    directories: (directories ?? [unlimited]).map(({ volume, ...directory }) => {
      return { ...directory, volume: getOrCreate(volumes, volume, () => ({ ...volume, logBytes: 0 })), replicas: 0 };
    }),
    shared: new Int32Array(count),
    replicas: 0,
    bytes: 0,
  };
}
