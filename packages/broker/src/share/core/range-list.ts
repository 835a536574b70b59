/**
 * An ascending list of offset ranges that do not overlap. It is stored in blocks, so that an insertion or removal moves
 * at most one block even if the list has 100,000 ranges.
 */
import { assert } from '@tidelog/base';

export interface OffsetRange {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
}

export function lengthOf({ firstOffset, lastOffset }: OffsetRange): number {
  return lastOffset - firstOffset + 1;
}

/** Returns the index of the first range that ends at or after the offset, or the length of the ascending list. */
export function ceilingIndex(ranges: readonly OffsetRange[], offset: number): number {
  return search(ranges, offset, lastOffsetOfRange);
}

const maxBlockLength = 256;

export class RangeList<T extends OffsetRange> {
  /** No block is empty. */
  readonly #blocks: T[][] = [];
  #offsets = 0;

  /** The number of offsets in all ranges. */
  get offsets(): number {
    return this.#offsets;
  }

  /** Returns the first range that ends at or after the offset. */
  ceiling(offset: number): T | undefined {
    const block = this.#blocks[search(this.#blocks, offset, lastOffsetOfBlock)];
    return block?.[ceilingIndex(block, offset)];
  }

  add(range: T): void {
    const blocks = this.#blocks;
    this.#offsets += lengthOf(range);
    const blockIndex = Math.min(search(blocks, range.firstOffset, lastOffsetOfBlock), blocks.length - 1);
    if (blockIndex < 0) return void blocks.push([range]);
    const block = blocks[blockIndex] as T[];
    const index = ceilingIndex(block, range.firstOffset);
    assert(range.lastOffset < (block[index]?.firstOffset ?? Infinity), 'offset ranges must not overlap');
    block.splice(index, 0, range);
    if (block.length > maxBlockLength) blocks.splice(blockIndex + 1, 0, block.splice(maxBlockLength / 2));
  }

  remove(range: T): void {
    const blockIndex = search(this.#blocks, range.firstOffset, lastOffsetOfBlock);
    const block = this.#blocks[blockIndex] ?? [];
    const index = ceilingIndex(block, range.firstOffset);
    assert(block[index] === range, 'the removed range must be in the list');
    this.#offsets -= lengthOf(range);
    if (block.length === 1) this.#blocks.splice(blockIndex, 1);
    else block.splice(index, 1);
  }

  toArray(): T[] {
    return this.#blocks.flat();
  }
}

function lastOffsetOfRange(range: OffsetRange): number {
  return range.lastOffset;
}

function lastOffsetOfBlock(block: readonly OffsetRange[]): number {
  return (block[block.length - 1] as OffsetRange).lastOffset;
}

function search<T>(items: readonly T[], offset: number, lastOffsetOf: (item: T) => number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (lastOffsetOf(items[middle] as T) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}
