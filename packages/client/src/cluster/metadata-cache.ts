/**
 * Keeps the image of the cluster fresh: asks when somebody needs it, and every few minutes for the topics that are in
 * use. One request is under way at a time; whoever asks meanwhile shares the next one, so a thousand partitions that
 * lose their leader together make two requests. Topics that may be created share a request only with each other.
 */
import { zeroUuid, type Millis, type Timer, type World } from '@tidelog/core';
import { ErrorCode, type Metadata, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { KafkaError, brokerError } from '../kafka-error.ts';
import { ClusterImage, type Topic } from './core/cluster-image.ts';

export interface MetadataCacheOptions {
  readonly world: World;
  /** metadata.max.age.ms */
  readonly maxAgeMs: Millis;
  readonly ask: (request: RequestInputOf<typeof Metadata>) => Promise<ResponseOf<typeof Metadata>>;
}

export interface RefreshOptions {
  /** Lets the broker create topics that do not exist, where auto.create.topics.enable allows it. */
  readonly create?: boolean;
}

interface Round {
  readonly names: Set<string>;
  isComplete: boolean;
  readonly mayCreate: boolean;
  readonly done: Promise<void>;
}

export class MetadataCache {
  readonly image: ClusterImage = new ClusterImage();
  readonly #options: MetadataCacheOptions;
  readonly #listeners = new Set<() => void>();
  /** Looked at since the last periodic refresh; the others are forgotten then. */
  readonly #used = new Set<string>();
  /** Topics whose leaders may be others by now; `undefined` stands for the brokers and the controller. */
  readonly #doubted = new Set<string | undefined>();
  /** By whether it may create topics. */
  readonly #next = new Map<boolean, Round>();
  #running: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #closed = false;

  constructor(options: MetadataCacheOptions) {
    this.#options = options;
  }

  /** What is known of a topic now. */
  topic(name: string): Topic | undefined {
    this.#used.add(name);
    return this.image.topics.get(name);
  }

  /** Something that it says turned out to be wrong: a topic's leaders, or without a name the brokers. */
  invalidate(topic?: string): void {
    this.#doubted.add(topic);
  }

  isStale(topic?: string): boolean {
    return this.#doubted.has(topic);
  }

  /** Asks a broker about these topics. Rejects with a KafkaError; resolves also when there is no such topic. */
  refresh(names: Iterable<string> = this.#used, { create = false }: RefreshOptions = {}): Promise<void> {
    const round = this.#nextRound({ mayCreate: create });
    for (const name of names) {
      round.names.add(name);
      this.#used.add(name);
    }
    return round.done;
  }

  /** Asks about those of the topics that are not known for sure: forgotten, or in doubt. */
  async ensureFresh(names: Iterable<string>): Promise<void> {
    const unsure = [...names].filter((name) => this.isStale(name) || this.topic(name) === undefined);
    if (unsure.length > 0) await this.refresh(unsure);
  }

  /** Asks a broker about all topics there are. */
  refreshAll(): Promise<void> {
    const round = this.#nextRound({ mayCreate: false });
    round.isComplete = true;
    return round.done;
  }

  /** Calls back after every answer that was taken in. The result ends that. */
  onUpdate(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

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
    const answer = await this.#options.ask({ topics, allowAutoTopicCreation: mayCreate });
    if (answer.errorCode === ErrorCode.REBOOTSTRAP_REQUIRED) {
      this.image.clearBrokers();
      const text = 'The brokers ask to be looked for again, at the addresses the client was started with';
      throw new KafkaError('REBOOTSTRAP_REQUIRED', text, { retriable: true });
    }
    if (answer.errorCode !== ErrorCode.NONE) throw brokerError('No metadata', answer.errorCode);
    this.image.update(answer, { complete: isComplete });
    for (const name of isComplete ? [...this.#doubted] : [undefined, ...names]) this.#doubted.delete(name);
    // An answer about some topics says nothing of the others, whose turn must not be put off.
    if (isComplete || this.#timer === undefined) this.#refreshLater();
    for (const listener of this.#listeners) listener();
  }

  #refreshLater(): void {
    this.#timer?.cancel();
    if (this.#closed) return;
    this.#timer = this.#options.world.timers.after(this.#options.maxAgeMs, () => {
      this.#timer = undefined;
      for (const name of this.image.topics.keys()) if (!this.#used.has(name)) this.image.removeTopic(name);
      // Nobody waits for it; who needs it later asks again and learns why it cannot be had.
      this.refresh().catch(() => this.#refreshLater());
      this.#used.clear();
    });
  }
}
