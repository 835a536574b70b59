/**
 * Online migration of a group between the classic and the consumer protocol (KIP-848), if
 * `group.consumer.migration.policy` allows it:
 *
 * - Upgrade: a consumer-protocol member joins a classic group. From then on, classic-bridge.ts serves the classic
 *   members.
 * - Downgrade: the last consumer-protocol member leaves or is replaced by a classic member. The resulting classic group
 *   rebalances immediately.
 */
import { ErrorCode } from '@tidelog/protocol';
import type { ClassicGroup } from '../classic/classic-group.ts';
import type { ClassicGroups } from '../classic/classic-groups.ts';
import type { ClassicRebalance } from '../classic/classic-rebalance.ts';
import { maxTopicNamesPerGroup } from '../classic/classic-records.ts';
import { joinError, syncError } from '../classic/classic-responses.ts';
import type { GroupHost } from '../group-host.ts';
import type { ClassicGroupValue } from '../group-records.ts';
import type { GroupContext } from '../group-timers.ts';
import type { Assignment } from '../modern/assignment.ts';
import { MemberState } from '../modern/modern-member.ts';
import { hashOfTopics } from '../modern/topic-hash.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { MemberSubscription } from './consumer-member.ts';
import { assignmentBytes, assignmentIn, subscriptionIn } from './embedded-protocol.ts';

interface Upgraded {
  readonly memberId: string;
  readonly subscription: MemberSubscription;
  readonly assignment: Assignment;
}

/**
 * The name of the Kafka Streams assignor. Its assignments always carry user data, but a group that is rebalancing may
 * have no assignments yet.
 */
const streamsAssignor = 'stream';

const customAssignor =
  'it uses a custom assignor, such as that of Kafka Streams, whose user data would be lost. Use another group.id, or ' +
  'set group.protocol=classic';

export class Migration {
  readonly #host: GroupHost;
  readonly #classic: ClassicGroups;
  readonly #rebalance: ClassicRebalance;

  constructor(host: GroupHost, { classic, rebalance }: { classic: ClassicGroups; rebalance: ClassicRebalance }) {
    this.#host = host;
    this.#classic = classic;
    this.#rebalance = rebalance;
  }

  /**
   * False if a classic member must not join or rejoin a consumer group (KAFKA-20640). The policy `upgrade` admits it,
   * because a member that is fenced during an upgrade must be able to return.
   */
  get admitsClassicMembers(): boolean {
    return this.#host.settings.current['group.consumer.migration.policy'] !== 'disabled';
  }

  /** Converts a non-empty classic group to a consumer group. Returns the reason if that is not possible. */
  upgrade(group: ClassicGroup, ctx: GroupContext): string | undefined {
    const migrationPolicy = this.#host.settings.current['group.consumer.migration.policy'];
    const consumerMaxSize = this.#host.settings.current['group.consumer.max.size'];
    const allowed = migrationPolicy === 'upgrade' || migrationPolicy === 'bidirectional';
    if (!allowed) return `group.consumer.migration.policy is ${migrationPolicy}`;
    if (!group.usesConsumerProtocol) return 'its members are not consumers';
    if (group.members.size > consumerMaxSize)
      return `it has more than ${consumerMaxSize} members (group.consumer.max.size)`;
    const members = this.#readMembers(group);
    if (typeof members === 'string') return members;
    for (const { memberId, awaitingJoin, awaitingSync } of group.members.values()) {
      if (awaitingJoin !== undefined) ctx.replyNow(awaitingJoin, joinError(ErrorCode.REBALANCE_IN_PROGRESS, memberId));
      if (awaitingSync !== undefined) ctx.replyNow(awaitingSync, syncError(ErrorCode.REBALANCE_IN_PROGRESS));
    }
    const { groupId, generationId: epoch } = group;
    const metadataHash = this.#hashOfAssigned(group, members);
    const write = (record: Parameters<GroupHost['write']>[0]): void => this.#host.write(record, ctx);
    write({ type: 'classicGroup', groupId, value: null });
    write({ type: 'groupEpoch', groupId, value: { epoch, metadataHash } });
    for (const { memberId, subscription, assignment } of members) {
      write({ type: 'member', groupId, memberId, value: subscription });
      write({ type: 'targetMember', groupId, memberId, value: assignment });
      const assigned = new Map(
        Array.from(assignment, ([topicId, partitions]) => [
          topicId,
          new Map(Array.from(partitions, (p) => [p, epoch])),
        ]),
      );
      const epochs = { memberEpoch: epoch, previousMemberEpoch: epoch, state: MemberState.STABLE };
      write({ type: 'current', groupId, memberId, value: { ...epochs, assigned, pendingRevocation: new Map() } });
    }
    write({ type: 'targetEpoch', groupId, value: { epoch, timestamp: 0 } });
    return undefined;
  }

