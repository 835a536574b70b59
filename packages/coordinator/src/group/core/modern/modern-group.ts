/**
 * The state that consumer groups (KIP-848) and share groups (KIP-932) have in common, like Kafka's `ModernGroup`. Three
 * epochs advance in this order:
 *
 *    group epoch       the membership, a subscription or the topic metadata changed
 *    assignment epoch  the target assignment was computed for that group epoch
 *    member epoch      the member has moved to its target assignment
 *
 * Invariant: member epoch ≤ assignment epoch ≤ group epoch. `ModernEpochs` asserts it when it writes records. Replay
 * does not, because a compacted log satisfies it only at its end. All persistent fields change only by replaying
 * records through the timeline.
 */
import type { SoftTimer } from '../../../runtime/core/soft-deadlines.ts';
import type { Timeline } from '../../../runtime/core/timeline.ts';
import type { OnDue } from '../group-timers.ts';
import { noAssignment, type Assignment } from './assignment.ts';
import type { ModernMember } from './modern-member.ts';

export abstract class ModernGroup<Member extends ModernMember = ModernMember> {
  readonly groupId: string;
  readonly members = new Map<string, Member>();
  readonly targets = new Map<string, Assignment>();
  /** The session timer of each member, which `MemberSessions` manages. Not persisted. */
  readonly sessions = new Map<string, SoftTimer<OnDue>>();
  protected readonly timeline: Timeline;
  readonly #epochs: { group: number; metadataHash: number; assignment: number; assignmentTimestamp: number };
  #metadataIsStale = true;

  constructor(groupId: string, timeline: Timeline, firstEpoch: number) {
    this.groupId = groupId;
    this.timeline = timeline;
    this.#epochs = { group: firstEpoch, metadataHash: 0, assignment: firstEpoch, assignmentTimestamp: 0 };
  }

  get groupEpoch(): number {
    return this.#epochs.group;
  }

  /** A hash of the subscribed topics' metadata, or 0 if it has not been computed. */
  get metadataHash(): number {
    return this.#epochs.metadataHash;
  }

  get assignmentEpoch(): number {
    return this.#epochs.assignment;
  }

  /** The time at which the target assignment was computed, in milliseconds since the Unix epoch. */
  get assignmentTimestamp(): number {
    return this.#epochs.assignmentTimestamp;
  }

  /** True if the next heartbeat must check the subscribed topics, because they may have changed. Not persisted. */
  get metadataIsStale(): boolean {
    return this.#metadataIsStale;
  }

  get isEmpty(): boolean {
    return this.members.size === 0;
  }

  markMetadataStale(): void {
    this.#metadataIsStale = true;
  }

  markMetadataChecked(): void {
    this.#metadataIsStale = false;
  }

  targetOf(memberId: string): Assignment {
    return this.targets.get(memberId) ?? noAssignment;
  }

  /** Returns all topics that a member subscribes to. */
  abstract topicsOf(member: Member): Iterable<string>;

  subscribedTopics(): ReadonlySet<string> {
    const topics = new Set<string>();
    for (const member of this.members.values()) for (const topic of this.topicsOf(member)) topics.add(topic);
    return topics;
  }

  replayEpoch(epoch: number, metadataHash: number): void {
    this.timeline.assign(this.#epochs, 'group', epoch);
    this.timeline.assign(this.#epochs, 'metadataHash', metadataHash);
  }

  replayTargetEpoch(epoch: number, timestamp: number): void {
    this.timeline.assign(this.#epochs, 'assignment', epoch);
    this.timeline.assign(this.#epochs, 'assignmentTimestamp', timestamp);
  }

  replayTarget(memberId: string, target: Assignment | null): void {
    if (target === null) this.timeline.delete(this.targets, memberId);
    else this.timeline.set(this.targets, memberId, target);
  }
}
