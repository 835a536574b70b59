/**
 * Empties brokers: leaderships first, so that clients leave them at once, then replica after replica. What is left to
 * do is read off the cluster, again and again: whoever breaks it off can go on later.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { partitionName, partitionsByTopic, settle, type Kafka } from '@tidelog/client';
import { counted } from '@tidelog/core';
import {
  DrainProgress,
  lookAt,
  planDrain,
  silenceMs,
  type Assignment,
  type DrainPlan,
  type DrainStand,
  type Look,
} from '@tidelog/operations';
import { alterReplicas } from '../reassign/reassignments.ts';
import { bytesText } from '../support/bytes-text.ts';
import { removeThrottles, setThrottleRate, throttleReassignments } from './throttle.ts';

export interface DrainOptions {
  readonly drained: ReadonlySet<number>;
  /** Bytes a second that a broker may send to new replicas, and receive. */
  readonly throttle: number | undefined;
  /** Gives up when nothing has moved for so long. */
  readonly patienceMs: number;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** Nothing has moved for a while; empty when it gets on again. */
  readonly onStuck: (reasons: readonly string[]) => void;
}

export interface DrainOutcome {
  /** Partitions that have left the brokers. */
  readonly moved: number;
  readonly left: number;
  /** Why no more could be done; empty also when it was broken off. */
  readonly reasons: readonly string[];
}

/** More would only share the same disks and links. */
const movesAtOnce = 50;
const pauseMs = 1000;

export class BrokerDrain {
  readonly #kafka: Kafka;
  readonly #options: DrainOptions;
  readonly #progress = new DrainProgress();
  readonly #handedOver = new Set<string>();
  #rejections: readonly string[] = [];
  #hasBegun = false;

  constructor(kafka: Kafka, options: DrainOptions) {
    this.#kafka = kafka;
    this.#options = options;
  }

  async run(): Promise<DrainOutcome> {
    const { signal, patienceMs, onStuck } = this.#options;
    for (;;) {
      const startedAt = performance.now();
      const look = await lookAt(this.#kafka);
      const plan = planDrain({ ...look, drained: this.#options.drained, redirect: !this.#hasBegun });
      const stand = this.#progress.observe(plan, look, startedAt);
      const { moved, left } = stand;
      if (left === 0) {
        await this.#finish(look);
        return { moved, left, reasons: [] };
      }
      if (await this.#handOver(plan)) continue;
      await this.#begin(plan, look);
      const reasons = this.#reasons(stand);
      onStuck(reasons);
      if (reasons.length > 0 && stand.silentMs > patienceMs) return { moved, left, reasons };
      // A cluster with very many partitions is not looked at all the time.
      const pause = Math.max(pauseMs, 5 * (performance.now() - startedAt));
      await sleep(pause, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return { moved, left, reasons: [] };
    }
  }

  /** Each partition once: where its election fails the leadership goes with the replica. */
  async #handOver({ handOvers }: DrainPlan): Promise<boolean> {
    const due = handOvers.filter((partition) => !this.#handedOver.has(partitionName(partition)));
    if (due.length === 0) return false;
    this.#options.onProgress(`moving the leadership of ${counted(due.length, 'partition')}`);
    for (const partition of due) this.#handedOver.add(partitionName(partition));
    await this.#alter(due);
    await this.#elect(due);
    return true;
  }

  async #begin({ moves, underWay }: DrainPlan, look: Look): Promise<void> {
    const { throttle } = this.#options;
    const next = moves.slice(0, Math.max(0, movesAtOnce - underWay.length));
    // With each batch: another drain that has ended in between may have taken the rate away.
    if (throttle !== undefined && (!this.#hasBegun || next.length > 0))
      await setThrottleRate(this.#kafka.admin, throttle);
    this.#hasBegun = true;
    if (next.length === 0) return;
    if (throttle !== undefined) {
      const before = new Map(look.partitions.map((partition) => [partitionName(partition), partition]));
      await throttleReassignments(this.#kafka.admin, next, before);
    }
    await this.#alter(next);
  }

  /** Never to another number of replicas: by metadata that is old a move would seem to be one short. */
  async #alter(assignments: readonly Assignment[]): Promise<void> {
    const rejected = await alterReplicas(this.#kafka.admin, assignments, { mayResize: false });
    this.#rejections = Object.values(rejected).map(({ message }) => message);
  }

  async #elect(assignments: readonly Assignment[]): Promise<void> {
    await settle(this.#kafka.admin.electLeaders('preferred', { partitions: partitionsByTopic(assignments) }));
  }

  /** Tells how far it is; gives the reasons once nothing has moved for a while. */
  #reasons({ moved, left, bytes, silentMs, reasons }: DrainStand): readonly string[] {
    const all = counted(moved + left, 'partition');
    this.#options.onProgress(`${moved} of ${all} moved, ${bytesText(bytes)} to go`);
    return silentMs < silenceMs ? [] : [...this.#rejections.slice(0, 3), ...reasons];
  }

  /** Leaderships are spread as the new replicas are. */
  async #finish({ partitions }: Look): Promise<void> {
    const { drained } = this.#options;
    const waiting = partitions.filter((one) => this.#progress.hasSeen(one) && one.leaderId !== one.replicas[0]);
    if (waiting.length > 0) await this.#elect(waiting);
    const moving = partitions.filter(({ adding }) => adding.length > 0);
    await removeThrottles(this.#kafka.admin, [...new Set(partitions.map(({ topic }) => topic))], drained, moving);
  }
}
