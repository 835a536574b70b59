/**
 * Creates the topics of `create.topics` once the broker is running. An existing topic is never changed.
 *
 * A single node is ready only when all topics exist. A broker of a cluster does not wait for a topic that the
 * controller has rejected, because the brokers that the topic needs may start only after this one is ready.
 */
import { sleep, type Millis } from '@tidelog/base';
import type { TopicCreation, TopicSpec } from '@tidelog/broker';
import { ErrorCode, errorName, isRetriable } from '@tidelog/protocol';
import type { NodeParts } from '../node-parts.ts';
import { isOnlyController, isSoleStaticVoter } from '../storage/initial-voters.ts';

const retryMs: Millis = 1000;

export class StartupTopics {
  readonly #parts: NodeParts;
  readonly #creation: TopicCreation;
  readonly #isSingleNode: boolean;
  /** The topics that delay the broker's readiness. */
  readonly #awaited: Set<string>;
  readonly #ready = Promise.withResolvers<void>();
  readonly #stopping = new AbortController();

  constructor(parts: NodeParts, creation: TopicCreation) {
    this.#parts = parts;
    this.#creation = creation;
    this.#isSingleNode = isSoleStaticVoter(parts.config) || isOnlyController(parts.config);
    this.#awaited = new Set(creation.startupSpecs.keys());
    parts.onStop(() => this.#stopping.abort());
  }

  /** Resolves when no topic delays the broker's readiness. Rejects if a single node can never create one. */
  create(): Promise<void> {
    if (this.#awaited.size === 0) return Promise.resolve();
    this.#createAll().catch(this.#ready.reject);
    return this.#ready.promise;
  }

  notReady(): string | undefined {
    const [name] = this.#awaited;
    return name === undefined ? undefined : `the topic ${name} of create.topics does not exist yet`;
  }

  async #createAll(): Promise<void> {
    const { world, logger } = this.#parts;
    let missing = await this.#attempt([...this.#creation.startupSpecs.values()]);
    if (this.#isSingleNode && missing.length > 0) {
      const topics = missing.map(({ name }) => name);
      const message = 'this node is not ready until the topics of create.topics exist';
      logger.warn({ topics }, `${message}. If one has more replicas than there are brokers, lower its replicas`);
    }
    while (missing.length > 0) {
      await sleep(world, retryMs, this.#stopping.signal);
      missing = await this.#attempt(missing);
    }
  }

  /** Requests each topic once, and returns those that are still missing. */
  async #attempt(specs: readonly TopicSpec[]): Promise<TopicSpec[]> {
    const results = await Promise.all(specs.map(async (spec) => ({ spec, error: await this.#creation.ensure(spec) })));
    for (const { spec, error } of results) {
      if (!this.#delaysReadiness(spec, error)) this.#awaited.delete(spec.name);
    }
    if (this.#awaited.size === 0) this.#ready.resolve();
    return results.filter(({ error }) => error !== ErrorCode.NONE).map(({ spec }) => spec);
  }

  #delaysReadiness({ name }: TopicSpec, error: ErrorCode): boolean {
    if (error === ErrorCode.NONE) return false;
    if (isRetriable(error)) return true;
    if (!this.#isSingleNode) return false;
    // Brokers without the controller role can still join the only controller.
    if (error === ErrorCode.INVALID_REPLICATION_FACTOR) return true;
    throw new Error(`cannot create the topic ${name}: ${errorName(error)}. Correct or remove it in create.topics`);
  }
}
