/**
 * Reassigns partitions in throttled batches until a goal is reached. It transfers leadership first, which takes effect
 * immediately, and then moves replicas. Goals derive their work from the cluster's state, so an interrupted run can be
 * resumed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { partitionName, partitionsByTopic, settle, type Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { readClusterSnapshot, type ClusterSnapshot } from './cluster-snapshot.ts';
import { Cancellations } from './core/cancellations.ts';
import { PlanProgress, stallThresholdMs, type PlanStatus } from './core/plan-progress.ts';
import type { Assignment, ReassignmentGoal, ReassignmentPlan } from './core/reassignment-plan.ts';
import { alterReplicas } from './reassignments.ts';
import {
  checkBrokerRates,
  removeThrottledReplicas,
  removeThrottles,
  setThrottleRate,
  throttleReassignments,
} from './throttle.ts';

export interface LoopOptions {
  readonly goal: ReassignmentGoal;
  /** The replication throttle of each broker in bytes per second, or undefined for no throttle. */
  readonly throttle: number | undefined;
  /** The run stops after this many milliseconds without progress. */
  readonly stallTimeoutMs: number;
  readonly signal: AbortSignal;
  readonly onProgress: (status: PlanStatus) => void;
}

export interface ReassignmentOutcome {
  /** The number of partitions that have been reassigned. */
  readonly moved: number;
  readonly left: number;
  /** The reasons why the run was aborted. Empty if it completed or was interrupted. */
  readonly reasons: readonly string[];
}

/** Limits concurrent reassignments. More would only compete for the same disks and network links. */
const maxConcurrentReassignments = 50;
const pauseMs = 1000;
/** A reassignment must appear canceled for this many rounds in a row, because stale metadata has the same effect. */
const cancellationRounds = 5;
/** Other errors can result from stale metadata, so the next round retries them. */
const permanentErrors: ReadonlySet<string> = new Set(['POLICY_VIOLATION', 'CLUSTER_AUTHORIZATION_FAILED']);

export class ReassignmentLoop {
  readonly #kafka: Kafka;
  readonly #options: LoopOptions;
  readonly #progress = new PlanProgress();
  readonly #transferred = new Set<string>();
  readonly #cancellations = new Cancellations();
  /** The partitions that were throttled in the previous round. */
  #throttled: readonly Assignment[] = [];
  #rejections: readonly string[] = [];
  #hasBegun = false;

  constructor(kafka: Kafka, options: LoopOptions) {
    this.#kafka = kafka;
    this.#options = options;
  }

