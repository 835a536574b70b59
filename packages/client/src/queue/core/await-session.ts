/** The client's side of an AwaitJobs session: the queues that one broker watches, and the unsent changes. */

export interface SessionRequest {
  readonly sessionEpoch: number;
  readonly queues: string[];
  readonly forgotten: string[];
}

export class AwaitSession {
  /** The queues that the broker watches once it has received all requests. */
  readonly #sent = new Set<string>();
  readonly #added = new Set<string>();
  readonly #forgotten = new Set<string>();
  #nextEpoch = 0;
  #inFlight = 0;

  get queues(): string[] {
    return [...this.#sent, ...this.#added];
  }

  watch(queue: string): void {
    this.#forgotten.delete(queue);
    if (!this.#sent.has(queue)) this.#added.add(queue);
  }

  forget(queue: string): void {
    this.#added.delete(queue);
    if (this.#sent.has(queue)) this.#forgotten.add(queue);
  }

  /** Returns the request to send now, if any. Only a new queue is worth ending the wait of the request in flight. */
  takeRequest(): SessionRequest | undefined {
    if (this.#added.size === 0 && (this.#inFlight > 0 || this.#sent.size === 0)) return undefined;
    const request = { sessionEpoch: this.#nextEpoch, queues: [...this.#added], forgotten: [...this.#forgotten] };
    for (const queue of request.queues) this.#sent.add(queue);
    for (const queue of request.forgotten) this.#sent.delete(queue);
    this.#added.clear();
    this.#forgotten.clear();
    this.#nextEpoch++;
    this.#inFlight++;
    return request;
  }

  /** The broker no longer watches the queues that it has reported. */
  onResponse(reported: readonly string[]): void {
    this.#inFlight--;
    for (const queue of reported) {
      this.#sent.delete(queue);
      this.#forgotten.delete(queue);
    }
  }
}
