/**
 * Drains brokers by moving all their partitions to other brokers. It transfers leadership first, so that clients stop
 * using the brokers immediately, and then reassigns the replicas. Each round derives the remaining work from the
 * cluster's state, so an interrupted drain can be resumed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { partitionName, partitionsByTopic, settle, type Kafka } from '@tidelog/client';
import { counted } from '@tidelog/core';
import {
  DrainProgress,
  readClusterSnapshot,
  planDrain,
  stallThresholdMs,
  type Assignment,
  type DrainPlan,
  type DrainStatus,
  type ClusterSnapshot,
} from '@tidelog/operations';
import { alterReplicas } from '../reassign/reassignments.ts';
import { bytesText } from '../support/bytes-text.ts';
import { removeThrottles, setThrottleRate, throttleReassignments } from './throttle.ts';

export interface DrainOptions {
  readonly drained: ReadonlySet<number>;
  /** The replication throttle of each broker in bytes per second, or undefined for no throttle. */
  readonly throttle: number | undefined;
  /** The drain stops after this many milliseconds without progress. */
  readonly stallTimeoutMs: number;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** Receives the reasons why the drain is stalled, or an empty list while it makes progress. */
  readonly onStuck: (reasons: readonly string[]) => void;
}

export interface DrainOutcome {
  /** The number of partitions that have been moved off the brokers. */
  readonly moved: number;
  readonly left: number;
  /** The reasons why the drain stalled. Empty if it completed or was interrupted. */
  readonly reasons: readonly string[];
}

/** Limits concurrent reassignments. More would only compete for the same disks and network links. */
const maxConcurrentReassignments = 50;
const pauseMs = 1000;

export class BrokerDrain {
  readonly #kafka: Kafka;
  readonly #options: DrainOptions;
  readonly #progress = new DrainProgress();
  readonly #transferred = new Set<string>();
  #rejections: readonly string[] = [];
  #hasBegun = false;

  constructor(kafka: Kafka, options: DrainOptions) {
    this.#kafka = kafka;
    this.#options = options;
  }

  async run(): Promise<DrainOutcome> {
    const { signal, stallTimeoutMs, onStuck } = this.#options;
    for (;;) {
      const startedAt = performance.now();
      const snapshot = await readClusterSnapshot(this.#kafka);
      const plan = planDrain({ ...snapshot, drained: this.#options.drained, redirect: !this.#hasBegun });
      const status = this.#progress.observe(plan, snapshot, startedAt);
      const { moved, left } = status;
      if (left === 0) {
        await this.#finish(snapshot);
        return { moved, left, reasons: [] };
      }
      if (await this.#transferLeadership(plan)) continue;
      await this.#begin(plan, snapshot);
      const reasons = this.#reasons(status);
      onStuck(reasons);
      if (reasons.length > 0 && status.stalledMs > stallTimeoutMs) return { moved, left, reasons };
      // Poll less often if reading the cluster's state is slow, as it is with many partitions.
      const pause = Math.max(pauseMs, 5 * (performance.now() - startedAt));
      await sleep(pause, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return { moved, left, reasons: [] };
    }
  }

  /**
   * Transfers leadership away from the drained brokers, with at most one attempt per partition. If the election fails,
   * the reassignment moves the leadership later. Returns true if it attempted any transfer.
   */
  async #transferLeadership({ leaderTransfers }: DrainPlan): Promise<boolean> {
    const due = leaderTransfers.filter((partition) => !this.#transferred.has(partitionName(partition)));
    if (due.length === 0) return false;
    this.#options.onProgress(`transferring the leadership of ${counted(due.length, 'partition')}`);
    for (const partition of due) this.#transferred.add(partitionName(partition));
    await this.#alter(due);
    await this.#elect(due);
    return true;
  }

  async #begin({ moves, inProgress }: DrainPlan, snapshot: ClusterSnapshot): Promise<void> {
    const { throttle } = this.#options;
    const next = moves.slice(0, Math.max(0, maxConcurrentReassignments - inProgress.length));
    // Set the throttle rate before every batch of reassignments, because another drain may have finished and removed
    // the rate in the meantime.
    if (throttle !== undefined && (!this.#hasBegun || next.length > 0))
      await setThrottleRate(this.#kafka.admin, throttle);
    this.#hasBegun = true;
    if (next.length === 0) return;
    if (throttle !== undefined) {
      const before = new Map(snapshot.partitions.map((partition) => [partitionName(partition), partition]));
      await throttleReassignments(this.#kafka.admin, next, before);
    }
    await this.#alter(next);
  }

  /**
   * Starts reassignments, and makes the controller reject any that would change the replication factor. Without that
   * check, a target replica list computed from stale metadata could drop a replica.
   */
  async #alter(assignments: readonly Assignment[]): Promise<void> {
    const rejected = await alterReplicas(this.#kafka.admin, assignments, { mayResize: false });
    this.#rejections = Object.values(rejected).map(({ message }) => message);
  }

  async #elect(assignments: readonly Assignment[]): Promise<void> {
    await settle(this.#kafka.admin.electLeaders('preferred', { partitions: partitionsByTopic(assignments) }));
  }

  /**
   * Reports the drain's progress. Returns the reasons for a stall if there has been no progress for `stallThresholdMs`,
   * and an empty list otherwise.
   */
  #reasons({ moved, left, bytes, stalledMs, reasons }: DrainStatus): readonly string[] {
    const all = counted(moved + left, 'partition');
    this.#options.onProgress(`${moved} of ${all} moved, ${bytesText(bytes)} remaining`);
    return stalledMs < stallThresholdMs ? [] : [...this.#rejections.slice(0, 3), ...reasons];
  }

  /** Elects the preferred leaders of the moved partitions and removes the throttles. */
  async #finish({ partitions }: ClusterSnapshot): Promise<void> {
    const { drained } = this.#options;
    const waiting = partitions.filter((one) => this.#progress.hasSeen(one) && one.leaderId !== one.replicas[0]);
    if (waiting.length > 0) await this.#elect(waiting);
    const moving = partitions.filter(({ adding }) => adding.length > 0);
    await removeThrottles(this.#kafka.admin, [...new Set(partitions.map(({ topic }) => topic))], drained, moving);
  }
}
