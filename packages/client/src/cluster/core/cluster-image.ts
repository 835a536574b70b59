/** The client's view of the cluster: brokers, topics and partition leaders. */
import type { Uuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';

/** A broker as listed in the cluster metadata. */
export interface Broker {
  /** The broker's node ID. */
  readonly nodeId: number;
  /** The broker's advertised host name. */
  readonly host: string;
  /** The broker's advertised port. */
  readonly port: number;
  /** The broker's rack (broker.rack), or `null` if it has none. */
  readonly rack: string | null;
}

/** A partition's leader and replicas. */
export interface Partition {
  /** The partition number. */
  readonly partition: number;
  /** The leader's node ID, or -1 if the partition has no leader. */
  readonly leaderId: number;
  /** The leader epoch, or -1 if the brokers are too old to report it. */
  readonly leaderEpoch: number;
  /** The node IDs of all replicas. The first is the preferred leader. */
  readonly replicas: readonly number[];
  /** The node IDs of the in-sync replicas (ISR). */
  readonly inSyncReplicas: readonly number[];
  /** The node IDs of the replicas that are offline. */
  readonly offlineReplicas: readonly number[];
}

/** A topic's metadata. */
export interface Topic {
  /** The topic name. */
  readonly name: string;
  /** The topic ID, or the zero UUID if the brokers do not support topic IDs. */
  readonly topicId: Uuid;
  /** True for internal topics such as `__consumer_offsets`. */
  readonly isInternal: boolean;
  /** All partitions, indexed by partition number. */
  readonly partitions: readonly Partition[];
}

/** The fields of a Metadata response that the client uses. Every API version decodes to this shape. */
export interface MetadataResponse {
  readonly clusterId: string | null;
  readonly controllerId: number;
  readonly brokers: readonly Broker[];
  readonly topics: readonly TopicResponse[];
}

interface TopicResponse {
  readonly errorCode: number;
  readonly name: string | null;
  readonly topicId: Uuid;
  readonly isInternal: boolean;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly leaderId: number;
    readonly leaderEpoch: number;
    readonly replicaNodes: readonly number[];
    readonly isrNodes: readonly number[];
    readonly offlineReplicas: readonly number[];
  }[];
}

/**
 * The latest known cluster metadata. Updates with an older leader epoch are ignored (KIP-320), so that a broker with
 * stale metadata cannot send the client back to a former leader. Epochs start over when a topic is recreated with a new
 * topic ID.
 */
export class ClusterImage {
  #clusterId: string | null = null;
  #controllerId = -1;
  #brokers: ReadonlyMap<number, Broker> = new Map();
  readonly #topics = new Map<string, Topic>();
  /** The error code from the last Metadata response, for each topic that had one. */
  readonly #errors = new Map<string, number>();
  readonly #names = new Map<Uuid, string>();

  /** The cluster ID, or `null` until a broker has reported it. */
  get clusterId(): string | null {
    return this.#clusterId;
  }

  /** The node ID of the broker that accepts controller requests, or -1 if unknown. */
  get controllerId(): number {
    return this.#controllerId;
  }

  /** The known brokers by node ID. */
  get brokers(): ReadonlyMap<number, Broker> {
    return this.#brokers;
  }

  /** The cached topics by name. */
  get topics(): ReadonlyMap<string, Topic> {
    return this.#topics;
  }

  /** Returns the error code that the last Metadata response had for a topic, if any. */
  errorOf(topic: string): number | undefined {
    return this.#errors.get(topic);
  }

  /** Returns the name of the cached topic with this ID. */
  nameOf(topicId: Uuid): string | undefined {
    return this.#names.get(topicId);
  }

  /** Returns the partition's leader, or undefined if the leader or its address is unknown. */
  leaderOf(topic: string, partition: number): (Broker & { readonly leaderEpoch: number }) | undefined {
    const found = this.#topics.get(topic)?.partitions[partition];
    const broker = found === undefined ? undefined : this.#brokers.get(found.leaderId);
    return found === undefined || broker === undefined ? undefined : { ...broker, leaderEpoch: found.leaderEpoch };
  }

