/**
 * The state of a classic group: its members, their pending JoinGroup and SyncGroup requests, and the protocols that
 * they all support.
 *
 *    Empty ─join─▶ PreparingRebalance ───all joined, or timeout──▶ CompletingRebalance ─leader synced─▶ Stable
 *      ▲                  ▲  │ no members left                              │ join, leave      join, leave │
 *      └──────────────────┼──┘                                              │                             │
 *                         └─────────────────────────────────────────────────┴─────────────────────────────┘
 *    any state ─deleted, upgraded to a consumer group, unloaded─▶ Dead
 *
 * This state is kept in memory. Only the result of a rebalance is written to the log (`ClassicGroupValue`). This class
 * keeps its fields consistent with each other, and classic-rebalance.ts decides when transitions happen.
 */
import { must } from '@tidelog/base';
import type { SoftTimer } from '../../../runtime/core/soft-deadlines.ts';
import type { Requester } from '../../../runtime/core/step-context.ts';
import type { OnDue } from '../group-timers.ts';

export type ClassicState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';

export interface ClassicProtocol {
  readonly name: string;
  readonly metadata: Buffer;
}

export interface ClassicMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  /** The protocols that the member supports, most preferred first. */
  protocols: readonly ClassicProtocol[];
  assignment: Buffer;
  awaitingJoin: Requester | undefined;
  awaitingSync: Requester | undefined;
  /** True until the member completes its first rebalance. A new member can time out while its JoinGroup is pending. */
  isNew: boolean;
  readonly session: SoftTimer<OnDue>;
}

export const emptyBytes: Buffer = Buffer.alloc(0);

export class ClassicGroup {
  readonly kind = 'classic';
  readonly groupId: string;
  state: ClassicState = 'Empty';
  previousState: ClassicState = 'Empty';
  /** The time of the last state change in milliseconds since the Unix epoch, or -1 if it was not recorded. */
  stateTimestamp = -1;
  protocolType: string | null = null;
  protocolName: string | null = null;
  generationId = 0;
  leaderId: string | null = null;
  /** True if a member has joined since the initial rebalance delay was last started or extended. */
  newMemberAdded = false;
  /** True if the log has a record for this group, so deleting the group requires a tombstone. */
  isPersisted = false;
  /** The topics that the members subscribe to, or undefined if their metadata is not a valid consumer subscription. */
  subscribedTopics: ReadonlySet<string> | undefined;
  readonly members = new Map<string, ClassicMember>();
  /** Maps each `group.instance.id` to its current member ID. */
  readonly staticMembers = new Map<string, string>();
  /** Member IDs that were returned with MEMBER_ID_REQUIRED and have not joined yet, with their expiration timers. */
  readonly pendingJoins = new Map<string, SoftTimer<OnDue>>();
  /** The members of this generation that have not sent SyncGroup yet. */
  readonly pendingSyncs = new Set<string>();
  readonly joinTimer: SoftTimer<OnDue>;
  readonly syncTimer: SoftTimer<OnDue>;
  readonly #supporters = new Map<string, number>();
  #awaitingJoin = 0;

  constructor(groupId: string, timers: { readonly join: SoftTimer<OnDue>; readonly sync: SoftTimer<OnDue> }) {
    this.groupId = groupId;
    this.joinTimer = timers.join;
    this.syncTimer = timers.sync;
  }

  get isEmpty(): boolean {
    return this.members.size === 0 && this.pendingJoins.size === 0;
  }

  /** True if the group is used only to store offsets and has never had a member. */
  get isSimple(): boolean {
    return this.protocolType === null || this.protocolType === '';
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === 'consumer';
  }

  get awaitingJoin(): number {
    return this.#awaitingJoin;
  }

