/**
 * The disk usage and the log sizes that brokers report in their heartbeats. The sizes can be large, so a broker sends
 * them only while the balancer wants them. This state is not replicated.
 */
import type { Millis } from '@tidelog/base';
import type { Settings } from '@tidelog/config';
import type { BrokerHeartbeat, RequestOf } from '@tidelog/protocol';

type Heartbeat = RequestOf<typeof BrokerHeartbeat>;
export type LogDirUsage = Heartbeat['logDirs'][number];

/** The usage and the sizes are from the same heartbeat, so they agree with each other however old they are. */
export interface SizeReport {
  readonly receivedAt: Millis;
  readonly logDirs: readonly LogDirUsage[];
  readonly logSizes: NonNullable<Heartbeat['logSizes']>;
}

export class StorageReports {
  readonly #settings: Settings;
  readonly #logDirs = new Map<number, readonly LogDirUsage[]>();
  readonly #sizes = new Map<number, SizeReport>();
  #wantedAt: Millis = -Infinity;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** Returns true if the broker's next heartbeat must list its log sizes. */
  onHeartbeat({ brokerId, logDirs, logSizes }: Heartbeat, now: Millis): boolean {
    this.#logDirs.set(brokerId, logDirs);
    if (logSizes !== null) this.#sizes.set(brokerId, { receivedAt: now, logDirs, logSizes });
    if (this.#ageOf(brokerId, now) > this.#maxAgeMs) this.#sizes.delete(brokerId);
    const isWanted = now - this.#wantedAt < this.#maxAgeMs / 2;
    return isWanted && this.#ageOf(brokerId, now) > this.#maxAgeMs / 4;
  }

  /** Returns the usage in the broker's latest heartbeat. */
  logDirsOf(brokerId: number): readonly LogDirUsage[] {
    return this.#logDirs.get(brokerId) ?? [];
  }

  /** Requests the log sizes, and returns them by broker ID if all of these brokers have sent them recently. */
  collectSizes(brokerIds: readonly number[], now: Millis): ReadonlyMap<number, SizeReport> | undefined {
    this.#wantedAt = now;
    if (brokerIds.some((id) => this.#ageOf(id, now) > this.#maxAgeMs)) return undefined;
    return new Map([...this.#sizes].filter(([id]) => brokerIds.includes(id)));
  }

  clear(): void {
    this.#logDirs.clear();
    this.#sizes.clear();
  }

  /** A report takes two heartbeats, which the brokers send at different times. */
  get #maxAgeMs(): Millis {
    const { current } = this.#settings;
    return Math.max(5 * current['broker.heartbeat.interval.ms'], current['broker.session.timeout.ms']);
  }

  #ageOf(brokerId: number, now: Millis): Millis {
    return now - (this.#sizes.get(brokerId)?.receivedAt ?? -Infinity);
  }
}