  async run(): Promise<ReassignmentOutcome> {
    const { goal, signal, stallTimeoutMs, onProgress } = this.#options;
    for (let canceledRounds = 0; ;) {
      const startedAt = performance.now();
      const snapshot = await readClusterSnapshot(this.#kafka);
      const plan = goal.plan(snapshot, { isFirstRound: !this.#hasBegun });
      const status = this.#progress.observe(plan, snapshot, startedAt);
      const { moved, left } = status;
      if (left === 0) {
        await this.#finish(snapshot);
        return { moved, left, reasons: [] };
      }
      if (signal.aborted) return { moved, left, reasons: [] };
      const canceled = this.#cancellations.find(plan, snapshot);
      canceledRounds = canceled === undefined ? 0 : canceledRounds + 1;
      if (canceledRounds === cancellationRounds) {
        await this.#removeThrottles(snapshot);
        return { moved, left, reasons: [`the reassignment of ${canceled} was canceled`] };
      }
      if (canceled === undefined) {
        if (await this.#transferLeadership(plan)) continue;
        await this.#begin(plan, snapshot);
      }
      const reasons = status.stalledMs < stallThresholdMs ? [] : [...this.#rejections.slice(0, 3), ...status.reasons];
      onProgress({ ...status, reasons });
      if (reasons.length > 0 && status.stalledMs > stallTimeoutMs) return { moved, left, reasons };
      // Poll less often if reading the cluster's state is slow, as it is with many partitions.
      const pause = Math.max(pauseMs, 5 * (performance.now() - startedAt));
      await sleep(pause, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return { moved, left, reasons: [] };
    }
  }

  /**
   * Transfers leadership, with at most one attempt per partition. If the election fails, the reassignment or the final
   * election moves the leadership later. Returns true if it attempted any transfer.
   */
  async #transferLeadership({ leaderTransfers }: ReassignmentPlan): Promise<boolean> {
    const due = leaderTransfers.filter((partition) => !this.#transferred.has(partitionName(partition)));
    if (due.length === 0) return false;
    for (const partition of due) this.#transferred.add(partitionName(partition));
    await this.#alter(due);
    await this.#elect(due);
    return true;
  }

  async #begin(plan: ReassignmentPlan, snapshot: ClusterSnapshot): Promise<void> {
    const { moves, inProgress } = plan;
    const next = moves.slice(0, Math.max(0, maxConcurrentReassignments - inProgress.length));
    const before = new Map(snapshot.partitions.map((partition) => [partitionName(partition), partition]));
    const { throttle } = this.#options;
    if (throttle !== undefined) {
      const { admin } = this.#kafka;
      if (!this.#hasBegun) await checkBrokerRates(admin, snapshot.serving, throttle);
      await this.#unthrottleCompleted([...inProgress, ...next], snapshot);
      // A resumed run also throttles the reassignments that an earlier run started.
      const throttled = this.#hasBegun ? next : [...inProgress, ...next];
      // Set the rate before every batch, because another run may have finished and removed it in the meantime.
      if (throttled.length > 0) await setThrottleRate(admin, throttle);
      await throttleReassignments(admin, throttled, before);
    }
    this.#hasBegun = true;
    const started = next.length > 0 ? await this.#alter(next) : [];
    for (const one of [...inProgress, ...started]) this.#cancellations.onStarted(must(before.get(partitionName(one))));
  }

  /**
   * The traffic of a listed replica counts toward the throttle even while the replica is in sync. Completed partitions
   * would use up the rate and starve the remaining ones. The first round also covers an interrupted run.
   */
  async #unthrottleCompleted(active: readonly Assignment[], snapshot: ClusterSnapshot): Promise<void> {
    const names = new Set(active.map((one) => partitionName(one)));
    const candidates = this.#hasBegun ? this.#throttled : snapshot.partitions;
    const topics = topicsOf(candidates.filter((one) => !names.has(partitionName(one))));
    this.#throttled = active;
    // The end of the run removes the rate together with the last entries.
    if (topics.length === 0 || active.length === 0) return;
    const moving = [...active, ...copyingOf(snapshot)];
    await removeThrottledReplicas(this.#kafka.admin, topics, this.#options.goal.ownsThrottle, moving);
  }

  /** Returns the assignments that the controller has accepted. */
  async #alter(assignments: readonly Assignment[]): Promise<Assignment[]> {
    const rejected = await alterReplicas(this.#kafka.admin, assignments, this.#options.goal);
    const permanent = Object.values(rejected).find(({ code }) => permanentErrors.has(code));
    if (permanent !== undefined) throw permanent;
    this.#rejections = Object.values(rejected).map(({ message }) => message);
    return assignments.filter((one) => !(partitionName(one) in rejected));
  }

  async #elect(assignments: readonly Assignment[]): Promise<void> {
    await settle(this.#kafka.admin.electLeaders('preferred', { partitions: partitionsByTopic(assignments) }));
  }

  /** Elects the preferred leaders of the moved partitions and removes the throttles. */
  async #finish(snapshot: ClusterSnapshot): Promise<void> {
    const { electsAllLeaders } = this.#options.goal;
    const waiting = snapshot.partitions.filter(
      (one) => (electsAllLeaders || this.#progress.hasSeen(one)) && one.leaderId !== one.replicas[0],
    );
    if (waiting.length > 0) await this.#elect(waiting);
    await this.#removeThrottles(snapshot);
  }

  async #removeThrottles(snapshot: ClusterSnapshot): Promise<void> {
    const { ownsThrottle } = this.#options.goal;
    await removeThrottles(this.#kafka.admin, topicsOf(snapshot.partitions), ownsThrottle, copyingOf(snapshot));
  }
}

const topicsOf = (partitions: readonly Assignment[]): string[] => [...new Set(partitions.map(({ topic }) => topic))];
const copyingOf = ({ partitions }: ClusterSnapshot) => partitions.filter(({ adding }) => adding.length > 0);
