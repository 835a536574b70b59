/** Reports the state of a mirror from its journal and both clusters. It changes nothing. */
import { nestPartitions, partitionName, settle, type Kafka } from '@tidelog/client';
import { errorMessage, sumOf, type Millis, type TopicPartition } from '@tidelog/core';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, problemOf, type Problem } from './core/problems.ts';
import { compareGroups } from './groups.ts';
import { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { connectTarget, isSelected, selectTopics, TopicSync } from './topics.ts';

export interface MirrorStatus {
  /** A killed mirror counts as running until it has missed its heartbeat by a minute. */
  readonly state: 'running' | 'stopped' | 'cut-over';
  /** The source offsets that remain to be copied. */
  readonly lag: number;
  /** The source offsets that were deleted before they were copied. */
  readonly lost: number;
  readonly partitions: (TopicPartition & { readonly lag: number; readonly lost: number })[];
  readonly groups: GroupStatus[];
  readonly problems: string[];
  readonly warnings: string[];
}

interface GroupStatus {
  readonly group: string;
  /** An `active` group has members on the source, a `ready` one can start on the target, and a `moved` one has. */
  readonly state: 'active' | 'waiting' | 'ready' | 'moved';
}

export type Inspection = Awaited<ReturnType<typeof inspect>>;

const heartbeatGraceMs: Millis = 60_000;
const notStarted =
  'the copy has not started. Run "tidelog mirror", or pass the --name, --topic and --merge that it has';

export async function mirrorStatus(options: MirrorOptions): Promise<MirrorStatus> {
  const inspection = await inspect(options);
  const { state, endOf, reported, warnings } = inspection;
  const { groups = [], problems = [] } = options.merge === true ? {} : await inspectGroups(options, inspection);
  if (state === 'stopped') problems.push({ subject: options.name, reason: 'the mirror is not running' });
  const partitions = inspection.partitions.map(({ source, position, checkpoint: { lost } }) => {
    return {
      topic: source.topic,
      partition: source.partition,
      lag: Math.max(0, (endOf(source) ?? 0) - position),
      lost,
    };
  });
  const totals = {
    lag: sumOf(partitions, ({ lag }) => lag) + inspection.waitingLag,
    lost: sumOf(partitions, ({ lost }) => lost),
  };
  const explained = new Set(reported.map(({ subject }) => subject));
  const lines = describeProblems([
    ...reported,
    ...inspection.problems.filter(({ subject }) => !explained.has(subject)),
    ...problems,
  ]);
  return { state, ...totals, partitions, groups, problems: lines, warnings: describeProblems(warnings) };
}

/** Returns a lookup for the offsets of partitions. A partition that fails has none, and is added to `problems`. */
export async function listOffsets(
  { admin }: Kafka,
  partitions: readonly TopicPartition[],
  spec: 'earliest' | 'latest' | 'stable',
  problems: Problem[],
) {
  const specs = nestPartitions(partitions, () => (spec === 'stable' ? 'latest' : spec));
  const { results, failures } = await settle(
    admin.listOffsets(specs, spec === 'stable' ? { isolation: 'read_committed' } : {}),
  );
  for (const [name, error] of Object.entries(failures)) problems.push(problemOf(name, error));
  return ({ topic, partition }: TopicPartition): number | undefined => results[topic]?.[partition];
}

/** Reads the target, then the journal, then the source. In that order, none can be ahead of the next one. */
export async function inspect(options: MirrorOptions) {
  const { source, target, merge = false } = options;
  const { names, topics, settingsOf, problems, warnings } = await selectTopics(options);
  const partitionsOn = ({ cluster }: Kafka): TopicPartition[] =>
    topics.flatMap(
      ({ name }) => cluster.metadata.topic(name)?.partitions.map(({ partition }) => ({ topic: name, partition })) ?? [],
    );
  // The status of a merge must be available while its link is down.
  if (!merge) await connectTarget(options, names);
  const targetEndOf = await listOffsets(target, merge ? [] : partitionsOn(target), 'latest', problems);
  const journal = await new Journal(options).load();
  const endOf = await listOffsets(source, partitionsOn(source), 'latest', problems);
  const sync = new TopicSync(options, journal);
  const partitions: MirroredPartition[] = [];
  for (const topic of topics) {
    const targetId = target.cluster.metadata.topic(topic.name)?.topicId;
    const started: MirroredPartition[] = [];
    for (const one of journal.partitionsOf(topic))
      if (merge || (one.target.topicId === targetId && !(await sync.isSuperseded(one)))) started.push(one);
    partitions.push(...started);
    if (started.length === topic.partitions.length) continue;
    const reason = merge ? notStarted : await sync.check(topic).then(() => notStarted, errorMessage);
    problems.push({ subject: topic.name, reason, isTransient: reason === notStarted });
  }
  for (const partition of partitions) {
    partition.onInspected(endOf(partition.source), targetEndOf(partition.target));
    const { problem, checkpoint } = partition;
    if (problem !== undefined) problems.push(problem);
    if (checkpoint.lost > 0)
      warnings.push(partition.problemOf(`the source deleted ${checkpoint.lost} offsets before they were copied`));
  }
  for (const subject of journal.topics.filter((name) => !names.includes(name)))
    if (isSelected(options, subject)) warnings.push({ subject, reason: 'the source no longer lists this topic' });
  const started = new Set(partitions.map((one) => partitionName(one.source)));
  const waiting = partitionsOn(source).filter((one) => !started.has(partitionName(one)));
  const startOf = await listOffsets(source, waiting, 'earliest', []);
  const waitingLag = sumOf(waiting, (one) => Math.max(0, (endOf(one) ?? 0) - (startOf(one) ?? 0)));
  const dueAt = (journal.get('seenAt') ?? 0) + (journal.get('owner')?.intervalMs ?? -Infinity) + heartbeatGraceMs;
  const isCutOver =
    partitions.length > 0 &&
    waiting.length === 0 &&
    partitions.every(({ checkpoint }) => checkpoint.state === 'cut-over');
  const state: MirrorStatus['state'] = isCutOver
    ? 'cut-over'
    : source.cluster.world.clock.wall() < dueAt
      ? 'running'
      : 'stopped';
  const saved = state === 'running' ? (journal.get('problems') ?? []) : [];
  const reported = saved.filter(({ topic }) => topic === undefined || isSelected(options, topic));
  return { state, journal, partitions, settingsOf, endOf, waiting, waitingLag, problems, reported, warnings };
}

export async function inspectGroups(
  options: MirrorOptions,
  { journal, partitions, endOf, waiting, settingsOf }: Inspection,
) {
  const { listed, groups, problems } = await compareGroups(options, journal, partitions);
  const states = new Map<string, GroupStatus['state']>();
  const read = groups.flatMap(({ offsets }) => offsets);
  const targetStartOf = await listOffsets(options.target, read, 'earliest', problems);
  const sourceStartOf = await listOffsets(options.source, read, 'earliest', problems);
  for (const { groupId, offsets, topics } of groups) {
    const expired = offsets.find((one) => {
      if (settingsOf(one.topic)['cleanup.policy']?.value === 'compact') return false;
      const isOnSource = one.wanted.offset >= (sourceStartOf(one) ?? 0);
      return isOnSource && Math.max(one.wanted.translated, one.current?.offset ?? 0) < (targetStartOf(one) ?? 0);
    });
    const advice = 'Let the group read them on the source, or reset its offsets there';
    if (expired !== undefined)
      problems.push(
        problemOf(`group ${groupId}`, `the target has deleted its next records of ${expired.topic}. ${advice}`),
      );
    const isIncomplete = expired !== undefined || waiting.some(({ topic }) => topics.includes(topic));
    const isWaiting =
      isIncomplete ||
      offsets.some(
        ({ isSaved, wanted, copy }) =>
          !isSaved || copy.position < Math.min(wanted.offset, endOf(copy.source) ?? Infinity),
      );
    const hasMoved = offsets.some(({ current, wanted }) => current?.offset !== wanted.translated);
    if (offsets.length > 0) states.set(groupId, isWaiting ? 'waiting' : hasMoved ? 'moved' : 'ready');
  }
  // A group can have members but no offsets yet.
  const running = listed.filter(({ state }) => state !== 'Empty').map(({ groupId }) => groupId);
  const { results } = await settle(options.source.admin.describeConsumerGroups(running));
  const topics = new Set(partitions.map(({ source }) => source.topic));
  for (const groupId of running) {
    const assigned = results[groupId]?.members.flatMap(({ assignment }) => Object.keys(assignment)) ?? [];
    const isAffected = states.has(groupId) || assigned.some((topic) => topics.has(topic));
    if (isAffected && results[groupId]?.state !== 'Empty') states.set(groupId, 'active');
  }
  return { groups: Array.from(states, ([group, state]): GroupStatus => ({ group, state })), problems };
}
