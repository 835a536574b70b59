/**
 * Computes consumer lag, in records and in time, for the groups that this broker coordinates. Each group has one
 * coordinator, so its lag is reported exactly once in the cluster. The computation runs on demand and yields regularly
 * so that it does not block the event loop.
 */
import type { Group, GroupCore, GroupOffsets } from '@tidelog/coordinator';
import type { Millis, TopicPartition } from '@tidelog/core';
import { assignedMemberOf, type AssignedMember } from './assigned-members.ts';
import { LogEnds, type LogEndsDeps } from './log-ends.ts';

/** The lag of a group on a partition for which it has committed an offset. */
export interface PartitionLag extends TopicPartition {
  readonly groupId: string;
  readonly offset: number;
  /** Records between the committed offset and the high watermark. Undefined if the high watermark is unknown. */
  readonly lag: number | undefined;
  /** The age of the oldest record that the group has not consumed, or 0 if it has consumed everything. */
  readonly lagMs: Millis;
  /** The member that the partition is currently assigned to, if any. */
  readonly member: AssignedMember | undefined;
}

export interface GroupLag {
  readonly groupId: string;
  readonly state: string;
  /** The generation of a classic group, or the epoch of a consumer group. Every rebalance increases it. */
  readonly epoch: number;
  readonly protocolType: string;
  /** The group's protocol name, which for consumers is the assignor. */
  readonly protocol: string;
  readonly members: readonly AssignedMember[];
  readonly partitions: readonly PartitionLag[];
  /** The number of offset commits since this broker became the coordinator, including those replayed on load. */
  readonly commits: number;
}

export interface GroupLagsDeps extends LogEndsDeps {
  readonly cores: () => Iterable<GroupCore>;
}

interface GroupSnapshot {
  readonly groupId: string;
  readonly group: Group | undefined;
  readonly core: GroupCore;
  readonly offsets: GroupOffsets | undefined;
  readonly commits: number;
}

export class GroupLags {
  readonly #deps: GroupLagsDeps;
  readonly #ends: LogEnds;

  constructor(deps: GroupLagsDeps) {
    this.#deps = deps;
    this.#ends = new LogEnds(deps);
  }

  *read(): Generator<unknown, readonly GroupLag[], undefined> {
    const groups = Array.from(this.#groups());
    yield* this.#ends.sample(partitionsRead(groups));
    const lags: GroupLag[] = [];
    for (const known of groups) {
      lags.push(this.#lagOf(known));
      yield;
    }
    return lags;
  }

  close(): void {
    this.#ends.close();
  }

  *#groups(): Generator<GroupSnapshot> {
    for (const core of this.#deps.cores()) {
      const { groups, offsets } = core;
      for (const [groupId, group] of groups) {
        // A share group commits no offsets. `ShareGroupOffsets` computes its lag.
        if (group.kind === 'share') continue;
        yield { groupId, group, core, offsets: offsets.ofGroup(groupId), commits: offsets.commitsOf(groupId) };
      }
      for (const [groupId, ofGroup] of offsets.groups()) {
        if (groups.has(groupId) || !offsets.hasAny(groupId)) continue;
        yield { groupId, group: undefined, core, offsets: ofGroup, commits: offsets.commitsOf(groupId) };
      }
    }
  }

  #lagOf({ groupId, group, core, offsets = new Map(), commits }: GroupSnapshot): GroupLag {
    const { replicas, world } = this.#deps;
    const now = world.clock.monotonic();
    const members =
      (group && core.typeOf(group).members(group))?.map((one) => assignedMemberOf(one, replicas.image)) ?? [];
    const partitions: PartitionLag[] = [];
    for (const [topic, committed] of offsets) {
      const reader = new Map<number, AssignedMember>();
      for (const member of members) for (const one of member.partitions.get(topic) ?? []) reader.set(one, member);
      for (const [partition, { offset }] of committed) {
        const history = this.#ends.of({ topic, partition });
        const isKnown = history !== undefined && history.end >= 0;
        partitions.push({
          groupId,
          topic,
          partition,
          offset,
          lag: isKnown ? Math.max(0, history.end - offset) : undefined,
          lagMs: isKnown ? history.ageOf(offset, now) : 0,
          member: reader.get(partition),
        });
      }
    }
    return {
      groupId,
      state: group?.state ?? 'Empty',
      ...(group === undefined ? { epoch: 0, protocolType: '', protocol: '' } : core.typeOf(group).summarize(group)),
      members,
      partitions,
      commits,
    };
  }
}

function* partitionsRead(groups: readonly GroupSnapshot[]): Generator<TopicPartition> {
  for (const { offsets = new Map() } of groups) {
    for (const [topic, partitions] of offsets) for (const partition of partitions.keys()) yield { topic, partition };
  }
}
