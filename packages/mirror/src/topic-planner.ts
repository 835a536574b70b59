/** Finds the partitions of a topic whose copy can start. It changes nothing, so the dry run and `status` use it too. */
import { brokerError, type Topic } from '@tidelog/client';
import { must, zeroUuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { TopicIdPartition } from './core/checkpoint.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { checkEmpty, checkUnchanged, findReversed, mergedPartition } from './core/partition-start.ts';
import { remedies } from './core/problems.ts';
import { overridesOf, type Settings } from './core/topic-settings.ts';
import type { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { OtherJournals } from './other-journals.ts';

interface UnstartedPartition {
  readonly source: TopicIdPartition;
  /** The finished migration in the opposite direction, which the new copy continues. */
  readonly reversed?: MirroredPartition | undefined;
}

export interface PartitionStart extends UnstartedPartition {
  readonly targetPartition: number;
  readonly targetEnd: number;
}

export interface TopicPlan {
  /** The target topic, unless it must be created. */
  readonly existing: Topic | undefined;
  readonly starts: readonly PartitionStart[];
}

/**
 * Returns the settings of an existing target topic that the mirror must not weaken. An empty topic that the operator
 * has created in advance is not a copy yet, so the source's values replace those that it merely inherits.
 */
export function protectedSettings(topic: Topic, { starts }: TopicPlan, target: Settings): Settings {
  const isUnused = starts.length === topic.partitions.length && starts.every(({ targetEnd }) => targetEnd === 0);
  return isUnused ? overridesOf(target) : target;
}

export class TopicPlanner {
  readonly #options: MirrorOptions;
  readonly #journal: Journal;
  readonly #others: OtherJournals;

  constructor(options: MirrorOptions, journal: Journal, others = new OtherJournals(options)) {
    this.#options = options;
    this.#journal = journal;
    this.#others = others;
  }

  /** Throws the reason if a partition may not start. The target's metadata must be loaded. */
  async plan(topic: Topic): Promise<TopicPlan> {
    const existing = this.#findTarget(topic);
    if (existing === undefined) {
      const starts = sourcesOf(topic).map((source) => ({ source, targetPartition: source.partition, targetEnd: 0 }));
      return { existing, starts };
    }
    const unstarted = await this.#findUnstarted(topic, existing);
    if (unstarted.length === 0) return { existing, starts: [] };

    if (unstarted.every(({ reversed }) => reversed === undefined)) this.#checkNotCutOver(topic, existing);

    const { target, merge = false } = this.#options;
    const ends = await target.admin.listOffsets({ [topic.name]: 'latest' });
    const starts: PartitionStart[] = [];
    for (const { source, reversed } of unstarted) {
      const targetPartition = merge
        ? mergedPartition(source, topic.partitions.length, existing.partitions.length)
        : source.partition;
      const targetEnd = must(ends[topic.name])[targetPartition] ?? 0;
      const start = { source, reversed, targetPartition, targetEnd };
      if (!merge) this.#checkMigration(topic, existing, start);
      starts.push(start);
    }
    return { existing, starts };
  }

  /** Returns true if a rollback has followed the partition's cutover, so that the partition must start again. */
  async isSuperseded({ source, target, checkpoint, isCutOver }: MirroredPartition): Promise<boolean> {
    if (!isCutOver) return false;
    const later = await this.#others.laterCopies(source, target.topicId, checkpoint.generation);
    return later.length > 0;
  }

  #findTarget({ name, topicId }: Topic): Topic | undefined {
    const { metadata } = this.#options.target.cluster;
    const existing = metadata.topic(name);
    if (existing !== undefined) {
      if (topicId !== zeroUuid && topicId === existing.topicId) throw new Error('--from and --to have the same topic');
      return existing;
    }
    const errorCode = metadata.image.errorOf(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const error = brokerError('Cannot find the topic on the target', errorCode);
    if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
    // A merge creates no topics, so the error must not count as retriable.
    if (this.#options.merge === true) throw new Error(error.message);
    return undefined;
  }

  /** Returns the partitions that are new, or that were rolled back since their cutover. */
  async #findUnstarted(topic: Topic, existing: Topic): Promise<UnstartedPartition[]> {
    const unstarted: UnstartedPartition[] = [];
    for (const source of sourcesOf(topic)) {
      const own = this.#journal.partition(source, existing.topicId);
      if (own !== undefined && !own.isCutOver) continue;
      const later = await this.#others.laterCopies(source, existing.topicId, own?.checkpoint.generation);
      const reversed = findReversed(later, this.#options);
      if (own === undefined || reversed !== undefined) unstarted.push({ source, reversed });
    }
    return unstarted;
  }

  /** After its cutover, only a rollback lets the mirror write to a target topic again. */
  #checkNotCutOver(topic: Topic, existing: Topic): void {
    const finished = this.#journal.partitionsInto(existing).find(({ isCutOver }) => isCutOver);
    if (finished === undefined) return;
    const change =
      finished.source.topicId === topic.topicId
        ? 'has new partitions, which were not copied'
        : 'was recreated, and its new records were not copied';
    throw new Error(`the source topic ${change}. ${remedies.cutOver}`);
  }

  #checkMigration(topic: Topic, existing: Topic, { targetEnd, reversed }: PartitionStart): void {
    const copied = this.#journal.get(`topic/${topic.name}`);
    const isSourceRecreated = copied !== undefined && copied.sourceId !== topic.topicId;
    // A topic that the mirror has filled is not cut over here, even if other topics are, or it was before a rollback.
    const isCopy = copied?.targetId === existing.topicId;
    const isTargetInUse = !isCopy && this.#journal.get('cutOverAt') !== undefined;
    if (reversed === undefined) checkEmpty(targetEnd, { isSourceRecreated, isTargetInUse });
    else checkUnchanged(targetEnd, reversed);

    const count = existing.partitions.length;
    if (count > topic.partitions.length) {
      throw new Error(`the target topic has ${count} partitions. Delete it if it is unused, or leave it out`);
    }
  }
}

function sourcesOf({ name, topicId, partitions }: Topic): TopicIdPartition[] {
  return partitions.map(({ partition }) => ({ topic: name, topicId, partition }));
}
