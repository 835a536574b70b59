/**
 * Plans how startup completes or rolls back the deletions and compactions that a crash has interrupted. As in Kafka,
 * the cleaner writes `.cleaned` files, renames them to `.swap` to commit them, deletes the old segments, and then drops
 * the suffix. A deleted file has the suffix `.deleted` until it is removed.
 */
import { parseFileName, suffixes } from '../segment-names.ts';

/** The changes must be applied in the order of the fields, and of each list. */
export interface CleanupPlan {
  readonly removals: readonly string[];
  readonly renames: readonly { readonly from: string; readonly to: string }[];
  /** The listing after the changes. */
  readonly names: readonly string[];
}

/** Returns the segment files of committed compactions. `planCleanup` needs the last offset in each. */
export function committedSegments(names: readonly string[]): string[] {
  return splitSwaps(names).committed.filter(isSegmentSwap);
}

export function planCleanup(
  names: readonly string[],
  lastOffsets: ReadonlyMap<string, number | undefined>,
): CleanupPlan {
  const { committed, uncommitted } = splitSwaps(names);
  const deleted = names.filter((name) => name.endsWith(suffixes.deleted));
  const cleaned = names.filter((name) => name.endsWith(suffixes.cleaned));
  const temporary = new Set([...deleted, ...cleaned, ...committed, ...uncommitted]);
  const regular = names.filter((name) => !temporary.has(name));

  const segments = committed.filter(isSegmentSwap);
  const isReplaced = (name: string): boolean =>
    !name.endsWith(suffixes.snapshot) &&
    segments.some(
      (swap) => offsetOf(swap) <= offsetOf(name) && offsetOf(name) <= (lastOffsets.get(swap) ?? offsetOf(swap)),
    );
  // Rename the .log files first. Otherwise a restart would delete the renamed indexes as part of the old segment.
  const renames = [...segments, ...committed.filter((name) => !isSegmentSwap(name))].map((from) => {
    return { from, to: from.slice(0, -suffixes.swap.length) };
  });
  return {
    // Without the .cleaned files, the next startup would take any remaining uncommitted files for committed ones.
    removals: [...deleted, ...uncommitted, ...cleaned, ...regular.filter(isReplaced)],
    renames,
    names: [...new Set([...regular.filter((name) => !isReplaced(name)), ...renames.map(({ to }) => to)])],
  };
}

/** A compaction is committed once none of its files, and no earlier file, has the suffix `.cleaned`. */
function splitSwaps(names: readonly string[]): { readonly committed: string[]; readonly uncommitted: string[] } {
  const firstCleaned = Math.min(...names.filter((name) => name.endsWith(suffixes.cleaned)).map(offsetOf));
  const swaps = names.filter((name) => name.endsWith(suffixes.swap));
  return {
    committed: swaps.filter((name) => offsetOf(name) < firstCleaned),
    uncommitted: swaps.filter((name) => offsetOf(name) >= firstCleaned),
  };
}

function isSegmentSwap(name: string): boolean {
  return name.endsWith(`${suffixes.log}${suffixes.swap}`);
}

function offsetOf(name: string): number {
  return parseFileName(name)?.offset ?? Infinity;
}
