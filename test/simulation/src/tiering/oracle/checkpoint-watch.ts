/** Checks that no checkpoint has a lower end offset for a partition than an earlier checkpoint of its generation. */
import { MemoryBucket, parseCheckpointKey, readCheckpoint, type Checkpoint } from '@tidelog/remote';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';

/** Returns a list that grows with the checkpoints that the cluster writes, in the order of their keys. */
export function watchCheckpoints(cluster: SimCluster): readonly Checkpoint[] {
  const all: Checkpoint[] = [];
  const check = (checkpoint: Checkpoint): void => {
    // A write can arrive more than once, and after the writes of later checkpoints.
    const index = all.findLastIndex(({ key }) => key <= checkpoint.key);
    if (all[index]?.key === checkpoint.key) return;
    all.splice(index + 1, 0, checkpoint);
    checkGrowth(all[index], checkpoint);
    checkGrowth(checkpoint, all[index + 2]);
  };
  cluster.objectStore?.beforeWrite.add(({ key, content }) => {
    if (content === undefined || parseCheckpointKey(key) === undefined) return;
    const written = new MemoryBucket();
    written.objects.set(key, content);
    readCheckpoint(written, key)
      .then(check)
      .catch((error: unknown) => cluster.fail(error));
  });
  return all;
}

function checkGrowth(previous: Checkpoint | undefined, next: Checkpoint | undefined): void {
  if (next === undefined || previous?.generation !== next.generation) return;
  for (const [id, { endOffset }] of next.partitions) {
    const before = previous.partitions.get(id)?.endOffset ?? 0;
    if (endOffset < before)
      throw new Violation('backup shrank', `${id}: from ${before} to ${endOffset} in ${next.key}`);
  }
}
