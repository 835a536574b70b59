/**
 * How the leader of a classic group shares out partitions. A custom assignor implements the same interface; what one
 * member offers, all others have to offer too.
 */
import { assignmentOf, type Assignment } from '../assignment.ts';

/** One member as its subscription describes it. */
export interface MemberSubscription {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly topics: readonly string[];
  /** What it had when it joined, and in which generation. Eager members had given everything up: see `remembers`. */
  readonly owned: Assignment;
  readonly generationId: number;
  readonly rackId: string | null;
}

/** How many partitions each topic has; 0 for one that does not exist. */
export type PartitionCounts = ReadonlyMap<string, number>;

/**
 * Whether members stop reading before they join again (`eager`), or keep what they have and give up only what moves
 * (`cooperative`, KIP-429).
 */
export type RebalanceProtocol = 'eager' | 'cooperative';

export interface Assignor {
  /** The name on the wire, by which all clients of a group find what they have in common. */
  readonly name: string;
  readonly protocol: RebalanceProtocol;
  /** `owned` is what an eager member had before it gave that up. Members say it as those of Java's `sticky` do. */
  readonly usesStickyUserData?: boolean;
  /** By member id; who is missing gets nothing. */
  assign(subscribers: readonly MemberSubscription[], partitions: PartitionCounts): ReadonlyMap<string, Assignment>;
}

/** An assignor with words of its own: it writes and reads what members say to each other, and may take its time. */
export interface RawAssignor {
  readonly name: string;
  readonly protocol: 'eager';
  /** What the member that leads is told about this one; it begins as any subscription does, with the topics. */
  encodeSubscription(topics: readonly string[]): Buffer;
  /** By member id, what each is told to read. `topics` are those that exist of all that the members want. */
  assignRaw(members: readonly RawSubscription[], topics: readonly string[]): Promise<ReadonlyMap<string, Buffer>>;
}

export interface RawSubscription {
  readonly memberId: string;
  readonly subscription: Buffer;
}

/** Shares while they are made: who has what, and who may have it. */
export class Shares {
  readonly #pairs = new Map<string, [string, number][]>();

  constructor(subscribers: readonly MemberSubscription[]) {
    for (const { memberId } of subscribers) this.#pairs.set(memberId, []);
  }

  give(memberId: string, topic: string, partition: number): void {
    this.#pairs.get(memberId)?.push([topic, partition]);
  }

  get result(): ReadonlyMap<string, Assignment> {
    return new Map(Array.from(this.#pairs, ([memberId, pairs]) => [memberId, assignmentOf(pairs)]));
  }
}

/** In the order of Java's assignors, so that it does not matter who leads: static members first, then by id. */
export function inOrder(subscribers: readonly MemberSubscription[]): MemberSubscription[] {
  return [...subscribers].sort((a, b) => {
    if (a.instanceId !== null && b.instanceId !== null) return compare(a.instanceId, b.instanceId);
    if (a.instanceId !== null) return -1;
    if (b.instanceId !== null) return 1;
    return compare(a.memberId, b.memberId);
  });
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The topics that anybody subscribes to and that exist, by name. */
export function topicsOf(subscribers: readonly MemberSubscription[], partitions: PartitionCounts): string[] {
  const topics = new Set(subscribers.flatMap((subscriber) => subscriber.topics));
  return [...topics].filter((topic) => (partitions.get(topic) ?? 0) > 0).sort();
}
