/** Runs a mirror: the copier, and the periodic tasks that follow topics, groups and ACLs and report the progress. */
import { aclName, isRetriableError, KafkaError, nestPartitions, untilAborted, within } from '@tidelog/client';
import {
  counted,
  errorMessage,
  PeriodicTask,
  randomUuid,
  sleep,
  sumOf,
  type Millis,
  type Uuid,
  type World,
} from '@tidelog/core';
import { Copier } from './copier.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, ProblemFilter, problemOf, type Problem } from './core/problems.ts';
import { groupPrefix } from './core/topic-plan.ts';
import { syncGroups } from './groups.ts';
import { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { connectTarget, TopicSync } from './topics.ts';

const retryMs: Millis = 1000;
const stopTimeoutMs: Millis = 5000;
/** A process that has fenced this one needs a moment to record that it is the owner. */
const claimMs: Millis = 3000;
/** The journal stores the problems in one record. */
const maxSavedProblems = 500;
const once = { retry: false };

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
  for (let hasClaimed = false, hasWarned = false; !signal.aborted;) {
    const mirror = new Mirror(options, id);
    try {
      // A coordinator can also fence a producer whose transaction has timed out during an outage.
      const owner = hasClaimed ? (await untilAborted(new Journal(options).load(), signal)).get('owner') : undefined;
      if (owner !== undefined && owner.id !== id) throw new TakenOverError(options.name);
      await untilAborted(mirror.start(), signal);
      [hasClaimed, hasWarned] = [true, false];
      await untilAborted(mirror.ended, signal);
    } catch (error) {
      if (signal.aborted) return;
      if (!isRetriableError(error)) throw error;
      if (!hasWarned) options.logger.warn({}, `${errorMessage(error)}; retrying`);
      hasWarned = true;
    } finally {
      await mirror.stop();
    }
    await sleep(world, hasClaimed ? claimMs : retryMs, signal).catch(() => undefined);
  }
}

/** One claim of the journal. */
export class Mirror {
  readonly journal: Journal;
  readonly #options: MirrorOptions;
  readonly #id: Uuid;
  readonly #world: World;
  readonly #topics: TopicSync;
  readonly #ended = Promise.withResolvers<void>();
  readonly #tasks = new Map<PeriodicTask, readonly Problem[]>();
  readonly #filter = new ProblemFilter();
  #problems: readonly Problem[] = [];
  #copier: Copier | undefined;
  #isStopped = false;

