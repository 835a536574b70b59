/**
 * Reports the progress of broker drains for the console. `tidelog brokers drain` runs in another process, possibly on
 * another machine, so the progress is derived from the cluster's state.
 */
import type { Kafka } from '@tidelog/client';
import type { MetadataImage } from '@tidelog/metadata';
import type { DrainView } from '../views/cluster.ts';
import { readClusterSnapshot } from '../reassignment/cluster-snapshot.ts';
import { planDrain } from './core/drain-plan.ts';
import { PlanProgress, stallThresholdMs, type PlanStatus } from '../reassignment/core/plan-progress.ts';

/** Returns the brokers whose log directories are all cordoned, which is the first step of a drain. */
export function drainedBrokers({ cluster, configs }: MetadataImage): ReadonlySet<number> {
  const isDrained = (id: number): boolean => configs.broker(id).get('cordoned.log.dirs')?.trim() === '*';
  return new Set([...cluster.brokers.keys()].filter(isDrained));
}

export class Drains {
  readonly #kafka: Kafka;
  /** The progress of each drained broker since this console first observed it. */
  #progress = new Map<number, PlanProgress>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  async read(drained: ReadonlySet<number>): Promise<DrainView[]> {
    this.#progress = new Map(Array.from(drained, (id) => [id, this.#progress.get(id) ?? new PlanProgress()]));
    if (drained.size === 0) return [];
    const snapshot = await readClusterSnapshot(this.#kafka);
    return Array.from(this.#progress, ([nodeId, progress]) => {
      // Plan each broker's drain separately. The plan still places no replicas on the other drained brokers, because
      // they are cordoned.
      const plan = planDrain({ ...snapshot, drained: new Set([nodeId]), redirect: false });
      const status = progress.observe(plan, snapshot, performance.now());
      const { moved, left, inProgress, bytes } = status;
      return { nodeId, moved, left, inProgress, bytes, reasons: reasonsOf(nodeId, status) };
    });
  }
}

function reasonsOf(nodeId: number, { left, inProgress, stalledMs, reasons }: PlanStatus): string[] {
  const isIdle = reasons.length === 0 && left > 0 && inProgress === 0 && stalledMs >= stallThresholdMs;
  return isIdle
    ? [`no reassignment is in progress: run "tidelog brokers drain ${nodeId}" to start or resume the drain`]
    : [...reasons];
}
