/** Computes one frame of `tidelog debug top`: topic throughput and consumer group lag. */
import type { Millis } from '@tidelog/base';

/** The state of all topics and groups at one point in time. */
export interface Snapshot {
  readonly at: Millis;
  readonly topics: readonly TopicState[];
  readonly groups: readonly GroupState[];
}

interface TopicState {
  readonly name: string;
  readonly partitions: number;
  /** The number of partitions whose end offset could not be fetched. */
  readonly unavailable: number;
  /** The sum of the end offsets of the available partitions. */
  readonly end: number;
  /** The topic's size, counting one replica of each partition. */
  readonly bytes: number;
}

interface GroupState {
  readonly groupId: string;
  readonly state: string;
  /** Undefined if the lag is unknown, for example because a partition is offline. */
  readonly lag: number | undefined;
}

export interface TopicRow extends TopicState {
  readonly recordsPerSecond: number;
  readonly bytesPerSecond: number;
}

export interface GroupRow extends GroupState {
  /** Positive if the lag is growing, and negative if the group is catching up. Undefined if either lag is unknown. */
  readonly lagPerSecond: number | undefined;
}

export interface Frame {
  readonly topics: readonly TopicRow[];
  readonly groups: readonly GroupRow[];
}

/** Computes the rates between two snapshots. Topics are sorted by throughput and groups by lag, highest first. */
export function frameOf(before: Snapshot, now: Snapshot): Frame {
  const seconds = Math.max(1, now.at - before.at) / 1000;
  const topicsThen = new Map(before.topics.map((topic) => [topic.name, topic]));
  const groupsThen = new Map(before.groups.map((group) => [group.groupId, group]));
  // Clamp the growth at 0. Retention and topic recreation make the totals shrink, which would otherwise appear as
  // negative throughput.
  const grown = (value: number, then: number): number => Math.max(0, value - then) / seconds;
  return {
    topics: now.topics
      .map((topic) => {
        const seen = topicsThen.get(topic.name);
        // Report no throughput for this interval if a partition has become available again. Otherwise its entire end
        // offset would be counted as newly produced records.
        const then = seen === undefined || seen.unavailable > topic.unavailable ? topic : seen;
        const recordsPerSecond = grown(topic.end, then.end);
        return { ...topic, recordsPerSecond, bytesPerSecond: grown(topic.bytes, then.bytes) };
      })
      .toSorted((a, b) => b.recordsPerSecond - a.recordsPerSecond || b.end - a.end || (a.name < b.name ? -1 : 1)),
    groups: now.groups
      .map((group) => {
        const then = groupsThen.get(group.groupId) ?? group;
        if (group.lag === undefined || then.lag === undefined) return { ...group, lagPerSecond: undefined };
        return { ...group, lagPerSecond: (group.lag - then.lag) / seconds };
      })
      .toSorted((a, b) => (b.lag ?? Infinity) - (a.lag ?? Infinity) || (a.groupId < b.groupId ? -1 : 1)),
  };
}
