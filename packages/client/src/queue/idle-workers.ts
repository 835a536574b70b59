/** Waits for jobs on behalf of all idle workers of a client, with one long poll per broker. */
import { sleep, type Millis } from '@tidelog/base';
import { AwaitJobs, ErrorCode } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';

export interface IdleWorker {
  readonly queue: string;
  /** Called once if the queue has jobs or the wait has failed. The worker's own request then reveals any error. */
  readonly wake: () => void;
}

const purpose = 'queue await';
const maxWaitMs: Millis = 5000;

export class IdleWorkers {
  readonly #cluster: Cluster;
  readonly #idle = new Set<IdleWorker>();
  /** The queues of the latest poll in flight, by broker. */
  readonly #polls = new Map<number, ReadonlySet<string>>();
  #isScheduled = false;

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
        const queues = new Set(workers.map(({ queue }) => queue));
        if (nodeId === undefined) this.#wake(queues);
        else if (workers.some(({ queue }) => !this.#polls.get(nodeId)?.has(queue))) void this.#poll(nodeId, queues);
      }
    });
  }

  async #poll(nodeId: number, queues: ReadonlySet<string>): Promise<void> {
    const cluster = this.#cluster;
    this.#polls.set(nodeId, queues);
    const request = { queues: [...queues], maxWaitMs };
    const routedPartitions = () => request.queues.map((topic) => ({ topic, partition: 0 }));
    const options = { purpose, waitMs: maxWaitMs, requestTimeoutMs: 2 * maxWaitMs, routedPartitions };
    try {
      const response = await cluster.requestOnce(routeTo.broker(nodeId), AwaitJobs, request, options);
      throwIfError('Cannot wait for jobs', response.errorCode, response.errorMessage);
      for (const { queue, errorCode } of response.queues) {
        if (errorCode !== ErrorCode.NONE) cluster.invalidate(routeTo.leader(queue, 0));
        this.#wake(new Set([queue]));
      }
    } catch (err) {
      cluster.logger.debug({ nodeId, err }, 'waiting for jobs failed; retrying');
      if (!cluster.isClosed) await sleep(cluster.world, cluster.backoff.baseMs);
      this.#wake(queues);
    }
    if (this.#polls.get(nodeId) === queues) this.#polls.delete(nodeId);
    this.#schedule();
  }

  #wake(queues: ReadonlySet<string>): void {
    for (const worker of this.#idle) {
      if (queues.has(worker.queue) && this.#idle.delete(worker)) worker.wake();
    }
  }
}
