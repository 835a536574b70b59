/** Reads the state of a mirror from its journal and both clusters, for `status`, `verify` and `cutover`. */
import { isRetriableError, partitionName, type Kafka, type Topic } from '@tidelog/client';
import { errorMessage, sumOf, type Millis, type TopicPartition } from '@tidelog/base';
import { describeSettings, listOffsets, type OffsetOf, type SettingsOf } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { problemOf, remedies, type Problem } from './core/problems.ts';
import { finalSettings, withheldSettings, type SettingChanges, type Settings } from './core/topic-settings.ts';
import { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { TopicPlanner } from './topic-planner.ts';
import { connectTarget, isSelected, selectTopics } from './topic-selection.ts';

/** A killed mirror counts as running until it has missed its heartbeat by a minute. */
export type MirrorState = 'running' | 'stopped' | 'cut-over';

export interface Inspection {
  readonly state: MirrorState;
  readonly journal: Journal;
  /** The started partitions. In a migration, each is at the position that the target's end shows. */
  readonly partitions: MirroredPartition[];
  /** The selected source partitions that have not started, and the count of their offsets. */
  readonly waiting: readonly TopicPartition[];
  readonly waitingLag: number;
  /** The source's settings and high watermarks. */
  readonly settingsOf: SettingsOf;
  readonly endOf: OffsetOf;
  /** The problems that the inspection has found. */
  readonly problems: readonly Problem[];
  /** The problems that the running mirror has saved in the journal. */
  readonly reported: readonly Problem[];
  readonly warnings: readonly Problem[];
}

const heartbeatGraceMs: Millis = 60_000;

/** Returns a problem if no broker of the source responds within the client's timeout. */
export async function checkSourceReachable({ source }: MirrorOptions): Promise<Problem | undefined> {
  try {
    await source.cluster.connect();
    return undefined;
  } catch (error) {
    if (!isRetriableError(error)) throw error;
    const advice = 'If it is lost, "tidelog mirror cutover --force" promotes the target';
    return problemOf('source', `unreachable (${errorMessage(error)}). ${advice}`);
  }
}

/** Changes nothing, so it can run at any time beside the mirror. */
export async function inspect(options: MirrorOptions): Promise<Inspection> {
  const { source, target, merge = false } = options;
  const { names, topics, settingsOf, problems, warnings } = await selectTopics(options);
  // The status of a merge must be available while its link is down.
  if (!merge) await connectTarget(options, names);

  // In this order, the target cannot be ahead of the journal, nor the journal ahead of the source.
  const targetEndOf = await listOffsets(target, merge ? [] : partitionsOn(target, topics), 'latest', problems);
  const journal = await new Journal(options).load();
  const endOf = await listOffsets(source, partitionsOn(source, topics), 'latest', problems);

  const wrongPolicy = await journal.checkCleanupPolicy();
  if (wrongPolicy !== undefined) problems.push(wrongPolicy);

  const partitions = await findStarted(options, journal, topics, problems);
  for (const partition of partitions) {
    partition.onInspected(endOf(partition.source), targetEndOf(partition.target));
    if (partition.problem !== undefined) problems.push(partition.problem);
  }
  warnings.push(...lostOffsets(partitions), ...unlistedTopics(options, journal, names));
  if (!merge) {
    const withheld = await findWithheld(target, partitions, (topic, current) =>
      finalSettings(settingsOf(topic), Object.keys(current), current),
    );
    warnings.push(...changedOffsets(partitions), ...withheld);
  }

  const started = new Set(partitions.map((partition) => partitionName(partition.source)));
  const waiting = partitionsOn(source, topics).filter((partition) => !started.has(partitionName(partition)));
  const waitingLag = await countOffsets(source, waiting, endOf);

  const isCutOver = waiting.length === 0 && areCutOver(partitions);
  const state = isCutOver ? 'cut-over' : ownerState(journal, source.cluster.world.clock.wall());
  const reported = state === 'running' ? reportedProblems(options, journal) : [];
  return { state, journal, partitions, waiting, waitingLag, settingsOf, endOf, problems, reported, warnings };
}

/** Returns the partitions that the topics have in a cluster's cached metadata. */
function partitionsOn({ cluster }: Kafka, topics: readonly Topic[]): TopicPartition[] {
  return topics.flatMap(({ name }) => {
    const partitions = cluster.metadata.topic(name)?.partitions ?? [];
    return partitions.map(({ partition }) => ({ topic: name, partition }));
  });
}

/** Returns the started partitions, and adds a problem for each topic that has others. */
async function findStarted(options: MirrorOptions, journal: Journal, topics: readonly Topic[], problems: Problem[]) {
  const planner = new TopicPlanner(options, journal);
  const partitions: MirroredPartition[] = [];
  for (const topic of topics) {
    const started: MirroredPartition[] = [];
    for (const partition of journal.partitionsOf(topic)) {
      if (await isCurrent(options, planner, partition)) started.push(partition);
    }
    if (started.length < topic.partitions.length) problems.push(await explainNotStarted(options, planner, topic));
    partitions.push(...started);
  }
  return partitions;
}

/** Returns false if the target topic was deleted or rolled back since the journal's entry. */
async function isCurrent(options: MirrorOptions, planner: TopicPlanner, partition: MirroredPartition) {
  if (options.merge === true) return true;
  const { topic, topicId } = partition.target;
  if (options.target.cluster.metadata.topic(topic)?.topicId !== topicId) return false;
  return !(await planner.isSuperseded(partition));
}

async function explainNotStarted({ merge }: MirrorOptions, planner: TopicPlanner, topic: Topic): Promise<Problem> {
  try {
    if (merge !== true) await planner.plan(topic);
  } catch (error) {
    return problemOf(topic.name, errorMessage(error));
  }
  const reason = 'the copy has not started. Run "tidelog mirror", or pass the --name, --topic and --merge that it has';
  return { subject: topic.name, reason, isTransient: true };
}

export function lostOffsets(partitions: readonly MirroredPartition[]): Problem[] {
  const warnings: Problem[] = [];
  for (const partition of partitions) {
    const { lost } = partition.checkpoint;
    if (lost > 0) warnings.push(partition.problemOf(`the source deleted ${lost} offsets before they were copied`));
  }
  return warnings;
}

export function changedOffsets(partitions: readonly MirroredPartition[]): Problem[] {
  const changed = partitions.filter(({ hasChangedOffsets }) => hasChangedOffsets);
  const reason = `the offsets differ on the target. ${remedies.changedOffsets}`;
  return changed.map(({ source }) => problemOf(source.topic, reason));
}

/** Returns a warning for each of the source's settings that would lower the retention of a copy. */
export async function findWithheld(
  target: Kafka,
  partitions: readonly MirroredPartition[],
  wantedFor: (topic: string, current: Settings) => SettingChanges,
): Promise<Problem[]> {
  const topics = [...new Set(partitions.map((partition) => partition.target.topic))];
  const settingsOf = await describeSettings(target, topics);
  return topics.flatMap((topic) => {
    try {
      const current = settingsOf(topic);
      return withheldSettings(topic, current, wantedFor(topic, current));
    } catch (error) {
      return problemOf(topic, error);
    }
  });
}

function unlistedTopics(options: MirrorOptions, journal: Journal, listed: readonly string[]): Problem[] {
  const unlisted = journal.topics.filter((topic) => isSelected(options, topic) && !listed.includes(topic));
  return unlisted.map((topic) => problemOf(topic, 'the source no longer lists this topic'));
}

async function countOffsets(source: Kafka, waiting: readonly TopicPartition[], endOf: OffsetOf): Promise<number> {
  // Each of these partitions already has a problem, so a failure needs no second one.
  const startOf = await listOffsets(source, waiting, 'earliest', []);
  return sumOf(waiting, (partition) => Math.max(0, (endOf(partition) ?? 0) - (startOf(partition) ?? 0)));
}

export function areCutOver(partitions: readonly MirroredPartition[]): boolean {
  return partitions.length > 0 && partitions.every(({ isCutOver }) => isCutOver);
}

export function ownerState(journal: Journal, now: Millis): 'running' | 'stopped' {
  const intervalMs = journal.get('owner')?.intervalMs;
  if (intervalMs === undefined) return 'stopped';
  const heartbeatDueAt = (journal.get('seenAt') ?? 0) + intervalMs;
  return now < heartbeatDueAt + heartbeatGraceMs ? 'running' : 'stopped';
}

function reportedProblems(options: MirrorOptions, journal: Journal): Problem[] {
  const saved = journal.get('problems') ?? [];
  return saved.filter(({ topic }) => topic === undefined || isSelected(options, topic));
}
