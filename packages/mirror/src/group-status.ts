/** Decides which consumer groups can move to the target. It changes nothing. */
import { hasCode, settle, type GroupListing, type Kafka } from '@tidelog/client';
import { listOffsets } from './admin-requests.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { GroupSync, type ComparedGroup, type ComparedOffset } from './group-sync.ts';
import type { Inspection } from './inspection.ts';
import type { MirrorOptions } from './options.ts';

/**
 * - `active`: the group has members on the source.
 * - `waiting`: its offsets, or the records before them, are not copied yet.
 * - `ready`: it can start on the target.
 * - `moved`: it has members or its own offsets on the target.
 */
export type GroupState = 'active' | 'waiting' | 'ready' | 'moved';

export interface GroupStatus {
  readonly group: string;
  readonly state: GroupState;
}

interface GroupInspection {
  readonly groups: GroupStatus[];
  readonly problems: Problem[];
}

export async function inspectGroups(options: MirrorOptions, inspection: Inspection): Promise<GroupInspection> {
  if (options.merge === true) return { groups: [], problems: [] };
  const { listed, groups, problems } = await new GroupSync(options, inspection.journal).compare(inspection.partitions);
  const withDeletedRecords = await findDeletedRecords(options, inspection, groups, problems);

  const runningOnTarget = await listRunningOnTarget(options);

  const states = new Map<string, GroupState>();
  for (const group of groups) {
    if (group.offsets.length === 0) continue;
    const isWaiting = withDeletedRecords.has(group) || !isCopied(group, inspection);
    const hasMoved = group.hasOwnOffsets || runningOnTarget.has(group.groupId);
    if (isWaiting) states.set(group.groupId, 'waiting');
    else states.set(group.groupId, hasMoved ? 'moved' : 'ready');
  }

  const copiedTopics = new Set(inspection.partitions.map(({ source }) => source.topic));
  const running = await assignedTopics(options.source, listed, problems);
  for (const [groupId, topics] of running) {
    // A group can have members but no offsets yet.
    if (states.has(groupId) || topics.some((topic) => copiedTopics.has(topic))) states.set(groupId, 'active');
  }
  return { groups: Array.from(states, ([group, state]) => ({ group, state })), problems };
}

/** Returns the groups whose next records only the source still has, and adds a problem for each. */
async function findDeletedRecords(
  { source, target }: MirrorOptions,
  { settingsOf }: Inspection,
  groups: readonly ComparedGroup[],
  problems: Problem[],
): Promise<Set<ComparedGroup>> {
  const partitions = groups.flatMap(({ offsets }) => offsets);
  const targetStartOf = await listOffsets(target, partitions, 'earliest', problems);
  const sourceStartOf = await listOffsets(source, partitions, 'earliest', problems);
  const isDeleted = (offset: ComparedOffset): boolean => {
    if (offset.copy.isCutOver || settingsOf(offset.topic)['cleanup.policy']?.value === 'compact') return false;
    const isTranslated = offset.copy.position >= offset.wanted.offset;
    const isOnSource = offset.wanted.offset >= (sourceStartOf(offset) ?? 0);
    const resumesAt = Math.max(offset.wanted.translated, offset.current?.offset ?? 0);
    return isTranslated && isOnSource && resumesAt < (targetStartOf(offset) ?? 0);
  };

  const affected = new Set<ComparedGroup>();
  for (const group of groups) {
    const deleted = group.offsets.find(isDeleted);
    if (deleted === undefined) continue;
    const reason = `the target has deleted its next records of ${deleted.topic}`;
    const advice = 'Let the group read them on the source, or reset its offsets there';
    problems.push(problemOf(`group ${group.groupId}`, `${reason}. ${advice}`));
    affected.add(group);
  }
  return affected;
}

function isCopied({ topics, offsets }: ComparedGroup, { waiting, endOf }: Inspection): boolean {
  if (waiting.some(({ topic }) => topics.includes(topic))) return false;
  return offsets.every(({ copy, wanted, history: { last }, isDue }) => {
    if (copy.isCutOver) return true;
    const hasRecords = copy.position >= Math.min(wanted.offset, endOf(copy.source) ?? Infinity);
    // Until the journal has the last commit, the mirror cannot distinguish the group's own commits from older ones.
    const isInJournal = last?.translated === wanted.translated && last.metadata === wanted.metadata;
    return hasRecords && isInJournal && !isDue;
  });
}

async function listRunningOnTarget({ target }: MirrorOptions): Promise<Set<string>> {
  // A broker that fails is no obstacle. Its groups are shown as moved once they have committed.
  const { results } = await settle(target.admin.listGroups());
  return new Set(runningIds(results));
}

function runningIds(groups: readonly GroupListing[]): string[] {
  return groups.filter(({ state }) => state !== 'Empty').map(({ groupId }) => groupId);
}

/** Returns the assigned topics of each group that has members. */
async function assignedTopics({ admin }: Kafka, listed: readonly GroupListing[], problems: Problem[]) {
  const groupIds = runningIds(listed);
  const { results, failures } = await settle(admin.describeConsumerGroups(groupIds));
  for (const [groupId, error] of Object.entries(failures)) {
    // Such a group was just deleted, or is of another type. Its offsets still show which topics it reads.
    if (!hasCode(error, 'GROUP_ID_NOT_FOUND')) problems.push(problemOf(`group ${groupId}`, error));
  }
  const byGroup = new Map<string, string[]>();
  for (const groupId of groupIds) {
    const description = results[groupId];
    if (description?.state === 'Empty') continue;
    const topics = description?.members.flatMap(({ assignment }) => Object.keys(assignment));
    byGroup.set(groupId, topics ?? []);
  }
  return byGroup;
}
