/** Finds the causes for which replicas must move now, and those that have to wait. It reads no partition. */
import { sameList, type Millis, type Uuid } from '@tidelog/base';
import { ReassignmentCause, type BalancerIntentions, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { diskLimitsOf, type DiskLimits } from '@tidelog/metadata/planner';
import type { MoveCause } from '@tidelog/protocol';
import type { DecisionContext } from '../decision.ts';
import { without } from '../lists.ts';
import type { LogDirUsage } from '../storage-reports.ts';
import * as explain from './explanations.ts';

/** Optional moves wait this long after a broker has started or stopped. A shorter absence needs no operator. */
export const settleMs: Millis = 60_000;

export const storedCauses: Readonly<Record<MoveCause, ReassignmentCause>> = {
  'lost-broker': ReassignmentCause.LOST_BROKER,
  'replication-factor': ReassignmentCause.REPLICATION_FACTOR,
  drain: ReassignmentCause.DRAIN,
  'disk-usage': ReassignmentCause.DISK_USAGE,
  rebalance: ReassignmentCause.REBALANCE,
};
const causeNames = new Map(Object.entries(storedCauses).map(([name, stored]) => [stored, name as MoveCause]));

/** Returns the cause of the balancer's move that is in progress, if there is one. */
export function causeOf({ cause }: Pick<PartitionImage, 'cause'>): MoveCause | undefined {
  return cause === undefined ? undefined : causeNames.get(cause);
}

/** Measures for how long the set of active brokers has not changed, and for how long each broker has been unhealthy. */
export class Stability {
  #epochs: readonly number[] = [];
  #stableSince: Millis;
  #unhealthySince: ReadonlyMap<number, Millis> = new Map();

  constructor(now: Millis) {
    this.#stableSince = now;
  }

  /** Returns true if a broker has started or stopped since the last call. */
  observe({ image, index, now }: DecisionContext): boolean {
    const epochs = activeBrokers(image).map((id) => image.cluster.brokerEpoch(id));
    const hasChanged = !sameList(epochs, this.#epochs);
    if (hasChanged) this.#stableSince = now;
    this.#epochs = epochs;
    const unhealthy = [...image.cluster.brokers.keys(), ...index.holders()].filter((id) => !isHealthy(image, id));
    this.#unhealthySince = new Map(unhealthy.map((id) => [id, this.#unhealthySince.get(id) ?? now]));
    return hasChanged;
  }

  stableMs(now: Millis): Millis {
    return now - this.#stableSince;
  }

  unhealthyMs(brokerId: number, now: Millis): Millis {
    return now - (this.#unhealthySince.get(brokerId) ?? now);
  }

  /** Returns true if the broker has been unhealthy too briefly to need an operator. */
  mayBeRestarting({ image, now }: DecisionContext, brokerId: number): boolean {
    return !isHealthy(image, brokerId) && this.unhealthyMs(brokerId, now) < settleMs;
  }
}

export interface Causes {
  readonly lostBrokers: readonly number[];
  readonly drainingBrokers: readonly number[];
  readonly replicationFactors: BalancerIntentions['replicationFactors'];
  readonly shedsReplicas: boolean;
  readonly rebalance: 'automatic' | 'requested' | undefined;
}

export interface FoundCauses {
  readonly causes: Causes;
  /** The causes that must wait, which `causes` omits. */
  readonly waits: readonly explain.ExplainedWait[];
}

const noCauses: Causes = {
  lostBrokers: [],
  drainingBrokers: [],
  replicationFactors: [],
  shedsReplicas: false,
  rebalance: undefined,
};

/** What the active controller remembers. */
export interface History {
  readonly stability: Stability;
  /** The `partitionKey` of each partition that the current rebalance has moved. */
  readonly rebalanced: ReadonlySet<string>;
  /** The log directories from which the previous plan moved replicas for their disk usage. */
  readonly shedding: ReadonlySet<Uuid>;
}

export function findCauses(
  context: DecisionContext,
  intentions: BalancerIntentions,
  { stability, shedding }: History,
): FoundCauses {
  const waits: explain.ExplainedWait[] = [];
  /** Returns true if nothing holds the cause up. */
  const proceeds = (cause: MoveCause, explanation: explain.Explanation | undefined): boolean => {
    if (explanation !== undefined) waits.push({ cause, ...explanation, partitionCount: 0, partitions: [] });
    return explanation === undefined;
  };
  const { now, settings } = context;
  const mode = settings.current['balancer.mode'];
  const impaired = impairedBrokers(context, intentions);
  const down = impaired.filter((id) => !stability.mayBeRestarting(context, id));
  const absence = down.length > 0 ? explain.unavailable(down) : explain.restarting(impaired);
  const untilAvailable = impaired.length > 0 ? absence : undefined;
  const untilSettled = untilAvailable ?? (stability.stableMs(now) < settleMs ? explain.settling : undefined);

  const rebalance = rebalanceOf(context, intentions);
  const untilRebalance = rebalance === 'requested' ? untilAvailable : untilSettled;
  const rebalances = rebalance !== undefined && proceeds('rebalance', untilRebalance);
  const mustShed = mode !== 'requested' && (shedding.size > 0 || hasFillingDisk(context));
  const shedsReplicas = mustShed && proceeds('disk-usage', untilSettled);
  // A reboot is not worth a report.
  const offline = down.filter((id) => !context.image.cluster.isActive(id));
  if (offline.length > 0) proceeds('lost-broker', untilLost(context, offline, stability));
  const causes: Causes = {
    lostBrokers: lostBrokersOf(context, intentions),
    drainingBrokers: intentions.drainingBrokers,
    replicationFactors: intentions.replicationFactors,
    shedsReplicas,
    rebalance: rebalances ? rebalance : undefined,
  };
  if (mode !== 'paused') return { causes, waits };
  for (const cause of namesOf(causes)) proceeds(cause, explain.paused);
  return { causes: noCauses, waits };
}

/** Returns the broker that has now been offline for long enough to count as lost, if there is one. */
export function findLostBroker(context: DecisionContext, stability: Stability): number | undefined {
  const { cluster, balancer } = context.image;
  const offline = impairedBrokers(context, balancer).filter((id) => !cluster.isActive(id));
  return offline.length > 0 && untilLost(context, offline, stability) === undefined ? offline[0] : undefined;
}

export function namesOf(causes: Causes): MoveCause[] {
  const names: MoveCause[] = [];
  if (causes.lostBrokers.length > 0) names.push('lost-broker');
  if (causes.replicationFactors.length > 0) names.push('replication-factor');
  if (causes.drainingBrokers.length > 0) names.push('drain');
  if (causes.shedsReplicas) names.push('disk-usage');
  if (causes.rebalance !== undefined) names.push('rebalance');
  return names;
}

export function rebalanceOf(
  { image, settings }: DecisionContext,
  { isRebalanceRequested, joiningBrokers }: BalancerIntentions,
): Causes['rebalance'] {
  if (isRebalanceRequested) return 'requested';
  if (settings.current['balancer.mode'] === 'requested') return undefined;
  return joiningBrokers.some((id) => image.cluster.isActive(id)) ? 'automatic' : undefined;
}

export function isPaused({ settings }: DecisionContext): boolean {
  return settings.current['balancer.mode'] === 'paused';
}

export function isHealthy({ cluster }: MetadataImage, brokerId: number): boolean {
  return cluster.isActive(brokerId) && !cluster.isDemoted(brokerId);
}

export function activeBrokers({ cluster }: MetadataImage): number[] {
  return [...cluster.brokers.keys()].filter((id) => cluster.isActive(id)).sort((a, b) => a - b);
}

export function diskLimits({ settings }: DecisionContext): DiskLimits {
  return diskLimitsOf(settings.current['balancer.max.disk.usage.percent']);
}

function replacesLostReplicas({ settings: { current } }: DecisionContext): boolean {
  return current['replace.lost.replicas.after.ms'] >= 0 && current['balancer.mode'] !== 'requested';
}

function lostBrokersOf(context: DecisionContext, { lostBrokers }: BalancerIntentions): readonly number[] {
  return replacesLostReplicas(context) ? lostBrokers.filter((id) => context.index.replicasOn(id) > 0) : [];
}

/** Returns the brokers that are offline or demoted, and have replicas that are meant to stay. */
function impairedBrokers(context: DecisionContext, intentions: BalancerIntentions): number[] {
  const leaving = [...intentions.drainingBrokers, ...lostBrokersOf(context, intentions)];
  const staying = without(context.index.holders(), leaving);
  return staying.filter((id) => !isHealthy(context.image, id)).sort((a, b) => a - b);
}

/** Explains why the offline brokers do not count as lost. */
function untilLost(
  context: DecisionContext,
  offline: readonly number[],
  stability: Stability,
): explain.Explanation | undefined {
  const { settings, now } = context;
  const delayMs = settings.current['replace.lost.replicas.after.ms'];
  if (!replacesLostReplicas(context)) return explain.replacementDisabled(offline);
  if (offline.length > 1) return explain.severalOffline(offline);
  if (stability.stableMs(now) >= delayMs) return isPaused(context) ? explain.paused : undefined;
  // Other brokers can restart the delay again and again.
  const needsOperator = offline.some((id) => stability.unhealthyMs(id, now) > 2 * delayMs);
  return { ...explain.replacementDelay(offline, delayMs), needsOperator };
}

/** Returns true if a volume must shed replicas. Brokers that all share one volume, as on a laptop, gain nothing. */
function hasFillingDisk(context: DecisionContext): boolean {
  const directories = activeBrokers(context.image).flatMap((id) => context.sessions.storage.logDirsOf(id));
  const volumes = [...Map.groupBy(directories, ({ volume }) => volume).values()];
  const { shed } = diskLimits(context);
  const isFilling = (volume: readonly LogDirUsage[]): boolean => {
    const deletedBytes = volume.reduce((sum, directory) => sum + directory.deletedBytes, 0);
    return volume.some(({ usedBytes, totalBytes }) => (usedBytes - deletedBytes) / totalBytes > shed);
  };
  return volumes.length > 1 && volumes.some(isFilling);
}
