/** Runs a mirror: the copier, and the periodic tasks that follow topics, groups and ACLs and report the progress. */
import {
  isRetriableError,
  KafkaError,
  nestPartitions,
  untilAborted,
  within,
  type KafkaErrorCode,
} from '@tidelog/client';
import { errorMessage, PeriodicTask, randomUuid, sleep, type Millis, type Uuid, type World } from '@tidelog/base';
import { syncAcls } from './acl-sync.ts';
import { Copier } from './copier.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { groupPrefix } from './core/names.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { GroupSync } from './group-sync.ts';
import { isHandoverRequested } from './handover.ts';
import { areCutOver } from './inspection.ts';
import { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { Reporter } from './reporter.ts';
import { connectTarget } from './topic-selection.ts';
import { TopicSync } from './topic-sync.ts';

/** Work that is repeated. It can fail in part, and then returns the problems of those parts. */
export type Step = () => Promise<readonly Problem[] | void>;

const retryMs: Millis = 1000;
const reportIntervalMs: Millis = 1000;
const handoverPollMs: Millis = 1000;
const stopTimeoutMs: Millis = 5000;
/** A process that has fenced this one needs a moment to record that it is the owner. */
const claimMs: Millis = 3000;
/** The mirror repeats whole steps, so that it can report a failure while it lasts. */
const withoutRetries = { retry: false };
/** These errors affect every request, so they end the mirror. */
const fatalErrors = new Set<KafkaErrorCode>([
  'CLOSED',
  'ILLEGAL_SASL_STATE',
  'SASL_AUTHENTICATION_FAILED',
  'UNSUPPORTED_SASL_MECHANISM',
]);

export class TakenOverError extends Error {
  constructor(name: string) {
    super(`another process has taken over mirror "${name}": a cutover, or a second mirror with the same --name`);
  }
}

/**
 * Copies until the signal aborts. It outlasts any outage of either cluster, also at the start.
 *
 * @throws {TakenOverError} If another process has claimed the mirror.
 * @throws {KafkaError} If a cluster rejects the credentials, or denies access to the journal.
 */
export async function runMirror(options: MirrorOptions, signal: AbortSignal): Promise<void> {
  const { world } = options.source.cluster;
  const id = randomUuid(world.random);
  let hasClaimed = false;
  let hasWarned = false;
  while (!signal.aborted) {
    const mirror = new Mirror(options, id);
    try {
      if (hasClaimed) await untilAborted(checkOwner(options, id), signal);
      await untilAborted(mirror.start(), signal);
      hasClaimed = true;
      hasWarned = false;
      await untilAborted(mirror.ended, signal);
    } catch (error) {
      if (signal.aborted) return;
      if (!isRetriableError(error)) throw error;
      if (!hasWarned) options.logger.warn({}, `${errorMessage(error)}; retrying`);
      hasWarned = true;
    } finally {
      await mirror.stop();
    }
    // Only the signal interrupts the pause, and it also ends the loop.
    await sleep(world, hasClaimed ? claimMs : retryMs, signal).catch(() => undefined);
  }
}

/** Not every fencing is a takeover: a coordinator also fences a producer whose transaction has timed out. */
async function checkOwner(options: MirrorOptions, id: Uuid): Promise<void> {
  const journal = await new Journal(options).load();
  const owner = journal.get('owner');
  if (owner !== undefined && owner.id !== id) throw new TakenOverError(options.name);
}

/** One claim of the journal. */
export class Mirror {
  readonly journal: Journal;
  readonly #options: MirrorOptions;
  readonly #id: Uuid;
  readonly #world: World;
  readonly #topics: TopicSync;
  readonly #groups: GroupSync;
  readonly #ended = Promise.withResolvers<void>();
  readonly #tasks: PeriodicTask[] = [];
  /** The problems of each task's last run, by the task's subject. */
  readonly #problems = new Map<string, readonly Problem[]>();
  #copier: Copier | undefined;
  #groupsCompleteAt: Millis | undefined;
  #isStopped = false;

  constructor(options: MirrorOptions, id: Uuid = randomUuid(options.source.cluster.world.random)) {
    this.#options = options;
    this.#id = id;
    this.#world = options.source.cluster.world;
    this.journal = new Journal(options);
    this.#topics = new TopicSync(options, this.journal);
    this.#groups = new GroupSync(options, this.journal, withoutRetries);
    this.journal.fenced.addEventListener('abort', () => this.#ended.resolve());
  }

  /** Resolves when the process is fenced, and rejects at a handover or after an error that no retry can fix. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  get partitions(): MirroredPartition[] {
    return this.#topics.partitions;
  }

  /** Claims the journal, and starts the copier. It has no partitions until the topics are synchronized. */
  async claim(): Promise<void> {
    await this.journal.claim({ id: this.#id, intervalMs: this.#options.intervalMs });
    if (this.#isStopped) throw new KafkaError('CLOSED', 'The mirror has stopped');
    this.#copier = new Copier(this.#options, this.journal, () => this.partitions);
  }

  /** Claims the journal, and starts the copier and the periodic tasks. */
  async start(): Promise<void> {
    const { source, name, merge = false, intervalMs } = this.#options;
    await source.cluster.connect(withoutRetries);
    // A merge starts without its target, so that the source retains the records and shows the lag.
    if (!merge) await connectTarget(this.#options, [], withoutRetries);
    const problem = await this.journal.checkCleanupPolicy();
    if (problem !== undefined) throw new Error(`${problem.subject}: ${problem.reason}`);
    await this.claim();

    this.#repeat('topics', 0, () => this.syncTopics());
    this.#repeat('ACLs', 0, () => this.#syncAcls());
    if (!merge) this.#repeat('groups', retryMs, () => this.syncGroups());
    this.#repeat(`group ${groupPrefix}${name}`, retryMs, () => this.#commitProgress());
    this.#repeat('journal', intervalMs, () => this.#heartbeat());
    this.#startReporter();
    if (!merge) this.#watchForHandover();
  }

  /** Stops copying, and saves the progress if the clusters respond in time. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const task of this.#tasks) task.stop();
    try {
      if (this.#copier !== undefined) await within(this.#world, stopTimeoutMs, this.#release(this.#copier));
    } catch {
      // The next process locates the copy on the target, as it does after a crash.
    }
    await this.journal.close();
  }

  syncTopics(): Promise<Problem[]> {
    return this.#topics.sync(withoutRetries);
  }

  async syncGroups(): Promise<Problem[]> {
    const { partitions } = this;
    const startedAt = this.#world.clock.wall();
    const problems = await this.#groups.sync(partitions);
    if (partitions.length > 0 && problems.length === 0) this.#groupsCompleteAt = startedAt;
    return problems;
  }

  /** After a cutover, the source's ACLs serve to keep its clients away, and would do the same on the target. */
  async #syncAcls(): Promise<Problem[]> {
    if (this.#options.acls !== true || (await this.#hasCutOverTopic())) return [];
    return await syncAcls(this.#options, this.journal);
  }

  /** It checks the target's topics, because a failback deletes those of the source. */
  async #hasCutOverTopic(): Promise<boolean> {
    if (this.journal.get('cutOverAt') === undefined) return false;
    const { cluster } = this.#options.target;
    const { topics } = this.journal;
    await cluster.connect({ topics, ...withoutRetries });
    const existing = topics.flatMap((name) => cluster.metadata.topic(name) ?? []);
    return existing.some((topic) => areCutOver(this.journal.partitionsInto(topic)));
  }

  /** The heartbeats continue while the source is down, so the age of the copy has its own entries. */
  async #heartbeat(): Promise<void> {
    const recordsCompleteAt = this.#recordsCompleteAt();
    if (recordsCompleteAt !== undefined) this.journal.set('recordsCompleteAt', recordsCompleteAt);
    if (this.#groupsCompleteAt !== undefined) this.journal.set('groupsCompleteAt', this.#groupsCompleteAt);
    await this.journal.touch();
  }

  /** Returns the oldest time of the topic list and the partitions, or undefined if any has none. */
  #recordsCompleteAt(): Millis | undefined {
    const topicsCompleteAt = this.#topics.completeAt;
    if (topicsCompleteAt === undefined) return undefined;
    let oldest: Millis | undefined;
    for (const { completeAt, isCutOver } of this.partitions) {
      if (isCutOver) continue;
      if (completeAt === undefined) return undefined;
      oldest = Math.min(oldest ?? topicsCompleteAt, completeAt);
    }
    return oldest;
  }

  async #release(copier: Copier): Promise<void> {
    await copier.stop();
    this.journal.set('owner', { id: this.#id });
    await this.#heartbeat();
    await this.#commitProgress();
  }

  /** The mirror never reads this group. It serves lag alerts and retention.waits.for.groups. */
  async #commitProgress(): Promise<void> {
    // An offset in the leading gap would look as if the group had missed deleted records.
    const positions = this.partitions.map(({ source, position, firstOffset }) => ({
      ...source,
      position: Math.max(position, firstOffset),
    }));
    const started = nestPartitions(positions, ({ position }) => position);
    const waiting = Object.fromEntries(this.#topics.waiting.map((topic) => [topic, 'earliest' as const]));
    const offsets = { ...waiting, ...started };
    if (Object.keys(offsets).length === 0) return;
    await this.#options.source.admin.alterConsumerGroupOffsets(groupPrefix + this.#options.name, offsets);
  }

  /** Runs a step once per interval, and sooner after a transient failure. */
  #repeat(subject: string, firstDelayMs: Millis, step: Step): void {
    const { intervalMs } = this.#options;
    const run = async () => {
      const problems = await this.#attempt(subject, step);
      this.#problems.set(subject, problems);
      const mayRecover = problems.some(({ isTransient }) => isTransient);
      return { delayMs: mayRecover ? Math.min(retryMs, intervalMs) : intervalMs };
    };
    this.#startTask(new PeriodicTask(this.#world, { intervalMs, run }), firstDelayMs);
  }

  async #attempt(subject: string, step: Step): Promise<readonly Problem[]> {
    try {
      return (await step()) ?? [];
    } catch (error) {
      if (isFatal(error) && !this.#isStopped) this.#ended.reject(error);
      return [problemOf(subject, error)];
    }
  }

  #startReporter(): void {
    const reporter = new Reporter(this.#options, this.journal);
    const run = () => reporter.report(this.partitions, [...this.#problems.values()].flat());
    this.#startTask(new PeriodicTask(this.#world, { intervalMs: reportIntervalMs, run }), reportIntervalMs);
  }

  #watchForHandover(): void {
    const run = async (): Promise<void> => {
      const isRequested = await isHandoverRequested(this.journal, this.#id);
      if (isRequested && !this.#isStopped) this.#ended.reject(new TakenOverError(this.#options.name));
    };
    this.#startTask(new PeriodicTask(this.#world, { intervalMs: handoverPollMs, run }), handoverPollMs);
  }

  #startTask(task: PeriodicTask, firstDelayMs: Millis): void {
    this.#tasks.push(task);
    task.start(firstDelayMs);
  }
}

function isFatal(error: unknown): boolean {
  if (!(error instanceof KafkaError)) return true;
  return !error.retriable && fatalErrors.has(error.code);
}