  get allMembersJoined(): boolean {
    return this.members.size === this.#awaitingJoin && this.pendingJoins.size === 0;
  }

  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const member of this.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
    return longest;
  }

  become(state: ClassicState, wall: number): void {
    this.previousState = this.state;
    this.state = state;
    this.stateTimestamp = wall;
  }

  add(member: ClassicMember): void {
    if (this.members.size === 0) this.leaderId = null;
    this.leaderId ??= member.memberId;
    this.members.set(member.memberId, member);
    if (member.groupInstanceId !== null) this.staticMembers.set(member.groupInstanceId, member.memberId);
    this.pendingJoins.delete(member.memberId);
    this.#count(member.protocols, 1);
    if (member.awaitingJoin !== undefined) this.#awaitingJoin++;
  }

  /** Removes a member. The caller must respond to the member's pending JoinGroup or SyncGroup request. */
  remove(member: ClassicMember): void {
    if (!this.members.delete(member.memberId)) return;
    this.#count(member.protocols, -1);
    if (member.awaitingJoin !== undefined) this.#awaitingJoin--;
    this.pendingSyncs.delete(member.memberId);
    const { groupInstanceId } = member;
    if (groupInstanceId !== null && this.staticMembers.get(groupInstanceId) === member.memberId) {
      this.staticMembers.delete(groupInstanceId);
    }
    if (this.leaderId === member.memberId) this.leaderId = this.members.keys().next().value ?? null;
  }

  setProtocols(member: ClassicMember, protocols: readonly ClassicProtocol[]): void {
    this.#count(member.protocols, -1);
    member.protocols = protocols;
    this.#count(protocols, 1);
  }

  awaitJoin(member: ClassicMember, requester: Requester | undefined): void {
    this.#awaitingJoin += (requester === undefined ? 0 : 1) - (member.awaitingJoin === undefined ? 0 : 1);
    member.awaitingJoin = requester;
  }

  /** Returns true if a member with this protocol type and these protocols is compatible with the group. */
  supportsProtocols(protocolType: string, protocols: readonly ClassicProtocol[]): boolean {
    if (this.members.size === 0) return protocolType !== '' && protocols.length > 0;
    if (protocolType !== this.protocolType) return false;
    return protocols.some(({ name }) => this.#supporters.get(name) === this.members.size);
  }

  /**
   * Selects the group's protocol by vote. Each member votes for its most preferred protocol that all members support.
   */
  selectProtocol(): string {
    const votes = new Map<string, number>();
    for (const { protocols } of this.members.values()) {
      const vote = must(protocols.find(({ name }) => this.#supporters.get(name) === this.members.size)).name;
      votes.set(vote, (votes.get(vote) ?? 0) + 1);
    }
    return must(Array.from(votes).sort(([, a], [, b]) => b - a)[0])[0];
  }

  /**
   * Keeps the leader if it has rejoined, and otherwise elects a member that has. Returns false if none has rejoined.
   */
  electLeader(): boolean {
    const leader = this.leaderId === null ? undefined : this.members.get(this.leaderId);
    if (leader?.awaitingJoin !== undefined) return true;
    for (const member of this.members.values()) {
      if (member.awaitingJoin === undefined) continue;
      this.leaderId = member.memberId;
      return true;
    }
    return false;
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId;
  }

  /** Returns the member list for the leader's JoinGroup response. */
  membersForLeader(): { memberId: string; groupInstanceId: string | null; metadata: Buffer }[] {
    return Array.from(this.members.values(), (member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      metadata: metadataOf(member, this.protocolName),
    }));
  }

  #count(protocols: readonly ClassicProtocol[], change: number): void {
    for (const { name } of protocols) {
      const count = (this.#supporters.get(name) ?? 0) + change;
      if (count === 0) this.#supporters.delete(name);
      else this.#supporters.set(name, count);
    }
  }
}

export function metadataOf(member: ClassicMember, protocol: string | null): Buffer {
  return member.protocols.find(({ name }) => name === protocol)?.metadata ?? emptyBytes;
}

export function sameProtocols(a: readonly ClassicProtocol[], b: readonly ClassicProtocol[]): boolean {
  return (
    a.length === b.length && a.every(({ name, metadata }, i) => name === b[i]?.name && b[i].metadata.equals(metadata))
  );
}
