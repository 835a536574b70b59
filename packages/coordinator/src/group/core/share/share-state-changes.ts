/**
 * Tracks which partitions of a share group have state in the share coordinator. A change has three steps, because the
 * two coordinators cannot commit together:
 *
 * 1. `begin` records the intent and returns a plan.
 * 2. Once that record is committed, `ShareGroupStateManager` has the share coordinators execute the plan.
 * 3. `finish` records what succeeded.
 *
 * Every plan includes the deletions that earlier ones left unfinished, for example because of a failover.
 */
import { unreachable, type Uuid } from '@tidelog/base';
import type { TopicImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { noOffset } from '../../../share/core/share-state-calls.ts';
import type { GroupHost } from '../group-host.ts';
import { groupBytes } from '../group-limits.ts';
import type { GroupContext } from '../group-timers.ts';
import { namedPartitionsOf, type Assignment } from '../modern/assignment.ts';
import type { ShareGroup, StatePartitions } from './share-group.ts';
import type { ShareGroups } from './share-groups.ts';
import type { ShareStateChange, ShareStateProgress, StartOffsets } from './share-inputs.ts';

export interface ShareStatePlan {
  readonly error: ErrorCode;
  /** The group epoch. It fences the leaders that still have the previous state. */
  readonly stateEpoch: number;
  /** These deletions must succeed before any partition is initialized. */
  readonly toDelete: readonly Uuid[];
  readonly toInitialize: StartOffsets;
}

/** The memory of a share-partition in the group coordinator and the share coordinator. */
export const sharePartitionBytes = 512;

export function rejectedPlan(error: ErrorCode): ShareStatePlan {
  return { error, stateEpoch: -1, toDelete: [], toInitialize: new Map() };
}

export function countPartitions(topics: Assignment | StartOffsets): number {
  let count = 0;
  for (const { size } of topics.values()) count += size;
  return count;
}

export class ShareStateChanges {
  readonly #host: GroupHost;
  readonly #groups: ShareGroups;

  constructor(host: GroupHost, groups: ShareGroups) {
    this.#host = host;
    this.#groups = groups;
  }

  begin(groupId: string, change: ShareStateChange, ctx: GroupContext): ShareStatePlan {
    const { groups, groupLimit } = this.#host;
    if (change.kind === 'alter' && !groups.has(groupId) && !groupLimit.admit(groupBytes(groupId), ctx.now)) {
      return rejectedPlan(ErrorCode.GROUP_MAX_SIZE_REACHED);
    }
    const group = change.kind === 'alter' ? this.#groups.getOrCreate(groupId, ctx) : this.#groups.get(groupId);
    if (group === undefined) return rejectedPlan(ErrorCode.GROUP_ID_NOT_FOUND);
    if (change.kind !== 'initialize' && !group.isEmpty) return rejectedPlan(ErrorCode.NON_EMPTY_GROUP);
    const { topics } = this.#host.image();
    switch (change.kind) {
      case 'initialize': {
        const subscribed = [...group.subscribedTopics()].flatMap((name) => topics.get(name) ?? []);
        return this.#planInitialization(group, { topics: subscribed, altered: new Map() }, ctx);
      }
      case 'alter': {
        // Without a new epoch, a leader could keep writing its previous state (KAFKA-20910).
        this.#groups.bumpEpoch(group, ctx);
        const named = [...change.offsets.keys()].flatMap((topicId) => topics.getById(topicId) ?? []);
        return this.#planInitialization(group, { topics: named, altered: change.offsets }, ctx);
      }
      case 'delete':
        return this.#planDeletion(group, change.topicIds, ctx);
      default:
        return unreachable(change);
    }
  }

  finish(groupId: string, progress: ShareStateProgress, ctx: GroupContext): ErrorCode {
    const group = this.#groups.get(groupId);
    if (group === undefined) return ErrorCode.GROUP_ID_NOT_FOUND;
    const initializing = new Map(group.partitions.initializing);
    const initialized = new Map(group.partitions.initialized);
    for (const [topicId, done] of progress.initialized) {
      const pending = [...(initializing.get(topicId) ?? [])];
      if (pending.length === 0) continue;
      initialized.set(
        topicId,
        new Set([...(initialized.get(topicId) ?? []), ...pending.filter((partition) => done.has(partition))]),
      );
      initializing.set(topicId, new Set(pending.filter((partition) => !done.has(partition))));
    }
    const deleting = new Set(group.partitions.deleting);
    for (const topicId of progress.deleted) deleting.delete(topicId);
    this.#write(group, { initializing, initialized, deleting }, ctx);
    // The members need an assignment that includes the new partitions.
    if (progress.initialized.size > 0 && !group.isEmpty) this.#groups.bumpEpoch(group, ctx);
    return ErrorCode.NONE;
  }

  /** Forgets deleted topics. The share coordinators delete their state by themselves. */
  dropDeletedTopics(group: ShareGroup, ctx: GroupContext): void {
    const { topics } = this.#host.image();
    const hasDeleted = [...group.stateTopics()].some((topicId) => topics.getById(topicId) === undefined);
    if (hasDeleted) this.#write(group, group.partitions, ctx);
  }

  /** Plans to initialize the `altered` partitions, and all other partitions of `topics` that have no state. */
  #planInitialization(
    group: ShareGroup,
    { topics, altered }: { readonly topics: readonly TopicImage[]; readonly altered: StartOffsets },
    ctx: GroupContext,
  ): ShareStatePlan {
    const { initialized, deleting } = group.partitions;
    const initializing = new Map(group.partitions.initializing);
    const toInitialize = new Map<Uuid, ReadonlyMap<number, number>>();
    for (const { id, partitions } of topics) {
      const known = initialized.get(id);
      const missing = [...partitions.keys()].filter((partition) => known?.has(partition) !== true);
      // A partition that was added to a consumed topic starts at 0, so that no record written to it is skipped.
      const startOffset = known === undefined ? noOffset : 0;
      const offsets = new Map([
        ...missing.map((partition) => [partition, startOffset] as const),
        ...(altered.get(id) ?? []),
      ]);
      if (offsets.size > 0) toInitialize.set(id, offsets);
      if (missing.length > 0) initializing.set(id, new Set(missing));
    }
    const added = countPartitions(initializing) - countPartitions(group.partitions.initializing);
    if (!this.#host.groupLimit.admit(added * sharePartitionBytes, ctx.now))
      return rejectedPlan(ErrorCode.GROUP_MAX_SIZE_REACHED);
    if (added > 0) this.#write(group, { initializing, initialized, deleting }, ctx);
    return { error: ErrorCode.NONE, stateEpoch: group.groupEpoch, toDelete: [...deleting], toInitialize };
  }

  #planDeletion(group: ShareGroup, topicIds: readonly Uuid[] | null, ctx: GroupContext): ShareStatePlan {
    const known = group.stateTopics();
    const deleting = new Set([...group.partitions.deleting, ...(topicIds?.filter((id) => known.has(id)) ?? known)]);
    const kept = (topics: Assignment): Assignment => new Map([...topics].filter(([topicId]) => !deleting.has(topicId)));
    const { initializing, initialized } = group.partitions;
    this.#write(group, { initializing: kept(initializing), initialized: kept(initialized), deleting }, ctx);
    return { error: ErrorCode.NONE, stateEpoch: group.groupEpoch, toDelete: [...deleting], toInitialize: new Map() };
  }

  /** The record omits deleted topics. */
  #write({ groupId }: ShareGroup, { initializing, initialized, deleting }: StatePartitions, ctx: GroupContext): void {
    const image = this.#host.image();
    const deletingTopics = [...deleting].flatMap((topicId) => image.topics.getById(topicId) ?? []);
    const value = {
      initializingTopics: namedPartitionsOf(initializing, image).filter(({ partitions }) => partitions.length > 0),
      initializedTopics: namedPartitionsOf(initialized, image),
      deletingTopics: deletingTopics.map(({ id, name }) => ({ topicId: id, topicName: name })),
    };
    this.#host.write({ type: 'sharePartitions', groupId, value }, ctx);
  }
}
