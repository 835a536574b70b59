/** `tidelog mirror cutover`: finishes a migration after the source's clients have stopped. */
import { partitionName } from '@tidelog/client';
import { must, sleep, sumOf, type Millis, type World } from '@tidelog/base';
import { syncAcls } from './acl-sync.ts';
import { describeSettings, listOffsets, type OffsetOf } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { findingsOf, ProblemFilter, problemOf, type Findings, type Problem } from './core/problems.ts';
import { describeChanges, planSettings } from './core/topic-settings.ts';
import { inspectGroups, type GroupState } from './group-status.ts';
import { requestHandover } from './handover.ts';
import { checkSourceReachable, inspect, type Inspection } from './inspection.ts';
import type { Journal } from './journal.ts';
import { Mirror, TakenOverError, type Step } from './mirror.ts';
import type { MirrorOptions } from './options.ts';
import { checkGroupsVisible } from './permissions.ts';
import { checkPrincipals } from './principals.ts';
import { compareStartOffsets } from './start-offsets.ts';
import { isSelected } from './topic-selection.ts';

/** The group states that prevent a cutover, each with its reason. */
type GroupObstacles = Partial<Record<GroupState, string>>;

/** The source must have no writes for this long. */
const quietMs: Millis = 2000;
const pollMs: Millis = 250;
const beforeTakeover: GroupObstacles = { active: 'the group still has members on the source. Stop them' };
const afterLastCopy: GroupObstacles = {
  ...beforeTakeover,
  waiting: 'the offsets on the target are behind. Stop its consumers on both clusters',
};

/**
 * Takes over from the running mirror, copies the remaining records and offsets, and applies the final topic settings.
 * It takes over only if the source is quiet, and is safe to repeat. It has finished if it returns no problems.
 *
 * @throws {TakenOverError} If another process has claimed the mirror in the meantime.
 */
export async function cutOver(options: MirrorOptions): Promise<Findings> {
  options.onProgress?.('Checking that the source has no producers or consumers');
  const outage = await checkSourceReachable(options);
  if (outage !== undefined) return findingsOf([outage], []);
  const before = await inspect(options);
  const problems = await checkQuiet(options, before);
  if (before.state === 'cut-over') {
    const repeated = problemOf(options.name, 'already cut over, so nothing was copied');
    // The first run may have been killed before it printed these.
    const differentStarts = problems.length > 0 ? [] : await compareStartOffsets(options, before.partitions);
    return findingsOf(problems, [...before.warnings, ...differentStarts, repeated]);
  }
  if (problems.length > 0) return findingsOf(problems, before.warnings);

  await requestHandover(options, before.journal);
  const mirror = new Mirror(options);
  try {
    await mirror.claim();
    return await new Takeover(options, mirror, before.endOf).run();
  } catch (error) {
    throw mirror.journal.fenced.aborted ? new TakenOverError(options.name) : error;
  } finally {
    await mirror.stop();
  }
}

/** Gives the topics their final settings, and then records that their partitions are cut over. */
export async function completeCutover(
  { target, logger }: MirrorOptions,
  journal: Journal,
  topics: readonly string[],
  partitions: readonly MirroredPartition[],
): Promise<void> {
  // An operator may have raised the retention since the journal's entry.
  const settingsOf = await describeSettings(target, topics);
  const updates = topics.map((topic) => ({
    resource: { topic },
    configs: planSettings(settingsOf(topic), must(journal.get(`settings/${topic}`))).allowed,
  }));
  await target.admin.incrementalAlterConfigs(updates);
  for (const { resource, configs } of updates) {
    for (const line of describeChanges(resource.topic, settingsOf(resource.topic), configs)) logger.info({}, line);
  }
  for (const partition of partitions) partition.becomeCutOver();
  journal.set('cutOverAt', target.cluster.world.clock.wall());
  await journal.publish();
}

/** A cutover ends the whole mirror, so this returns a warning for each topic that it leaves out. */
export function unselectedTopics(options: MirrorOptions, journal: Journal): Problem[] {
  const topics = journal.topics.filter((topic) => !isSelected(options, topic));
  const reason = 'not part of this cutover. Start the mirror again to continue its copy';
  return topics.map((topic) => problemOf(topic, reason));
}

/** Returns the reasons to leave the mirror running. */
async function checkQuiet(options: MirrorOptions, inspection: Inspection): Promise<Problem[]> {
  await sleep(options.source.cluster.world, quietMs);
  const stoppedTopics = inspection.reported.filter(({ topic, isTransient }) => topic !== undefined && !isTransient);
  const groups = await checkGroups(options, inspection, beforeTakeover);
  const hiddenGroups = await checkGroupsVisible(options);
  const writers = await checkWriters(options, inspection, inspection.endOf);
  return [...inspection.problems, ...stoppedTopics, ...groups, ...hiddenGroups, ...writers];
}

