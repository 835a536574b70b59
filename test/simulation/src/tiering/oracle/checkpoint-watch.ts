/** Checks that no checkpoint has a lower end offset for a partition than an earlier checkpoint of its generation. */
import { MemoryBucket, parseCheckpointKey, readCheckpoint, type Checkpoint } from '@tidelog/remote';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';

/** Returns a list that grows with the checkpoints that the cluster writes. */
export function watchCheckpoints(cluster: SimCluster): readonly Checkpoint[] {
  const all: Checkpoint[] = [];
  /** The checkpoints that were stored after their controller had been replaced. */
  const late = new WeakSet<Checkpoint>();
  const check = (checkpoint: Checkpoint, isLate: boolean): void => {
    const previous = all.at(-1);
    // The write arrived after its timeout and has been superseded.
    if (previous !== undefined && checkpoint.key <= previous.key) return;
    // A controller's first checkpoint cannot continue one that was not stored yet when its term began.
    const base = checkpoint.isRoot ? all.findLast((one) => !late.has(one)) : previous;
    all.push(checkpoint);
    if (isLate) late.add(checkpoint);
    const shrinkage = findShrinkage(base, checkpoint);
    if (shrinkage !== undefined) throw new Violation('backup shrank', shrinkage);
    if (findShrinkage(previous, checkpoint) !== undefined) cluster.exempt('checkpoint of a deposed controller');
  };
  cluster.objectStore?.beforeWrite.add(({ node, key, content }) => {
    if (content === undefined || parseCheckpointKey(key) === undefined) return;
    const isLate = (quorumLeaderOf(cluster) ?? node) !== node;
    const written = new MemoryBucket();
    written.objects.set(key, content);
    readCheckpoint(written, key)
      .then((checkpoint) => check(checkpoint, isLate))
      .catch((error: unknown) => cluster.fail(error));
  });
  return all;
}

function findShrinkage(previous: Checkpoint | undefined, checkpoint: Checkpoint): string | undefined {
  if (previous?.generation !== checkpoint.generation) return undefined;
  for (const [id, { endOffset }] of checkpoint.partitions) {
    const before = previous.partitions.get(id)?.endOffset ?? 0;
    if (endOffset < before) return `${id}: from ${before} to ${endOffset} in ${checkpoint.key}`;
  }
  return undefined;
}

/** Returns the leader of the newest epoch of the metadata quorum that has one. */
export function quorumLeaderOf({ allNodes }: SimCluster): number | undefined {
  const states = allNodes.flatMap(({ node }) => node?.raft.state() ?? []).filter(({ leaderId }) => leaderId >= 0);
  return states.sort((a, b) => b.leaderEpoch - a.leaderEpoch)[0]?.leaderId;
}
