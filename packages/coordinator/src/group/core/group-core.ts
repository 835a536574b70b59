/**
 * The group coordinator's state machine for one partition of __consumer_offsets. It looks up the group for each input
 * and dispatches to the component that handles it:
 *
 *    classic/   the classic protocol             offsets/   committed offsets, expiry
 *    consumer/  the consumer protocol (KIP-848)  share/     share groups (KIP-932)
 *
 * modern/ has the epochs and sessions that consumer groups and share groups have in common. Whatever depends on the
 * type of a group goes through `GroupType`.
 */
import type { Settings } from '@tidelog/config';
import type { Millis } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { prefixBytes } from '../../runtime/core/record-format.ts';
import type { EncodedRecord, LoadedRecord, ShardCore } from '../../runtime/core/shard-core.ts';
import { SoftDeadlines } from '../../runtime/core/soft-deadlines.ts';
import type { Requester } from '../../runtime/core/step-context.ts';
import { Timeline } from '../../runtime/core/timeline.ts';
import { classicGroupType } from './classic/classic-group-type.ts';
import { ClassicGroups } from './classic/classic-groups.ts';
import { checkJoinNames, ClassicJoin, type JoinInput, type StaticReplaced } from './classic/classic-join.ts';
import { ClassicMembership, type AssignmentWritten } from './classic/classic-membership.ts';
import { ClassicRebalance } from './classic/classic-rebalance.ts';
import { joinError } from './classic/classic-responses.ts';
import { noClassicMembers } from './classic/no-classic-members.ts';
import { consumerGroupType } from './consumer/consumer-group-type.ts';
import { ConsumerGroups } from './consumer/consumer-groups.ts';
import type { Group, GroupHost, TopicPatterns } from './group-host.ts';
import type { GroupInput } from './group-inputs.ts';
import { noGroupLimits, rejectOverLimit, type GroupLimits } from './group-limits.ts';
import { decodeGroupRecord, encodeGroupRecord } from './group-record-codec.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupContext, OnDue } from './group-timers.ts';
import type { ClassicApis, GroupType, TypeOf } from './group-type.ts';
import { describedClassic, listedGroup } from './group-views.ts';
import { discardFinishedRanges } from './offsets/finished-ranges.ts';
import { OffsetExpiry, type AbandonedGroup } from './offsets/offset-expiry.ts';
import { OffsetRecordReader, offsetRecordTypes } from './offsets/offset-record-codec.ts';
import { OffsetRequests } from './offsets/offset-requests.ts';
import { OffsetStore, type GroupOffsets } from './offsets/offset-store.ts';
import { ShareGroupType } from './share/share-group-type.ts';
import type { ShareInput } from './share/share-inputs.ts';
import { isShareRecord } from './share/share-records.ts';

export interface GroupCoreOptions {
  readonly settings: Settings;
  readonly timingsOf: GroupHost['timingsOf'];
  readonly patterns: TopicPatterns;
  /**
   * Returns the latest metadata image. Called when the state machine is created, and again after it has replayed the
   * log.
   */
  readonly image: () => MetadataImage;
  readonly expiryClock: GroupHost['expiryClock'];
  /** The memory limits that this shard shares with the broker's other shards. Defaults to no limits. */
  readonly limits?: GroupLimits;
}

type Settled = StaticReplaced | AssignmentWritten;

/**
 * The inputs that never repeat a repair. Its records must not become part of a transaction, and reads must succeed
 * while the log rejects writes.
 */
const inputsWithoutRepair: ReadonlySet<GroupInput['type']> = new Set([
  'commitOffsets',
  'transactionEnded',
  'fetchOffsets',
  'describeClassic',
  'describeConsumer',
  'describeShare',
  'listSharePartitions',
  'list',
]);