async function checkGroups(options: MirrorOptions, inspection: Inspection, obstacles: GroupObstacles) {
  const { groups, problems } = await inspectGroups(options, inspection);
  for (const { group, state } of groups) {
    const reason = obstacles[state];
    if (reason !== undefined) problems.push(problemOf(`group ${group}`, reason));
  }
  return problems;
}

/** Returns a problem for each partition that has an open transaction, or has grown beyond its expected end. */
async function checkWriters({ source }: MirrorOptions, { partitions }: Inspection, endOf: OffsetOf) {
  const problems: Problem[] = [];
  const sources = partitions.map((partition) => partition.source);
  const stableOf = await listOffsets(source, sources, 'stable', problems);
  const latestOf = await listOffsets(source, sources, 'latest', problems);
  if (problems.length > 0) return problems;

  for (const partition of sources) {
    const end = endOf(partition);
    if (stableOf(partition) === end && latestOf(partition) === end) continue;
    const reason = 'the source still has a producer or an open transaction. Stop it';
    problems.push(problemOf(partitionName(partition), reason));
  }
  return problems;
}

/** The part of a cutover in which it owns the journal. */
class Takeover {
  readonly #options: MirrorOptions;
  readonly #world: World;
  readonly #mirror: Mirror;
  /** The source's ends at the first check. */
  readonly #endOf: OffsetOf;
  readonly #filter = new ProblemFilter();

  constructor(options: MirrorOptions, mirror: Mirror, endOf: OffsetOf) {
    this.#options = options;
    this.#world = options.source.cluster.world;
    this.#mirror = mirror;
    this.#endOf = endOf;
  }

  async run(): Promise<Findings> {
    const options = this.#options;
    const failures = await this.#copyRest();

    const after = await inspect(options);
    const groups = await checkGroups(options, after, afterLastCopy);
    const lateWriters = await checkWriters(options, after, this.#endOf);
    const problems = [...failures, ...after.problems, ...groups, ...lateWriters];

    const revokedAcls = await syncAcls(options, this.#mirror.journal);
    const principals = await checkPrincipals(options.source, options.target);
    const unselected = unselectedTopics(options, this.#mirror.journal);
    const warnings = [...after.warnings, ...revokedAcls, ...principals, ...unselected];

    if (problems.length > 0) {
      const stopped = problemOf(options.name, 'the mirror has stopped. Start it, or repeat the cutover');
      return findingsOf([...problems, stopped], warnings);
    }
    const partitions = this.#mirror.partitions.filter(({ isCopying }) => isCopying);
    const differentStarts = await compareStartOffsets(options, partitions);
    const topics = new Set(partitions.map(({ source }) => source.topic));
    await completeCutover(options, this.#mirror.journal, [...topics], partitions);
    return findingsOf([], [...warnings, ...differentStarts]);
  }

  /** Returns the problems of the first step that fails. */
  async #copyRest(): Promise<Problem[]> {
    const steps: Step[] = [
      () => this.#mirror.syncTopics(),
      () => this.#awaitRecords(),
      // This deletes the leading gaps of the copies that have only just begun.
      () => this.#mirror.syncTopics(),
      () => this.#mirror.syncGroups(),
      () => this.#mirror.journal.publish(),
    ];
    for (const step of steps) {
      const problems = await this.#retry(step);
      if (problems.length > 0) return problems;
    }
    return [];
  }

  /** Repeats a step until it succeeds, or its problems are no longer transient. */
  async #retry(step: Step): Promise<Problem[]> {
    for (;;) {
      let problems: readonly Problem[];
      try {
        problems = (await step()) ?? [];
      } catch (error) {
        problems = [problemOf(this.#options.name, error)];
      }
      this.#mirror.journal.fenced.throwIfAborted();
      const lasting = this.#filter.update(problems, this.#world.clock.monotonic());
      if (problems.length === 0 || lasting.length > 0) return lasting;
      await sleep(this.#world, pollMs);
    }
  }

  /** Waits until the copier has reached the source's ends, or has a problem. */
  async #awaitRecords(): Promise<Problem[]> {
    for (;;) {
      const unfinished = this.#mirror.partitions.filter(
        (partition) => !partition.isCutOver && !partition.hasReached(this.#endOf(partition.source) ?? 0),
      );
      if (unfinished.length === 0) return [];
      const lag = sumOf(unfinished, (partition) => partition.lagBehind(this.#endOf(partition.source)));
      this.#options.onProgress?.(`Copying the last records: lag ${lag}`);

      const problems = unfinished.flatMap(({ problem }) => problem ?? []);
      if (problems.length > 0) return problems;
      this.#filter.clear();
      await sleep(this.#world, pollMs);
    }
  }
}
