/** Partition assignors for the classic group protocol, in which the group leader computes the assignment. */
import { assignmentOf, type Assignment } from '../assignment.ts';

/** A group member's subscription, as passed to an {@link Assignor}. */
export interface MemberSubscription {
  /** The member ID assigned by the group coordinator. */
  readonly memberId: string;
  /** The static member's group.instance.id, or `null` for a dynamic member. */
  readonly instanceId: string | null;
  /** The topics that the member subscribes to. */
  readonly topics: readonly string[];
  /**
   * The partitions that the member owned when it joined. Always empty for an eager assignor, unless it sets
   * `usesStickyUserData`.
   */
  readonly owned: Assignment;
  /** The generation in which the member owned those partitions, or -1 if unknown. */
  readonly generationId: number;
  /** The member's rack (client.rack), or `null`. */
  readonly rackId: string | null;
}

/** Partition counts by topic name. A topic that does not exist has 0. */
export type PartitionCounts = ReadonlyMap<string, number>;

/**
 * Whether members revoke all partitions before rejoining (`eager`), or only those that move (`cooperative`, KIP-429).
 */
type RebalanceProtocol = 'eager' | 'cooperative';

/**
 * A partition assignment strategy for the classic group protocol (partition.assignment.strategy). The group uses an
 * assignor that all of its members list.
 */
export interface Assignor {
  /** The strategy name sent in JoinGroup. It must match across all members of the group. */
  readonly name: string;
  /** The rebalance protocol that the assignor requires. */
  readonly protocol: RebalanceProtocol;
  /**
   * If true, members send their previous assignment as user data in the format of Java's `StickyAssignor`, and the
   * leader receives it as `owned`.
   */
  readonly usesStickyUserData?: boolean;
  /** Returns each member's assignment by member ID. Omitted members get no partitions. Runs on the group leader. */
  assign(subscribers: readonly MemberSubscription[], partitions: PartitionCounts): ReadonlyMap<string, Assignment>;
}

/** An asynchronous assignor that encodes subscriptions and assignments itself, for example to add custom user data. */
export interface RawAssignor {
  /** The strategy name sent in JoinGroup. It must match across all members of the group. */
  readonly name: string;
  /** Raw assignors support only eager rebalancing. */
  readonly protocol: 'eager';
  /** Encodes this member's subscription. It must start like a `ConsumerProtocolSubscription`: version, then topics. */
  encodeSubscription(topics: readonly string[]): Buffer;
  /**
   * Returns each member's encoded `ConsumerProtocolAssignment` by member ID. `topics` lists the subscribed topics that
   * exist. Runs on the group leader.
   */
  assignRaw(members: readonly RawSubscription[], topics: readonly string[]): Promise<ReadonlyMap<string, Buffer>>;
}

/** A group member's encoded subscription, as passed to a {@link RawAssignor}. */
export interface RawSubscription {
  /** The member ID assigned by the group coordinator. */
  readonly memberId: string;
  /** The bytes that the member sent in JoinGroup. */
  readonly subscription: Buffer;
}

/** Collects the partitions assigned to each member. */
export class AssignmentBuilder {
  readonly #pairs = new Map<string, [string, number][]>();

  constructor(subscribers: readonly MemberSubscription[]) {
    for (const { memberId } of subscribers) this.#pairs.set(memberId, []);
  }

  add(memberId: string, topic: string, partition: number): void {
    this.#pairs.get(memberId)?.push([topic, partition]);
  }

  get result(): ReadonlyMap<string, Assignment> {
    return new Map(Array.from(this.#pairs, ([memberId, pairs]) => [memberId, assignmentOf(pairs)]));
  }
}

/**
 * Sorts members as Java's assignors do, with static members first and then by ID, so that the assignment does not
 * depend on which client is the group leader.
 */
export function inOrder(subscribers: readonly MemberSubscription[]): MemberSubscription[] {
  return [...subscribers].sort((a, b) => {
    if (a.instanceId !== null && b.instanceId !== null) return compare(a.instanceId, b.instanceId);
    if (a.instanceId !== null) return -1;
    if (b.instanceId !== null) return 1;
    return compare(a.memberId, b.memberId);
  });
}

function compare(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Returns the sorted names of the existing topics that at least one member subscribes to. */
export function topicsOf(subscribers: readonly MemberSubscription[], partitions: PartitionCounts): string[] {
  const topics = new Set(subscribers.flatMap((subscriber) => subscriber.topics));
  return [...topics].filter((topic) => (partitions.get(topic) ?? 0) > 0).sort();
}
