/**
 * Judges the brokers' health from the progress reports in their heartbeats (see
 * docs/design/replication.md#self-healing). This state is not replicated: a new active controller gets new reports with
 * the first heartbeats, and starts each hold time again.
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

interface Report extends ProgressReport {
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

/** Returns true if the accusations of these brokers prove a fault of the accused broker. */
type AccuserCheck = (accuserIds: readonly number[]) => boolean;

/** A `recovering` broker stays demoted, unless a faulty broker needs its place. */
type Recovery = 'faulty' | 'recovering' | 'recovered';

/** How long a broker may take to apply a metadata record, in timeouts. Applying one can mean creating many logs. */
const metadataTimeouts = 1.5;

/** The first and the longest hold time, and the time after which a demotion is forgotten, in timeouts. */
const holdTimeouts = { first: 8, longest: 256, forgotten: 512 } as const;

/** How long a demoted broker must have been healthy before it gives its place to a faulty one, in timeouts. */
const exchangeTimeouts = 2;

/** For how many timeouts other brokers can find a faulty broker slow if self-healing works. */
const healingTimeouts = 2.5;

export class BrokerHealth {
  readonly #settings: Settings;
  readonly #reports = new Map<number, Report>();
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

  topologyOf(cluster: ClusterImage): Topology {
    if (this.#topology?.cluster !== cluster) this.#topology = new Topology(cluster, this.#settings);
    return this.#topology;
  }

  onHeartbeat(
    { id, epoch }: BrokerImage,
    { cluster, progress, metadataOffset, metadataEndOffset }: Heartbeat,
    now: Millis,
  ): void {
    const latest = this.#reports.get(id);
    const previous = latest?.brokerEpoch === epoch ? latest : undefined;
    const clock = previous === undefined ? 0 : previous.time.now + Math.min(now - previous.receivedAt, this.#maxAgeMs);
    const time = { now: clock, timeoutMs: this.#timeoutMs };
    const metadataBacklog = previous?.metadataBacklog ?? new Backlog();
    metadataBacklog.sample(metadataOffset, metadataEndOffset, time);
    const unresponsiveSince = listedSince(progress.unresponsiveLeaders, previous?.unresponsiveSince, clock);
    // A busy machine delays processes unevenly, so its reports do not single out a node.
    const onlySlow = progress.eventLoopBusy ? [] : this.topologyOf(cluster).commonDomains(progress.slowBrokers);
    const onlySlowSince = listedSince(onlySlow, previous?.onlySlowSince, now);
    const earlierStall =
      progress.diskStalled || progress.slowBrokers.includes(id) ? previous?.diskStalledSince : undefined;
    const diskStalledSince = earlierStall ?? (progress.diskStalled ? now : undefined);
    const history = { metadataBacklog, time, unresponsiveSince, onlySlowSince, diskStalledSince };
    this.#reports.set(id, {
      ...progress,
      ...history,
      brokerId: id,
      brokerEpoch: epoch,
      receivedAt: now,
      metadataOffset,
    });
  }

  onDemoted(brokerId: number, now: Millis): void {
    const { count = 0, latestAt = -Infinity } = this.#demotions.get(brokerId) ?? {};
    const isRepeat = now - latestAt < holdTimeouts.forgotten * this.#timeoutMs;
    this.#demotions.set(brokerId, { count: isRepeat ? count + 1 : 1, latestAt: now });
    this.#healthySince.delete(brokerId);
  }

  onSessionExpired({ id, epoch }: BrokerImage): void {
    this.#expiredEpochs.set(id, epoch);
  }

  /** Returns true if this active broker is back from an expired session without a restart. */
  hasReturned({ id, epoch }: BrokerImage): boolean {
    return this.#expiredEpochs.get(id) === epoch;
  }

  forgetReturns(active: readonly BrokerImage[]): void {
    for (const { id } of active) this.#expiredEpochs.delete(id);
  }

  /** Returns true if a majority of `peers` find none of them slow. */
  areHealthy(peers: readonly BrokerImage[], now: Millis): boolean {
    return this.#witnessesAmong(peers, now).length > peers.length / 2;
  }

  /**
   * Returns the IDs of those `brokers` whose own disk or event loop has the stall for which `suspect` could be demoted.
   * A disk that is only slow counts for one timeout, because it may be about to stall too.
   */
  withSameStall(suspect: BrokerImage, demotion: Demotion, brokers: readonly BrokerImage[], now: Millis): number[] {
    const isRecent = now - (this.#reportOf(suspect, now)?.diskStalledSince ?? now) < this.#timeoutMs;
    const isAffected = (report: Report): boolean => {
      const { brokerId, slowBrokers, diskStalledSince, eventLoopStalled, eventLoopBusy } = report;
      if (demotion === Demotion.EVENT_LOOP_STALLED) return eventLoopStalled;
      const isSlow = slowBrokers.includes(brokerId) && !eventLoopBusy;
      return demotion === Demotion.DISK_STALLED && (diskStalledSince !== undefined || (isSlow && isRecent));
    };
    return brokers
      .flatMap((broker) => this.#reportOf(broker, now) ?? [])
      .filter(isAffected)
      .map(({ brokerId }) => brokerId);
  }

  /** Restarts the hold time of a broker that is not active. */
  onInactive(brokerId: number): void {
    this.#healthySince.delete(brokerId);
  }

  clear(): void {
    this.#reports.clear();
    this.#healthySince.clear();
    this.#disconnectedAt.clear();
    this.#demotions.clear();
    this.#expiredEpochs.clear();
  }

  /**
   * Returns the reason to demote the broker, or NONE. `peers` are the active brokers without a known fault outside one
   * of its failure domains. A majority of them must be healthy apart from their links with that domain, and only those
   * can accuse it. If several domains are slow, moving leaderships between them would not help.
   */
  faultOf(broker: BrokerImage, peers: readonly BrokerImage[], areEnough: AccuserCheck, now: Millis): Demotion {
    const witnesses = this.#witnessesAmong(peers, now);
    if (witnesses.length <= peers.length / 2) return Demotion.NONE;
    const own = this.#reportOf(broker, now);
    if (own?.diskStalled === true) return Demotion.DISK_STALLED;
    // A busy machine delays processes unevenly, so this cause requires a wider margin.
    const idle = witnesses.filter(({ eventLoopBusy }) => !eventLoopBusy);
    if (own?.eventLoopStalled === true && idle.length > peers.length / 2) return Demotion.EVENT_LOOP_STALLED;
    if (this.hasStaleMetadata(broker, peers, now)) return Demotion.METADATA_STALLED;
    const accusers = witnesses.filter((report) => accusedBy(report).includes(broker.id));
    if (!areEnough(accusers.map(({ brokerId }) => brokerId))) return Demotion.NONE;
    const isUnreachable = accusers.some(({ unresponsiveLeaders }) => unresponsiveLeaders.includes(broker.id));
    return isUnreachable ? Demotion.UNREACHABLE : Demotion.LAGGING;
  }

  /** Returns the leaders that the broker has accused for a further timeout. */
  lostLeaders(broker: BrokerImage, now: Millis): number[] {
    const own = this.#reportOf(broker, now);
    if (own === undefined) return [];
    return [...own.unresponsiveSince].filter(([, since]) => own.time.now - since >= this.#timeoutMs).map(([id]) => id);
  }

  /** Returns true if none of `peers` finds any of them slow. */
  areAllHealthy(peers: readonly BrokerImage[], now: Millis): boolean {
    return this.#witnessesAmong(peers, now).length === peers.length;
  }

  /** Returns true if the broker has long failed to apply a metadata record that most of `peers` applied promptly. */
  hasStaleMetadata(broker: BrokerImage, peers: readonly BrokerImage[], now: Millis): boolean {
    const stale = this.#reportOf(broker, now);
    if (stale === undefined || !lagsOnMetadata(stale)) return false;
    const witnesses = peers
      .flatMap((peer) => this.#reportOf(peer, now) ?? [])
      .filter((one) => one.metadataOffset >= stale.metadataBacklog.mark && !one.metadataBacklog.wasSlow(one.time));
    return witnesses.length > peers.length / 2;
  }

  /** Returns true if the broker is demoted, and may not have applied the records that moved its leaderships. */
  shouldWithdraw(broker: BrokerImage, now: Millis): boolean {
    const report = this.#reportOf(broker, now);
    return broker.demotion !== Demotion.NONE && report !== undefined && lagsOnMetadata(report);
  }

  /** Returns true if this failure domain alone has delayed one of `peers` for longer than self-healing should take. */
  keepsDelaying(domain: string, peers: readonly BrokerImage[], now: Millis): boolean {
    return peers.some((peer) => {
      const report = this.#reportOf(peer, now);
      const delayedForMs = (report?.receivedAt ?? 0) - (report?.onlySlowSince.get(domain) ?? Infinity);
      return delayedForMs >= healingTimeouts * this.#timeoutMs;
    });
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

  /**
   * Updates a demoted broker's hold time and returns the state of its recovery. Only the `active` brokers outside
   * its failure domains can confirm it. As for a demotion, the doubt of one domain does not count, unless it
   * is the only one.
   */
  checkRecovery(broker: BrokerImage, active: readonly BrokerImage[], topology: Topology, now: Millis): Recovery {
    const { id } = broker;
    const others = topology.independentOf(id, active);
    const doubting = others.filter((other) => this.#reportOf(other, now)?.recoveredBrokers.includes(id) !== true);
    const isOutvoted = doubting.length < others.length && topology.canFailTogether(doubting.map((one) => one.id));
    const isConfirmed = doubting.length === 0 || isOutvoted;
    const own = this.#reportOf(broker, now);
    const isSlow = own === undefined || own.slowBrokers.includes(id) || own.metadataBacklog.wasSlow(own.time);
    if (isSlow || !isConfirmed) this.#healthySince.delete(id);
    else if (!this.#healthySince.has(id)) this.#healthySince.set(id, now);
    if (own !== undefined && own.unresponsiveLeaders.length > 0) this.#disconnectedAt.set(id, now);
    const hold = { baseMs: holdTimeouts.first * this.#timeoutMs, maxMs: holdTimeouts.longest * this.#timeoutMs };
    const healthySince = this.#healthySince.get(id) ?? now;
    const heldMs = now - Math.max(healthySince, this.#disconnectedAt.get(id) ?? -Infinity);
    if (heldMs >= backoffMs(this.#demotions.get(id)?.count ?? 1, hold)) return 'recovered';
    return now - healthySince >= exchangeTimeouts * this.#timeoutMs ? 'recovering' : 'faulty';
  }

  /** Returns the current reports of those `peers` that find none of `peers` slow. */
  #witnessesAmong(peers: readonly BrokerImage[], now: Millis): Report[] {
    const peerIds = new Set(peers.map(({ id }) => id));
    return peers
      .flatMap((peer) => this.#reportOf(peer, now) ?? [])
      .filter(({ slowBrokers }) => !slowBrokers.some((id) => peerIds.has(id)));
  }

  get #timeoutMs(): Millis {
    return this.#settings.current['self.healing.timeout.ms'];
  }

  /** The age of a report at which the broker's next heartbeat is overdue. */
  get #maxAgeMs(): Millis {
    return this.#settings.current['broker.heartbeat.interval.ms'] + this.#timeoutMs / 4;
  }

  /** Returns the broker's latest report, unless it is outdated. */
  #reportOf({ id, epoch }: BrokerImage, now: Millis): Report | undefined {
    const report = this.#reports.get(id);
    return report?.brokerEpoch === epoch && now - report.receivedAt <= this.#maxAgeMs ? report : undefined;
  }
}

/** Returns the time since which each of `ids` has been listed, given those times for the previous list. */
function listedSince<Id>(
  ids: readonly Id[],
  before: ReadonlyMap<Id, Millis> | undefined,
  now: Millis,
): ReadonlyMap<Id, Millis> {
  return new Map(ids.map((id) => [id, before?.get(id) ?? now]));
}

function lagsOnMetadata({ metadataBacklog, time }: Report): boolean {
  return metadataBacklog.ageMs >= metadataTimeouts * time.timeoutMs;
}

function accusedBy({ unresponsiveLeaders, laggingFollowers }: ProgressReport): number[] {
  return [...unresponsiveLeaders, ...laggingFollowers];
}
