/** The state that all queues of one client share, so that a `Queue` object is cheap and needs no closing. */
import { randomUuid, type Millis } from '@tidelog/base';
import type { Admin } from '../admin/admin.ts';
import { untilStalled } from '../cluster/close-timeout.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { blockedText, unresponsiveAfterMs } from '../problem-list.ts';
import { IdleWorkers } from './idle-workers.ts';
import { QueueCreator } from './queue-creator.ts';
import { isMissingQueue } from './queue-leader.ts';
import { ReplacementOrder } from './replacement-order.ts';
import { SharedAdds } from './shared-adds.ts';
import type { Worker } from './worker.ts';

/** The AddJobs requests of one queue that are in flight. */
interface PendingAdds {
  count: number;
  /** When one of them or a creation that they wait for last succeeded, or the first began. */
  succeededAt: Millis;
  /** The latest failed attempt since then. */
  failure: unknown;
}

export class QueueClient {
  readonly cluster: Cluster;
  readonly admin: Admin;
  readonly adds: SharedAdds;
  readonly creator: QueueCreator;
  readonly idle: IdleWorkers;
  readonly replacements: ReplacementOrder;
  /** The workers that have not closed yet, and those that an error has stopped until they are closed. */
  readonly workers = new Set<Worker>();
  /** The calls of `add` in flight. */
  readonly #adding = new Set<Promise<unknown>>();
  /** By queue name. */
  readonly #pending = new Map<string, PendingAdds>();
  readonly #idPrefix: string;
  #jobCount = 0;
  /** When those calls last made progress, or there last was none. */
  #progressAt: Millis = 0;

  constructor(cluster: Cluster, admin: Admin) {
    this.cluster = cluster;
    this.replacements = new ReplacementOrder(cluster.world);
    this.admin = admin;
    this.adds = new SharedAdds(this);
    this.creator = new QueueCreator(cluster, admin, () => this.#onQueuesCreated());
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

  /** Sends an AddJobs request, and reports its queue to the health check while the requests are blocked or fail. */
  async monitor<T>(queue: string, send: (onRetry: (failure: unknown) => void) => Promise<T>): Promise<T> {
    const { problems, world } = this.cluster;
    const action = `Adding jobs to queue ${queue}`;
    const pending = this.#pending.get(queue) ?? { count: 0, succeededAt: world.clock.monotonic(), failure: undefined };
    this.#pending.set(queue, pending);
    pending.count++;
    problems.watch(pending, (now) => {
      // On a slow link, a request can wait for its own upload or for those of other queues.
      const progressAt = pending.failure === undefined ? this.#progressAt : -Infinity;
      const isBlocked = now - Math.max(pending.succeededAt, progressAt) > unresponsiveAfterMs;
      return isBlocked ? blockedText(action, pending.failure) : [];
    });
    try {
      const response = await problems.track(
        action,
        send((failure) => (pending.failure = failure)),
      );
      pending.succeededAt = world.clock.monotonic();
      pending.failure = undefined;
      return response;
    } finally {
      pending.count--;
      if (pending.count === 0) {
        this.#pending.delete(queue);
        problems.delete(pending);
      }
    }
  }

  readonly onProgress = (): void => {
    this.#progressAt = this.cluster.world.clock.monotonic();
  };

  /** If the calls stall, they fail when the client closes its connections. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { world, closingSince = 0 } = this.cluster;
    await untilStalled(world, Promise.allSettled(this.#adding), () => Math.max(closingSince, this.#progressAt));
  }

  /** Queues are created in batches, so each batch is progress for all calls that wait for a new queue. */
  #onQueuesCreated(): void {
    const now = this.cluster.world.clock.monotonic();
    for (const pending of this.#pending.values()) if (isMissingQueue(pending.failure)) pending.succeededAt = now;
  }
}
