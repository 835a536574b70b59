/**
 * Issues producer IDs from blocks that the controller allocates (AllocateProducerIds). The next block is prefetched
 * when 10% of the current one remains, so callers normally do not wait. An ID is never issued twice: if a response is
 * lost, its block stays unused.
 */
import type { Logger, Millis, World } from '@tidelog/base';
import type { ControllerChannel } from '@tidelog/net';
import { AllocateProducerIds, ErrorCode, errorName } from '@tidelog/protocol';

export interface ProducerIdsDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly controller: ControllerChannel;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

interface Block {
  next: number;
  readonly end: number;
  readonly prefetchAt: number;
}

const prefetchThreshold = 0.9;
const retryBackoffMs: Millis = 50;

export class ProducerIds {
  readonly #deps: ProducerIdsDeps;
  #current: Block | undefined;
  #nextBlock: Block | undefined;
  /** The exclusive end of the most recently allocated block. */
  #end = 0;
  #fetching = false;
  #waiting: (() => void)[] = [];

  constructor(deps: ProducerIdsDeps) {
    this.#deps = deps;
  }

  /** Returns an unused producer ID, or undefined while a new block is being fetched. */
  take(): number | undefined {
    if (this.#current === undefined || this.#current.next >= this.#current.end) {
      this.#current = this.#nextBlock;
      this.#nextBlock = undefined;
    }
    const block = this.#current;
    if (block === undefined) {
      this.#fetch();
      return undefined;
    }
    const id = block.next;
    block.next++;
    if (block.next >= block.prefetchAt && this.#nextBlock === undefined) this.#fetch();
    return id;
  }

  /** Fetches the first block before it is needed. */
  prefetch(): void {
    if (this.#current === undefined && this.#nextBlock === undefined) this.#fetch();
  }

  /** Returns an unused producer ID, waiting up to `maxWaitMs` for a new block. Returns undefined on timeout. */
  async generate(maxWaitMs: Millis): Promise<number | undefined> {
    const id = this.take();
    if (id !== undefined) return id;
    await new Promise<void>((resolve) => {
      const timer = this.#deps.world.timers.after(maxWaitMs, resolve);
      this.#waiting.push(() => {
        timer.cancel();
        resolve();
      });
    });
    return this.take();
  }

  #fetch(): void {
    if (this.#fetching) return;
    this.#fetching = true;
    const { controller, nodeId, brokerEpoch } = this.#deps;
    controller.send(AllocateProducerIds, { brokerId: nodeId, brokerEpoch: brokerEpoch() }).then(
      ({ errorCode, producerIdStart, producerIdLen }) =>
        errorCode === ErrorCode.NONE
          ? this.#onBlock(producerIdStart, producerIdLen)
          : this.#onFailure(errorName(errorCode)),
      (cause: unknown) => this.#onFailure(String(cause)),
    );
  }

  #onBlock(start: number, length: number): void {
    if (start < this.#end)
      return this.#onFailure(`block at ${start} overlaps the previous block, which ends at ${this.#end}`);
    this.#end = start + length;
    this.#fetching = false;
    const prefetchAt = start + Math.floor(length * prefetchThreshold);
    this.#nextBlock = { next: start, end: this.#end, prefetchAt };
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const wake of waiting) wake();
  }

  /** Retries after a backoff if callers are waiting. Otherwise the next `take()` call retries. */
  #onFailure(reason: string): void {
    this.#deps.logger.warn({ reason }, 'failed to allocate a producer ID block from the controller');
    this.#deps.world.timers.after(retryBackoffMs, () => {
      this.#fetching = false;
      if (this.#waiting.length > 0) this.#fetch();
    });
  }
}
