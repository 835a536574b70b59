/** Sends a consumer's requests to its group coordinator, and rediscovers the coordinator after errors. */
import type { Millis } from '@tidelog/base';
import { ErrorCode, FindCoordinator, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { onlyNetworkErrors, type SimClient } from '../workload/sim-client.ts';
import type { Coordinators } from './coordinators.ts';

export interface CoordinatorLinkOptions {
  readonly client: SimClient;
  readonly groupId: string;
  readonly coordinators: Coordinators;
}

export interface Reply<Response> {
  readonly response: Response;
  readonly sentAt: Millis;
  /**
   * True if the broker was the coordinator, according to the newest metadata on any node, when the request was sent.
   */
  readonly wasCurrent: boolean;
  /** True if the broker had the group loaded for the whole time between the request and the response. */
  readonly wasLoaded: boolean;
}

interface CallOptions {
  readonly channel: string;
  readonly timeoutMs?: Millis;
  readonly maxVersion?: number;
  /** Called if the request was sent but got no response. */
  readonly onLost?: (sentAt: Millis) => void;
}

export class CoordinatorLink {
  readonly #options: CoordinatorLinkOptions;
  #nodeId: number | undefined;

  constructor(options: CoordinatorLinkOptions) {
    this.#options = options;
  }

  get now(): Millis {
    return this.#options.client.now;
  }

  /** True if `call` sends its request immediately, so that consecutive calls stay in order. */
  get isKnown(): boolean {
    return this.#nodeId !== undefined;
  }

  /**
   * Sends a request to the coordinator. Returns undefined if no coordinator is available or no response arrives. Even
   * then, the coordinator may have processed the request.
   */
  async call<A extends Api>(
    api: A,
    request: RequestInputOf<A>,
    { onLost, ...options }: CallOptions,
  ): Promise<Reply<ResponseOf<A>> | undefined> {
    const { client, groupId, coordinators } = this.#options;
    const nodeId = (this.#nodeId ??= await this.#find());
    if (nodeId === undefined) return undefined;
    const sentAt = client.now;
    const wasCurrent = coordinators.isCurrent(nodeId, groupId);
    const loadedIn = coordinators.loadedIn(nodeId, groupId);
    const response = await client.send({ nodeId, ...options }, api, request).catch(onlyNetworkErrors);
    coordinators.isCurrent(nodeId, groupId);
    const wasLoaded = loadedIn !== undefined && loadedIn === coordinators.loadedIn(nodeId, groupId);
    if (response !== undefined) return { response, sentAt, wasCurrent, wasLoaded };
    onLost?.(sentAt);
    this.#forget(nodeId);
    return undefined;
  }

  /** Returns true if the error is retriable. Discards the cached coordinator if the error requires rediscovery. */
  mustRetry(error: number): boolean {
    if (error === ErrorCode.NOT_COORDINATOR || error === ErrorCode.COORDINATOR_NOT_AVAILABLE) {
      this.#nodeId = undefined;
      return true;
    }
    return (
      error === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ||
      error === ErrorCode.REQUEST_TIMED_OUT ||
      error === ErrorCode.NOT_ENOUGH_REPLICAS
    );
  }

  #forget(nodeId: number): void {
    if (this.#nodeId === nodeId) this.#nodeId = undefined;
  }

  async #find(): Promise<number | undefined> {
    const { client, groupId } = this.#options;
    const response = await client.call(FindCoordinator, { keyType: 0, coordinatorKeys: [groupId] });
    const [found] = response?.coordinators ?? [];
    return found?.errorCode === ErrorCode.NONE ? found.nodeId : undefined;
  }
}
