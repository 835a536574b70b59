/**
 * Responses that wait until what they speak of is committed. Released in the order of their offsets; rejected together
 * when leadership is lost, because then nobody here knows what became of the records.
 */
interface Waiting {
  readonly offset: number;
  readonly release: () => void;
  readonly reject: () => void;
}

export class CommitQueue {
  #waiting: Waiting[] = [];

  /** Resolves to `response` when the offset is committed, to what `reject` gives when it may never be. */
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
