/**
 * Sends requests to the current active controller, waiting until one is known. If `send` rejects, the outcome is
 * unknown and the caller retries. Requests in flight to a former controller are failed shortly after an election,
 * because a crashed machine does not reset its connections.
 */
import { sleep, type Millis, type Timer, type World } from '@tidelog/base';
import {
  NetworkError,
  type ChannelSendOptions,
  type Connections,
  type ControllerChannel,
  type Endpoint,
} from '@tidelog/net';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';
import type { RaftNode } from '@tidelog/raft';

export interface ActiveControllerOptions {
  readonly world: World;
  readonly raft: RaftNode;
  readonly connections: Connections;
  /** controller.socket.timeout.ms */
  readonly timeoutMs: Millis;
}

interface InFlightRequest {
  readonly to: Endpoint;
  abortTimer?: Timer;
}

const pollIntervalMs = 20;
/**
 * How long to keep waiting for responses from a former controller. If it is still alive, it responds to all pending
 * requests when it resigns. Some of those responses report success, for example to the request that removed it from the
 * voter set.
 */
const formerControllerGraceMs = 1000;

export class ActiveController implements ControllerChannel {
  readonly #options: ActiveControllerOptions;
  readonly #inFlight = new Set<InFlightRequest>();
  #closed = false;

  constructor(options: ActiveControllerOptions) {
    this.#options = options;
  }

  async send<A extends Api>(
    api: A,
    request: RequestInputOf<A>,
    options: ChannelSendOptions = {},
  ): Promise<ResponseOf<A>> {
    const { world, raft, connections } = this.#options;
    const timeoutMs = options.timeoutMs ?? this.#options.timeoutMs;
    const deadline = world.clock.monotonic() + timeoutMs;
    for (;;) {
      if (this.#closed) throw new NetworkError('closed', 'the node is shutting down');
      const to = raft.leaderEndpoint();
      const left = deadline - world.clock.monotonic();
      if (left <= 0)
        throw new NetworkError('timeout', `timed out after ${timeoutMs} ms waiting for an active controller`);
      if (to !== undefined) return this.#track(to, connections.send(to, api, request, { ...options, timeoutMs: left }));
      await sleep(world, Math.min(pollIntervalMs, left));
    }
  }

  /** Fails the requests that are waiting for an active controller. */
  close(): void {
    this.#closed = true;
  }

  controllerChanged(): void {
    const { world, raft, connections } = this.#options;
    for (const request of this.#inFlight) {
      request.abortTimer?.cancel();
      request.abortTimer = world.timers.after(formerControllerGraceMs, () => {
        const active = raft.leaderEndpoint();
        if (active?.host !== request.to.host || active.port !== request.to.port) connections.drop(request.to);
      });
    }
  }

  async #track<T>(to: Endpoint, response: Promise<T>): Promise<T> {
    const request: InFlightRequest = { to };
    this.#inFlight.add(request);
    try {
      return await response;
    } finally {
      request.abortTimer?.cancel();
      this.#inFlight.delete(request);
    }
  }
}
