/** Indexes replicas by topic ID and partition. Names are not used as keys, because a topic can be recreated. */
import type { Replica } from './replica.ts';

export class ReplicaTable {
  readonly #byId = new Map<string, Map<number, Replica>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(topicId: string, partition: number): Replica | undefined {
    return this.#byId.get(topicId)?.get(partition);
  }

  ofTopic(topicId: string): Iterable<Replica> {
    return this.#byId.get(topicId)?.values() ?? [];
  }

  add(replica: Replica): void {
    let partitions = this.#byId.get(replica.topicId);
    if (partitions === undefined) this.#byId.set(replica.topicId, (partitions = new Map()));
    partitions.set(replica.partition, replica);
    this.#size++;
  }

  delete(replica: Replica): void {
    const partitions = this.#byId.get(replica.topicId);
    if (partitions?.get(replica.partition) !== replica) return;
    partitions.delete(replica.partition);
    if (partitions.size === 0) this.#byId.delete(replica.topicId);
    this.#size--;
  }

  *[Symbol.iterator](): Generator<Replica> {
    for (const partitions of this.#byId.values()) yield* partitions.values();
  }
}
