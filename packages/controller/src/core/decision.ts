/**
 * A decision is a function from the controller's state and a request to metadata records and a response, like Kafka's
 * `ControllerResult`. Later decisions see the records immediately, but the response is sent only after they commit.
 */
import type { Settings } from '@tidelog/config';
import type { LogEvent, Millis, Random, Steps } from '@tidelog/base';
import type { MetadataImage, MetadataRecord } from '@tidelog/metadata';
import type { BrokerSessions } from './broker-sessions.ts';
import type { MetadataBudget } from './metadata-limits.ts';
import type { PartitionIndex } from './partition-index.ts';
import type { PeriodicTask } from './periodic-work.ts';
import type { MaybeRejection } from './rejection.ts';
import type { TopicCollisions } from './topics/topic-names.ts';

/** The controller state that a decision can read. */
export interface DecisionContext {
  readonly clusterId: string;
  readonly settings: Settings;
  /** The latest metadata image, including uncommitted records. */
  readonly image: MetadataImage;
  readonly index: PartitionIndex;
  readonly collisions: TopicCollisions;
  /** True if this node's file system ignores case. The brokers' file systems are assumed to do the same. */
  readonly ignoresCase?: boolean | undefined;
  /** The capacity for new metadata. Each decision gets its own budget. */
  readonly budget: MetadataBudget;
  readonly sessions: BrokerSessions;
  /** The node IDs of the quorum's voters. */
  readonly voterIds: readonly number[];
  /** The current monotonic time. */
  readonly now: Millis;
  /** The current wall-clock time, in milliseconds since the Unix epoch. */
  readonly wallNow: number;
  /** The offset that the first record of this decision will have. */
  readonly nextOffset: number;
  /** The source of randomness for topic IDs and replica placement. */
  readonly random: Random;
  /** The requesting client's partition mutation quota, or undefined if no quota applies. */
  readonly partitionQuota?: PartitionQuota | undefined;
}

/** Limits the rate at which a client creates or deletes partitions (controller_mutation_rate). */
export interface PartitionQuota {
  /** Charges `partitions` to the quota, or returns THROTTLING_QUOTA_EXCEEDED if the client must wait. */
  take(partitions: number): MaybeRejection;
}

/**
 * The maximum number of partition changes that one decision about a broker plans. A later decision plans the rest from
 * the state at that time, so Raft and heartbeats continue in between, and a new controller can complete the work.
 */
export const changesPerBatch = 500;

export interface Decision<Response> {
  /** The records to append. They form one atomic batch unless `divisible` is set. */
  readonly records: readonly MetadataRecord[];
  readonly response: Response;
  /** True if every prefix of the records leaves a consistent state, so they may be split into several batches. */
  readonly divisible?: boolean;
  /** True if the decision stopped at `changesPerBatch`. It is repeated after the commit, instead of responding. */
  readonly unfinished?: boolean;
  /** The periodic tasks that must run now because of this decision. */
  readonly triggers?: readonly PeriodicTask[];
}

/** A decision that yields after each item of its request. The controller's state does not change between the steps. */
export type SteppedDecision<Response> = Steps<Decision<Response>>;

export interface PeriodicDecision {
  readonly records: readonly MetadataRecord[];
  /** True if more work of the same kind remains for a later event loop iteration. */
  readonly unfinished?: boolean;
  /** A warning to log. */
  readonly notice?: string | undefined;
  readonly events?: readonly LogEvent[];
}
