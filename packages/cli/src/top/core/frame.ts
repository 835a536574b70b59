/** One frame of `tidelog top`: which topics are written to, and which groups fall behind. */
import type { Millis } from '@tidelog/core';

/** What is known at one moment. */
export interface Snapshot {
  readonly at: Millis;
  readonly topics: readonly TopicState[];
  readonly groups: readonly GroupState[];
}

export interface TopicState {
  readonly name: string;
  readonly partitions: number;
  /** Partitions whose leader has not said where they end. */
  readonly unanswered: number;
  /** Where the others end, added up. */
  readonly end: number;
  /** Of one replica of each partition. */
  readonly bytes: number;
}

export interface GroupState {
  readonly groupId: string;
  readonly state: string;
  readonly lag: number;
}

export interface TopicRow extends TopicState {
  readonly recordsPerSecond: number;
  readonly bytesPerSecond: number;
}

export interface GroupRow extends GroupState {
  /** Above zero it falls further behind, below it catches up. */
  readonly lagPerSecond: number;
}

export interface Frame {
  readonly topics: readonly TopicRow[];
  readonly groups: readonly GroupRow[];
}

/** What has happened between two looks: the busiest topics first, and the groups that are furthest behind. */
export function frameOf(before: Snapshot, now: Snapshot): Frame {
  const seconds = Math.max(1, now.at - before.at) / 1000;
  const topicsThen = new Map(before.topics.map((topic) => [topic.name, topic]));
  const groupsThen = new Map(before.groups.map((group) => [group.groupId, group]));
  // Deleted records take bytes away, and a topic that was made anew begins again: neither is a throughput.
  const grown = (value: number, then: number): number => Math.max(0, value - then) / seconds;
  return {
    topics: now.topics
      .map((topic) => {
        const seen = topicsThen.get(topic.name);
        // A partition that answers again brings all its records into the sum.
        const then = seen === undefined || seen.unanswered > topic.unanswered ? topic : seen;
        const recordsPerSecond = grown(topic.end, then.end);
        return { ...topic, recordsPerSecond, bytesPerSecond: grown(topic.bytes, then.bytes) };
      })
      .toSorted((a, b) => b.recordsPerSecond - a.recordsPerSecond || b.end - a.end || (a.name < b.name ? -1 : 1)),
    groups: now.groups
      .map((group) => {
        const then = groupsThen.get(group.groupId) ?? group;
        return { ...group, lagPerSecond: (group.lag - then.lag) / seconds };
      })
      .toSorted((a, b) => b.lag - a.lag || (a.groupId < b.groupId ? -1 : 1)),
  };
}
