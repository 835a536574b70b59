/**
 * Emulates an operating system process for one run of an in-process node. Every external event, such as a timer, socket
 * I/O or a completed disk operation, is dispatched through this class. Events run immediately while the process is
 * running, are queued while it is paused (SIGSTOP), and are dropped once it has been killed (SIGKILL).
 *
 *    running ◀──pause, resume──▶ paused
 *       └──────── kill ────────────┴──▶ dead
 */
import { toError } from '@tidelog/base';

export class VirtualProcess {
  #state: 'running' | 'paused' | 'dead' = 'running';
  #queued: (() => void)[] = [];
  readonly #onKill: (() => void)[] = [];
  readonly #inFlight = new Set<Promise<unknown>>();

  get isDead(): boolean {
    return this.#state === 'dead';
  }

  get isPaused(): boolean {
    return this.#state === 'paused';
  }

  /**
   * Runs the event immediately, queues it if the process is paused, or drops it if it is dead. Preserves event order.
   */
  dispatch(event: () => void): void {
    if (this.#state === 'running' && this.#queued.length === 0) event();
    else if (this.#state !== 'dead') this.#queued.push(event);
  }

  /**
   * Returns a promise whose settlement is dispatched like any other event. It never settles if the process is killed.
   */
  dispatchResult<T>(promise: Promise<T>): Promise<T> {
    this.#inFlight.add(promise);
    const settle = (event: () => void): void => {
      this.#inFlight.delete(promise);
      this.dispatch(event);
    };
    return new Promise((resolve, reject) => {
      promise.then(
        (value) => settle(() => resolve(value)),
        (error: unknown) => settle(() => reject(toError(error))),
      );
    });
  }

  /** Resolves when the operations that are in flight have ended. A kill drops their results but cannot stop them. */
  async drained(): Promise<void> {
    await Promise.allSettled(this.#inFlight);
  }

  pause(): void {
    if (this.#state === 'running') this.#state = 'paused';
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    const isRunning = (): boolean => this.#state === 'running';
    while (isRunning()) {
      const event = this.#queued.shift();
      if (event === undefined) return;
      event();
    }
  }

  /** Drops the queued events and releases the process's resources, as the operating system does when a process dies. */
  kill(): void {
    if (this.isDead) return;
    this.#state = 'dead';
    this.#queued = [];
    for (const release of this.#onKill) release();
  }

  onKill(release: () => void): void {
    this.#onKill.push(release);
  }
}
