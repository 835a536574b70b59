/**
 * The one shape of everything the controller decides: from what it knows and a request to records and a response. The
 * records become true when they are committed, and the response is given then; until then later decisions see them.
 */
import type { Millis, Random } from '@tidelog/core';
import type { MetadataImage, MetadataRecord } from '@tidelog/metadata';
import type { BrokerSessions } from './broker-sessions.ts';
import type { ControllerConfig } from './controller-config.ts';
import type { PartitionIndex } from './partition-index.ts';
import type { Verdict } from './rejection.ts';
import type { TopicCollisions } from './topic-names.ts';

/** What a decision may look at. */
export interface DecisionContext {
  readonly clusterId: string;
  readonly config: ControllerConfig;
  /** The metadata with everything decided so far, committed or not. */
  readonly image: MetadataImage;
  readonly index: PartitionIndex;
  readonly collisions: TopicCollisions;
  readonly sessions: BrokerSessions;
  /** On the monotonic clock. */
  readonly now: Millis;
  /** In milliseconds since 1970. */
  readonly wallNow: number;
  /** The offset that the first record of this decision will have. */
  readonly nextOffset: number;
  /** Seeded by the world: topic ids and where placement begins. */
  readonly random: Random;
  /** Of the client that asks; absent where none is for it. */
  readonly partitionQuota?: PartitionQuota | undefined;
}

/** How many partitions a client may still make or delete (controller_mutation_rate). */
export interface PartitionQuota {
  /** Takes so many, or says why the client has to wait first. */
  take(partitions: number): Verdict;
}

export interface Decision<Response> {
  /** Appended as one atomic batch, unless `divisible` is set. */
  readonly records: readonly MetadataRecord[];
  readonly response: Response;
  /** Every prefix of the records leaves a state that can be gone on from: many of them may take several batches. */
  readonly divisible?: boolean;
}
