/** The steps that a run shares with the restore that follows it. */
import type { SimCluster } from './cluster/sim-cluster.ts';
import { ClusterWatch } from './oracle/cluster-watch.ts';
import { VoterWatch } from './oracle/voter-watch.ts';
import type { TieringChecks } from './tiering/tiering-checks.ts';
import { Violation } from './violation.ts';

const pollIntervalMs = 50;

export function startWatches(cluster: SimCluster, tiering: TieringChecks | undefined): void {
  const watch = new ClusterWatch(cluster);
  const voters = new VoterWatch(cluster);
  cluster.onUp = (node) => {
    watch.onUp(node);
    voters.onUp(node);
  };
  cluster.onStart = (node) => watch.onStart(node);
  repeat(cluster, () => {
    tiering?.poll();
    watch.poll();
    voters.poll();
    cluster.replication.poll();
    cluster.views.poll();
    cluster.clocks.poll();
  });
}

/** Runs the cluster until the condition holds. Throws a liveness violation if that takes longer than `withinMs`. */
export async function must(
  cluster: SimCluster,
  what: string,
  condition: () => boolean,
  withinMs: number,
): Promise<void> {
  if (cluster.violation !== undefined) return;
  cluster.note(`waiting until ${what}`);
  if ((await cluster.runUntil(condition, withinMs)) || cluster.violation !== undefined) return;
  throw new Violation('liveness', `timed out after ${withinMs / 1000} virtual seconds waiting until ${what}`);
}

export function repeat(cluster: SimCluster, run: () => void, intervalMs: number = pollIntervalMs): void {
  cluster.scheduler.after(intervalMs, undefined, 'poll', () => {
    run();
    repeat(cluster, run, intervalMs);
  });
}
