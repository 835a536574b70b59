/** Waits for jobs on behalf of all idle workers of a client, with one long poll per broker. */
import { sleep, type Millis } from '@tidelog/core';
import { AwaitJobs, ErrorCode } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { SuspectIsolation } from './core/suspect-isolation.ts';

export interface IdleWorker {
  readonly queue: string;
  /** True if the worker knows that its queue has due suspects. */
  readonly hasSuspects: () => boolean;
  /** Called once if the queue has jobs or the wait has failed. The worker's own request then reveals any error. */
  readonly wake: (hasSuspects: boolean) => void;
}

/** For each queue of a poll, whether a due suspect ends the poll too. */
type AwaitedQueues = ReadonlyMap<string, boolean>;

const purpose = 'queue await';
const maxWaitMs: Millis = 5000;

export class IdleWorkers {
  readonly #cluster: Cluster;
  readonly #idle = new Set<IdleWorker>();
  /** The latest poll in flight, by broker. */
  readonly #polls = new Map<number, AwaitedQueues>();
  #isScheduled = false;
  /** Once its slot is free, new polls must wait for suspects too. */
  readonly isolation: SuspectIsolation = new SuspectIsolation(() => this.#schedule());

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  add(worker: IdleWorker): void {
    if (this.#idle.has(worker)) return;
    this.#idle.add(worker);
    this.#schedule();
  }

  remove(worker: IdleWorker): void {
    this.#idle.delete(worker);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#cluster.world.timers.endOfTurn(() => {
      this.#isScheduled = false;
      const { image } = this.#cluster.metadata;
      const byLeader = Map.groupBy(this.#idle, ({ queue }) => image.leaderOf(queue, 0)?.nodeId);
      for (const [nodeId, workers] of byLeader) {
        const queues = this.#queuesOf(workers);
        if (nodeId === undefined) this.#wake(queues, false);
        else if (!covers(this.#polls.get(nodeId), queues)) void this.#poll(nodeId, queues);
      }
    });
  }

  /** Every worker must learn of its due suspects, but a suspect that cannot be acquired yet must end only one poll. */
  #queuesOf(workers: readonly IdleWorker[]): AwaitedQueues {
    const queues = new Map<string, boolean>();
    for (const { queue, hasSuspects } of workers)
      queues.set(queue, queues.get(queue) === true || this.isolation.isFree || !hasSuspects());
    return queues;
  }

  async #poll(nodeId: number, queues: AwaitedQueues): Promise<void> {
    const cluster = this.#cluster;
    this.#polls.set(nodeId, queues);
    const request = { queues: Array.from(queues, ([queue, acceptsSuspect]) => ({ queue, acceptsSuspect })), maxWaitMs };
    const routedPartitions = () => request.queues.map(({ queue }) => ({ topic: queue, partition: 0 }));
    const options = { purpose, waitMs: maxWaitMs, requestTimeoutMs: 2 * maxWaitMs, routedPartitions };
    try {
      const response = await cluster.requestOnce(routeTo.broker(nodeId), AwaitJobs, request, options);
      throwIfError('Cannot wait for jobs', response.errorCode, response.errorMessage);
      for (const { queue, errorCode, hasSuspects } of response.queues) {
        if (errorCode !== ErrorCode.NONE) cluster.invalidate(routeTo.leader(queue, 0));
        this.#wake(new Set([queue]), hasSuspects);
      }
    } catch (err) {
      cluster.logger.debug({ nodeId, err }, 'waiting for jobs failed; retrying');
      if (!cluster.isClosed) await sleep(cluster.world, cluster.backoff.baseMs);
      this.#wake(queues, false);
    }
    if (this.#polls.get(nodeId) === queues) this.#polls.delete(nodeId);
    this.#schedule();
  }

  #wake(queues: Pick<ReadonlySet<string>, 'has'>, hasSuspects: boolean): void {
    for (const worker of this.#idle) {
      if (queues.has(worker.queue) && this.#idle.delete(worker)) worker.wake(hasSuspects);
    }
  }
}

/** Returns true if a poll in flight ends for every job that a new poll would wait for. */
function covers(poll: AwaitedQueues | undefined, wanted: AwaitedQueues): boolean {
  return [...wanted].every(([queue, acceptsSuspect]) => (acceptsSuspect ? poll?.get(queue) : poll?.has(queue)));
}
