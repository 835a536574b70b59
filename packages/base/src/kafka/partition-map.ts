/**
 * A map from a topic and a partition index to an object, which iterates in insertion order. It is for the request path,
 * where building and hashing a string key for each partition would cost more than the rest of the lookup.
 *
 * A topic can be a name or an ID. Each value must be stored under only one key.
 */
export class PartitionMap<Value extends object> {
  readonly #byTopic = new Map<string, Map<number, Value>>();
  readonly #values = new Set<Value>();

  get size(): number {
    return this.#values.size;
  }

  get(topic: string, partition: number): Value | undefined {
    return this.#byTopic.get(topic)?.get(partition);
  }

  /** Replaces any value of the partition. The new value comes last in the iteration order. */
  set(topic: string, partition: number, value: Value): void {
    this.delete(topic, partition);
    let partitions = this.#byTopic.get(topic);
    if (partitions === undefined) this.#byTopic.set(topic, (partitions = new Map<number, Value>()));
    partitions.set(partition, value);
    this.#values.add(value);
  }

  delete(topic: string, partition: number): void {
    const partitions = this.#byTopic.get(topic);
    const value = partitions?.get(partition);
    if (partitions === undefined || value === undefined) return;
    this.#values.delete(value);
    partitions.delete(partition);
    if (partitions.size === 0) this.#byTopic.delete(topic);
  }

  clear(): void {
    // Clearing allocates a new hash table even if the map is empty.
    if (this.size === 0) return;
    this.#byTopic.clear();
    this.#values.clear();
  }

  ofTopic(topic: string): Iterable<Value> {
    return this.#byTopic.get(topic)?.values() ?? [];
  }

  [Symbol.iterator](): Iterator<Value> {
    return this.#values.values();
  }

  values(): Iterable<Value> {
    return this.#values;
  }
}
