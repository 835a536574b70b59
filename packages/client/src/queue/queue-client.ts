/** The state that all queues of one client share, so that a `Queue` object is cheap and needs no closing. */
import { randomUuid, type Millis } from '@tidelog/base';
import type { Admin } from '../admin/admin.ts';
import { untilStalled } from '../cluster/close-timeout.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { IdleWorkers } from './idle-workers.ts';
import type { Worker } from './worker.ts';

export class QueueClient {
  readonly cluster: Cluster;
  readonly admin: Admin;
  readonly idle: IdleWorkers;
  /** The workers that have not closed yet. */
  readonly workers = new Set<Worker>();
  /** The calls of `add` in flight. */
  readonly #adding = new Set<Promise<unknown>>();
  readonly #idPrefix: string;
  #jobCount = 0;
  /** When those calls last made progress, or there last was none. */
  #progressAt: Millis = 0;

  constructor(cluster: Cluster, admin: Admin) {
    this.cluster = cluster;
    this.admin = admin;
    this.idle = new IdleWorkers(cluster);
    // An ID must not start with a hyphen, so that it can be passed as a command-line argument.
    this.#idPrefix = randomUuid(cluster.world.random).replace(/[-_]/g, '0').slice(0, 16);
  }

  nextJobId(): string {
    return `${this.#idPrefix}-${++this.#jobCount}`;
  }

  /** Awaits a call of `add`, and makes the client's `close` wait for it too. */
  async track<T>(adding: Promise<T>): Promise<T> {
    if (this.#adding.size === 0) this.onProgress();
    this.#adding.add(adding);
    return await adding.finally(() => this.#adding.delete(adding));
  }

  readonly onProgress = (): void => {
    this.#progressAt = this.cluster.world.clock.monotonic();
  };

  /** If the calls stall, they fail when the client closes its connections. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { world, closingSince = 0 } = this.cluster;
    await untilStalled(world, Promise.allSettled(this.#adding), () => Math.max(closingSince, this.#progressAt));
  }
}
