/**
 * Faults that make the last in-sync replica lose data while an eligible leader replica (ELR, KIP-966) still has all
 * committed records. The controller must wait for the eligible replica and elect it, however long it is down.
 *
 * These faults run only when data loss is limited per partition (partition-losses.ts), because only that mode tracks
 * the eligible replicas.
 */
import type { Millis } from '@tidelog/base';
import { loadTopic } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { someDataVolume } from './disk-faults.ts';
import { duration, pick, restartLater, type Fault, type FaultContext } from './fault.ts';
import { loneLeader, watch } from './targeted-faults.ts';

const graceMs: Millis = 20_000;

/**
 * Makes the node lose its unsynced data or a whole disk. Returns false, and does nothing, if the cluster is not
 * designed to survive that loss now.
 */
function lose(context: FaultContext, node: SimNode): boolean {
  const { budget, random, cluster, note } = context;
  const volume = someDataVolume(context, node);
  const losesDisk = cluster.settings.flushBeforeAck || random.next() < 0.4;
  if (volume === undefined) return false;
  if (losesDisk && volume === node.metadataVolume && !budget.mayLoseVoter(node)) return false;
  if (!budget.mayLose(node)) return false;
  note(`node ${node.id} loses ${losesDisk ? volume.mountPoint : 'its unsynced data'}`);
  node.losePower(losesDisk ? 1 : 0);
  if (losesDisk) volume.replace();
  restartLater(context, node, 8000);
  return true;
}

/** Stops a partition's followers cleanly, one at a time, then makes its leader, the only ISR member, lose data. */
const lastReplicaStanding: Fault = {
  name: 'last replica standing',
  inject(context) {
    const { cluster, random, budget, note, later } = context;
    if (budget.isRepairing || cluster.upNodes.some(({ isPaused }) => isPaused)) return false;
    const leaders = cluster.upNodes.filter(({ node }) => {
      return [...(node?.broker?.broker.replicas.all() ?? [])].some(
        ({ role, topic }) => role === 'leader' && topic === loadTopic,
      );
    });
    const leader = pick(random, leaders);
    const followers = cluster.upNodes.filter((node) => node !== leader);
    if (leader === undefined || followers.length < 2) return false;
    note(`all nodes stop except node ${leader.id}, which will then lose data`);
    if (random.next() < 0.5) followers.reverse();
    const next = (index: number): void => {
      const follower = followers[index];
      if (follower === undefined) {
        if (leader.state === 'up' && !leader.isPaused) lose(context, leader);
        return followers.forEach((node) => restartLater(context, node, 8000));
      }
      if (follower.state !== 'up' || !budget.mayDie(follower)) return later(20, () => next(index + 1));
      follower.supervised = false;
      follower.stop(graceMs, () => later(duration(random, 2000), () => next(index + 1)));
    };
    next(0);
    return true;
  },
};

const lossOfLoneLeader: Fault = {
  name: 'data loss on the only ISR member',
  inject(context) {
    context.note('any leader that is the only ISR member will lose data');
    watch(context, 200, () => {
      const node = loneLeader(context);
      if (node !== undefined && !node.isPaused) lose(context, node);
    });
    return true;
  },
};

export const lastReplicaFaults: readonly Fault[] = [lastReplicaStanding, lossOfLoneLeader];
