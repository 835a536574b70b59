/** Translates the offsets of the source's consumer groups, and commits them on the target. */
import {
  flattenPartitions,
  hasCode,
  nestPartitions,
  partitionName,
  type AdminOptions,
  type ByPartition,
  type GroupListing,
  type Kafka,
  type OffsetAndMetadata,
} from '@tidelog/client';
import { mapConcurrently, must, type TopicPartition } from '@tidelog/base';
import { concurrentRequests, partialResults } from './admin-requests.ts';
import type { TopicIdPartition } from './core/checkpoint.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { groupPrefix } from './core/names.ts';
import { beforeCommit, needsCommit, type CommitHistory, type Translation } from './core/offset-commits.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { keyOf, type Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { syncShareGroups } from './share-groups.ts';

type GroupOffsets = ByPartition<OffsetAndMetadata>;

/** A group's offset for one copied partition, on both sides. */
export interface ComparedOffset extends TopicPartition {
  readonly copy: MirroredPartition;
  /** The offset on the source, and its translation. */
  readonly wanted: Translation;
  /** The offset on the target. */
  readonly current: OffsetAndMetadata | undefined;
  readonly history: CommitHistory;
  /** True if the mirror must commit `wanted`. */
  readonly isDue: boolean;
}

export interface ComparedGroup {
  readonly groupId: string;
  /** All topics for which the group has offsets on the source. */
  readonly topics: readonly string[];
  readonly offsets: readonly ComparedOffset[];
  /** True if the group has committed an offset on the target itself. */
  readonly hasOwnOffsets: boolean;
}

interface GroupComparison {
  /** All consumer groups of the source. */
  readonly listed: GroupListing[];
  readonly shareGroupIds: string[];
  /** The groups that have offsets for copied topics. */
  readonly groups: ComparedGroup[];
  /** The groups and brokers that could not be read. */
  readonly problems: Problem[];
}

export function isShareGroup({ type }: GroupListing): boolean {
  return type.toLowerCase() === 'share';
}

export function isCopiedGroup(group: GroupListing): boolean {
  return !isShareGroup(group) && !group.groupId.startsWith(groupPrefix);
}

export class GroupSync {
  readonly #source: Kafka;
  readonly #target: Kafka;
  readonly #journal: Journal;
  readonly #attempts: AdminOptions;

  constructor({ source, target }: MirrorOptions, journal: Journal, attempts: AdminOptions = {}) {
    this.#source = source;
    this.#target = target;
    this.#journal = journal;
    this.#attempts = attempts;
  }

  /** Commits the offsets that are due, and returns the problems of the groups for which that failed. */
  async sync(partitions: readonly MirroredPartition[]): Promise<Problem[]> {
    const copying = partitions.filter(({ isCopying }) => isCopying);
    const { groups, shareGroupIds, problems } = await this.compare(copying);
    const groupProblems = await this.#commitDue(groups);
    const shareGroupProblems = await this.#syncShareGroups(shareGroupIds, copying);
    return [...problems, ...groupProblems, ...shareGroupProblems];
  }

  async #syncShareGroups(groupIds: string[], partitions: readonly MirroredPartition[]): Promise<Problem[]> {
    if (groupIds.length === 0 || partitions.length === 0) return [];
    const copies = await this.#currentCopies(partitions, [...new Set(partitions.map(({ source }) => source.topic))]);
    const deps = { source: this.#source, target: this.#target, journal: this.#journal, attempts: this.#attempts };
    return await syncShareGroups(deps, groupIds, [...copies.values()]);
  }

  async #commitDue(groups: readonly ComparedGroup[]): Promise<Problem[]> {
    const problems: Problem[] = [];
    for (const { groupId, offsets } of groups) {
      for (const { copy, history, wanted, isDue } of offsets) {
        const next = isDue ? beforeCommit(history, wanted) : { ...history, last: wanted };
        this.#journal.set(historyKey(groupId, copy), next);
      }
    }
    const dueGroups = groups.filter(({ offsets }) => offsets.some(({ isDue }) => isDue));
    if (dueGroups.length === 0) return problems;

