/**
 * Faults that end a process between any two steps of its start or shutdown. A step is one simulator event, such as a
 * timer, a packet or a completed disk operation. crash-point-faults.ts covers the disk operations within one event.
 */
import { must, type Millis, type SeededRandom } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { healthyNode, pick, restartLater, type Fault, type FaultContext } from './fault.ts';

export type Ending = 'SIGTERM' | 'SIGKILL' | 'power loss';

/** The moment at which a process has handled a number of events since it logged a message. */
export interface Step {
  readonly after: RegExp;
  readonly events: number;
}

/** Counting from these messages makes a short stage as likely as a long wait for an election. */
const milestones = {
  start: [
    /./,
    /^log directory opened/,
    /^registering with/,
    /started and registered$|^registered with/,
    /^registered with/,
  ],
  shutdown: [/./, /^controlled shutdown (completed|timed out)/],
};
const graceMs: Millis = 60_000;

export function pickStep(random: SeededRandom, during: keyof typeof milestones): Step {
  return { after: must(pick(random, milestones[during])), events: Math.floor(300 * random.next() ** 4) };
}

/** Calls `run` when the node's current process reaches the step, if it ever does. */
export function atStep({ scheduler }: SimCluster, node: SimNode, { after, events }: Step, run: () => void): void {
  const owner = must(node.owner);
  node.onceLogged(after, () => scheduler.interrupt(owner, events, run));
}

/** Ends the node's process, and calls `onDown` when it has exited. */
export function endProcess(
  node: SimNode,
  ending: Ending,
  random: SeededRandom,
  onDown: () => void = () => undefined,
): void {
  node.supervised = false;
  if (ending === 'SIGTERM') return node.stop(graceMs, onDown);
  if (ending === 'SIGKILL') node.kill();
  else node.losePower(random.below(3) / 2);
  onDown();
}

/** Ends the process in one of the given ways, or by a power loss if that cannot destroy acknowledged records. */
function interrupt(context: FaultContext, node: SimNode, endings: readonly Ending[], onDown: () => void): void {
  const { cluster, random, budget, note } = context;
  if (!context.isActive() || !budget.mayDie(node)) return;
  const ending = must(pick<Ending>(random, cluster.settings.flushBeforeAck ? [...endings, 'power loss'] : endings));
  note(`${ending} of node ${node.id}, which is ${node.state}`);
  endProcess(node, ending, random, onDown);
}

const interruptedStart: Fault = {
  name: 'interrupted start',
  inject(context) {
    const { cluster, random, budget, later } = context;
    const node = healthyNode(context);
    if (node === undefined || !budget.mayDie(node)) return false;
    const endings = ['SIGTERM', 'SIGKILL'] as const;
    const start = (): void => {
      node.supervised = true;
      node.start();
      atStep(cluster, node, pickStep(random, 'start'), () =>
        interrupt(context, node, endings, () => restartLater(context, node, 2000)),
      );
    };
    interrupt(context, node, endings, () => later(20, start));
    return true;
  },
};

const interruptedShutdown: Fault = {
  name: 'interrupted shutdown',
  inject(context) {
    const { cluster, random, budget, note } = context;
    const node = healthyNode(context);
    if (node === undefined || !budget.mayDie(node)) return false;
    note(`node ${node.id} shuts down`);
    const restart = (): void => restartLater(context, node, 2000);
    atStep(cluster, node, pickStep(random, 'shutdown'), () => interrupt(context, node, ['SIGKILL'], restart));
    endProcess(node, 'SIGTERM', random, restart);
    return true;
  },
};

export const interruptionFaults: readonly Fault[] = [interruptedStart, interruptedShutdown];
