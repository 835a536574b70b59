/**
 * Computes consumer lag, in records and in time, for the groups that this broker coordinates. Each group has one
 * coordinator, so its lag is reported exactly once in the cluster. The computation runs on demand and yields regularly
 * so that it does not block the event loop. It waits for the high watermarks of other brokers, but never for a disk or
 * the bucket.
 */
import type { Group, GroupCore, GroupOffsets } from '@tidelog/coordinator';
import { logEvent, partitionName, type Logger, type Millis, type Steps, type TopicPartition } from '@tidelog/base';
import type { Replicas } from '../replication/replicas.ts';
import {
  assignedMemberOf,
  assignedPartitions,
  type AssignedMember,
  type AssignedPartition,
} from './assigned-members.ts';
import { fetchEndOffsets, highWatermarks, leaderOf, type EndOffsets } from './remote-end-offsets.ts';
import { skippedEvent } from './skipped-records.ts';
import { TimeLags, type CommittedPosition, type TimeLagsDeps } from './time-lags.ts';

/** The lag of a group on a partition for which it has committed an offset. */
export interface PartitionLag extends TopicPartition {
  readonly groupId: string;
  readonly offset: number;
  /** Records between the committed offset and the high watermark. Undefined if the high watermark is unknown. */
  readonly lag: number | undefined;
  /** The age of the oldest record that the group has not consumed, or 0 if there is none. Undefined if unknown. */
  readonly lagMs: Millis | undefined;
  /** The member that the partition is currently assigned to, if any. */
  readonly member: AssignedMember | undefined;
}

export interface GroupLag {
  readonly groupId: string;
  readonly state: string;
  /** The generation of a classic group, or the epoch of a consumer group. Every rebalance increases it. */
  readonly epoch: number;
  readonly members: readonly AssignedMember[];
  readonly partitions: readonly PartitionLag[];
  /** The assigned partitions without a committed offset, if their high watermark `end` is known and above 0. */
  readonly uncommitted: readonly (AssignedPartition & { readonly end: number })[];
}

export interface GroupLagsDeps extends TimeLagsDeps {
  readonly logger: Logger;
  readonly replicas: Replicas;
  readonly cores: () => Iterable<GroupCore>;
}

interface GroupSnapshot {
  readonly groupId: string;
  readonly group: Group | undefined;
  readonly core: GroupCore;
  /** Abandoned offsets have no lag, so that they raise no alert. */
  readonly offsets: GroupOffsets;
}

const partitionsPerStep = 256;

export class GroupLags {
  readonly #deps: GroupLagsDeps;
  readonly #times: TimeLags;
  readonly #reportedUpTo = new WeakMap<CommittedPosition['offsets'], Map<number, number>>();

  constructor(deps: GroupLagsDeps) {
    this.#deps = deps;
    this.#times = new TimeLags(deps, (position, offset) => this.#onLogStart(position, offset));
  }

