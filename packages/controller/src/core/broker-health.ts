/**
 * Judges the brokers' health from the progress reports in their heartbeats (see
 * docs/design/replication.md#self-healing). This state is not replicated: a new active controller gets new reports with
 * the first heartbeats, and starts each hold time again.
 */
import type { Settings } from '@tidelog/config';
import { backoffMs, type Millis } from '@tidelog/core';
import { Demotion, type BrokerImage } from '@tidelog/metadata';
import type { ProgressReport } from '@tidelog/protocol';

interface Received {
  readonly brokerEpoch: number;
  readonly progress: ProgressReport;
  readonly at: Millis;
}

/** The first and the longest hold time, and the time after which a demotion is forgotten, in timeouts. */
const holdTimeouts = { first: 8, longest: 256, forgotten: 512 } as const;

export class BrokerHealth {
  readonly #settings: Settings;
  readonly #reports = new Map<number, Received>();
  /** For each demoted broker, the time since which it has been healthy without interruption. */
  readonly #healthySince = new Map<number, Millis>();
  readonly #demotions = new Map<number, { readonly count: number; readonly latestAt: Millis }>();

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  onReport({ id, epoch }: BrokerImage, progress: ProgressReport, now: Millis): void {
    this.#reports.set(id, { brokerEpoch: epoch, progress, at: now });
  }

  onDemoted(brokerId: number, now: Millis): void {
    const { count = 0, latestAt = -Infinity } = this.#demotions.get(brokerId) ?? {};
    const isRepeat = now - latestAt < holdTimeouts.forgotten * this.#timeoutMs;
    this.#demotions.set(brokerId, { count: isRepeat ? count + 1 : 1, latestAt: now });
    this.#healthySince.delete(brokerId);
  }

  /** Restarts the hold time of a broker that is not active. */
  onInactive(brokerId: number): void {
    this.#healthySince.delete(brokerId);
  }

  clear(): void {
    this.#reports.clear();
    this.#healthySince.clear();
    this.#demotions.clear();
  }

  /**
   * Returns the reason to demote the broker, or NONE. `peers` are the other active brokers without a known fault. A
   * majority of them must be healthy apart from their links with this broker, and only those can accuse it. If several
   * brokers are slow, moving leaderships between them would not help.
   */
  faultOf(broker: BrokerImage, peers: readonly BrokerImage[], now: Millis): Demotion {
    const isPeer = (id: number): boolean => peers.some((peer) => peer.id === id);
    const witnesses = peers
      .flatMap((peer) => this.#reportOf(peer, now) ?? [])
      .filter(({ slowBrokers }) => !slowBrokers.some(isPeer));
    if (witnesses.length <= peers.length / 2) return Demotion.NONE;
    if (this.#reportOf(broker, now)?.diskStalled === true) return Demotion.DISK_STALLED;
    const accusers = witnesses.filter((report) => accusedBy(report).includes(broker.id));
    // One accuser is not enough, because the fault could be its own.
    if (accusers.length < 2) return Demotion.NONE;
    const isUnreachable = accusers.some(({ unresponsiveLeaders }) => unresponsiveLeaders.includes(broker.id));
    return isUnreachable ? Demotion.UNREACHABLE : Demotion.LAGGING;
  }

  /** Returns the IDs of the brokers that any report names as faulty. It is empty in a healthy cluster. */
  suspects(): ReadonlySet<number> {
    const suspects = new Set<number>();
    for (const [brokerId, { progress }] of this.#reports) {
      for (const accused of accusedBy(progress)) suspects.add(accused);
      if (progress.diskStalled) suspects.add(brokerId);
    }
    return suspects;
  }

  /**
   * Updates a demoted broker's hold time and returns the completed fraction of it. `others` are the other active
   * brokers. As for a demotion, the doubt of one of them does not count, unless no other confirms the recovery.
   */
  checkRecovery(broker: BrokerImage, others: readonly BrokerImage[], now: Millis): number {
    const { id } = broker;
    const confirming = others.filter((other) => this.#reportOf(other, now)?.recoveredBrokers.includes(id)).length;
    const isConfirmed = others.length === 0 || confirming >= Math.max(1, others.length - 1);
    const isHealthy = isConfirmed && this.#reportOf(broker, now)?.slowBrokers.includes(id) === false;
    if (!isHealthy) this.#healthySince.delete(id);
    else if (!this.#healthySince.has(id)) this.#healthySince.set(id, now);
    const hold = { baseMs: holdTimeouts.first * this.#timeoutMs, maxMs: holdTimeouts.longest * this.#timeoutMs };
    return (now - (this.#healthySince.get(id) ?? now)) / backoffMs(this.#demotions.get(id)?.count ?? 1, hold);
  }

  get #timeoutMs(): Millis {
    return this.#settings.current['self.healing.timeout.ms'];
  }

  /** Returns the broker's latest report, unless its next heartbeat is overdue. */
  #reportOf({ id, epoch }: BrokerImage, now: Millis): ProgressReport | undefined {
    const received = this.#reports.get(id);
    const maxAgeMs = this.#settings.current['broker.heartbeat.interval.ms'] + this.#timeoutMs / 4;
    return received?.brokerEpoch === epoch && now - received.at <= maxAgeMs ? received.progress : undefined;
  }
}

function accusedBy({ unresponsiveLeaders, laggingFollowers }: ProgressReport): number[] {
  return [...unresponsiveLeaders, ...laggingFollowers];
}
