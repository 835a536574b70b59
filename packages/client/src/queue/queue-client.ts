/** The state that all queues of one client share, so that a `Queue` object is cheap and needs no closing. */
import { randomUuid } from '@tidelog/core';
import type { Admin } from '../admin/admin.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { Producer } from '../producer/producer.ts';
import { jobProducerOptions } from './job-forwarder.ts';
import { canAddJobs, setUpQueue, type QueueFeatures, type QueueSpec } from './queue-setup.ts';
import { TopicRecreator } from './topic-recreator.ts';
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
