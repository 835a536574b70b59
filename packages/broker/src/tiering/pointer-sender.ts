/** Sends AlterRemotePointers requests. Changes that arrive while a request is in flight share the next one. */
import type { ControllerChannel } from '@tidelog/net';
import { AlterRemotePointers, ErrorCode, type RequestInputOf } from '@tidelog/protocol';

export type PointerChange = RequestInputOf<typeof AlterRemotePointers>['partitions'][number];

export interface PointerSenderDeps {
  readonly controller: ControllerChannel;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

interface Pending {
  readonly change: PointerChange;
  readonly resolve: (error: number) => void;
}

/** Limits the size of a request, because the controller handles no other request while it processes this one. */
const maxChangesPerRequest = 500;

export class PointerSender {
  readonly #deps: PointerSenderDeps;
  #waiting: Pending[] = [];
  #isSending = false;

  constructor(deps: PointerSenderDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves with NONE once the change is committed, or with an error code. After NETWORK_EXCEPTION or NOT_CONTROLLER,
   * the change may still take effect. Never rejects.
   */
  send(change: PointerChange): Promise<number> {
    const { promise, resolve } = Promise.withResolvers<number>();
    this.#waiting.push({ change, resolve });
    if (!this.#isSending) void this.#sendAll();
    return promise;
  }

  async #sendAll(): Promise<void> {
    const { controller, nodeId: brokerId, brokerEpoch } = this.#deps;
    this.#isSending = true;
    while (this.#waiting.length > 0) {
      const batch = this.#takeBatch();
      const request = { brokerId, brokerEpoch: brokerEpoch(), partitions: batch.map(({ change }) => change) };
      const { errorCode, partitions } = await controller
        .send(AlterRemotePointers, request)
        .catch(() => ({ errorCode: ErrorCode.NETWORK_EXCEPTION, partitions: [] }));
      batch.forEach(({ resolve }, index) =>
        resolve(errorCode || (partitions[index]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)),
      );
    }
    this.#isSending = false;
  }

  /** A request may name each partition only once. */
  #takeBatch(): Pending[] {
    const batch = new Map<string, Pending>();
    this.#waiting = this.#waiting.filter((pending) => {
      const key = `${pending.change.topicId}:${pending.change.partitionIndex}`;
      if (batch.has(key) || batch.size === maxChangesPerRequest) return true;
      batch.set(key, pending);
      return false;
    });
    return [...batch.values()];
  }
}
