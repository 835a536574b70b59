/** Reads the batches of the segments and tails of a partition's backup. */
import type { RemoteStorage } from '@tidelog/broker';
import { Chunks, type Scheduler } from '@tidelog/base';
import { batchesFrom, readSegment, readTails, type CheckpointEntry } from '@tidelog/remote';

/** See `LogBackup.read`. */
export async function* readBackedUp(
  { bucket, manifests }: RemoteStorage,
  entry: CheckpointEntry,
  from: number,
  scheduler: Scheduler,
): AsyncGenerator<Chunks> {
  if (from < entry.pointer.endOffset) {
    for await (const segment of manifests.segments(await manifests.load(entry.pointer.manifest), from))
      for await (const batches of readSegment(bucket, segment, { from })) yield batchesFrom(batches, from);
  }
  for await (const group of readTails(bucket, [entry], scheduler)) {
    for (const { content, to } of group.get(entry) ?? []) {
      if (content instanceof Chunks) yield batchesFrom(content, Math.max(from, entry.pointer.endOffset));
      else if (from < to) throw content;
    }
  }
}
