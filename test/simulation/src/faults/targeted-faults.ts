/**
 * Faults that strike at a critical moment. They kill a leader that is the only ISR member, kill a newly elected leader,
 * or power off a voter during an election. Each fault polls the cluster for a limited time until its moment comes.
 */
import type { Millis } from '@tidelog/base';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Fault, FaultContext } from './fault.ts';

const watchMs: Millis = 20_000;

/** Calls `poll` every `everyMs` for the duration of `watchMs`. */
export function watch(context: FaultContext, everyMs: Millis, poll: () => void): void {
  const { cluster, later } = context;
  const endsAt = cluster.scheduler.now + watchMs;
  const again = (): void => {
    poll();
    if (cluster.scheduler.now < endsAt) later(everyMs, again);
  };
  later(everyMs, again);
}

/**
 * Kills a leader that is the only ISR member. With min.insync.replicas=2, such a leader acknowledges no writes, so
 * another replica can safely take over.
 */
const deathOfLoneLeader: Fault = {
  name: 'kill of the only ISR member',
  inject(context) {
    const { later, note, budget } = context;
    note('any leader that is the only ISR member will be killed');
    watch(context, 1000, () => {
      const node = loneLeader(context);
      if (node === undefined || !budget.mayDie(node)) return;
      note(`kill -9 of node ${node.id}, which is a leader and the only ISR member`);
      node.kill();
      later(500, () => node.start());
    });
    return true;
  },
};

export function loneLeader({ cluster }: FaultContext): SimNode | undefined {
  return cluster.upNodes.find(({ node }) => {
    const replicas = [...(node?.broker?.broker.replicas.all() ?? [])];
    return replicas.some(({ role, inSyncReplicas }) => role === 'leader' && inSyncReplicas.length === 1);
  });
}

/**
 * Kills a new leader right after its followers have truncated, so that they cannot fetch the truncated records again.
 */
const deathOfNewLeader: Fault = {
  name: 'kill of a new leader',
  inject(context) {
    const { later, note, budget } = context;
    note('newly elected leaders will be killed');
    let before = leadersOf(context);
    watch(context, 20, () => {
      const now = leadersOf(context);
      const [begun] = [...now].filter(([partition, { id }]) => before.get(partition)?.id !== id);
      before = now;
      if (begun === undefined || context.random.next() < 0.5) return;
      const [partition, node] = begun;
      if (!budget.mayDie(node)) return;
      note(`kill -9 of node ${node.id}, which just became the leader of ${partition}`);
      node.kill();
      later(500, () => node.start());
    });
    return true;
  },
};

function leadersOf({ cluster }: FaultContext): Map<string, SimNode> {
  const leaders = new Map<string, SimNode>();
  for (const node of cluster.upNodes) {
    for (const { role, topic, partition } of node.node?.broker?.broker.replicas.all() ?? []) {
      if (role === 'leader') leaders.set(`${topic}-${partition}`, node);
    }
  }
  return leaders;
}

/** Power-cycles a voter right after it has voted. It must not vote again in the same epoch. */
const powerLossInElection: Fault = {
  name: 'power loss during an election',
  inject(context) {
    const { cluster, later, note, budget } = context;
    note('voters will lose power during elections');
    // Add high latency, so that several nodes are likely to become candidates in the same epoch.
    const links = cluster.nodes.flatMap(({ hostName: from }) =>
      cluster.nodes.map(({ hostName: to }) => cluster.network.link(from, to).settings),
    );
    const before = links.map(({ latencyMs, jitterMs }) => ({ latencyMs, jitterMs }));
    for (const link of links) Object.assign(link, { latencyMs: 60, jitterMs: 120 });
    later(watchMs, () => {
      for (const [i, link] of links.entries()) Object.assign(link, before[i]);
    });
    watch(context, 40, () => {
      const voter = voterInElection(context);
      if (voter === undefined || !budget.mayLoseUnsynced(voter)) return;
      note(`node ${voter.id} loses power during an election`);
      voter.losePower(0);
      later(1, () => voter.start());
    });
    return true;
  },
};

function voterInElection({ cluster }: FaultContext): SimNode | undefined {
  const roles = cluster.upNodes.map((node) => ({ node, role: node.node?.raft.state().role }));
  if (!roles.some(({ role }) => role === 'candidate')) return undefined;
  return roles.find(({ node, role }) => node.isVoter && role !== 'candidate' && role !== 'leader')?.node;
}

export const targetedFaults: readonly Fault[] = [deathOfLoneLeader, deathOfNewLeader, powerLossInElection];
