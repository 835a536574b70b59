/** Process faults: kills, power losses, clean restarts, long outages, pauses and wall clock jumps. */
import { duration, healthyNode, restartLater, type Fault, type FaultContext } from './fault.ts';
import { inSyncEverywhere } from './loss-budget.ts';

const graceMs = 20_000;
const hourMs = 3_600_000;

const kill: Fault = {
  name: 'kill',
  inject(context) {
    const node = healthyNode(context);
    if (node === undefined || !context.budget.mayDie(node)) return false;
    context.note(`kill -9 of node ${node.id}`);
    node.kill();
    restartLater(context, node, 15_000);
    return true;
  },
};

/** Cuts a node's power. Each unsynced sector survives independently, which produces torn writes. */
const powerLoss: Fault = {
  name: 'power loss',
  inject(context) {
    const node = healthyNode(context);
    if (node === undefined || !context.budget.mayLoseUnsynced(node)) return false;
    const kept = keepProbability(context);
    context.note(`node ${node.id} loses power; ${Math.round(kept * 100)} % of its unsynced sectors survive`);
    node.losePower(kept);
    restartLater(context, node, 15_000);
    return true;
  },
};

const powerLossEverywhere: Fault = {
  name: 'cluster-wide power loss',
  inject(context) {
    const { cluster, budget, note } = context;
    if (!cluster.settings.flushBeforeAck || budget.isRepairing) return false;
    const kept = keepProbability(context);
    note(`all nodes lose power; ${Math.round(kept * 100)} % of their unsynced sectors survive`);
    for (const node of cluster.nodes) {
      node.losePower(kept);
      restartLater(context, node, 5000);
    }
    return true;
  },
};

/** One node stays down until the faults are healed, unless another fault starts it. */
const powerLossWithDeadNode: Fault = {
  name: 'cluster-wide power loss with a dead node',
  inject(context) {
    const { cluster, budget, note } = context;
    if (!cluster.settings.flushBeforeAck || budget.isRepairing || !inSyncEverywhere(cluster)) return false;
    const dead = healthyNode(context);
    if (dead === undefined || cluster.nodes.length < 3) return false;
    const kept = keepProbability(context);
    note(`all nodes lose power, and node ${dead.id} does not return`);
    for (const node of cluster.nodes) {
      node.losePower(kept);
      if (node === dead) node.supervised = false;
      else restartLater(context, node, 2000);
    }
    return true;
  },
};

/** Picks the probability that an unsynced sector survives a power loss. */
export function keepProbability({ random }: FaultContext): number {
  return [0, 0.5, 1, random.next()][random.below(4)] ?? 0;
}

const cleanRestart: Fault = {
  name: 'clean restart',
  inject(context) {
    const node = healthyNode(context);
    if (node === undefined) return false;
    // Check that an unclean shutdown is allowed, because the process is killed if its shutdown exceeds the grace
    // period.
    if (!context.budget.mayDie(node)) return false;
    context.note(`clean restart of node ${node.id}`);
    node.supervised = false;
    node.stop(graceMs, () => restartLater(context, node, 4000));
    return true;
  },
};

const rollingRestart: Fault = {
  name: 'rolling restart',
  inject(context) {
    const { cluster, budget, note, later } = context;
    if (budget.isRepairing || cluster.upNodes.length < cluster.nodes.length) return false;
    note('rolling restart');
    const next = (index: number): void => {
      const node = cluster.nodes[index];
      if (node === undefined) return;
      if (node.state !== 'up' || !budget.mayDie(node)) return later(500, () => next(index + 1));
      node.supervised = false;
      node.stop(graceMs, () => {
        restartLater(context, node, 200);
        later(3000, () => next(index + 1));
      });
    };
    next(0);
    return true;
  },
};

const pause: Fault = {
  name: 'pause',
  inject(context) {
    const { random, later, note } = context;
    const node = healthyNode(context);
    if (node === undefined) return false;
    const ms = duration(random, 25_000);
    note(`node ${node.id} is paused for ${Math.round(ms)} ms`);
    node.pause();
    const { incarnation } = node;
    later(ms, () => {
      if (node.incarnation === incarnation) node.resume();
    });
    return true;
  },
};

const clockJump: Fault = {
  name: 'clock jump',
  inject({ cluster, random, note }) {
    const node = cluster.nodes[random.below(cluster.nodes.length)];
    // A broker ignores only its latest jump, so further jumps would make it trust a wrong date.
    if (node === undefined || node.correctDate !== undefined) return false;
    const ms = Math.round((random.next() - 0.5) * 2 * hourMs);
    note(`the wall clock of node ${node.id} jumps by ${ms} ms`);
    node.wall.offsetMs += ms;
    cluster.clocks.poll();
    return true;
  },
};

/** Keeps a node down for long enough that the others compact its partitions and remove their tombstones and markers. */
const longOutage: Fault = {
  name: 'long outage',
  inject(context) {
    const { cluster, random, budget, note, later } = context;
    const node = healthyNode(context);
    if (node === undefined || cluster.upNodes.length < cluster.nodes.length || !budget.mayDie(node)) return false;
    note(`node ${node.id} goes down for a long time`);
    const outageMs = 10_000 + 10_000 * random.next();
    node.supervised = false;
    node.stop(random.next() < 0.5 ? graceMs : 0, () => later(outageMs, () => restartLater(context, node, 10_000)));
    return true;
  },
};

export const outageFaults: readonly Fault[] = [longOutage];

export const processFaults: readonly Fault[] = [
  kill,
  powerLoss,
  powerLossEverywhere,
  powerLossWithDeadNode,
  cleanRestart,
  rollingRestart,
  pause,
  clockJump,
];
