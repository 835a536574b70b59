/**
 * Handles AwaitJobs. The leader keeps the queues that each connection watches, as a fetch session keeps partitions
 * (KIP-227). The cost of a request therefore depends on the queues that have changed, not on the idle ones.
 */
import type { Millis } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, ProtocolError, type AwaitJobs, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { JobWaiter, QueuePartition } from './queue-partition.ts';
import { checkRange, find, type QueueRequestDeps } from './queue-request.ts';

const maxAwaitMs: Millis = 60_000;
const maxQueuesPerSession = 5000;
/** Above this many queues in all sessions, a session ends with its request, whose memory is limited separately. */
const defaultMaxKeptQueues = 100_000;

export class AwaitSessions {
  readonly #deps: QueueRequestDeps;
  readonly #maxKeptQueues: number;
  /** By connection ID. */
  readonly #sessions = new Map<number, AwaitSession>();
  #keptQueues = 0;

  constructor(deps: QueueRequestDeps, maxKeptQueues = defaultMaxKeptQueues) {
    this.#deps = deps;
    this.#maxKeptQueues = maxKeptQueues;
  }

  async handle(
    request: RequestOf<typeof AwaitJobs>,
    context: RequestContext,
  ): Promise<ResponseInputOf<typeof AwaitJobs>> {
    const deps = this.#deps;
    const session = this.#sessionOf(context);
    session.endWait();
    if (request.sessionEpoch === 0) session.reset();
    session.advanceTo(request.sessionEpoch);
    for (const name of request.forgotten) session.forget(name);
    try {
      checkRange('the number of queues', session.size + request.queues.length, maxQueuesPerSession);
    } catch (error) {
      session.reset();
      throw error;
    }
    const wall = deps.world.clock.wall();
    for (const name of request.queues) {
      const queue = find(deps, context, name, 'READ');
      if ('errorCode' in queue || !queue.isLoaded || queue.core.available(wall) > 0) session.markReady(name);
      else session.watch(name, queue);
    }
    const ready = await this.#awaitReady(session, Math.min(request.maxWaitMs, maxAwaitMs), context);
    return {
      queues: ready.map((name) => {
        // The leader or the permissions can have changed since the queue was added.
        const queue = find(deps, context, name, 'READ');
        return 'errorCode' in queue ? { queue: name, ...queue } : { queue: name };
      }),
    };
  }

  #awaitReady(session: AwaitSession, maxWaitMs: Millis, context: RequestContext): Promise<string[]> {
    const { deadlines } = this.#deps.replicas;
    const { promise, resolve } = Promise.withResolvers<string[]>();
    const timeout = deadlines.after(maxWaitMs, () => session.endWait());
    session.wait((ready) => {
      deadlines.cancel(timeout);
      if (context.closed || this.#keptQueues > this.#maxKeptQueues) session.reset();
      resolve(ready);
    });
    context.onClose(() => session.endWait());
    return promise;
  }

  #sessionOf(context: RequestContext): AwaitSession {
    const { connectionId } = context;
    const known = this.#sessions.get(connectionId);
    if (known !== undefined) return known;
    const session = new AwaitSession((count) => (this.#keptQueues += count));
    this.#sessions.set(connectionId, session);
    context.onDisconnect(() => {
      this.#sessions.delete(connectionId);
      session.reset();
    });
    return session;
  }
}

/** Each queue of a session is either watched, or ready to be reported. */
class AwaitSession {
  readonly #watched = new Map<string, { readonly queue: QueuePartition; readonly waiter: JobWaiter }>();
  readonly #ready = new Set<string>();
  readonly #onResized: (growth: number) => void;
  #nextEpoch = 0;
  /** Completes the parked request. */
  #respond: ((ready: string[]) => void) | undefined;

  constructor(onResized: (growth: number) => void) {
    this.#onResized = onResized;
  }

  get size(): number {
    return this.#watched.size + this.#ready.size;
  }

  advanceTo(epoch: number): void {
    const detail = `the session's next epoch is ${this.#nextEpoch}, not ${epoch}`;
    if (epoch !== this.#nextEpoch) throw new ProtocolError(ErrorCode.INVALID_FETCH_SESSION_EPOCH, detail);
    this.#nextEpoch++;
  }

  watch(name: string, queue: QueuePartition): void {
    this.forget(name);
    const waiter = { wake: () => this.markReady(name) };
    this.#watched.set(name, { queue, waiter });
    this.#onResized(1);
    queue.park(waiter);
  }

  markReady(name: string): void {
    this.forget(name);
    this.#ready.add(name);
    this.#onResized(1);
    this.endWait();
  }

  forget(name: string): void {
    const watched = this.#watched.get(name);
    watched?.queue.unpark(watched.waiter);
    if (this.#watched.delete(name) || this.#ready.delete(name)) this.#onResized(-1);
  }

  /** Calls `respond` once a queue is ready or `endWait` is called. The reported queues leave the session. */
  wait(respond: (ready: string[]) => void): void {
    this.#respond = respond;
    if (this.#ready.size > 0) this.endWait();
  }

  endWait(): void {
    const respond = this.#respond;
    if (respond === undefined) return;
    this.#respond = undefined;
    const ready = [...this.#ready];
    for (const name of ready) this.forget(name);
    respond(ready);
  }

  reset(): void {
    for (const name of [...this.#watched.keys(), ...this.#ready]) this.forget(name);
    this.#nextEpoch = 0;
  }
}
