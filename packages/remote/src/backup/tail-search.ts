/** Finds out how far the tails of earlier leaders cover a partition, so that a new leader does not upload it again. */
import { BucketError, type Bucket } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';
import { tailsPrefix } from '../format/keys.ts';
import { partitionId } from './core/partitions.ts';
import { leaderOf, type LocatedEntry } from './core/tail-index.ts';
import type { LeaderView } from './core/tail-progress.ts';
import { listStamped, readTailHeaders } from './stamped-objects.ts';

/** A partition that none of the newest tails mentions is uploaded again from its remote end. */
const maxTailsSearched = 256;

/** Returns the offset up to which the bucket has the same records as the log, or 0, for each view. */
export async function searchTails(
  bucket: Bucket,
  views: readonly (LeaderView & { readonly log: PartitionLog })[],
  generation: number,
): Promise<number[]> {
  const wanted = new Set(views.map(partitionId));
  const found = new Map<string, LocatedEntry>();
  const newestFirst = (await listStamped(bucket, tailsPrefix())).slice(-maxTailsSearched).reverse();
  for await (const { tail, header } of readTailHeaders(bucket, newestFirst)) {
    // The corrupt tail may be a link in any partition's chain.
    if (header instanceof BucketError) return views.map(() => 0);
    for (const entry of header.entries) {
      const located = { ...tail, entry };
      const known = found.get(partitionId(entry));
      const isLater = known === undefined || leaderOf(located) > leaderOf(known);
      if (wanted.has(partitionId(entry)) && isLater) found.set(partitionId(entry), located);
    }
    if (found.size === wanted.size) break;
  }
  return views.map((view) => {
    const { log, pointer } = view;
    const { entry, stamp } = found.get(partitionId(view)) ?? {};
    if (entry?.pointer.incarnation !== pointer.incarnation || entry.pointer.endOffset > pointer.endOffset) return 0;
    // Two logs that have the same leader epoch at an offset are identical up to that offset.
    const { nextOffset, lastEpoch } = entry;
    if (nextOffset > log.logEndOffset || log.epochAt(nextOffset - 1) !== lastEpoch) return 0;
    // In a new generation, a leader counts as newly elected, which discards the tails beyond the start of its epoch.
    return stamp?.generation === generation ? nextOffset : Math.min(nextOffset, view.epochStartOffset);
  });
}
