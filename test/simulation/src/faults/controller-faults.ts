/** Faults of dedicated controllers, and the loss of a majority of the metadata disks. */
import { recoverQuorum } from '@tidelog/server';
import type { SimNode } from '../cluster/sim-node.ts';
import { quorumLeader } from '../cluster/voters.ts';
import { duration, pick, restartLater, type Fault, type FaultContext } from './fault.ts';
import { inSyncEverywhere } from './loss-budget.ts';
import { keepProbability } from './process-faults.ts';

/** Replacing a disk must take longer than in-flight messages and the check-quorum timeout (see fresh-voter.ts). */
const diskReplacementMs = 6000;

/** A lost majority stops the quorum for many seconds, so it happens at most once a minute in each cluster. */
const nextMajorityLoss = new WeakMap<FaultContext['cluster'], number>();

/** Picks a running dedicated controller, with a bias toward the active one. */
function someController({ cluster, random }: FaultContext): SimNode | undefined {
  const running = cluster.allNodes.filter(
    (node) => !cluster.nodes.includes(node) && node.state === 'up' && !node.isPaused,
  );
  const leader = running.find((node) => node === quorumLeader(cluster));
  return leader !== undefined && random.next() < 0.5 ? leader : pick(random, running);
}

/** A controller syncs before it acknowledges, so any number of them may crash without a loss budget. */
const controllerCrash: Fault = {
  name: 'controller crash',
  inject(context) {
    const node = someController(context);
    if (node === undefined) return false;
    const losesPower = context.random.next() < 0.5;
    context.note(`controller ${node.id} ${losesPower ? 'loses power' : 'is killed'}`);
    if (losesPower) node.losePower(keepProbability(context));
    else node.kill();
    restartLater(context, node, 15_000);
    return true;
  },
};

const controllerRestart: Fault = {
  name: 'controller restart',
  inject(context) {
    const node = someController(context);
    if (node === undefined) return false;
    context.note(`clean restart of controller ${node.id}`);
    node.supervised = false;
    node.stop(20_000, () => restartLater(context, node, 4000));
    return true;
  },
};

const controllerPause: Fault = {
  name: 'controller pause',
  inject(context) {
    const node = someController(context);
    if (node === undefined) return false;
    context.note(`controller ${node.id} is paused`);
    node.pause();
    context.later(duration(context.random, 15_000), () => node.resume());
    return true;
  },
};

/**
 * All voters of a static quorum stop, and the two followers lose their metadata disks. They restart first and must
 * wait. The operator then recovers the quorum on the former leader, which has all committed metadata.
 */
const severalEmptyVoters: Fault = {
  name: 'several empty voters',
  inject(context) {
    const { cluster, note, later, budget } = context;
    const survivor = completeLeader(context);
    if (survivor === undefined || !mayLoseMetadataDisks(context)) return false;
    if (cluster.scheduler.now < (nextMajorityLoss.get(cluster) ?? 0)) return false;
    nextMajorityLoss.set(cluster, cluster.scheduler.now + 60_000);
    budget.onQuorumRecovery(survivor.node?.raft.state().leaderEpoch ?? 0);
    const emptied = cluster.allNodes.filter((node) => node.isVoter && node !== survivor);
    note(`all voters are killed, and only voter ${survivor.id} keeps its metadata disk`);
    for (const node of [survivor, ...emptied]) {
      node.kill();
      node.supervised = false;
    }
    for (const node of emptied) node.metadataVolume.replace();
    cluster.emptiedVoters = emptied;
    const keptVoters = emptied.map(({ id }) => ({ nodeId: id }));
    survivor.beforeStart = (world, config) => recoverQuorum({ world, config, keptVoters, isRestored: false });
    later(diskReplacementMs, () => {
      for (const node of emptied) restartLater(context, node, 1000);
      later(3000, () => restartLater(context, survivor, 5000));
    });
    return true;
  },
};

/** Returns the quorum leader if it has synced its whole log and all voters are running and know of no later epoch. */
function completeLeader({ cluster }: FaultContext): SimNode | undefined {
  const leader = quorumLeader(cluster);
  const core = leader?.node?.raft.inspect();
  if (core === undefined || core.log.syncedOffset < core.log.endOffset) return undefined;
  const voters = cluster.allNodes.filter(({ isVoter }) => isVoter);
  const follows = ({ state, node }: SimNode): boolean =>
    state === 'up' && node?.raft.state().leaderEpoch === core.role.epoch;
  return voters.every(follows) ? leader : undefined;
}

/**
 * Returns true if no partition data is at risk. Combined nodes restart uncleanly, as after a power loss, and a broker
 * that lags behind a recovery of dedicated controllers exits.
 */
function mayLoseMetadataDisks({ cluster, budget }: FaultContext): boolean {
  const { settings, nodes } = cluster;
  if (settings.quorum !== 'static') return false;
  if (!nodes.some(({ isVoter }) => isVoter)) return !budget.isRepairing;
  const hasDiskFault = nodes.some((node) => node.activeDiskFaults > 0 || node.hasFailedVolume || node.hasFullVolume);
  const isHealthy = !hasDiskFault && !budget.isRepairing && inSyncEverywhere(cluster);
  return settings.separateMetadataVolume && settings.flushBeforeAck && isHealthy;
}

export const dedicatedControllerFaults: readonly Fault[] = [controllerCrash, controllerRestart, controllerPause];
export const emptyVoterFaults: readonly Fault[] = [severalEmptyVoters];
