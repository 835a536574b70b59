/**
 * Runs this broker's progress checks, eight times per self.healing.timeout.ms. Each check lets the leader replicas
 * remove followers that block commits (see docs/design/replication.md#self-healing).
 */
import { PeriodicTask, RateLimitedLog, type Counter, type Millis } from '@tidelog/core';
import type { FollowerStanding } from './core/partition-events.ts';
import type { Replica } from './replica.ts';
import type { ReplicasDeps } from './replication-deps.ts';

export interface ProgressMonitorDeps extends Pick<ReplicasDeps, 'world' | 'logger' | 'metrics' | 'settings'> {
  readonly replicas: Iterable<Replica>;
}

const checksPerTimeout = 8;

export class ProgressMonitor {
  readonly #deps: ProgressMonitorDeps;
  readonly #checks: PeriodicTask;
  readonly #log: RateLimitedLog;
  readonly #removals: Counter;
  /** Advances by one interval per check, so that a stall of this process does not count against other brokers. */
  #now: Millis = 0;
  #laggingFollowers: ReadonlySet<number> = new Set();

  constructor(deps: ProgressMonitorDeps) {
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
    this.#removals = deps.metrics.counter({
      name: 'tidelog_healing_follower_removals_total',
      help: 'Followers that this broker removed from an ISR early because they blocked commits.',
    });
    this.#checks = new PeriodicTask(deps.world, {
      intervalMs: this.#intervalMs,
      run: () => {
        this.check();
        return { delayMs: this.#intervalMs };
      },
    });
    this.#checks.start(this.#intervalMs);
  }

  check(): void {
    const { settings, replicas } = this.#deps;
    const { 'self.healing.enable': isEnabled, 'self.healing.timeout.ms': timeoutMs } = settings.current;
    this.#now += this.#intervalMs;
    const check = { now: this.#now, timeoutMs, isEnabled, standingOf: (id: number) => this.#standingOf(id) };
    const lagging = new Set<number>();
    for (const replica of replicas) {
      const { leader } = replica.core;
      if (leader === undefined || leader.isIdle) continue;
      replica.submit({ type: 'progressChecked', check });
      for (const { brokerId, isOnProbation, backlog } of leader.followers.values()) {
        if (isOnProbation && backlog.ageMs >= timeoutMs) lagging.add(brokerId);
      }
    }
    this.#laggingFollowers = lagging;
  }

  onFollowerRemoved({ topic, partition }: Replica, brokerId: number): void {
    this.#removals.add();
    const message = `removing broker ${brokerId} from the ISR because it blocks commits (self.healing.timeout.ms)`;
    this.#log.write('warn', `removed ${brokerId}`, { topic, partition, brokerId }, message);
  }

  close(): void {
    this.#checks.stop();
  }

  get #intervalMs(): Millis {
    return this.#deps.settings.current['self.healing.timeout.ms'] / checksPerTimeout;
  }

  #standingOf(brokerId: number): FollowerStanding {
    return this.#laggingFollowers.has(brokerId) ? 'suspect' : 'trusted';
  }
}