  /** Applies a Metadata response. If `complete` is set, the response lists all topics and others are removed. */
  update(response: MetadataResponse, { complete = false } = {}): void {
    this.#clusterId = response.clusterId ?? this.#clusterId;
    this.#controllerId = response.controllerId;
    // Keep the known brokers if the response lists none, as happens with a broker that has just started.
    if (response.brokers.length > 0) this.#brokers = new Map(response.brokers.map((one) => [one.nodeId, one]));
    const named = new Set<string>();
    for (const topic of response.topics) {
      if (topic.name === null) continue;
      named.add(topic.name);
      if (topic.errorCode === ErrorCode.NONE) this.#putTopic(topic.name, topic);
      else this.#recordError(topic.name, topic.errorCode);
    }
    if (complete) for (const name of this.#topics.keys()) if (!named.has(name)) this.removeTopic(name);
  }

  /** Applies a leader hint from a Produce or Fetch response (KIP-951). Returns false unless its epoch is newer. */
  updateLeader(topic: string, partition: number, leader: { leaderId: number; leaderEpoch: number }): boolean {
    const known = this.#topics.get(topic);
    const before = known?.partitions[partition];
    if (known === undefined || before === undefined || leader.leaderEpoch <= before.leaderEpoch) return false;
    this.#topics.set(topic, { ...known, partitions: known.partitions.with(partition, { ...before, ...leader }) });
    return true;
  }

  /** Adds the broker addresses that accompany a leader hint (KIP-951). */
  addBrokers(brokers: readonly Broker[]): void {
    if (brokers.length > 0)
      this.#brokers = new Map([...this.#brokers, ...brokers.map((one) => [one.nodeId, one] as const)]);
  }

  /** Returns the cluster ID and node ID that the client expects at an address. */
  identityAt(host: string, port: number): { clusterId: string; nodeId: number } | undefined {
    const clusterId = this.#clusterId;
    const broker = [...this.#brokers.values()].find((one) => one.host === host && one.port === port);
    return clusterId === null || broker === undefined ? undefined : { clusterId, nodeId: broker.nodeId };
  }

  /** Drops all broker addresses, so that the next request uses the bootstrap addresses. */
  clearBrokers(): void {
    this.#brokers = new Map();
  }

  /** Removes a topic from the cache. */
  removeTopic(topic: string): void {
    const known = this.#topics.get(topic);
    if (known !== undefined) this.#names.delete(known.topicId);
    this.#topics.delete(topic);
    this.#errors.delete(topic);
  }

  /** @internal Removes the topics and topic errors that are not in use. */
  retain(isUsed: (topic: string) => boolean): void {
    for (const name of [...this.#topics.keys(), ...this.#errors.keys()]) if (!isUsed(name)) this.removeTopic(name);
  }

  #putTopic(name: string, { topicId, isInternal, partitions }: TopicResponse): void {
    const before = this.#topics.get(name);
    const known = before?.topicId === topicId ? before.partitions : [];
    const fresh = partitions
      .map((one): Partition => {
        const { partitionIndex: partition, leaderId, leaderEpoch } = one;
        const former = known[partition];
        const isOld = former !== undefined && leaderEpoch >= 0 && leaderEpoch < former.leaderEpoch;
        const leader = isOld ? former : { leaderId, leaderEpoch };
        return {
          partition,
          leaderId: leader.leaderId,
          leaderEpoch: leader.leaderEpoch,
          replicas: one.replicaNodes,
          inSyncReplicas: one.isrNodes,
          offlineReplicas: one.offlineReplicas,
        };
      })
      .toSorted((one, other) => one.partition - other.partition);
    if (before !== undefined && before.topicId !== topicId) this.#names.delete(before.topicId);
    // Keep any known partitions that are missing from the response. Partitions are never removed from a topic, so a
    // response with fewer partitions must be stale.
    this.#topics.set(name, { name, topicId, isInternal, partitions: [...fresh, ...known.slice(fresh.length)] });
    this.#names.set(topicId, name);
    this.#errors.delete(name);
  }

  #recordError(name: string, errorCode: number): void {
    // LEADER_NOT_AVAILABLE is temporary, so the cached metadata stays valid.
    if (errorCode !== ErrorCode.LEADER_NOT_AVAILABLE) this.removeTopic(name);
    this.#errors.set(name, errorCode);
  }
}
