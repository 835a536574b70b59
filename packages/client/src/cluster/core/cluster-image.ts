/**
 * What the client knows of the cluster: brokers, topics, and who leads each partition. It never goes back to an older
 * leader epoch (KIP-320): brokers learn of an election at different times, and one that is behind must not send the
 * client back to the former leader. A topic that was deleted and made again has another id, and starts afresh.
 */
import type { Uuid } from '@tidelog/core';

export interface Broker {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

export interface Partition {
  readonly partition: number;
  /** -1: it has no leader now. */
  readonly leaderId: number;
  /** -1: the brokers are too old to say. */
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
}

export interface Topic {
  readonly name: string;
  /** Zeros where the brokers know of no topic ids. */
  readonly topicId: Uuid;
  readonly isInternal: boolean;
  /** By number, without holes. */
  readonly partitions: readonly Partition[];
}

/** The part of a Metadata response that is used; every version decodes to it. */
export interface MetadataResponse {
  readonly clusterId: string | null;
  readonly controllerId: number;
  readonly brokers: readonly Broker[];
  readonly topics: readonly TopicAnswer[];
}

interface TopicAnswer {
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

export class ClusterImage {
  #clusterId: string | null = null;
  #controllerId = -1;
  #brokers: ReadonlyMap<number, Broker> = new Map();
  readonly #topics = new Map<string, Topic>();
  /** Why a topic is not in `topics`: the error that the last answer had for it. */
  readonly #errors = new Map<string, number>();
  readonly #names = new Map<Uuid, string>();

  get clusterId(): string | null {
    return this.#clusterId;
  }

  /** Where what is for the controller may be sent; -1 when nobody said. */
  get controllerId(): number {
    return this.#controllerId;
  }

  get brokers(): ReadonlyMap<number, Broker> {
    return this.#brokers;
  }

  get topics(): ReadonlyMap<string, Topic> {
    return this.#topics;
  }

  errorOf(topic: string): number | undefined {
    return this.#errors.get(topic);
  }

  nameOf(topicId: Uuid): string | undefined {
    return this.#names.get(topicId);
  }

  /** The broker that leads, as far as it is known and reachable by an address. */
  leaderOf(topic: string, partition: number): (Broker & { readonly leaderEpoch: number }) | undefined {
    const found = this.#topics.get(topic)?.partitions[partition];
    const broker = found === undefined ? undefined : this.#brokers.get(found.leaderId);
    return found === undefined || broker === undefined ? undefined : { ...broker, leaderEpoch: found.leaderEpoch };
  }

  /** Takes an answer in; with `complete` it names all topics there are, and the others are gone. */
  update(answer: MetadataResponse, { complete = false } = {}): void {
    this.#clusterId = answer.clusterId ?? this.#clusterId;
    this.#controllerId = answer.controllerId;
    // A broker that has just started may know of none.
    if (answer.brokers.length > 0) this.#brokers = new Map(answer.brokers.map((one) => [one.nodeId, one]));
    const named = new Set<string>();
    for (const topic of answer.topics) {
      if (topic.name === null) continue;
      named.add(topic.name);
      if (topic.errorCode === 0) this.#learn(topic.name, topic);
      else this.#miss(topic.name, topic.errorCode);
    }
    if (complete) for (const name of this.#topics.keys()) if (!named.has(name)) this.removeTopic(name);
  }

  /** A leader that a produce or fetch response names (KIP-951). False when it is older than what is known. */
  updateLeader(topic: string, partition: number, leader: { leaderId: number; leaderEpoch: number }): boolean {
    const known = this.#topics.get(topic);
    const before = known?.partitions[partition];
    if (known === undefined || before === undefined || leader.leaderEpoch <= before.leaderEpoch) return false;
    this.#topics.set(topic, { ...known, partitions: known.partitions.with(partition, { ...before, ...leader }) });
    return true;
  }

  /** Addresses that came with such a leader. */
  addBrokers(brokers: readonly Broker[]): void {
    if (brokers.length > 0)
      this.#brokers = new Map([...this.#brokers, ...brokers.map((one) => [one.nodeId, one] as const)]);
  }

  /** Who is at an address, as far as is known. */
  identityAt(host: string, port: number): { clusterId: string; nodeId: number } | undefined {
    const clusterId = this.#clusterId;
    const broker = [...this.#brokers.values()].find((one) => one.host === host && one.port === port);
    return clusterId === null || broker === undefined ? undefined : { clusterId, nodeId: broker.nodeId };
  }

  /** Only the addresses that the client was started with are left to ask. */
  clearBrokers(): void {
    this.#brokers = new Map();
  }

  removeTopic(topic: string): void {
    const known = this.#topics.get(topic);
    if (known !== undefined) this.#names.delete(known.topicId);
    this.#topics.delete(topic);
    this.#errors.delete(topic);
  }

  #learn(name: string, { topicId, isInternal, partitions }: TopicAnswer): void {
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
    // Partitions are only ever added: an answer with fewer of them is an old one.
    this.#topics.set(name, { name, topicId, isInternal, partitions: [...fresh, ...known.slice(fresh.length)] });
    this.#names.set(topicId, name);
    this.#errors.delete(name);
  }

  #miss(name: string, errorCode: number): void {
    // Without a leader for a moment: what is known of it is still right.
    if (errorCode !== leaderNotAvailable) this.removeTopic(name);
    this.#errors.set(name, errorCode);
  }
}

const leaderNotAvailable = 5;
