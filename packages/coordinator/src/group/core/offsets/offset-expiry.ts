/**
 * Deletes expired offsets. Unless `offsets.retention.minutes` is set, an offset that outlasts Kafka's default is only
 * *abandoned*: it stays until `GroupEviction` needs its memory.
 *
 * The retention period normally starts when the group becomes empty. It starts at the commit time
 * instead if the group only stores offsets, or if the group is stable and does not subscribe to the topic. Offsets
 * of deleted topics are also removed, in case the coordinator missed the deletion. A group with pending transactional
 * offsets is skipped.
 *
 * As in Kafka, nothing expires until `offsets.retention.check.interval.ms` after the coordinator has loaded. Consumers
 * thus have time to return after an outage that lasted longer than the retention period. An earlier pass removes only
 * the offsets of topics that were deleted while the groups had no coordinator. In a restored cluster, that grace
 * period starts after the promotion, because the operator starts the consumers only then.
 *
 * Each pass over all groups is spread over several event loop iterations, so that a million offsets do not block the
 * event loop.
 */
import { sumOf, zeroUuid, type Millis } from '@tidelog/base';
import { RemoteOwnerState } from '@tidelog/metadata';
import type { SoftTimer } from '../../../runtime/core/soft-deadlines.ts';
import type { GroupHost } from '../group-host.ts';
import { groupBytes } from '../group-limits.ts';
import type { CommittedOffset } from '../group-records.ts';
import type { GroupContext, OnDue } from '../group-timers.ts';
import type { ExpiresFrom, TypeOf } from '../group-type.ts';

/** The number of offsets to check before yielding to the event loop. Checking this many takes a few milliseconds. */
const offsetsPerSlice = 2000;
const slicePauseMs: Millis = 1;
/** The delay of the pass for deleted topics, so that reconnecting clients are served first. */
const deletedTopicsDelayMs: Millis = 5000;

/** A group with abandoned offsets, and the memory that its eviction frees from each limit. */
export interface AbandonedGroup {
  readonly groupId: string;
  /** The wall-clock time since which none of those offsets has been used. */
  readonly idleSince: Millis;
  readonly bytes: { readonly groups: number; readonly offsets: number };
}

export class OffsetExpiry {
  readonly #abandoned = new Map<string, AbandonedGroup>();
  readonly #host: GroupHost;
  readonly #typeOf: TypeOf;
  /** Called after all offsets of a group have been checked against the retention period. */
  readonly #onPassed: (groupId: string, ctx: GroupContext) => void;
  readonly #timer: SoftTimer<OnDue>;
  /** The monotonic time before which a pass removes only the offsets of deleted topics. */
  #graceEndsAt: Millis = Infinity;
  /** False if the current pass started before `#graceEndsAt`. */
  #appliesRetention = false;
  #isReadOnly = false;
  /** The groups that the current pass has not checked yet, or undefined between passes. */
  #groups: string[] | undefined;
  #groupId: string | undefined;
  #topics: string[] = [];

  constructor(host: GroupHost, typeOf: TypeOf, onPassed: (groupId: string, ctx: GroupContext) => void) {
    this.#host = host;
    this.#typeOf = typeOf;
    this.#onPassed = onPassed;
    this.#timer = host.timers.timer((ctx: GroupContext) => this.#onDue(ctx));
  }

  /** Schedules the passes. Call it when the shard has loaded. */
  start(ctx: GroupContext): void {
    this.#graceEndsAt = ctx.now + this.#checkIntervalMs;
    this.#host.timers.arm(this.#timer, Math.min(ctx.now + deletedTopicsDelayMs, this.#graceEndsAt));
  }

  /** Applies the retention period to all offsets now, without yielding. */
  runFullPass(ctx: GroupContext): void {
    this.#groups = undefined;
    this.#groupId = undefined;
    this.#appliesRetention = true;
    let isComplete = false;
    while (!isComplete) isComplete = this.#advance(ctx);
  }

  /** The groups that had abandoned offsets when a pass last checked them. */
  get abandoned(): ReadonlyMap<string, AbandonedGroup> {
    return this.#abandoned;
  }