  /**
   * Returns the metadata hash for an upgraded group. If the classic group was rebalancing or its assignment is out of
   * date, returns 0 so that the next heartbeat bumps the group epoch. Otherwise the group might never get a new
   * assignment, because replacing a static member does not bump the epoch, and there is no longer a group leader to
   * notice topic changes.
   */
  #hashOfAssigned(group: ClassicGroup, members: readonly Upgraded[]): number {
    if (group.state !== 'Stable') return 0;
    const image = this.#host.image();
    const names = new Set(members.flatMap(({ subscription }) => subscription.subscribedTopicNames));
    for (const { id, partitions } of [...names].flatMap((name) => image.topics.get(name) ?? [])) {
      const assigned = new Set(members.flatMap(({ assignment }) => [...(assignment.get(id) ?? [])]));
      if (assigned.size !== partitions.size || [...assigned].some((p) => !partitions.has(p))) return 0;
    }
    return hashOfTopics(image, names);
  }

  /** Converts the members. Returns the reason if one of them cannot be converted. */
  #readMembers(group: ClassicGroup): Upgraded[] | string {
    const image = this.#host.image();
    const taken = new Set<string>();
    const members: Upgraded[] = [];
    let names = 0;
    for (const member of group.members.values()) {
      const embedded = subscriptionIn(member.protocols, image);
      const assigned = assignmentIn(member.assignment, image);
      if (embedded === undefined || assigned === undefined)
        return 'a member has a malformed subscription or assignment';
      names += embedded.topics.length;
      if (names > maxTopicNamesPerGroup) return 'its members subscribe to too many topics';
      const { assignment, hasUserData } = assigned;
      if (hasUserData || member.protocols.some(({ name }) => name === streamsAssignor)) return customAssignor;
      for (const [topicId, partitions] of assignment) {
        for (const partition of partitions) {
          if (taken.has(`${topicId}/${partition}`)) return 'a partition is assigned to two members';
          taken.add(`${topicId}/${partition}`);
        }
      }
      const { memberId, groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } =
        member;
      const subscription: MemberSubscription = {
        instanceId: groupInstanceId,
        rackId: embedded.rackId,
        clientId,
        clientHost,
        subscribedTopicNames: embedded.topics,
        subscribedTopicRegex: null,
        rebalanceTimeoutMs,
        serverAssignor: null,
        classic: { sessionTimeoutMs, supportedProtocols: protocols },
      };
      members.push({ memberId, subscription, assignment });
    }
    return members;
  }

  /** Converts the group to a classic group if only classic members remain. Returns false if it was not converted. */
  maybeDowngrade(group: ConsumerGroup, ctx: GroupContext): boolean {
    const migrationPolicy = this.#host.settings.current['group.consumer.migration.policy'];
    const maxSize = this.#host.settings.current['group.max.size'];
    const allowed = migrationPolicy === 'downgrade' || migrationPolicy === 'bidirectional';
    const members = Array.from(group.members.values());
    if (!allowed || members.length === 0 || members.length > maxSize) return false;
    if (members.some(({ classic }) => classic === null)) return false;
    const { groupId } = group;
    const value = this.#classicValue(group, ctx);
    for (const { memberId } of members) {
      this.#host.write({ type: 'current', groupId, memberId, value: null }, ctx);
      this.#host.write({ type: 'targetMember', groupId, memberId, value: null }, ctx);
      this.#host.write({ type: 'member', groupId, memberId, value: null }, ctx);
    }
    this.#host.write({ type: 'targetEpoch', groupId, value: null }, ctx);
    this.#host.write({ type: 'groupEpoch', groupId, value: null }, ctx);
    this.#host.write({ type: 'classicGroup', groupId, value }, ctx);
    const classic = this.#host.groups.get(groupId);
    if (classic?.kind !== 'classic') return false;
    for (const { memberId, classic: metadata } of members) {
      const member = classic.members.get(memberId);
      if (member !== undefined) classic.setProtocols(member, metadata?.supportedProtocols ?? []);
    }
    this.#classic.loaded(classic, ctx);
    this.#rebalance.prepareRebalance(classic, ctx);
    return true;
  }

  #classicValue(group: ConsumerGroup, ctx: GroupContext): ClassicGroupValue {
    const members = Array.from(group.members.values(), (member) => {
      const [protocol] = member.classic?.supportedProtocols ?? [];
      const metadata = protocol?.metadata ?? Buffer.alloc(2);
      return {
        memberId: member.memberId,
        groupInstanceId: member.instanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.classic?.sessionTimeoutMs ?? 0,
        subscription: metadata,
        assignment: assignmentBytes(member.assigned, metadata.readInt16BE(0), this.#host.image()),
      };
    });
    const [first] = group.members.values();
    return {
      protocolType: 'consumer',
      generation: group.groupEpoch,
      protocol: first?.classic?.supportedProtocols[0]?.name ?? null,
      leader: first?.memberId ?? null,
      currentStateTimestamp: ctx.wall,
      members,
    };
  }
}
