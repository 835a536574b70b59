/**
 * Keeps a state store for each assigned partition of a `transform`.
 *
 * A store belongs to one lookup of the group's committed offset, and its restore starts after that lookup. The lookup
 * waits for pending transactional commits (KIP-447), so the changelog then has every record that the offset depends on.
 * Whenever the position is looked up again, as after a reassignment or a commit with an unknown outcome, the store is
 * discarded and restored again.
 */
import { must, type Uuid } from '@tidelog/base';
import { listConsumerGroupOffsets } from '../../admin/group-offsets.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasCode, KafkaError } from '../../kafka-error.ts';
import { createIfMissing, topicConfig, type AnyTypedTopic } from '../../table/compacted-topic.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import { LazySubset } from '../core/lazy-subset.ts';
import type { PartitionBuffer } from '../partition-buffer.ts';
import { parseCommit, stateLost, StateStore } from './state-store.ts';

/** Each restore has its own connection and fetch buffer. */
const maxConcurrentRestores = 8;

export interface StateStoresOptions {
  readonly changelog: AnyTypedTopic;
  readonly maxBytes: number;
}

export class StateStores {
  readonly #cluster: Cluster;
  readonly #runtime: ConsumerRuntime;
  readonly #input: string;
  readonly #changelog: AnyTypedTopic;
  readonly #maxBytes: number;
  readonly #stores = new Map<PartitionBuffer, StateStore>();
  /** The partitions whose store may have to be discarded or created. */
  readonly #changed: Set<PartitionBuffer>;
  /** The partitions whose store is not restored yet. */
  readonly #restoring = new LazySubset<PartitionBuffer>((buffer) => this.#stores.get(buffer)?.isRestored === false);
  /** The IDs of the input and the changelog. Empty until `open` has succeeded. */
  readonly #topicIds = new Map<string, Uuid>();
  /** The partition count that the state was built with. */
  #partitions = 0;
  /** The commit that the last failed restore of each partition did not match. */
  readonly #mismatched = new WeakMap<PartitionBuffer, string>();
  #failure: { readonly error: unknown } | undefined;

  constructor(cluster: Cluster, runtime: ConsumerRuntime, { changelog, maxBytes }: StateStoresOptions) {
    const input = runtime.onlyTopic;
    if (input === undefined || input === changelog.name) {
      const text = 'transform() with state requires exactly one input topic, which is not a pattern or the changelog';
      throw new KafkaError('INVALID_ARGUMENT', `${text}. The assignors do not co-partition several topics`);
    }
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#input = input;
    this.#changelog = changelog;
    this.#maxBytes = maxBytes;
    this.#changed = runtime.buffers.trackChanges();
  }