  /** Returns the topics whose offsets Kafka would have expired for this group, with the time of their last use. */
  abandonedTopics(groupId: string): Map<string, Millis> {
    const { offsets } = this.#host;
    const topics = new Map<string, Millis>();
    if (this.#isRetentionSet || offsets.hasPending(groupId)) return topics;
    const from = this.#expiresFrom(groupId);
    const clock = this.#host.expiryClock();
    for (const [topic, partitions] of offsets.ofGroup(groupId) ?? []) {
      let usedAt = -Infinity;
      for (const offset of partitions.values()) {
        // An offset with a retention time of its own expires by that.
        const start = offset.expireTimestamp < 0 ? from(topic, offset) : undefined;
        usedAt = Math.max(usedAt, start ?? Infinity);
      }
      if (Number.isFinite(usedAt) && clock.ageOf(usedAt) >= this.#retentionMs) topics.set(topic, usedAt);
    }
    return topics;
  }

  /** Deletes the offsets of the group that are still abandoned, and then the group if it is unused. */
  evict(groupId: string, ctx: GroupContext): void {
    this.#abandoned.delete(groupId);
    const topics = [...this.abandonedTopics(groupId).keys()];
    if (topics.length === 0) return;
    for (const topic of topics) {
      const partitions = [...(this.#host.offsets.ofGroup(groupId)?.get(topic)?.keys() ?? [])];
      for (const partition of partitions)
        this.#host.write({ type: 'offset', groupId, topic, partition, value: null }, ctx);
      const message = `idle offsets of group ${groupId} for ${topic} were evicted at a limit of max.state.bytes`;
      ctx.report({ event: 'group-evicted', message, group: groupId, topic });
    }
    this.#onPassed(groupId, ctx);
  }

  get #isRetentionSet(): boolean {
    return this.#host.settings.staticConfig.has('offsets.retention.minutes');
  }

  get #retentionMs(): Millis {
    return this.#host.settings.current['offsets.retention.minutes'] * 60_000;
  }

  #updateAbandoned(groupId: string): void {
    const { groups, offsets } = this.#host;
    const topics = this.abandonedTopics(groupId);
    if (topics.size === 0) return void this.#abandoned.delete(groupId);
    const isEmpty = groups.get(groupId)?.isEmpty === true;
    const isWhole = isEmpty && topics.size === offsets.ofGroup(groupId)?.size;
    const bytes = {
      groups: isWhole ? groupBytes(groupId) : 0,
      offsets: sumOf(topics.keys(), (topic) => offsets.bytesOf(groupId, topic)),
    };
    this.#abandoned.set(groupId, { groupId, idleSince: topics.values().reduce((a, b) => Math.max(a, b)), bytes });
  }

  get #checkIntervalMs(): Millis {
    return this.#host.settings.current['offsets.retention.check.interval.ms'];
  }

  /** Runs the next part of a pass, then schedules either the following part or the next pass. */
  #onDue(ctx: GroupContext): void {
    // The promotion can come just before the next pass, so that pass must not apply the retention either.
    const wasReadOnly = this.#isReadOnly;
    this.#isReadOnly = this.#host.image().remoteOwner?.state === RemoteOwnerState.READ_ONLY;
    if (wasReadOnly || this.#isReadOnly) this.#graceEndsAt = ctx.now + this.#checkIntervalMs;
    if (this.#groups === undefined) this.#appliesRetention = ctx.now >= this.#graceEndsAt;
    const nextPassAt = this.#appliesRetention ? ctx.now + this.#checkIntervalMs : this.#graceEndsAt;
    const isComplete = this.#advance(ctx);
    this.#host.timers.arm(this.#timer, isComplete ? nextPassAt : ctx.now + slicePauseMs);
  }

  /**
   * Checks the next `offsetsPerSlice` offsets, starting a new pass if none is in progress. Returns true when the pass
   * is complete.
   */
  #advance(ctx: GroupContext): boolean {
    const { groups, offsets } = this.#host;
    this.#groups ??= [
      ...new Set([
        ...this.#abandoned.keys(),
        ...groups.keys(),
        ...Array.from(offsets.groups(), ([groupId]) => groupId),
      ]),
    ];
    const left = this.#groups;
    let from: ExpiresFrom | undefined;
    for (let budget = offsetsPerSlice; budget > 0; budget--) {
      const groupId = this.#groupId;
      const topic = groupId === undefined || offsets.hasPending(groupId) ? undefined : this.#topics.pop();
      if (groupId !== undefined && topic !== undefined) {
        from ??= this.#expiresFrom(groupId);
        budget -= this.#expire({ groupId, topic, from }, ctx);
        continue;
      }
      if (groupId !== undefined && this.#appliesRetention) this.#onPassed(groupId, ctx);
      if (groupId !== undefined) this.#updateAbandoned(groupId);
      this.#groupId = left.pop();
      from = undefined;
      if (this.#groupId === undefined) {
        this.#groups = undefined;
        return true;
      }
      this.#topics = [...(offsets.ofGroup(this.#groupId)?.keys() ?? [])];
    }
    return false;
  }

  #expiresFrom(groupId: string): ExpiresFrom {
    const group = this.#host.groups.get(groupId);
    if (group === undefined) return (_, offset) => offset.commitTimestamp;
    return this.#typeOf(group).offsetRules.expiresFrom(group);
  }

  /** Deletes a group's expired offsets for one topic. Returns the number of offsets checked. */
  #expire({ groupId, topic, from }: { groupId: string; topic: string; from: ExpiresFrom }, ctx: GroupContext): number {
    const { offsets } = this.#host;
    const current = this.#host.image().topics.get(topic);
    const partitions = Array.from(offsets.ofGroup(groupId)?.get(topic) ?? []);
    const clock = this.#host.expiryClock();
    const retentionMs = this.#isRetentionSet ? this.#retentionMs : Infinity;
    const hasExpired = (offset: CommittedOffset): boolean => {
      const start = from(topic, offset);
      if (start === undefined || !this.#appliesRetention) return false;
      const { commitTimestamp, expireTimestamp } = offset;
      if (expireTimestamp >= 0) return clock.ageOf(commitTimestamp) >= expireTimestamp - commitTimestamp;
      return clock.ageOf(start) >= retentionMs;
    };
    if (partitions.some(([, offset]) => hasExpired(offset))) {
      const message = `offsets of group ${groupId} for ${topic} expired (offsets.retention.minutes)`;
      ctx.report({ event: 'group-expired', message, group: groupId, topic });
    }
    for (const [partition, offset] of partitions) {
      const isGone = current === undefined || (offset.topicId !== zeroUuid && offset.topicId !== current.id);
      if (isGone || hasExpired(offset))
        this.#host.write({ type: 'offset', groupId, topic, partition, value: null }, ctx);
    }
    return partitions.length;
  }
}
