/**
 * Holds responses until the records that they depend on are committed, and releases them in offset order. If leadership
 * is lost, all held responses fail, because their records may never be committed.
 */
interface Waiting {
  readonly offset: number;
  readonly release: () => void;
  readonly reject: () => void;
}

export class CommitQueue {
  #waiting: Waiting[] = [];

  /** Resolves with `response` once `offset` is committed, or with `reject()` if leadership is lost first. */
  wait<Response>(offset: number, response: Response, reject: () => Response): Promise<Response> {
    return new Promise((resolve) => {
      this.#waiting.push({ offset, release: () => resolve(response), reject: () => resolve(reject()) });
    });
  }

  committed(offset: number): void {
    let count = 0;
    for (const { offset: wanted, release } of this.#waiting) {
      if (wanted > offset) break;
      release();
      count++;
    }
    if (count > 0) this.#waiting = this.#waiting.slice(count);
  }

  rejectAll(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { reject } of waiting) reject();
  }
}
