/**
 * Faults that kill a process or cut its power immediately before one of its disk operations. They can interrupt a
 * synchronous sequence of writes, renames and syncs. Other faults cannot, because they strike only between simulator
 * events.
 */
import { DiskError, type DiskOperation, type Millis } from '@tidelog/base';
import type { SimNode } from '../cluster/sim-node.ts';
import { healthyNode, pick, restartLater, type Fault, type FaultContext } from './fault.ts';
import { keepProbability } from './process-faults.ts';

/**
 * File patterns that start the countdown to a crash when a matching file is modified. Without them, nearly every crash
 * would hit a plain append.
 */
const triggers = [
  /./,
  /\.cleaned$/,
  /\.swap$/,
  /\.journal$/,
  /\.deleted$/,
  /index$|\.snapshot$/,
  /-checkpoint/,
  /__cluster_metadata-0\/(?!\d+\.log$)/,
  /partition\.metadata|-delete|-stray/,
];
const armedMs: Millis = 15_000;
const graceMs: Millis = 20_000;

const crashWhileRunning: Fault = {
  name: 'crash at a disk operation',
  inject(context) {
    const node = healthyNode(context);
    if (node === undefined) return false;
    arm(context, node, {
      trigger: pick(context.random, triggers) ?? /./,
      operations: Math.floor(25 * context.random.next() ** 2),
    });
    return true;
  },
};

const crashDuringShutdown: Fault = {
  name: 'crash during shutdown',
  inject(context) {
    const node = healthyNode(context);
    if (node === undefined || !context.budget.mayDie(node)) return false;
    context.note(`node ${node.id} shuts down`);
    // Trigger on snapshot files, because logs write their producer snapshots when they close.
    arm(context, node, { trigger: /\.snapshot/, operations: Math.floor(200 * context.random.next() ** 2) });
    node.supervised = false;
    node.stop(graceMs, () => restartLater(context, node, 2000));
    return true;
  },
};

const crashDuringRecovery: Fault = {
  name: 'crash during recovery',
  inject(context) {
    const node = healthyNode(context);
    if (node === undefined || !context.budget.mayDie(node)) return false;
    context.note(`kill -9 of node ${node.id}`);
    node.kill();
    arm(context, node, { trigger: /./, operations: Math.floor(300 * context.random.next() ** 2) });
    restartLater(context, node, 2000);
    return true;
  },
};

interface CrashPoint {
  readonly trigger: RegExp;
  /** The number of modifying operations that succeed once the trigger has matched. */
  readonly operations: number;
}

/** Makes the node crash at a later disk operation. */
export function arm(context: FaultContext, node: SimNode, { trigger, operations }: CrashPoint): void {
  const { scheduler } = context.cluster;
  const until = scheduler.now + armedMs;
  let isTriggered = false;
  let remaining = operations;
  const beforeOperation = (operation: DiskOperation, path: string): void => {
    const isOwn = node.owner !== undefined && scheduler.current === node.owner;
    if (!isOwn || operation === 'read' || operation === 'open') return;
    isTriggered ||= trigger.test(path);
    if (scheduler.now < until && (!isTriggered || remaining-- > 0)) return;
    for (const { faults } of node.volumes) faults.beforeOperation = undefined;
    // The dead process still runs to the end of this event, but can no longer reach its disks or the network.
    if (scheduler.now < until && crash(context, node, `${operation} of ${path}`)) throw new DiskError('EIO', path);
  };
  for (const { faults } of node.volumes) faults.beforeOperation = beforeOperation;
}

/** Returns false if the loss budget does not allow a crash. */
function crash(context: FaultContext, node: SimNode, operation: string): boolean {
  const { budget, cluster, random, note } = context;
  // Cut a starting node's power only with flush.before.ack. Otherwise the power loss could destroy acknowledged data,
  // which the loss budget cannot track because it cannot inspect a starting node's replicas.
  const mayLosePower = !node.isStarting || cluster.settings.flushBeforeAck;
  if (random.next() < 0.6 && mayLosePower && budget.mayLoseUnsynced(node)) {
    const kept = keepProbability(context);
    note(`node ${node.id} loses power before the ${operation}; ${Math.round(kept * 100)} % of sectors survive`);
    node.losePower(kept);
  } else if (budget.mayDie(node)) {
    note(`kill -9 of node ${node.id} before the ${operation}`);
    node.kill();
  } else {
    return false;
  }
  restartLater(context, node, 5000);
  return true;
}

export const crashPointFaults: readonly Fault[] = [crashWhileRunning, crashDuringShutdown, crashDuringRecovery];
