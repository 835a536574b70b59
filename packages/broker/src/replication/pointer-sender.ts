/** Sends AlterLogPointers requests. Changes that arrive while a request is in flight share the next one. */
import type { World } from '@tidelog/base';
import { BatchSender, type ControllerChannel } from '@tidelog/net';
import { AlterLogPointers, ErrorCode, type RequestInputOf } from '@tidelog/protocol';

export type PointerChange = RequestInputOf<typeof AlterLogPointers>['partitions'][number];

export interface PointerSenderDeps {
  readonly world: World;
  readonly controller: ControllerChannel;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

interface Pending {
  readonly change: PointerChange;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (error: number) => void;
}

/** Limits the size of a request, because the controller handles no other request while it processes this one. */
const maxChangesPerRequest = 500;

export class PointerSender {
  readonly #deps: PointerSenderDeps;
  readonly #sender: BatchSender<Pending>;

  constructor(deps: PointerSenderDeps) {
    this.#deps = deps;
    this.#sender = new BatchSender({
      world: deps.world,
      maxItems: maxChangesPerRequest,
      distinctBy: ({ change }) => `${change.topicId}:${change.partitionIndex}`,
      isObsolete: ({ signal }) => signal?.aborted === true,
      send: (batch) => this.#send(batch),
    });
  }

  /**
   * Resolves with NONE once the change is committed, or with an error code. After NETWORK_EXCEPTION or NOT_CONTROLLER,
   * the change may still take effect. Never rejects. If `signal` aborts before the change is sent, the change is
   * dropped and the promise never settles.
   */
  send(change: PointerChange, signal?: AbortSignal): Promise<number> {
    return new Promise((resolve) => this.#sender.add({ change, signal, resolve }));
  }

  async #send(batch: readonly Pending[]): Promise<void> {
    const { controller, nodeId: brokerId, brokerEpoch } = this.#deps;
    const request = { brokerId, brokerEpoch: brokerEpoch(), partitions: batch.map(({ change }) => change) };
    const { errorCode, partitions } = await controller
      .send(AlterLogPointers, request)
      .catch(() => ({ errorCode: ErrorCode.NETWORK_EXCEPTION, partitions: [] }));
    batch.forEach(({ resolve }, index) =>
      resolve(errorCode || (partitions[index]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)),
    );
  }
}
