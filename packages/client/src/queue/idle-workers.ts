/** Waits for jobs on behalf of all idle workers of a client, with one long poll per broker. */
import { getOrCreate, sleep, type Millis } from '@tidelog/base';
import { AwaitJobs, ErrorCode } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { hasCode, throwIfError } from '../kafka-error.ts';
import { AwaitSession, type SessionRequest } from './core/await-session.ts';

export interface IdleWorker {
  readonly queue: string;
  /** Called once if the queue has jobs or the wait has failed. The worker's own request then reveals any error. */
  readonly wake: () => void;
}

const purpose = 'queue await';
const maxWaitMs: Millis = 5000;

export class IdleWorkers {
  readonly #cluster: Cluster;
  /** By queue. No set is empty. */
  readonly #idle = new Map<string, Set<IdleWorker>>();
  /** The queues whose idle workers or leader may have changed since the last requests. */
  readonly #changed = new Set<string>();
  /** By broker. */
  readonly #sessions = new Map<number, AwaitSession>();
  #isScheduled = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    cluster.metadata.onUpdate(() => this.#onChanged(this.#idle.keys()));
  }

  add(worker: IdleWorker): void {
    getOrCreate(this.#idle, worker.queue, () => new Set()).add(worker);
    this.#onChanged([worker.queue]);
  }

  remove(worker: IdleWorker): void {
    const workers = this.#idle.get(worker.queue);
    if (workers?.delete(worker) !== true || workers.size > 0) return;
    this.#idle.delete(worker.queue);
    this.#onChanged([worker.queue]);
  }

  /** Sends the requests that are due at the end of this event loop iteration. */
  #onChanged(queues: Iterable<string>): void {
    for (const queue of queues) this.#changed.add(queue);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#cluster.world.timers.endOfTurn(() => {
      this.#isScheduled = false;
      const changed = [...this.#changed];
      this.#changed.clear();
      for (const queue of changed) this.#assign(queue);
      for (const [nodeId, session] of this.#sessions) {
        const request = session.takeRequest();
        if (request !== undefined) void this.#poll(nodeId, session, request);
      }
    });
  }

  /** Puts a queue with idle workers into the session of its leader, and removes it from all others. */
  #assign(queue: string): void {
    for (const session of this.#sessions.values()) session.forget(queue);
    if (!this.#idle.has(queue)) return;
    const leader = this.#cluster.metadata.image.leaderOf(queue, 0);
    if (leader === undefined) this.#wake(queue);
    else getOrCreate(this.#sessions, leader.nodeId, () => new AwaitSession()).watch(queue);
  }

  async #poll(nodeId: number, session: AwaitSession, changes: SessionRequest): Promise<void> {
    const cluster = this.#cluster;
    const request = { ...changes, maxWaitMs };
    const routedPartitions = () => session.queues.map((topic) => ({ topic, partition: 0 }));
    const options = { purpose, waitMs: maxWaitMs, requestTimeoutMs: 2 * maxWaitMs, routedPartitions };
    try {
      const response = await cluster.requestOnce(routeTo.broker(nodeId), AwaitJobs, request, options);
      throwIfError('Cannot wait for jobs', response.errorCode, response.errorMessage);
      session.onResponse(response.queues.map(({ queue }) => queue));
      for (const { queue, errorCode } of response.queues) {
        if (errorCode !== ErrorCode.NONE) cluster.invalidate(routeTo.leader(queue, 0));
        this.#wake(queue);
      }
      this.#onChanged([]);
    } catch (err) {
      if (this.#sessions.get(nodeId) !== session) return;
      this.#sessions.delete(nodeId);
      // The broker has no session for a new connection. The next request starts one with all queues.
      if (hasCode(err, 'INVALID_FETCH_SESSION_EPOCH') && changes.sessionEpoch > 0)
        return this.#onChanged(session.queues);
      cluster.logger.debug({ nodeId, err }, 'waiting for jobs failed; retrying');
      if (!cluster.isClosed) await sleep(cluster.world, cluster.backoff.baseMs);
      for (const queue of session.queues) this.#wake(queue);
    }
  }

  #wake(queue: string): void {
    for (const worker of this.#idle.get(queue) ?? []) {
      this.remove(worker);
      worker.wake();
    }
  }
}
