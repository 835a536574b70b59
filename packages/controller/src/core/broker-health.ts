/**
 * The evidence for self-healing: the progress reports in the brokers' heartbeats, and the hold times of the demoted
 * brokers (see docs/design/replication.md#self-healing). Only the `on` methods and `clear` change it. This state is not
 * replicated: a new active controller gets new reports with the first heartbeats, and starts each hold time again.
 */
import type { Settings } from '@tidelog/config';
import { Backlog, backoffMs, type Millis, type SampleTime } from '@tidelog/base';
import { Demotion, type BrokerImage, type ClusterImage } from '@tidelog/metadata';
import type { ProgressReport } from '@tidelog/protocol';
import { Topology } from './topology.ts';

export interface Heartbeat {
  readonly cluster: ClusterImage;
  readonly progress: ProgressReport;
  /** The offset up to which the broker has applied the metadata log. */
  readonly metadataOffset: number;
  /** The offset of the controller's latest metadata record. */
  readonly metadataEndOffset: number;
}

export interface HealthReport extends ProgressReport {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly receivedAt: Millis;
  readonly metadataOffset: number;
  readonly metadataBacklog: Backlog;
  /** The clock of `metadataBacklog`. It skips long gaps between heartbeats, in which this process may have stalled. */
  readonly time: SampleTime;
  /** For each of `unresponsiveLeaders`, the `time` since which every report has listed it. */
  readonly unresponsiveSince: ReadonlyMap<number, Millis>;
  /** For each failure domain that has all `slowBrokers`, the monotonic time since which that held in every report. */
  readonly onlySlowSince: ReadonlyMap<string, Millis>;
  /** The monotonic time of the disk's first stall since the broker last found itself healthy. */
  readonly diskStalledSince: Millis | undefined;
}

/** A `recovering` broker stays demoted, unless a faulty broker needs its place. */
type Recovery = 'faulty' | 'recovering' | 'recovered';

/** How long a broker may take to apply a metadata record, in timeouts. Applying one can mean creating many logs. */
const metadataTimeouts = 1.5;
/** The first and the longest hold time, and the time after which a demotion is forgotten, in timeouts. */
const holdTimeouts = { first: 8, longest: 256, forgotten: 512 } as const;
/** How long a demoted broker must have been healthy before it gives its place to a faulty one, in timeouts. */
const exchangeTimeouts = 2;
/** How late a heartbeat may be before the previous report is outdated, in timeouts. */
const lateTimeouts = 0.25;

