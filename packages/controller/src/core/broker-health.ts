/**
 * Judges the brokers' health from the progress reports in their heartbeats (see
 * docs/design/replication.md#self-healing). This state is not replicated: a new active controller gets new reports with
 * the first heartbeats, and starts each hold time again.
 */
import type { Settings } from '@tidelog/config';
import { Backlog, backoffMs, type Millis, type SampleTime } from '@tidelog/base';
import { Demotion, type BrokerImage } from '@tidelog/metadata';
import type { ProgressReport } from '@tidelog/protocol';

export interface Heartbeat {
  readonly progress: ProgressReport;
  /** The offset up to which the broker has applied the metadata log. */
  readonly metadataOffset: number;
  /** The offset of the controller's latest metadata record. */
  readonly metadataEndOffset: number;
}

interface Report extends ProgressReport {
  readonly brokerEpoch: number;
  readonly receivedAt: Millis;
  readonly metadataOffset: number;
  readonly metadataBacklog: Backlog;
  /** The clock of `metadataBacklog`. It skips long gaps between heartbeats, in which this process may have stalled. */
  readonly time: SampleTime;
  /** For each of `unresponsiveLeaders`, the `time` since which every report has listed it. */
  readonly unresponsiveSince: ReadonlyMap<number, Millis>;
  /** The monotonic time since which every report has listed the same broker, and no other, in `slowBrokers`. */
  readonly onlySlowSince: ReadonlyMap<number, Millis>;
}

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

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  onHeartbeat(
    { id, epoch }: BrokerImage,
    { progress, metadataOffset, metadataEndOffset }: Heartbeat,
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
    const onlySlow = progress.slowBrokers.length === 1 && !progress.eventLoopBusy ? progress.slowBrokers : [];
    const onlySlowSince = listedSince(onlySlow, previous?.onlySlowSince, now);
    const history = { metadataBacklog, time, unresponsiveSince, onlySlowSince };
    this.#reports.set(id, { ...progress, ...history, brokerEpoch: epoch, receivedAt: now, metadataOffset });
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

  /** Returns those of the `active` brokers that are back from an expired session without a restart, each only once. */
  takeReturned(active: readonly BrokerImage[]): BrokerImage[] {
    const returned = active.filter(({ id, epoch }) => this.#expiredEpochs.get(id) === epoch);
    for (const { id } of active) this.#expiredEpochs.delete(id);
    return returned;
  }

  /** Returns true if a majority of `peers` find none of them slow. */
  areHealthy(peers: readonly BrokerImage[], now: Millis): boolean {
    return this.#witnessesAmong(peers, now).length > peers.length / 2;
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
   * Returns the reason to demote the broker, or NONE. `peers` are the other active brokers without a known fault. A
   * majority of them must be healthy apart from their links with this broker, and only those can accuse it. If several
   * brokers are slow, moving leaderships between them would not help.
   */
  faultOf(broker: BrokerImage, peers: readonly BrokerImage[], now: Millis): Demotion {
    const witnesses = this.#witnessesAmong(peers, now);
    if (witnesses.length <= peers.length / 2) return Demotion.NONE;
    const own = this.#reportOf(broker, now);
    if (own?.diskStalled === true) return Demotion.DISK_STALLED;
    // A busy machine delays processes unevenly, so this cause requires a wider margin.
    const idle = witnesses.filter(({ eventLoopBusy }) => !eventLoopBusy);
    if (own?.eventLoopStalled === true && idle.length > peers.length / 2) return Demotion.EVENT_LOOP_STALLED;
    if (this.hasStaleMetadata(broker, peers, now)) return Demotion.METADATA_STALLED;
    const accusers = witnesses.filter((report) => accusedBy(report).includes(broker.id));
    // One accuser is not enough, because the fault could be its own.
    if (accusers.length < 2) return Demotion.NONE;
    const isUnreachable = accusers.some(({ unresponsiveLeaders }) => unresponsiveLeaders.includes(broker.id));
    return isUnreachable ? Demotion.UNREACHABLE : Demotion.LAGGING;
  }

  /**
   * Returns true if the broker has accused one of `peers` for a further timeout, and no other broker has trouble with
   * that leader. Either end of the link may be at fault.
   */
  hasBrokenLink(broker: BrokerImage, peers: readonly BrokerImage[], now: Millis): boolean {
    const own = this.#reportOf(broker, now);
    if (own === undefined || peers.length < 2) return false;
    const accusedForMs = (id: number): Millis => own.time.now - (own.unresponsiveSince.get(id) ?? Infinity);
    if (!peers.some(({ id }) => accusedForMs(id) >= this.#timeoutMs)) return false;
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
  isSuperseded(broker: BrokerImage, now: Millis): boolean {
    const report = this.#reportOf(broker, now);
    return broker.demotion !== Demotion.NONE && report !== undefined && lagsOnMetadata(report);
  }

  /** Returns true if this broker alone has delayed one of `peers` for longer than self-healing should take. */
  keepsDelaying(brokerId: number, peers: readonly BrokerImage[], now: Millis): boolean {
    return peers.some((peer) => {
      const report = this.#reportOf(peer, now);
      const delayedForMs = (report?.receivedAt ?? 0) - (report?.onlySlowSince.get(brokerId) ?? Infinity);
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
   * Updates a demoted broker's hold time and returns the state of its recovery. `others` are the other active
   * brokers. As for a demotion, the doubt of one of them does not count, unless no other confirms the recovery.
   */
  checkRecovery(broker: BrokerImage, others: readonly BrokerImage[], now: Millis): Recovery {
    const { id } = broker;
    const confirming = others.filter((other) => this.#reportOf(other, now)?.recoveredBrokers.includes(id)).length;
    const isConfirmed = others.length === 0 || confirming >= Math.max(1, others.length - 1);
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
    const isPeer = (id: number): boolean => peers.some((peer) => peer.id === id);
    return peers
      .flatMap((peer) => this.#reportOf(peer, now) ?? [])
      .filter(({ slowBrokers }) => !slowBrokers.some(isPeer));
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
function listedSince(
  ids: readonly number[],
  before: ReadonlyMap<number, Millis> | undefined,
  now: Millis,
): ReadonlyMap<number, Millis> {
  return new Map(ids.map((id) => [id, before?.get(id) ?? now]));
}

function lagsOnMetadata({ metadataBacklog, time }: Report): boolean {
  return metadataBacklog.ageMs >= metadataTimeouts * time.timeoutMs;
}

function accusedBy({ unresponsiveLeaders, laggingFollowers }: ProgressReport): number[] {
  return [...unresponsiveLeaders, ...laggingFollowers];
}
