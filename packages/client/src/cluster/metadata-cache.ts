import { AsyncResource } from 'node:async_hooks';
import { zeroUuid, type Millis, type Timer, type World } from '@tidelog/base';
import { ErrorCode, type Metadata, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { KafkaError, brokerError } from '../kafka-error.ts';
import { ClusterImage, type Topic } from './core/cluster-image.ts';

export interface MetadataCacheOptions {
  readonly world: World;
  /** The interval between periodic refreshes, in milliseconds (metadata.max.age.ms). */
  readonly maxAgeMs: Millis;
  readonly send: (request: RequestInputOf<typeof Metadata>) => Promise<ResponseOf<typeof Metadata>>;
  /** Called at each periodic refresh, when the cache evicts its unused entries. */
  readonly onEviction?: () => void;
}

export interface RefreshOptions {
  /** Lets the broker create missing topics if auto.create.topics.enable is set. */
  readonly create?: boolean;
}

interface Round {
  readonly names: Set<string>;
  isComplete: boolean;
  readonly mayCreate: boolean;
  readonly done: Promise<void>;
}

/**
 * Caches cluster metadata. It refreshes on demand, and periodically for the topics in use.
 *
 * At most one Metadata request is in flight. Callers that arrive meanwhile share the next request, so a thousand
 * partitions that lose their leader together cause only two requests. Lookups that may auto-create topics are batched
 * separately from those that may not.
 */
export class MetadataCache {
  /** The cached metadata. */
  readonly image: ClusterImage = new ClusterImage();
  readonly #options: MetadataCacheOptions;
  readonly #listeners = new Set<() => void>();
  /**
   * The topics accessed since the last periodic refresh. The next periodic refresh evicts all other topics from the
   * cache.
   */
  readonly #used = new Set<string>();
  /** Topics whose cached leaders are stale. `undefined` stands for the broker list and the controller. */
  readonly #stale = new Set<string | undefined>();
  /** The queued refreshes, keyed by whether they allow topic auto-creation. */
  readonly #next = new Map<boolean, Round>();
  #running: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  /** True if all topics were fetched since the last periodic refresh, so that all are in use. */
  #usesAll = false;
  #closed = false;

  constructor(options: MetadataCacheOptions) {
    this.#options = options;
  }

  /** Returns a topic's cached metadata and marks the topic as in use. */
  topic(name: string): Topic | undefined {
    this.#used.add(name);
    return this.image.topics.get(name);
  }

  /** Marks a topic's leaders as stale. Without a topic, marks the broker list and the controller as stale. */
  invalidate(topic?: string): void {
    this.#stale.add(topic);
  }

  /** Returns true if {@link invalidate} was called for the topic since its last refresh. */
  isStale(topic?: string): boolean {
    return this.#stale.has(topic);
  }

  /** Fetches metadata for the given topics. Unknown topics do not cause a rejection; see `image.errorOf`. */
  refresh(names: Iterable<string> = this.#used, { create = false }: RefreshOptions = {}): Promise<void> {
    const round = this.#nextRound({ mayCreate: create });
    for (const name of names) {
      round.names.add(name);
      this.#used.add(name);
    }
    return round.done;
  }

  /** Returns true if the topic is stale or not cached. */
  needsRefresh(name: string): boolean {
    return this.isStale(name) || this.topic(name) === undefined;
  }

  /** Fetches metadata for those of the given topics that are stale or not cached. Does not retry. */
  async ensureFresh(names: Iterable<string>): Promise<void> {
    const missing = [...names].filter((name) => this.needsRefresh(name));
    if (missing.length > 0) await this.refresh(missing);
  }

  /** Fetches metadata for all topics in the cluster. */
  refreshAll(): Promise<void> {
    const round = this.#nextRound({ mayCreate: false });
    round.isComplete = true;
    return round.done;
  }

  /** Calls the listener after each metadata update. Returns a function that unsubscribes it. */
  onUpdate(listener: () => void): () => void {
    const bound = AsyncResource.bind(listener);
    this.#listeners.add(bound);
    return () => void this.#listeners.delete(bound);
  }

  /** Stops the periodic refresh and removes all listeners. */
  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#listeners.clear();
  }

  #nextRound({ mayCreate }: Pick<Round, 'mayCreate'>): Round {
    const planned = this.#next.get(mayCreate);
    if (planned !== undefined) return planned;
    const before = this.#running;
    const start = (): Promise<void> => {
      this.#next.delete(mayCreate);
      return this.#run(round);
    };
    const done = before.then(start, start);
    const round: Round = { names: new Set(), isComplete: false, mayCreate, done };
    this.#next.set(mayCreate, round);
    this.#running = done;
    return round;
  }

  async #run({ names, isComplete, mayCreate }: Round): Promise<void> {
    const topics = isComplete ? null : [...names].map((name) => ({ name, topicId: zeroUuid }));
    const response = await this.#options.send({ topics, allowAutoTopicCreation: mayCreate });
    if (response.errorCode === ErrorCode.REBOOTSTRAP_REQUIRED) {
      this.image.clearBrokers();
      const text = 'The broker returned REBOOTSTRAP_REQUIRED; the client will reconnect to the bootstrap addresses';
      throw new KafkaError('REBOOTSTRAP_REQUIRED', text, { retriable: true });
    }
    if (response.errorCode !== ErrorCode.NONE) throw brokerError('Cannot fetch cluster metadata', response.errorCode);
    this.image.update(response, { complete: isComplete });
    for (const name of isComplete ? [...this.#stale] : [undefined, ...names]) this.#stale.delete(name);
    this.#usesAll ||= isComplete;
    if (this.#timer === undefined) this.#refreshLater();
    for (const listener of this.#listeners) listener();
  }

  #refreshLater(): void {
    this.#timer?.cancel();
    if (this.#closed) return;
    this.#timer = this.#options.world.timers.after(this.#options.maxAgeMs, () => {
      this.#timer = undefined;
      this.image.retain((name) => this.#used.has(name) || (this.#usesAll && this.image.topics.has(name)));
      for (const name of this.#stale) if (name !== undefined && !this.image.topics.has(name)) this.#stale.delete(name);
      this.#usesAll = false;
      this.#options.onEviction?.();
      // Ignore failures here. A caller that needs the metadata later refreshes it and sees the error.
      this.refresh().catch(() => this.#refreshLater());
      this.#used.clear();
    });
  }
}
