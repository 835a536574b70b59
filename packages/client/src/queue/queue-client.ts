/** The state that all queues of one client share, so that a `Queue` object is cheap and needs no closing. */
import { randomUuid, type Millis } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import type { Admin } from '../admin/admin.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { Producer } from '../producer/producer.ts';
import { jobProducerOptions } from './job-forwarder.ts';
import { canAddJobs, setUpQueue, type QueueFeatures, type QueueSpec } from './queue-setup.ts';
import type { Worker } from './worker.ts';

export class QueueClient {
  readonly cluster: Cluster;
  readonly admin: Admin;
  /** The producer for `add`. */
  readonly producer: Producer;
  readonly recreator: TopicRecreator = new TopicRecreator((spec) => this.setUp(spec));
  /** The workers that have not closed yet. */
  readonly workers = new Set<Worker>();
  /** The queues that jobs were added to, with their set-up if it is still in flight. */
  readonly #prepared = new Map<string, Promise<void> | undefined>();
  readonly #setUps = new Map<string, Promise<QueueFeatures>>();
  readonly #redrives = new Map<string, Promise<unknown>>();
  readonly #idPrefix: string;
  #jobCount = 0;

  constructor(cluster: Cluster, admin: Admin) {
    this.cluster = cluster;
    this.admin = admin;
    this.producer = new Producer(cluster, jobProducerOptions);
    // An ID must not start with a hyphen, so that it can be passed as a command-line argument.
    this.#idPrefix = randomUuid(cluster.world.random).replace(/[-_]/g, '0');
  }

  nextJobId(): string {
    return `${this.#idPrefix}-${++this.#jobCount}`;
  }

  /** Sets up a queue. Concurrent calls share their requests. */
  setUp(spec: QueueSpec): Promise<QueueFeatures> {
    const setUp = this.#setUps.get(spec.name) ?? setUpQueue(spec, {}).finally(() => this.#setUps.delete(spec.name));
    this.#setUps.set(spec.name, setUp);
    return setUp;
  }

  /** Sets up a queue for adding jobs, once. Returns undefined if that has completed. */
  prepare(spec: QueueSpec): Promise<void> | undefined {
    const { name } = spec;
    if (this.#prepared.has(name)) return this.#prepared.get(name);
    const setUp = this.#setUpIfMissing(spec);
    this.#prepared.set(name, setUp);
    setUp.then(
      () => this.#prepared.set(name, undefined),
      () => this.forget(name),
    );
    return setUp;
  }

  forget(name: string): void {
    this.#prepared.delete(name);
  }

  /** Runs this client's redrives of a queue one at a time, so that they do not fence each other. */
  serializeRedrive(name: string, redrive: () => Promise<number>): Promise<number> {
    const result = (this.#redrives.get(name) ?? Promise.resolve()).then(redrive, redrive);
    this.#redrives.set(name, result);
    return result;
  }

  /** Flushes the added jobs, including those that are still waiting for the set-up of their queue. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.#prepared.values()].filter((setUp) => setUp !== undefined));
    await this.producer.close();
  }

  async #setUpIfMissing(spec: QueueSpec): Promise<void> {
    if (!(await canAddJobs(spec))) await this.setUp(spec);
  }
}

/** The minimum time between two set-ups of one queue. */
const intervalMs: Millis = 1000;

/**
 * Recreates a deleted topic of a queue while a write is waiting for it. The producer itself would wait until its
 * delivery timeout, and automatic creation would give the topic the wrong configuration.
 */
class TopicRecreator {
  /** The earliest monotonic time of each queue's next set-up. It is infinite while a set-up is in flight. */
  readonly #notBefore = new Map<string, Millis>();
  readonly #setUp: (spec: QueueSpec) => Promise<unknown>;

  constructor(setUp: (spec: QueueSpec) => Promise<unknown>) {
    this.#setUp = setUp;
  }

  /** Awaits a write to `topic`. A failed set-up does not fail the write, because the metadata may only be stale. */
  async during<Result>(spec: QueueSpec, topic: string, write: Promise<Result>): Promise<Result> {
    const { metadata } = spec.cluster;
    const stopListening = metadata.onUpdate(() => {
      if (metadata.image.errorOf(topic) === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) void this.#recreate(spec, topic);
    });
    try {
      return await write;
    } finally {
      stopListening();
    }
  }

  async #recreate(spec: QueueSpec, topic: string): Promise<void> {
    const { name, cluster } = spec;
    const { clock } = cluster.world;
    if (clock.monotonic() < (this.#notBefore.get(name) ?? -Infinity)) return;
    this.#notBefore.set(name, Infinity);
    await this.#setUp(spec).catch((err: unknown) => {
      cluster.logger.warn({ queue: name, topic, err }, 'cannot recreate a missing topic of the queue');
    });
    this.#notBefore.set(name, clock.monotonic() + intervalMs);
  }
}
