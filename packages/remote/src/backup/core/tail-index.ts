/**
 * Combines a metadata image with the headers of tails, and finds the records that each partition can be restored from.
 * The restore, the garbage collector and `tidelog remote verify` all use it, so that they agree on what is referenced.
 *
 * A partition's *chain* is its sequence of tail entries from the remote end up to the first gap in the offsets. Where
 * entries overlap, the later leader's entry is used. Records that earlier leaders wrote beyond the start of a later
 * leader's epoch are discarded.
 */
import { assert } from '@tidelog/core';
import type { MetadataImage, RemotePointer } from '@tidelog/metadata';
import type { RemotePartition } from '../../format/keys.ts';
import { compareStamps, type Stamp } from '../../format/stamp.ts';
import type { TailEntry, TailHeader } from '../../format/tail.ts';
import { partitionId, pointerOf } from './partitions.ts';

export interface StampedObject {
  readonly key: string;
  readonly stamp: Stamp;
}

/** An entry together with the object that contains it. */
export interface LocatedEntry extends StampedObject {
  readonly entry: TailEntry;
}

/** The part of an entry that continues the chain: the offsets [from, to). */
export interface TailPiece extends LocatedEntry {
  readonly from: number;
  readonly to: number;
}

export interface TailChain {
  readonly pointer: RemotePointer;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly pieces: readonly TailPiece[];
  /** The highest offset in valid tails. If it exceeds `endOffset`, the records after a gap cannot be restored. */
  readonly highestOffset: number;
  /** The latest entry of the latest leader. */
  readonly newest: LocatedEntry | undefined;
  /** The keys of the tails that determine the chain. The garbage collector must keep them. */
  readonly neededKeys: readonly string[];
}

interface PartitionTails {
  /** The entries with records beyond the image's remote end. */
  readonly entries: LocatedEntry[];
  /** The latest entry of each leader, keyed by `leaderOf`. */
  readonly leaders: Map<number, LocatedEntry>;
}

export class TailIndex {
  readonly #image: MetadataImage;
  readonly #imageStamp: Stamp;
  readonly #partitions = new Map<string, PartitionTails>();
  #entryCount = 0;

  constructor(image: MetadataImage, imageStamp: Stamp) {
    this.#image = image;
    this.#imageStamp = imageStamp;
  }

  /** The number of entries with records that the index holds. */
  get entryCount(): number {
    return this.#entryCount;
  }

