/** The interface that every fault implements, and helpers for choosing targets and durations. */
import type { SeededRandom } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Admin } from '../workload/admin.ts';
import type { LossBudget } from './loss-budget.ts';

export interface FaultContext {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly admin: Admin;
  readonly budget: LossBudget;
  /** Logs a message as the simulator. */
  readonly note: (what: string) => void;
  /** Returns false once the run has stopped injecting faults. */
  readonly isActive: () => boolean;
  /** Runs the callback after the delay, unless the run has stopped injecting faults by then. */
  readonly later: (delayMs: number, run: () => void) => void;
}

export interface Fault {
  readonly name: string;
  /**
   * Injects the fault, or returns false if it cannot be injected now. A fault that has a duration must schedule its own
   * end with `context.later`.
   */
  inject(context: FaultContext): boolean;
}

export function pick<T>(random: SeededRandom, from: readonly T[]): T | undefined {
  return from[random.below(Math.max(1, from.length))];
}

/** Returns a random duration in milliseconds, strongly biased toward short values. */
export function duration(random: SeededRandom, longestMs: number): number {
  return 20 + longestMs * random.next() ** 3;
}

/** Picks a random node that is up and not paused. */
export function healthyNode({ cluster, random }: FaultContext): SimNode | undefined {
  return pick(
    random,
    cluster.upNodes.filter((node) => !node.isPaused),
  );
}

/** Keeps a node that is down from being restarted for a random time of up to `longestMs`. */
export function restartLater({ later, random }: FaultContext, node: SimNode, longestMs: number): void {
  node.supervised = false;
  later(duration(random, longestMs), () => {
    node.supervised = true;
    node.start();
  });
}