export class GroupCore implements ShardCore<GroupInput, GroupRecord> {
  readonly timeline = new Timeline();
  readonly groups = new Map<string, Group>();
  readonly offsets = new OffsetStore(this.timeline);
  readonly limits: GroupLimits;
  readonly typeOf: TypeOf = (group) => this.#types[group.kind];
  readonly #types: Readonly<Record<Group['kind'], GroupType>>;
  readonly #timers = new SoftDeadlines<OnDue>();
  readonly #host: GroupHost;
  readonly #classic: ClassicGroups;
  readonly #joins: ClassicJoin;
  readonly #membership: ClassicMembership;
  readonly #consumer: ConsumerGroups;
  readonly #share: ShareGroupType;
  readonly #offsetRequests: OffsetRequests;
  readonly #reader = new OffsetRecordReader();
  readonly #expiry: OffsetExpiry;
  readonly #newestImage: () => MetadataImage;
  /** The IDs of the groups that needed a repair after the load. */
  readonly #repaired: string[] = [];
  #mayHaveRevertedRepair = false;
  #image: MetadataImage;

  constructor({ settings, timingsOf, patterns, image, expiryClock, limits = noGroupLimits }: GroupCoreOptions) {
    this.limits = limits;
    this.#newestImage = image;
    this.#image = image();
    const host: GroupHost = {
      settings,
      timingsOf,
      patterns,
      timeline: this.timeline,
      timers: this.#timers,
      groups: this.groups,
      offsets: this.offsets,
      offsetLimit: limits.offsets,
      groupLimit: limits.groups,
      image: () => this.#image,
      expiryClock,
      write: (record, ctx) => this.#write(record, ctx),
    };
    this.#host = host;
    const rebalance = new ClassicRebalance(host);
    this.#classic = new ClassicGroups(host, rebalance);
    this.#joins = new ClassicJoin(host, rebalance);
    this.#membership = new ClassicMembership(rebalance);
    this.#consumer = new ConsumerGroups(host, this.#classic, rebalance);
    this.#share = new ShareGroupType(host);
    this.#types = {
      share: this.#share,
      classic: classicGroupType(host, {
        groups: this.#classic,
        rebalance,
        joins: this.#joins,
        membership: this.#membership,
      }),
      consumer: consumerGroupType(this.#consumer, (input, ctx) => this.#joinNewGroup(input, ctx)),
    };
    this.#expiry = new OffsetExpiry(host, this.typeOf, (groupId, ctx) => this.#deleteIfUnused(groupId, ctx));
    this.#offsetRequests = new OffsetRequests(host, this.typeOf);
  }

  get abandoned(): ReadonlyMap<string, AbandonedGroup> {
    return this.#expiry.abandoned;
  }

  /** Returns the group's offsets, without those that Kafka would have expired by now. */
  offsetsInUse(groupId: string): GroupOffsets {
    const offsets: GroupOffsets = this.offsets.ofGroup(groupId) ?? new Map();
    const abandoned = this.#expiry.abandonedTopics(groupId);
    return abandoned.size === 0 ? offsets : new Map(offsets.entries().filter(([topic]) => !abandoned.has(topic)));
  }

