/**
 * The brokers that are being emptied, as the console shows them. Whoever empties one (`tidelog brokers drain`) is
 * another process, perhaps on another machine: what there is to say is read off the cluster.
 */
import type { Kafka } from '@tidelog/client';
import type { MetadataImage } from '@tidelog/metadata';
import type { DrainView } from '../views/cluster.ts';
import { planDrain } from './core/drain-plan.ts';
import { DrainProgress, silenceMs, type DrainStand } from './core/drain-progress.ts';
import { lookAt } from './look.ts';

/** Those that are to get no replicas in any of their directories: that is the first thing a drain does. */
export function drainedIn({ cluster, configs }: MetadataImage): ReadonlySet<number> {
  const isDrained = (id: number): boolean => configs.broker(id).get('cordoned.log.dirs') === '*';
  return new Set([...cluster.brokers.keys()].filter(isDrained));
}

export class Drains {
  readonly #kafka: Kafka;
  /** By broker, from when it was first looked at. */
  #progress = new Map<number, DrainProgress>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  async read(drained: ReadonlySet<number>): Promise<DrainView[]> {
    this.#progress = new Map(Array.from(drained, (id) => [id, this.#progress.get(id) ?? new DrainProgress()]));
    if (drained.size === 0) return [];
    const look = await lookAt(this.#kafka);
    return Array.from(this.#progress, ([nodeId, progress]) => {
      // Where others are emptied as well, none of it goes to them: they are cordoned.
      const plan = planDrain({ ...look, drained: new Set([nodeId]), redirect: false });
      const stand = progress.observe(plan, look, performance.now());
      const { moved, left, underWay, bytes } = stand;
      return { nodeId, moved, left, underWay, bytes, reasons: reasonsOf(nodeId, stand) };
    });
  }
}

function reasonsOf(nodeId: number, { left, underWay, silentMs, reasons }: DrainStand): string[] {
  const isAlone = reasons.length === 0 && left > 0 && underWay === 0 && silentMs >= silenceMs;
  return isAlone
    ? [`nobody moves them: tidelog brokers drain ${nodeId} begins that, or goes on with it`]
    : [...reasons];
}