  get problems(): string[] {
    if (this.#topicIds.size === 0) return [`Looking up ${this.#input} and its changelog ${this.#changelog.name}`];
    const waiting = this.#runtime.buffers.all.filter((buffer) => !this.isReady(buffer));
    return waiting.map(({ name }) => `Restoring the state of ${name} from ${this.#changelog.name}`);
  }

  /** Creates and validates the changelog topic. */
  async open(): Promise<void> {
    const cluster = this.#cluster;
    const { name } = this.#changelog;
    await cluster.connect({ topics: [this.#input] });
    const input = await this.#runtime.findTopic(this.#input);
    await createIfMissing(cluster, name, { partitions: input.partitions.length });
    const changelog = await cluster.topicMetadata(name);
    const policy = await topicConfig(cluster, name, 'cleanup.policy');
    if (policy !== 'compact') {
      const text = `Changelog ${name} has cleanup.policy=${policy}, expected compact`;
      throw new KafkaError('INVALID_ARGUMENT', `${text}: retention would delete state. Change that setting`);
    }
    // Check the commits of all partitions, because an added partition has none of its own.
    const group = must(this.#runtime.options.group);
    const commits = (await listConsumerGroupOffsets(cluster, [group], {}))[group]?.[input.name] ?? {};
    const counts = Object.values(commits).flatMap(({ metadata }) => parseCommit(metadata)?.partitions ?? []);
    this.#partitions = counts.find((count) => count !== input.partitions.length) ?? input.partitions.length;
    this.#topicIds.set(input.name, input.topicId).set(name, changelog.topicId);
    this.checkTopics();
  }

  /** Throws if the cached metadata shows that a topic was recreated, or that a partition count has changed. */
  checkTopics(): void {
    const [input, changelog] = Array.from(this.#topicIds, ([name, topicId]) => {
      const found = this.#cluster.metadata.topic(name);
      if (found !== undefined && found.topicId !== topicId) throw stateLost(`${name} was deleted and recreated`);
      return found;
    });
    if (input === undefined) return;
    const { length } = input.partitions;
    const advice = "use a new changelog and reset the group's offsets";
    if (length !== this.#partitions) {
      const text = `Input ${input.name} has ${length} partitions, expected ${this.#partitions}`;
      throw new KafkaError('STATE_LOST', `${text}, so keys have moved away from their state: ${advice}`);
    }
    if (changelog === undefined || changelog.partitions.length === length) return;
    const text = `Changelog ${changelog.name} has ${changelog.partitions.length} partitions`;
    throw new KafkaError('INVALID_ARGUMENT', `${text}, expected ${length} like ${input.name}: ${advice}`);
  }

  /** Discards the outdated stores and starts restores. Call it between transactions. Throws if a restore failed. */
  update(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.checkTopics();
    const { buffers } = this.#runtime;
    for (const buffer of this.#changed) {
      const store = this.#stores.get(buffer);
      const isAssigned = buffers.has(buffer) && !buffer.isRevoked;
      if (store !== undefined && (store.source !== buffer.source || !isAssigned)) {
        store.discard();
        this.#stores.delete(buffer);
      }
      const needsRestore = isAssigned && buffer.position !== undefined && !this.#stores.has(buffer);
      if (!needsRestore) this.#changed.delete(buffer);
    }
    let restores = [...this.#restoring].length;
    for (const buffer of this.#changed) {
      if (++restores > maxConcurrentRestores) return;
      const { name, committable = 0, commits } = buffer;
      if (committable < commits.offset) {
        const text = `${name} was truncated and moved back to offset ${committable}`;
        throw stateLost(`${text}, but the state includes its records before offset ${commits.offset}`);
      }
      // An offset reset clears the metadata. Commit it again, because later workers check the topics against it.
      if (commits.offset >= 0 && parseCommit(commits.metadata) === undefined) commits.requireCommit();
      void this.#restore(buffer);
    }
  }

  /** True if the partition's records may be delivered. */
  isReady(buffer: PartitionBuffer): boolean {
    const store = this.#stores.get(buffer);
    return store?.isRestored === true && store.source === buffer.source;
  }

  /** Returns the store of a partition whose records were just delivered. */
  of(buffer: PartitionBuffer): StateStore {
    return must(this.#stores.get(buffer));
  }

  close(): void {
    this.#runtime.buffers.untrackChanges(this.#changed);
    for (const store of this.#stores.values()) store.discard();
  }

  async #restore(buffer: PartitionBuffer): Promise<void> {
    const { buffers, positions, slice } = this.#runtime;
    const changelogId = must(this.#topicIds.get(this.#changelog.name));
    const options = { cluster: this.#cluster, slice, changelog: this.#changelog, changelogId };
    const store = new StateStore(buffer, { ...options, partitions: this.#partitions, maxBytes: this.#maxBytes });
    const commit = `${buffer.commits.offset} ${buffer.commits.metadata}`;
    this.#stores.set(buffer, store);
    this.#restoring.onChanged(buffer);
    try {
      await store.restore();
    } catch (error) {
      // Another worker may have committed since the lookup. A mismatch is final only if a new lookup finds no change.
      if (hasCode(error, 'STATE_LOST') && this.#mismatched.get(buffer) !== commit) {
        this.#mismatched.set(buffer, commit);
        positions.reloadPosition(buffer);
      } else this.#failure ??= { error };
    }
    buffers.offer(buffer);
    buffers.filled.wake();
  }
}