  step(input: GroupInput, ctx: GroupContext): void {
    if (!inputsWithoutRepair.has(input.type)) this.#repeatRepairs(ctx);
    if (rejectOverLimit(this, input, ctx)) return;
    switch (input.type) {
      case 'join':
        return this.#join(input, ctx);
      case 'sync':
        return this.#sync(input, ctx);
      case 'heartbeat': {
        const group = this.groups.get(input.request.groupId);
        return ctx.replyNow(input.to, { errorCode: this.#classicApisOf(group).heartbeat(group, input.request, ctx) });
      }
      case 'leave': {
        const group = this.groups.get(input.groupId);
        return ctx.reply(input.to, this.#classicApisOf(group).leave(group, input.members, ctx));
      }
      case 'commitOffsets':
        return this.#commit(input, ctx);
      case 'fetchOffsets':
        return this.#offsetRequests.fetch(this.groups.get(input.groupId), input, ctx);
      case 'consumerHeartbeat':
        return this.#consumer.heartbeat(input, ctx);
      case 'metadataChanged':
        return this.#onMetadata(input, ctx);
      case 'evict':
        return this.#expiry.evict(input.groupId, ctx);
      case 'transactionEnded':
        return this.offsets.endTransaction(input.producerId, input.isCommit);
      default:
        return this.#administer(input, ctx);
    }
  }

  #administer(
    input:
      | Extract<
          GroupInput,
          { type: 'deleteOffsets' | 'deleteGroup' | 'describeClassic' | 'describeConsumer' | 'list' | 'expire' }
        >
      | ShareInput,
    ctx: GroupContext,
  ): void {
    const { to } = input;
    switch (input.type) {
      case 'deleteOffsets': {
        const group = this.groups.get(input.request.groupId);
        return ctx.reply(to, this.#offsetRequests.delete(group, input.request, ctx));
      }
      case 'deleteGroup':
        return ctx.reply(to, this.#deleteGroup(input.groupId, ctx));
      case 'describeClassic':
        return ctx.reply(to, describedClassic(input.groupId, this.groups.get(input.groupId)));
      case 'describeConsumer':
        return ctx.reply(to, this.#consumer.describe(input.groupId));
      case 'list':
        return ctx.reply(to, this.#list());
      case 'expire':
        this.#expiry.runFullPass(ctx);
        return ctx.reply(to, undefined);
      default:
        return this.#share.step(input, ctx);
    }
  }

  appended(token: unknown, error: ErrorCode, ctx: GroupContext): void {
    const settled = token as Settled;
    if (settled.type === 'staticReplaced') this.#joins.replaced(settled, error, ctx);
    else this.#membership.assignmentWritten(settled, error, ctx);
  }

  tick(ctx: GroupContext): void {
    this.#repeatRepairs(ctx);
    for (let due = this.#timers.popDue(ctx.now); due !== undefined; due = this.#timers.popDue(ctx.now)) due(ctx);
  }

  nextDeadline(): Millis {
    return this.#timers.nextDeadline();
  }

  encode(record: GroupRecord): EncodedRecord {
    return encodeGroupRecord(record);
  }

  load({ key, value, producerId }: LoadedRecord): void {
    if (key.length < prefixBytes) return;
    if (offsetRecordTypes.has(key.readInt16BE(0))) {
      this.offsets.replay(this.#reader.read(key, value), producerId);
      return;
    }
    const record = decodeGroupRecord(key, value);
    if (record !== undefined) this.#replay(record);
  }

  loadMarker({ producerId, isCommit }: { readonly producerId: number; readonly isCommit: boolean }): void {
    this.offsets.endTransaction(producerId, isCommit);
  }

  loaded(ctx: GroupContext): void {
    this.#image = this.#newestImage();
    // A group that only stores offsets has no record of its own.
    for (const groupId of this.offsets.groupIds()) if (!this.groups.has(groupId)) this.#classic.create(groupId);
    for (const group of this.groups.values()) {
      if (this.typeOf(group).repair?.(group, ctx) === true) this.#repaired.push(group.groupId);
      this.typeOf(group).loaded(group, ctx);
    }
    this.#expiry.start(ctx);
  }

  reverted(ctx: GroupContext): void {
    this.#mayHaveRevertedRepair = true;
    this.#classic.reverted(ctx);
    for (const group of this.groups.values()) this.typeOf(group).reverted?.(group, ctx);
  }

  *unload(): Generator<Requester> {
    yield* this.#joins.waiting();
    for (const group of this.groups.values()) yield* this.typeOf(group).unload?.(group) ?? [];
  }

  /** Repeats the repairs after a rollback. Doing so in `reverted` would loop for as long as the log rejects writes. */
  #repeatRepairs(ctx: GroupContext): void {
    if (!this.#mayHaveRevertedRepair) return;
    this.#mayHaveRevertedRepair = false;
    for (const groupId of this.#repaired) {
      const group = this.groups.get(groupId);
      if (group !== undefined) this.typeOf(group).repair?.(group, ctx);
    }
  }

  #join(input: { readonly type: 'join' } & JoinInput, ctx: GroupContext): void {
    const { request, to } = input;
    const { sessionTimeoutMs, memberId, groupId } = request;
    const tooLong = checkJoinNames(input);
    if (tooLong !== undefined) return ctx.replyNow(to, joinError(tooLong.errorCode, ''));
    if (
      sessionTimeoutMs < this.#host.settings.current['group.min.session.timeout.ms'] ||
      sessionTimeoutMs > this.#host.settings.current['group.max.session.timeout.ms']
    ) {
      return ctx.replyNow(to, joinError(ErrorCode.INVALID_SESSION_TIMEOUT, memberId));
    }
    const group = this.groups.get(groupId);
    if (group === undefined) this.#joinNewGroup(input, ctx);
    else this.typeOf(group).classicApis.join(group, input, ctx);
  }

  #joinNewGroup(input: JoinInput, ctx: GroupContext): void {
    const { groupId, memberId } = input.request;
    if (memberId === '') this.#joins.join(this.#classic.create(groupId), input, ctx);
    else ctx.replyNow(input.to, joinError(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
  }

  #sync(input: Extract<GroupInput, { type: 'sync' }>, ctx: GroupContext): void {
    const { groupId, readsFinishedRanges } = input.request;
    const group = this.groups.get(groupId);
    if (!readsFinishedRanges) discardFinishedRanges(this.#host, groupId, ctx);
    this.#classicApisOf(group).sync(group, input, ctx);
  }

  #classicApisOf(group: Group | undefined): ClassicApis<Group | undefined> {
    return group === undefined ? noClassicMembers : this.typeOf(group).classicApis;
  }

  #commit(input: Extract<GroupInput, { type: 'commitOffsets' }>, ctx: GroupContext): void {
    const { groupId, generationIdOrMemberEpoch } = input;
    let group = this.groups.get(groupId);
    // A client without group membership is committing to an unknown group. Create a simple group for it, so that
    // ListGroups shows the group.
    if (group === undefined && generationIdOrMemberEpoch < 0) group = this.#classic.create(groupId);
    this.#offsetRequests.commit(group, input, ctx);
  }

  #deleteGroup(groupId: string, ctx: GroupContext): ErrorCode {
    const group = this.groups.get(groupId);
    if (group === undefined && !this.offsets.hasAny(groupId)) return ErrorCode.GROUP_ID_NOT_FOUND;
    if (group !== undefined && !this.#isDeletable(group)) return ErrorCode.NON_EMPTY_GROUP;
    this.#offsetRequests.deleteAll(groupId, ctx);
    if (group !== undefined) this.typeOf(group).delete(group, ctx);
    return ErrorCode.NONE;
  }

  #isDeletable(group: Group): boolean {
    return group.isEmpty && (this.typeOf(group).externalStateBytes?.(group) ?? 0) === 0;
  }

  #list(): unknown {
    const listed = Array.from(this.groups.values(), (group) => listedGroup(group, this.typeOf(group).summarize(group)));
    for (const [groupId] of this.offsets.groups()) {
      if (this.groups.has(groupId) || !this.offsets.hasAny(groupId)) continue;
      listed.push({ groupId, protocolType: '', groupState: 'Empty', groupType: 'classic' });
    }
    return listed;
  }

  #onMetadata(input: Extract<GroupInput, { type: 'metadataChanged' }>, ctx: GroupContext): void {
    this.#image = input.image;
    if (input.deletedTopics.size > 0) this.#offsetRequests.deleteTopics(input.deletedTopics, ctx);
    if (input.changedTopics.size === 0) return;
    for (const group of this.groups.values()) this.typeOf(group).topicsChanged?.(group, ctx);
  }

  /** Deletes a group after offset expiration if it has no members and no committed or pending offsets. */
  #deleteIfUnused(groupId: string, ctx: GroupContext): void {
    this.offsets.forget(groupId);
    if (this.offsets.hasAny(groupId) || this.offsets.hasPending(groupId)) return;
    const group = this.groups.get(groupId);
    if (group === undefined || !this.#isDeletable(group)) return;
    this.typeOf(group).delete(group, ctx);
    const message = `group ${groupId} was deleted because it has no members and no offsets`;
    ctx.report({ event: 'group-expired', message, group: groupId });
  }

  #write(record: GroupRecord, ctx: GroupContext): void {
    this.#replay(record);
    ctx.append(record);
  }

  #replay(record: GroupRecord): void {
    if (record.type === 'offset') this.offsets.replay(record);
    else if (record.type === 'classicGroup') this.#classic.replay(record.groupId, record.value);
    else if (isShareRecord(record)) this.#share.replay(record);
    else this.#consumer.replay(record);
  }
}