export class BrokerHealth {
  readonly #settings: Settings;
  readonly #reports = new Map<number, HealthReport>();
  /** For each demoted broker, the time since which it has been healthy without interruption. */
  readonly #healthySince = new Map<number, Millis>();
  /** For each demoted broker, the latest time at which a leader did not respond to it. */
  readonly #disconnectedAt = new Map<number, Millis>();
  readonly #demotions = new Map<number, { readonly count: number; readonly latestAt: Millis }>();
  /** The epoch in which each broker was fenced because its session expired. */
  readonly #expiredEpochs = new Map<number, number>();
  #topology: Topology | undefined;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  onHeartbeat({ id, epoch }: BrokerImage, heartbeat: Heartbeat, now: Millis): void {
    const { cluster, progress, metadataOffset, metadataEndOffset } = heartbeat;
    const latest = this.#reports.get(id);
    const previous = latest?.brokerEpoch === epoch ? latest : undefined;
    const clock = previous === undefined ? 0 : previous.time.now + Math.min(now - previous.receivedAt, this.#maxAgeMs);
    const time = { now: clock, timeoutMs: this.#timeoutMs };
    const metadataBacklog = previous?.metadataBacklog ?? new Backlog();
    metadataBacklog.sample(metadataOffset, metadataEndOffset, time);
    // A busy machine delays processes unevenly, so its reports do not single out a node.
    const onlySlow = progress.eventLoopBusy ? [] : this.topologyOf(cluster).commonDomains(progress.slowBrokers);
    const isStillSlow = progress.diskStalled || progress.slowBrokers.includes(id);
    const earlierStall = isStillSlow ? previous?.diskStalledSince : undefined;
    this.#reports.set(id, {
      ...progress,
      brokerId: id,
      brokerEpoch: epoch,
      receivedAt: now,
      metadataOffset,
      metadataBacklog,
      time,
      unresponsiveSince: listedSince(progress.unresponsiveLeaders, previous?.unresponsiveSince, clock),
      onlySlowSince: listedSince(onlySlow, previous?.onlySlowSince, now),
      diskStalledSince: earlierStall ?? (progress.diskStalled ? now : undefined),
    });
  }

  /** Starts, continues or ends the hold time of each demoted broker. Call it before each self-healing decision. */
  onCheck(cluster: ClusterImage, now: Millis): void {
    for (const broker of cluster.brokers.values()) {
      const { id } = broker;
      const own = cluster.isDemoted(id) && cluster.isActive(id) ? this.reportOf(broker, now) : undefined;
      if (own === undefined || !this.#isConfirmedHealthy(own, cluster, now)) this.#healthySince.delete(id);
      else if (!this.#healthySince.has(id)) this.#healthySince.set(id, now);
      if (own !== undefined && own.unresponsiveLeaders.length > 0) this.#disconnectedAt.set(id, now);
    }
  }

  onDemoted(brokerId: number, now: Millis): void {
    const { count = 0, latestAt = -Infinity } = this.#demotions.get(brokerId) ?? {};
    const isRepeat = now - latestAt < holdTimeouts.forgotten * this.#timeoutMs;
    this.#demotions.set(brokerId, { count: isRepeat ? count + 1 : 1, latestAt: now });
  }

  onSessionExpired({ id, epoch }: BrokerImage): void {
    this.#expiredEpochs.set(id, epoch);
  }

  /** Call it when no demotion needs to change. The active brokers then no longer count as having just returned. */
  onSettled(cluster: ClusterImage): void {
    for (const id of this.#expiredEpochs.keys()) if (cluster.isActive(id)) this.#expiredEpochs.delete(id);
  }

  clear(): void {
    this.#reports.clear();
    this.#healthySince.clear();
    this.#disconnectedAt.clear();
    this.#demotions.clear();
    this.#expiredEpochs.clear();
  }

  topologyOf(cluster: ClusterImage): Topology {
    if (this.#topology?.cluster !== cluster) this.#topology = new Topology(cluster, this.#settings);
    return this.#topology;
  }

  /** Returns the broker's latest report, unless it is outdated. */
  reportOf({ id, epoch }: BrokerImage, now: Millis): HealthReport | undefined {
    const report = this.#reports.get(id);
    return report?.brokerEpoch === epoch && now - report.receivedAt <= this.#maxAgeMs ? report : undefined;
  }

  /** Returns true if this active broker is back from an expired session without a restart. */
  hasReturned({ id, epoch }: BrokerImage): boolean {
    return this.#expiredEpochs.get(id) === epoch;
  }

  /** Returns true if the broker is demoted, and may not have applied the records that moved its leaderships. */
  shouldWithdraw(broker: BrokerImage, now: Millis): boolean {
    const report = this.reportOf(broker, now);
    return broker.demotion !== Demotion.NONE && report !== undefined && lagsOnMetadata(report);
  }

  /** Returns the IDs of the brokers that any report names as faulty. It is empty in a healthy cluster. */
  suspects(): ReadonlySet<number> {
    const suspects = new Set<number>();
    for (const [brokerId, report] of this.#reports) {
      for (const accused of accusedBy(report)) suspects.add(accused);
      if (report.diskStalled || report.eventLoopStalled || lagsOnMetadata(report)) suspects.add(brokerId);
    }
    return suspects;
  }

  /** Returns the state of a demoted broker as of the last `onCheck`. */
  recoveryOf({ id }: BrokerImage, now: Millis): Recovery {
    const hold = { baseMs: holdTimeouts.first * this.#timeoutMs, maxMs: holdTimeouts.longest * this.#timeoutMs };
    const healthySince = this.#healthySince.get(id) ?? now;
    const heldMs = now - Math.max(healthySince, this.#disconnectedAt.get(id) ?? -Infinity);
    if (heldMs >= backoffMs(this.#demotions.get(id)?.count ?? 1, hold)) return 'recovered';
    return now - healthySince >= exchangeTimeouts * this.#timeoutMs ? 'recovering' : 'faulty';
  }

  /**
   * Only the active brokers outside a demoted broker's failure domains can confirm its health. As for a demotion, the
   * doubt of one domain does not count, unless it is the only one.
   */
  #isConfirmedHealthy(own: HealthReport, cluster: ClusterImage, now: Millis): boolean {
    const { brokerId } = own;
    if (own.slowBrokers.includes(brokerId) || own.metadataBacklog.wasSlow(own.time)) return false;
    const topology = this.topologyOf(cluster);
    const active = [...cluster.brokers.values()].filter(({ id }) => cluster.isActive(id));
    const others = topology.independentOf(brokerId, active);
    const doubting = others.filter((other) => this.reportOf(other, now)?.recoveredBrokers.includes(brokerId) !== true);
    if (doubting.length === 0) return true;
    return doubting.length < others.length && topology.canFailTogether(doubting.map(({ id }) => id));
  }

  get #timeoutMs(): Millis {
    return this.#settings.current['self.healing.timeout.ms'];
  }

  /** The age of a report at which the broker's next heartbeat is overdue. */
  get #maxAgeMs(): Millis {
    return this.#settings.current['broker.heartbeat.interval.ms'] + lateTimeouts * this.#timeoutMs;
  }
}

export function lagsOnMetadata({ metadataBacklog, time }: HealthReport): boolean {
  return metadataBacklog.ageMs >= metadataTimeouts * time.timeoutMs;
}

export function accusedBy({ unresponsiveLeaders, laggingFollowers }: ProgressReport): number[] {
  return [...unresponsiveLeaders, ...laggingFollowers];
}

/** Returns the time since which each of `ids` has been listed, given those times for the previous list. */
function listedSince<Id>(
  ids: readonly Id[],
  before: ReadonlyMap<Id, Millis> | undefined,
  now: Millis,
): ReadonlyMap<Id, Millis> {
  return new Map(ids.map((id) => [id, before?.get(id) ?? now]));
}