    // A commit must be in the journal before it is sent, and a process that was replaced must not send it.
    await this.#journal.touch();
    await mapConcurrently(dueGroups, concurrentRequests, async (group) => {
      try {
        await this.#commit(group);
      } catch (error) {
        problems.push(problemOf(`group ${group.groupId}`, error));
      }
    });
    await this.#journal.save();
    return problems;
  }

  /** Compares each group's offsets on both sides. It changes nothing. */
  async compare(partitions: readonly MirroredPartition[]): Promise<GroupComparison> {
    const problems: Problem[] = [];
    const all = await partialResults(this.#source.admin.listGroups(this.#attempts), problems, 'source broker');
    const listed = all.filter(isCopiedGroup);
    const shareGroupIds = all.filter(isShareGroup).map(({ groupId }) => groupId);
    const onSource = await this.#sourceOffsets(listed, problems);

    const topics = new Set(partitions.map(({ source }) => source.topic));
    const readsCopiedTopic = (id: string) => Object.keys(must(onSource[id])).some((topic) => topics.has(topic));
    const groupIds = Object.keys(onSource).filter(readsCopiedTopic);
    if (groupIds.length === 0) return { listed, shareGroupIds, groups: [], problems };
    const onTarget = await this.#offsetsOf(this.#target, groupIds, problems);

    const copies = await this.#currentCopies(partitions, [...topics]);
    const groups = Object.entries(onTarget).map(([groupId, targetOffsets]) =>
      this.#compareGroup(groupId, must(onSource[groupId]), targetOffsets, copies),
    );
    return { listed, shareGroupIds, groups, problems };
  }

  /** Only the final offsets must be stable. A running group can have a transaction open at all times. */
  async #sourceOffsets(groups: readonly GroupListing[], problems: Problem[]): Promise<Record<string, GroupOffsets>> {
    const stopped = groups.filter(({ state }) => state === 'Empty').map(({ groupId }) => groupId);
    const running = groups.filter(({ state }) => state !== 'Empty').map(({ groupId }) => groupId);
    const stable = await this.#offsetsOf(this.#source, stopped, problems, { requireStable: true });
    const latest = await this.#offsetsOf(this.#source, running, problems, { requireStable: false });
    return { ...stable, ...latest };
  }

  #offsetsOf({ admin }: Kafka, groupIds: string[], problems: Problem[], options: { requireStable?: boolean } = {}) {
    const offsets = admin.listConsumerGroupOffsets(groupIds, { ...this.#attempts, ...options });
    return partialResults(offsets, problems, 'group');
  }

  /** Returns the partitions by name. Group offsets have no topic IDs, so it omits topics that were just recreated. */
  async #currentCopies(partitions: readonly MirroredPartition[], topics: string[]) {
    await Promise.all([this.#source.cluster.connect({ topics }), this.#target.cluster.connect({ topics })]);
    const copies = new Map<string, MirroredPartition>();
    for (const copy of partitions) {
      const isCurrent = hasTopic(this.#source, copy.source) && hasTopic(this.#target, copy.target);
      if (isCurrent && (copy.isCopying || copy.isCutOver)) copies.set(partitionName(copy.source), copy);
    }
    return copies;
  }

  #compareGroup(
    groupId: string,
    onSource: GroupOffsets,
    onTarget: GroupOffsets,
    copies: ReadonlyMap<string, MirroredPartition>,
  ): ComparedGroup {
    const offsets: ComparedOffset[] = [];
    for (const { topic, partition, value } of flattenPartitions(onSource)) {
      const copy = copies.get(partitionName({ topic, partition }));
      if (copy === undefined) continue;
      const wanted = { ...value, translated: copy.translate(value.offset) };
      const current = onTarget[topic]?.[partition];
      const history = this.#journal.get(historyKey(groupId, copy)) ?? { unconfirmed: [] };
      const isDue = copy.isCopying && needsCommit(wanted, current, history, copy.checkpoint);
      offsets.push({ topic, partition, copy, wanted, current, history, isDue });
    }
    const hasOwnOffsets = flattenPartitions(onTarget).some((committed) => {
      const copy = copies.get(partitionName(committed));
      return copy !== undefined && this.#isOwnOffset(groupId, copy, committed.value);
    });
    return { groupId, topics: Object.keys(onSource), offsets, hasOwnOffsets };
  }

  /** Returns false for the mirror's last commit, and for an offset that is left over from before a rollback. */
  #isOwnOffset(groupId: string, copy: MirroredPartition, { offset }: OffsetAndMetadata): boolean {
    const last = this.#journal.get(historyKey(groupId, copy))?.last;
    return last === undefined ? offset > copy.checkpoint.start : offset !== last.translated;
  }

  async #commit({ groupId, offsets }: ComparedGroup): Promise<void> {
    const due = offsets.filter(({ isDue }) => isDue);
    const changes = nestPartitions(due, ({ wanted }) => ({ offset: wanted.translated, metadata: wanted.metadata }));
    try {
      // A retry would hide that an earlier attempt is unconfirmed.
      await this.#target.admin.alterConsumerGroupOffsets(groupId, changes, { retry: false });
      for (const { copy, history, wanted } of due) {
        this.#journal.set(historyKey(groupId, copy), { ...history, last: wanted });
      }
    } catch (error) {
      if (!hasCode(error, 'NON_EMPTY_GROUP')) throw error;
      // The group has members on the target, so the commit had no effect. `status` shows the group as waiting.
      for (const { copy, history } of due) this.#journal.set(historyKey(groupId, copy), history);
    }
  }
}

function historyKey(groupId: string, { source, target, checkpoint }: MirroredPartition): `group/${string}` {
  return `group/${keyOf(source, target.topicId)}/${checkpoint.generation}/${groupId}`;
}

function hasTopic({ cluster }: Kafka, { topic, topicId }: TopicIdPartition): boolean {
  return cluster.metadata.topic(topic)?.topicId === topicId;
}
