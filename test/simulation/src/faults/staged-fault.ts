/**
 * A staged fault is a script that drives the cluster into a state that random faults rarely produce. The script starts
 * while all replicas are in sync. It ignores the limits on overlapping data loss (loss-budget.ts), so it must be the
 * only fault in its run. Random seeds never choose staged faults.
 */
import type { Replica } from '@tidelog/broker';
import type { Millis } from '@tidelog/base';
import { controllerPort, loadTopic } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Fault, FaultContext } from './fault.ts';
import { inSyncEverywhere } from './loss-budget.ts';

/**
 * A fault script, written as a generator. Each yielded value is a delay or a condition to wait for. The script is
 * aborted if a condition does not become true in time.
 */
export type FaultScript = Generator<Millis | (() => boolean), void, void>;

export interface Stage extends FaultContext {
  /** The leader of partition 0 of the load topic when the script starts. */
  readonly leader: SimNode;
  readonly followers: readonly SimNode[];
  /** The nodes whose replica fetches are blocked. They still take part in the metadata quorum. */
  readonly held: Set<SimNode>;
}

const pollIntervalMs: Millis = 5;
/**
 * The network latency between nodes while a script runs. It is longer than the polling interval, so that the script
 * sees each state before the next round trip changes it.
 */
const latencyMs: Millis = 2 * pollIntervalMs;
const timeoutMs: Millis = 10_000;

export function stagedFault(name: string, stepsOf: (stage: Stage) => FaultScript): Fault {
  const inFlight = new WeakSet<FaultContext>();
  return {
    name,
    inject(context) {
      const { cluster, note } = context;
      const leader = cluster.nodes.find((node) => replicaOf(node)?.role === 'leader');
      if (leader === undefined || inFlight.has(context) || !inSyncEverywhere(cluster)) return false;
      note(`${name}: node ${leader.id} is the leader`);
      inFlight.add(context);
      const hosts = cluster.nodes.map(({ hostName }) => hostName);
      for (const from of hosts) for (const to of hosts) cluster.network.link(from, to).settings.latencyMs = latencyMs;
      const followers = cluster.nodes.filter((node) => replicaOf(node)?.role === 'follower');
      const stage = { ...context, leader, followers, held: new Set<SimNode>() };
      play(stage, stepsOf(stage), () => inFlight.delete(context));
      return true;
    },
  };
}

function play(stage: Stage, steps: FaultScript, onEnd: () => void): void {
  const { scheduler } = stage.cluster;
  let step = steps.next();
  let since = scheduler.now;
  const poll = (): void => {
    if (step.done === true) {
      repair(stage);
      return onEnd();
    }
    const waitedMs = scheduler.now - since;
    if (typeof step.value === 'number' ? waitedMs >= step.value : step.value()) {
      step = steps.next();
      since = scheduler.now;
    } else if (waitedMs > timeoutMs) {
      stage.note('the staged fault is aborted: timed out waiting for a condition');
      step = steps.return();
    }
    holdFetches(stage);
    stage.later(pollIntervalMs, poll);
  };
  poll();
}

function holdFetches({ cluster: { nodes, network }, held }: Stage): void {
  for (const node of nodes) {
    const sockets = node.owner === undefined ? [] : network.socketsOf(node.owner);
    const toBrokers = sockets.filter(({ isDialed, remotePort }) => isDialed && remotePort !== controllerPort);
    if (held.has(node)) network.hold(toBrokers);
    else network.release(toBrokers.filter(({ out }) => out.isHeld));
  }
}

function repair({ cluster }: Stage): void {
  cluster.network.heal();
  for (const node of cluster.nodes) {
    for (const volume of node.volumes) volume.heal();
    if (node.activeDiskFaults > 0) node.kill();
    node.activeDiskFaults = 0;
    node.wall.clockReadMs = 0;
    node.start();
  }
}

export function replicaOf({ node }: SimNode): Replica | undefined {
  return node?.broker?.broker.replicas.get(loadTopic, 0);
}

/** Returns the node's log end offset for partition 0 of the load topic, or -1 if it has no log. */
export function endOf(node: SimNode): number {
  return replicaOf(node)?.log?.logEndOffset ?? -1;
}

/** Makes the node the preferred leader and triggers a preferred leader election. */
export function* elect({ admin, leader, followers, note }: Stage, node: SimNode): FaultScript {
  note(`the operator moves leadership to node ${node.id}`);
  const replicas = [...new Set([node, leader, ...followers])].map(({ id }) => id);
  admin.reassign({ topic: loadTopic, partition: 0, replicas });
  yield () => replicaOf(node)?.core.assignment?.replicas[0] === node.id;
  admin.electPreferred();
  yield () => replicaOf(node)?.role === 'leader';
}
