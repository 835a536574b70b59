import type { Segment } from '../../segment/segment.ts';

/** The segments of a log that have unsynced changes, in the order of their first change. Usually there is one. */
export class DirtySegments {
  #first: Segment | undefined;
  #others: Set<Segment> | undefined;

  get isEmpty(): boolean {
    return this.#first === undefined;
  }

  isOnly(segment: Segment): boolean {
    return this.#first === segment && this.#others === undefined;
  }

  add(segment: Segment): void {
    this.#first ??= segment;
    if (segment !== this.#first) (this.#others ??= new Set()).add(segment);
  }

  /** Returns the segments and forgets them. */
  take(): Segment[] {
    const segments = this.#first === undefined ? [] : [this.#first, ...(this.#others ?? [])];
    this.clear();
    return segments;
  }

  clear(): void {
    this.#first = undefined;
    this.#others = undefined;
  }
}
