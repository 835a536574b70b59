/**
 * Runs this broker's progress checks, eight times per self.healing.timeout.ms. Each check lets the leader replicas
 * remove followers that block commits, and updates the report that heartbeats carry to the controller (see
 * docs/design/replication.md#self-healing).
 */
import { Backlog, PeriodicTask, RateLimitedLog, type Counter, type Millis } from '@tidelog/core';
import { Demotion, type MetadataImage } from '@tidelog/metadata';
import type { ProgressReport } from '@tidelog/protocol';
import type { FollowerStanding, ProgressCheck } from './core/partition-events.ts';
import { emptyProgressReport, ProgressSummary } from './core/progress-summary.ts';
import { RecoveryProbes } from './recovery-probes.ts';
import type { ReplicaFetchers } from './replica-fetchers.ts';
import type { Replica } from './replica.ts';
import type { ReplicasDeps } from './replication-deps.ts';

export interface ProgressMonitorDeps extends ReplicasDeps {
  readonly replicas: Iterable<Replica>;
  readonly fetchers: ReplicaFetchers;
  readonly image: () => MetadataImage;
}

const checksPerTimeout = 8;

export class ProgressMonitor {
  readonly #deps: ProgressMonitorDeps;
  readonly #checks: PeriodicTask;
  readonly #probes: RecoveryProbes;
  readonly #log: RateLimitedLog;
  readonly #removals: Counter;
  readonly #summary: ProgressSummary;
  /** Advances by one interval per check, so that a stall of this process does not count against other brokers. */
  #now: Millis = 0;
  /** The monotonic time at which the next check is due. */
  #dueAt: Millis;
  /** The replicas whose appends were waiting for the disk at the latest check. */
  #writes = new Map<Replica, Backlog>();
  #report = emptyProgressReport;

  constructor(deps: ProgressMonitorDeps) {
    this.#deps = deps;
    this.#probes = new RecoveryProbes(deps.peers);
    this.#summary = new ProgressSummary(deps.settings.nodeId);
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
    this.#dueAt = deps.world.clock.monotonic() + this.#intervalMs;
    this.#checks.start(this.#intervalMs);
  }

  /** The result of the latest check. */
  get report(): ProgressReport {
    return this.#report;
  }

  check(): void {
    const { world, settings, replicas, fetchers, image, onProgressChanged } = this.#deps;
    const { 'self.healing.enable': isEnabled, 'self.healing.timeout.ms': timeoutMs } = settings.current;
    this.#now += this.#intervalMs;
    const check = { now: this.#now, timeoutMs, isEnabled, standingOf: (id: number) => this.#standingOf(id) };
    const startedAt = world.clock.monotonic();
    this.#summary.begin(check, { eventLoopDelayMs: startedAt - this.#dueAt });
    this.#dueAt = startedAt + this.#intervalMs;
    const writes = this.#writes;
    this.#writes = new Map();
    for (const replica of replicas) {
      this.#checkWrites(replica, writes, check);
      this.#checkFollowers(replica, check);
    }
    for (const fetcher of fetchers.all()) this.#summary.addLeader(fetcher.leaderId, fetcher.responseDelayMs(check));
    const demoted = [...image().cluster.aliveBrokers()]
      .filter(({ id, demotion }) => demotion !== Demotion.NONE && id !== settings.nodeId)
      .map(({ id }) => id);
    const before = this.#report;
    this.#report = this.#summary.end({ passedProbes: this.#probes.check(demoted, check) });
    if (JSON.stringify(this.#report) === JSON.stringify(before)) return;
    this.#logNewFaults(before);
    onProgressChanged?.();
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

  #checkWrites(replica: Replica, before: ReadonlyMap<Replica, Backlog>, check: ProgressCheck): void {
    const stored = replica.role === 'offline' ? undefined : waitingOffsetOf(replica);
    if (stored === undefined) return;
    const backlog = before.get(replica) ?? new Backlog();
    this.#writes.set(replica, backlog);
    backlog.sample(stored, replica.nextOffset, check);
    this.#summary.addWrite(backlog.ageMs);
  }

  #checkFollowers(replica: Replica, check: ProgressCheck): void {
    const { leader } = replica.core;
    if (leader === undefined || leader.isIdle) return;
    replica.submit({ type: 'progressChecked', check });
    for (const { brokerId, isOnProbation, backlog } of leader.followers.values()) {
      if (backlog.ageMs === 0) continue;
      const isInSync = leader.inSync.committed.includes(brokerId);
      this.#summary.addFollower(brokerId, { lagMs: backlog.ageMs, isInSync, isOnProbation });
    }
  }

  #standingOf(brokerId: number): FollowerStanding {
    const demotion = this.#deps.image().cluster.broker(brokerId)?.demotion ?? Demotion.NONE;
    if (demotion === Demotion.DISK_STALLED) return 'diskStalled';
    return demotion !== Demotion.NONE || this.#report.laggingFollowers.includes(brokerId) ? 'suspect' : 'trusted';
  }

  #logNewFaults(before: ProgressReport): void {
    const { logger, settings } = this.#deps;
    if (this.#report.diskStalled && !before.diskStalled) {
      const timeoutMs = settings.current['self.healing.timeout.ms'];
      const stalled = [...this.#writes].filter(([, { ageMs }]) => ageMs >= timeoutMs);
      const partitions = stalled.slice(0, 10).map(([{ topic, partition }]) => `${topic}-${partition}`);
      logger.error({ partitions }, 'the disk is not completing writes (self.healing.timeout.ms)');
    }
    for (const leader of this.#report.unresponsiveLeaders) {
      if (before.unresponsiveLeaders.includes(leader)) continue;
      logger.warn({ leader }, `broker ${leader} is not responding to replica fetches (self.healing.timeout.ms)`);
    }
  }
}

/** Returns the first offset whose append is waiting for a write or a required sync, or undefined if none is. */
export function waitingOffsetOf({ log }: Replica): number | undefined {
  if (log === undefined) return undefined;
  const stored = log.config.flushBeforeAck ? log.recoveryPoint : log.logEndOffset;
  return stored < log.nextOffset ? stored : undefined;
}
