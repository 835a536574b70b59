/** Translates the offsets of the source's consumer groups, and commits them on the target. */
import { flattenPartitions, hasCode, nestPartitions, partitionName, settle } from '@tidelog/client';
import type { AdminOptions, GroupListing } from '@tidelog/client';
import { mapConcurrently } from '@tidelog/core';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { beforeCommit, needsCommit } from './core/offset-commits.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { groupPrefix } from './core/topic-plan.ts';
import { keyOf, type Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';

export function isCopiedGroup({ groupId, type }: GroupListing): boolean {
  return type.toLowerCase() !== 'share' && !groupId.startsWith(groupPrefix);
}

/** Compares each group's offsets on both sides. A group or broker that fails becomes a problem. */
export async function compareGroups(
  { source, target }: MirrorOptions,
  journal: Journal,
  partitions: readonly MirroredPartition[],
  attempts: AdminOptions = {},
) {
  const problems: Problem[] = [];
  const partial = async <T>(kind: string, operation: Promise<T>): Promise<T> => {
    const { results, failures } = await settle(operation);
    for (const [name, error] of Object.entries(failures)) problems.push(problemOf(`${kind} ${name}`, error));
    return results;
  };
  const listed = (await partial('source broker', source.admin.listGroups(attempts))).filter(isCopiedGroup);
  // Only the final offsets must be stable. A running group can have a transaction open at all times.
  const offsetsOf = ({ requireStable }: { requireStable: boolean }) => {
    const ids = listed.filter(({ state }) => (state === 'Empty') === requireStable).map(({ groupId }) => groupId);
    return partial('group', source.admin.listConsumerGroupOffsets(ids, { ...attempts, requireStable }));
  };
  const topics = new Set(partitions.map((partition) => partition.source.topic));
  const committed = Object.entries({
    ...(await offsetsOf({ requireStable: true })),
    ...(await offsetsOf({ requireStable: false })),
  });
  const relevant = new Map(committed.filter(([, offsets]) => Object.keys(offsets).some((topic) => topics.has(topic))));
  const onTarget = await partial('group', target.admin.listConsumerGroupOffsets([...relevant.keys()], attempts));
  // Offsets are listed by topic name, so they may belong to a topic that has just been recreated.
  if (relevant.size > 0)
    await Promise.all([source, target].map(({ cluster }) => cluster.connect({ topics: [...topics] })));
  const isCurrent = (one: MirroredPartition): boolean =>
    one.checkpoint.state === 'copying' &&
    source.cluster.metadata.topic(one.source.topic)?.topicId === one.source.topicId &&
    target.cluster.metadata.topic(one.target.topic)?.topicId === one.target.topicId;
  const byName = new Map(partitions.filter(isCurrent).map((one) => [partitionName(one.source), one]));
  const groups = Object.entries(onTarget).map(([groupId, currents]) => {
    const offsets = flattenPartitions(relevant.get(groupId) ?? {}).flatMap(({ topic, partition, value }) => {
      const copy = byName.get(partitionName({ topic, partition }));
      if (copy === undefined) return [];
      const key = `group/${keyOf(copy.source, copy.target.topicId)}/${copy.checkpoint.generation}/${groupId}` as const;
      const [current, history] = [currents[topic]?.[partition], journal.get(key) ?? { unconfirmed: [] }];
      const wanted = { ...value, translated: copy.translate(value.offset) };
      const isDue = needsCommit(wanted, current, history, copy.checkpoint);
      // Until the journal has the last commit, the mirror cannot distinguish the group's own commits from older ones.
      const isSaved =
        !isDue && history.last?.translated === wanted.translated && history.last.metadata === wanted.metadata;
      return { topic, partition, copy, key, wanted, current, history, isDue, isSaved };
    });
    return { groupId, offsets, topics: Object.keys(relevant.get(groupId) ?? {}) };
  });
  return { listed, groups, problems };
}

export async function syncGroups(...args: Parameters<typeof compareGroups>): Promise<Problem[]> {
  const [{ target }, journal] = args;
  const { groups, problems } = await compareGroups(...args);
  const all = groups.flatMap(({ offsets }) => offsets);
  for (const { key, history, wanted, isDue } of all)
    journal.set(key, isDue ? beforeCommit(history, wanted) : { ...history, last: wanted });
  if (!all.some(({ isDue }) => isDue)) return problems;
  await journal.touch();
  await mapConcurrently(groups, 16, async ({ groupId, offsets }) => {
    const due = offsets.filter(({ isDue }) => isDue);
    const changes = nestPartitions(due, ({ wanted }) => ({ offset: wanted.translated, metadata: wanted.metadata }));
    try {
      // A retry would hide that an earlier attempt is unconfirmed.
      if (due.length > 0) await target.admin.alterConsumerGroupOffsets(groupId, changes, { retry: false });
      for (const { key, history, wanted } of due) journal.set(key, { ...history, last: wanted });
    } catch (error) {
      if (!hasCode(error, 'NON_EMPTY_GROUP')) problems.push(problemOf(`group ${groupId}`, error));
      else for (const { key, history } of due) journal.set(key, history);
    }
  });
  await journal.save();
  return problems;
}