  constructor(options: MirrorOptions, id: Uuid = randomUuid(options.source.cluster.world.random)) {
    this.#options = options;
    this.#id = id;
    this.#world = options.source.cluster.world;
    this.journal = new Journal(options);
    this.#topics = new TopicSync(options, this.journal);
    this.journal.fenced.addEventListener('abort', () => this.#ended.resolve());
  }

  /** Resolves when the process is fenced, and rejects after an error that no retry can fix. */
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

  async start(): Promise<void> {
    const { source, merge = false, intervalMs } = this.#options;
    await source.cluster.connect(once);
    if (!merge) await connectTarget(this.#options, [], once);
    await this.claim();
    this.#repeat('topics', 0, () => this.syncTopics());
    this.#repeat('ACLs', 0, () => this.syncAcls());
    if (!merge) this.#repeat('groups', retryMs, () => this.syncGroups());
    this.#repeat(`group ${groupPrefix}${this.#options.name}`, retryMs, () => this.#commitProgress());
    this.#repeat('journal', intervalMs, () => this.journal.touch());
    const reporter = new PeriodicTask(this.#world, { intervalMs: 1000, run: () => this.#report() });
    this.#tasks.set(reporter, []);
    reporter.start(1000);
  }

  /** Stops copying, and saves the progress if the clusters respond in time. Correctness does not depend on that. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const task of this.#tasks.keys()) task.stop();
    const saved = this.#copier?.stop().then(async () => {
      this.journal.set('owner', { id: this.#id });
      await this.journal.touch();
      return await this.#commitProgress();
    });
    if (saved !== undefined) await within(this.#world, stopTimeoutMs, saved).catch(() => undefined);
    await this.journal.close();
  }

  syncTopics(): Promise<Problem[]> {
    return this.#topics.sync(once);
  }

  syncGroups(): Promise<Problem[]> {
    return syncGroups(this.#options, this.journal, this.partitions, once);
  }

  /** Returns the revoked ACLs. They are not deleted, because an operator may revoke them only to fence the source. */
  async syncAcls(): Promise<Problem[]> {
    if (this.#options.acls !== true) return [];
    const { missing, revoked } = await compareAcls(this.#options, this.journal);
    await this.journal.save();
    await this.#options.target.admin.createAcls(missing);
    return revoked.map((name) => problemOf(name, 'the source has revoked this ACL, but the target still has it'));
  }

  /** The mirror never reads this group. It serves lag alerts and retention.waits.for.groups. */
  async #commitProgress(): Promise<void> {
    const positions = this.partitions.map(({ source, position }) => ({ ...source, position }));
    const waiting = Object.fromEntries(this.#topics.waiting.map((topic) => [topic, 'earliest' as const]));
    const offsets = { ...waiting, ...nestPartitions(positions, ({ position }) => position) };
    const { source, name } = this.#options;
    if (Object.keys(offsets).length > 0) await source.admin.alterConsumerGroupOffsets(groupPrefix + name, offsets);
  }

  #repeat(subject: string, firstDelayMs: Millis, work: () => Promise<readonly Problem[] | void>): void {
    const { intervalMs } = this.#options;
    const onError = (error: unknown): Problem[] => {
      const isLocal = error instanceof KafkaError && (error.retriable || !/SASL|CLOSED/.test(error.code));
      if (!isLocal && !task.isStopped) this.#ended.reject(error);
      return [problemOf(subject, error)];
    };
    const run = async () => {
      const problems = (await work().catch(onError)) ?? [];
      this.#tasks.set(task, problems);
      return { delayMs: problems.some(({ isTransient }) => isTransient) ? Math.min(retryMs, intervalMs) : intervalMs };
    };
    const task: PeriodicTask = new PeriodicTask(this.#world, { intervalMs, run });
    this.#tasks.set(task, []);
    task.start(firstDelayMs);
  }

  /** Logs each problem when it begins and ends, and saves the current ones for `status`. */
  #report(): void {
    const { logger, onProgress } = this.#options;
    const { partitions } = this;
    const current = [...this.#tasks.values(), partitions.flatMap(({ problem }) => problem ?? [])].flat();
    const before = new Map(this.#problems.map(({ subject, reason }) => [subject, reason]));
    this.#problems = this.#filter.update(current, this.#world.clock.monotonic());
    const added = this.#problems.filter(({ subject, reason }) => before.get(subject) !== reason);
    for (const line of describeProblems(added)) logger.warn({}, line);
    for (const { subject } of this.#problems) before.delete(subject);
    for (const line of describeProblems(Array.from(before.keys(), (subject) => ({ subject, reason: 'recovered' }))))
      logger.info({}, line);
    this.journal.set('problems', this.#problems.slice(0, maxSavedProblems));
    // The next heartbeat reports a failure of this write.
    if (added.length + before.size > 0) this.journal.save().catch(() => undefined);
    const copying = partitions.filter(({ checkpoint }) => checkpoint.state === 'copying');
    const records = counted(
      sumOf(copying, ({ checkpoint }) => checkpoint.copied - checkpoint.start),
      'record',
    );
    const state = current.length > 0 ? counted(current.length, 'problem') : `lag ${sumOf(copying, ({ lag }) => lag)}`;
    const rest = partitions.filter(({ checkpoint }) => checkpoint.state === 'cut-over').length;
    onProgress?.(
      `Copying ${counted(copying.length, 'partition')}: ${records}, ${state}${rest > 0 ? `; ${rest} cut over` : ''}`,
    );
  }
}

/** Returns the ACLs that the target lacks, and those that it has although the source has since deleted them. */
export async function compareAcls({ source, target }: MirrorOptions, journal: Journal) {
  const [wanted, existing] = await Promise.all([source.admin.describeAcls(), target.admin.describeAcls()]);
  const [onSource, onTarget] = [new Set(wanted.map(aclName)), new Set(existing.map(aclName))];
  for (const name of onSource) journal.set(`acl/${name}`, true);
  const revoked = [...onTarget].filter((name) => !onSource.has(name) && journal.get(`acl/${name}`));
  return { missing: wanted.filter((acl) => !onTarget.has(aclName(acl))), revoked };
}
