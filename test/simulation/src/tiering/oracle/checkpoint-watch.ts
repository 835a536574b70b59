/** Checks that no checkpoint has a lower end offset for a partition than an earlier checkpoint of its generation. */
import { MemoryBucket, parseCheckpointKey, readCheckpoint, type Checkpoint } from '@tidelog/remote';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';

/** Returns a list that grows with the checkpoints that the cluster writes. */
export function watchCheckpoints(cluster: SimCluster): readonly Checkpoint[] {
  const all: Checkpoint[] = [];
  const check = (checkpoint: Checkpoint): void => {
    const previous = all.at(-1);
    // The write arrived after its timeout and has been superseded.
    if (previous !== undefined && checkpoint.key <= previous.key) return;
    all.push(checkpoint);
    if (previous?.generation !== checkpoint.generation) return;
    for (const [id, { endOffset }] of checkpoint.partitions) {
      const before = previous.partitions.get(id)?.endOffset ?? 0;
      if (endOffset < before)
        throw new Violation('backup shrank', `${id}: from ${before} to ${endOffset} in ${checkpoint.key}`);
    }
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