  *read(): Steps<readonly GroupLag[], Promise<unknown>> {
    const groups: GroupSnapshot[] = [];
    for (const known of Array.from(this.#groups())) {
      const offsets = known.core.offsetsInUse(known.groupId);
      const isAbandoned =
        offsets.size === 0 && known.group?.isEmpty !== false && known.core.offsets.hasAny(known.groupId);
      if (!isAbandoned) groups.push({ ...known, offsets });
      yield;
    }
    const ends = yield* this.#endOffsets(this.#partitionsRead(groups));
    const lagging: CommittedPosition[] = [];
    const lags: GroupLag[] = [];
    for (const known of groups) {
      lags.push(this.#lagOf(known, ends, lagging));
      yield;
    }
    this.#times
      .refresh(lagging)
      .catch((error: unknown) => this.#deps.logger.error({ err: error }, 'failed to sample the consumer lag in time'));
    return lags;
  }

  /**
   * Reads high watermarks from the local in-sync replicas, and otherwise from the leaders. That of an offline partition
   * is unknown, because a replica that has lost its leader may not have the latest one.
   */
  *#endOffsets(partitions: Iterable<TopicPartition>): Steps<EndOffsets, Promise<unknown>> {
    const { replicas, peers, nodeId } = this.#deps;
    const ends: EndOffsets = new Map();
    const elsewhere = new Map<string, TopicPartition>();
    let steps = 0;
    for (const one of partitions) {
      if (++steps % partitionsPerStep === 0) yield;
      const leader = leaderOf(replicas.image, one);
      if (leader < 0) continue;
      const replica = replicas.get(one.topic, one.partition);
      const isInSync = replica?.log !== undefined && replica.inSyncReplicas.includes(nodeId);
      if (isInSync && (leader !== nodeId || replica.core.isHighWatermarkCurrent)) {
        ends.set(partitionName(one), replica.highWatermark);
      } else if (leader !== nodeId) elsewhere.set(partitionName(one), one);
    }
    if (elsewhere.size === 0) return ends;
    const fetching = fetchEndOffsets(replicas.image, (id) => peers.to(id, 'lag'), elsewhere.values(), highWatermarks);
    yield fetching.then((fetched) => fetched.forEach((end, name) => ends.set(name, end)));
    return ends;
  }

  /** Reports the records between a group's committed offset and a higher log start offset, once each. */
  #onLogStart(position: CommittedPosition, logStartOffset: number): void {
    const { groupId, offsets, partition } = position;
    // Read the offset again, because the group may have committed while the leader's response was in flight.
    const committedOffset = offsets.get(partition)?.offset ?? -1;
    // A consumer that has read everything can stay one offset below the end, which is then a transaction marker.
    if (committedOffset < 0 || logStartOffset <= committedOffset + 1) return;
    const reportedUpTo = this.#reportedUpTo.get(offsets) ?? new Map<number, number>();
    const records = logStartOffset - Math.max(committedOffset, reportedUpTo.get(partition) ?? 0);
    if (records <= 0) return;
    this.#reportedUpTo.set(offsets, reportedUpTo.set(partition, logStartOffset));
    logEvent(this.#deps.logger, { ...skippedEvent(groupId, position, records), committedOffset, logStartOffset });
  }

  *#groups(): Generator<Omit<GroupSnapshot, 'offsets'>> {
    for (const core of this.#deps.cores()) {
      // A share group commits no offsets. `ShareGroupOffsets` computes its lag.
      for (const [groupId, group] of core.groups) if (group.kind !== 'share') yield { groupId, group, core };
      for (const [groupId] of core.offsets.groups()) {
        if (!core.groups.has(groupId) && core.offsets.hasAny(groupId)) yield { groupId, group: undefined, core };
      }
    }
  }

  *#partitionsRead(groups: readonly GroupSnapshot[]): Generator<TopicPartition> {
    for (const snapshot of groups) {
      yield* assignedPartitions(this.#membersOf(snapshot));
      for (const [topic, partitions] of snapshot.offsets)
        for (const partition of partitions.keys()) yield { topic, partition };
    }
  }

  #membersOf({ group, core }: GroupSnapshot): AssignedMember[] {
    const members = group === undefined ? [] : core.typeOf(group).members(group);
    return members.map((one) => assignedMemberOf(one, this.#deps.replicas.image));
  }

  /** Adds the positions that have unread records to `lagging`. */
  #lagOf(snapshot: GroupSnapshot, ends: EndOffsets, lagging: CommittedPosition[]): GroupLag {
    const { groupId, group, core, offsets } = snapshot;
    const members = this.#membersOf(snapshot);
    const assigned = new Map(assignedPartitions(members).map((one) => [partitionName(one), one]));
    const partitions: PartitionLag[] = [];
    for (const [topic, committed] of offsets) {
      for (const [partition, { offset }] of committed) {
        const name = partitionName({ topic, partition });
        const end = ends.get(name);
        const lag = end === undefined ? undefined : Math.max(0, end - offset);
        const leader = leaderOf(this.#deps.replicas.image, { topic, partition });
        const position = { groupId, offsets: committed, topic, partition, offset, leader };
        if (lag === 0) this.#times.onCaughtUp(position);
        else if (lag !== undefined) lagging.push(position);
        const lagMs = lag === undefined || lag === 0 ? lag : this.#times.get(position);
        partitions.push({ groupId, topic, partition, offset, lag, lagMs, member: assigned.get(name)?.member });
        assigned.delete(name);
      }
    }
    const uncommitted = Array.from(assigned, ([name, one]) => ({ ...one, end: ends.get(name) ?? 0 }));
    return {
      groupId,
      state: group?.state ?? 'Empty',
      epoch: group === undefined ? 0 : core.typeOf(group).summarize(group).epoch,
      members,
      partitions,
      uncommitted: uncommitted.filter(({ end }) => end > 0),
    };
  }
}