  /** Forgets the entries with records, but keeps the latest entry of each leader. */
  clearEntries(): void {
    for (const { entries } of this.#partitions.values()) entries.length = 0;
    this.#entryCount = 0;
  }

  /** Adds a tail, in any order. Entries of deleted partitions and of discarded remote logs are ignored. */
  add({ key, stamp }: StampedObject, { entries }: TailHeader): void {
    for (const entry of entries) {
      const pointer = pointerOf(this.#image, entry);
      if (pointer === undefined || entry.pointer.incarnation < pointer.incarnation) continue;
      const tails: PartitionTails = this.#partitions.get(partitionId(entry)) ?? { entries: [], leaders: new Map() };
      this.#partitions.set(partitionId(entry), tails);
      const located = { key, stamp, entry };
      if (entry.nextOffset > Math.max(entry.baseOffset, pointer.endOffset)) {
        tails.entries.push(located);
        this.#entryCount++;
      }
      const known = tails.leaders.get(leaderOf(located));
      if (known === undefined || compareStamps(stamp, known.stamp) > 0) tails.leaders.set(leaderOf(located), located);
    }
  }

  /** Returns the chain of a partition of the image. */
  chainOf(partition: RemotePartition, committed: RemotePointer): TailChain {
    const tails = this.#partitions.get(partitionId(partition));
    const leaders = [...(tails?.leaders.values() ?? [])].sort((a, b) => leaderOf(b) - leaderOf(a));
    const [newest] = leaders;
    const isNewer = newest !== undefined && compareStamps(newest.stamp, this.#imageStamp) > 0;
    const pointer = isNewer ? newest.entry.pointer : committed;
    const limits = limitsOf(leaders);
    const start = highestLogStart(leaders, limits);
    const startOffset = Math.max(pointer.startOffset, start?.offset ?? 0);
    const from = Math.max(startOffset, pointer.endOffset);
    const entries = (tails?.entries ?? []).filter(({ entry }) => entry.pointer.incarnation === pointer.incarnation);
    const { valid, truncatingKeys } = truncate(entries, limits, from);
    const pieces = link(valid, from);
    const neededKeys = [...valid.map(({ key }) => key), ...truncatingKeys];
    if (isNewer) neededKeys.push(newest.key);
    // A tail is needed for its log start offset only if that offset is above the remote end. Otherwise the committed
    // log start offset is sufficient.
    if (start !== undefined && start.offset > pointer.endOffset) neededKeys.push(...start.keys);
    const needed = new Set(neededKeys);
    assert(
      pieces.every(({ key }) => needed.has(key)),
      'the garbage collector must keep each tail that a restore reads',
    );
    return {
      pointer,
      startOffset,
      endOffset: pieces.at(-1)?.to ?? from,
      pieces,
      highestOffset: valid.reduce((highest, { to }) => Math.max(highest, to), from),
      newest,
      neededKeys,
    };
  }
}

/** Returns a number that identifies the entry's leader. Later leaders have higher numbers, also across generations. */
export function leaderOf({ stamp, entry }: LocatedEntry): number {
  return stamp.generation * 2 ** 31 + entry.leaderEpoch;
}

/**
 * Maps each leader to the later leader with the lowest `epochStartOffset`. The earlier leader's records from that
 * offset on were discarded.
 */
type Limits = ReadonlyMap<number, LocatedEntry | undefined>;

function limitsOf(latestFirst: readonly LocatedEntry[]): Limits {
  const limits = new Map<number, LocatedEntry | undefined>();
  let lowest: LocatedEntry | undefined;
  for (const leader of latestFirst) {
    limits.set(leaderOf(leader), lowest);
    if (leader.entry.epochStartOffset < (lowest?.entry.epochStartOffset ?? Infinity)) lowest = leader;
  }
  return limits;
}

/**
 * Returns the highest log start offset of any leader, and the keys of the tails that determine it. A new leader can
 * have a lower log start offset than its predecessor, whose tails lack the records between the two offsets.
 */
function highestLogStart(
  leaders: readonly LocatedEntry[],
  limits: Limits,
): { readonly offset: number; readonly keys: readonly string[] } | undefined {
  const starts = leaders.map((leader) => {
    const { logStartOffset: offset } = leader.entry;
    const limit = limits.get(leaderOf(leader));
    if (limit === undefined || offset <= limit.entry.epochStartOffset) return { offset, keys: [leader.key] };
    return { offset: limit.entry.epochStartOffset, keys: [leader.key, limit.key] };
  });
  return starts.sort((a, b) => b.offset - a.offset)[0];
}

/** Limits each entry to the offsets from `from` on that no later leader has discarded. */
function truncate(
  entries: readonly LocatedEntry[],
  limits: Limits,
  from: number,
): { readonly valid: TailPiece[]; readonly truncatingKeys: Set<string> } {
  const valid: TailPiece[] = [];
  const truncatingKeys = new Set<string>();
  for (const located of entries) {
    const { baseOffset, nextOffset } = located.entry;
    if (nextOffset <= from) continue;
    const limit = limits.get(leaderOf(located));
    const to = Math.min(nextOffset, limit?.entry.epochStartOffset ?? Infinity);
    if (limit !== undefined && to < nextOffset) truncatingKeys.add(limit.key);
    if (to > Math.max(baseOffset, from)) valid.push({ ...located, from: Math.max(baseOffset, from), to });
  }
  return { valid, truncatingKeys };
}

/** Returns consecutive pieces from `from` up to the first gap. At each offset, the latest leader's piece is used. */
function link(candidates: readonly TailPiece[], from: number): TailPiece[] {
  const waiting = candidates.toSorted((a, b) => b.from - a.from || compareStamps(b.stamp, a.stamp));
  const pieces: TailPiece[] = [];
  let covering: TailPiece[] = [];
  for (let at = from; ;) {
    covering.push(...waiting.splice(waiting.findLastIndex((piece) => piece.from > at) + 1));
    covering = covering.filter(({ to }) => to > at).sort((a, b) => leaderOf(b) - leaderOf(a) || b.to - a.to);
    const [best] = covering;
    if (best === undefined) return pieces;
    const next = waiting.findLast((piece) => piece.from >= best.to || leaderOf(piece) > leaderOf(best));
    const to = Math.min(best.to, next?.from ?? Infinity);
    assert(best.from <= at && at < to, 'each piece of a chain must contain its offsets and extend the chain');
    pieces.push({ ...best, from: at, to });
    at = to;
  }
}
