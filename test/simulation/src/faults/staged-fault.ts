/**
 * A fault of several steps, each of which waits for what the one before it brings about: for states that chance seldom
 * reaches. It begins while every replica is in sync, and asks no loss budget: so it is the only fault of its
 * run, and no seed draws it.
 */
import type { Replica } from '@tidelog/broker';
import type { Millis } from '@tidelog/core';
import { controllerPort, loadTopic } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Fault, FaultContext } from './fault.ts';
import { inSyncEverywhere } from './loss-budget.ts';

/** Yields what it waits for: a time, or a condition. It is ended when a condition does not come true. */
export type Steps = Generator<Millis | (() => boolean), void, void>;

export interface Stage extends FaultContext {
  /** Of the first partition of the producers' topic, as the steps begin. */
  readonly leader: SimNode;
  readonly followers: readonly SimNode[];
  /** Nodes whose fetches of partitions are held up. They go on taking part in the quorum. */
  readonly held: Set<SimNode>;
}

const lookMs: Millis = 5;
/** Between nodes: no request and its answer pass between two looks. */
const latencyMs: Millis = 2 * lookMs;
const patienceMs: Millis = 10_000;

export function stagedFault(name: string, stepsOf: (stage: Stage) => Steps): Fault {
  const underWay = new WeakSet<FaultContext>();
  return {
    name,
    inject(context) {
      const { cluster, note } = context;
      const leader = cluster.nodes.find((node) => replicaOf(node)?.role === 'leader');
      if (leader === undefined || underWay.has(context) || !inSyncEverywhere(cluster)) return false;
      note(`${name}: node ${leader.id} leads`);
      underWay.add(context);
      const hosts = cluster.nodes.map(({ hostName }) => hostName);
      for (const from of hosts) for (const to of hosts) cluster.fabric.link(from, to).settings.latencyMs = latencyMs;
      const followers = cluster.nodes.filter((node) => replicaOf(node)?.role === 'follower');
      const stage = { ...context, leader, followers, held: new Set<SimNode>() };
      play(stage, stepsOf(stage), () => underWay.delete(context));
      return true;
    },
  };
}

function play(stage: Stage, steps: Steps, onEnd: () => void): void {
  const { scheduler } = stage.cluster;
  let step = steps.next();
  let since = scheduler.now;
  const look = (): void => {
    if (step.done === true) {
      mend(stage);
      return onEnd();
    }
    const waitedMs = scheduler.now - since;
    if (typeof step.value === 'number' ? waitedMs >= step.value : step.value()) {
      step = steps.next();
      since = scheduler.now;
    } else if (waitedMs > patienceMs) {
      stage.note('the fault is given up: what it waits for does not come');
      step = steps.return();
    }
    holdFetches(stage);
    stage.later(lookMs, look);
  };
  look();
}

function holdFetches({ cluster: { nodes, fabric }, held }: Stage): void {
  for (const node of nodes) {
    const sockets = node.owner === undefined ? [] : fabric.socketsOf(node.owner);
    const toBrokers = sockets.filter(({ isDialed, remotePort }) => isDialed && remotePort !== controllerPort);
    if (held.has(node)) fabric.hold(toBrokers);
    else fabric.release(toBrokers.filter(({ out }) => out.isHeld));
  }
}

function mend({ cluster }: Stage): void {
  cluster.fabric.heal();
  for (const node of cluster.nodes) {
    for (const volume of node.volumes) volume.heal();
    if (node.excuses > 0) node.kill();
    node.excuses = 0;
    node.wall.lookMs = 0;
    node.start();
  }
}

export function replicaOf({ node }: SimNode): Replica | undefined {
  return node?.broker?.broker.replicas.get(loadTopic, 0);
}

/** Of the node's log; -1 while it has none. */
export function endOf(node: SimNode): number {
  return replicaOf(node)?.log?.logEndOffset ?? -1;
}

/** The operator makes the node the preferred leader, and has it elected. */
export function* elect({ admin, leader, followers, note }: Stage, node: SimNode): Steps {
  note(`node ${node.id} is to lead`);
  const replicas = [...new Set([node, leader, ...followers])].map(({ id }) => id);
  admin.reassign({ topic: loadTopic, partition: 0, replicas });
  yield () => replicaOf(node)?.core.assignment?.replicas[0] === node.id;
  admin.electPreferred();
  yield () => replicaOf(node)?.role === 'leader';
}
