/**
 * Keeps recent samples of consumer group offsets and lag, for the lag charts and the consume rate. It drops the oldest
 * samples, and keeps fewer of them when there are many groups.
 */
import type { Millis } from '@tidelog/base';
import { totalLag, type Visibility } from '@tidelog/operations';
import type { GroupHistory, GroupSummary } from '@tidelog/operations/views';

type GroupTopic = GroupSummary['topics'][number];

interface Sample {
  readonly time: Millis;
  readonly groups: ReadonlyMap<string, readonly GroupTopic[]>;
  readonly size: number;
}

/**
 * The maximum number of entries in all samples together. A sample has one entry per group and one more for each topic
 * that the group consumes.
 */
const maxEntries = 100_000;

export class GroupSamples {
  readonly #maxSamples: number;
  readonly #maxAgeMs: Millis;
  #samples: readonly Sample[] = [];

  constructor(maxSamples: number, maxAgeMs: Millis = Infinity) {
    this.#maxAgeMs = maxAgeMs;
    this.#maxSamples = maxSamples;
  }

  /** Adds a sample. Returns the number of records that all groups have consumed since the previous sample, by topic. */
  add(time: Millis, summaries: readonly Pick<GroupSummary, 'groupId' | 'topics'>[]): ReadonlyMap<string, number> {
    const before = this.#samples.at(-1);
    const read = new Map<string, number>();
    for (const { groupId, topics } of summaries) {
      const known = before?.groups.get(groupId) ?? [];
      for (const { name, committed } of topics) {
        // Count nothing for an offset that moved back, or for a new group, which has no previous offset to compare
        // with.
        const since = Math.max(0, committed - (known.find((one) => one.name === name)?.committed ?? committed));
        if (since > 0) read.set(name, (read.get(name) ?? 0) + since);
      }
    }
    const groups = new Map(summaries.map(({ groupId, topics }) => [groupId, topics]));
    const size = summaries.reduce((sum, { topics }) => sum + topics.length + 1, 0);
    const samples = [...this.#samples.filter((sample) => sample.time >= time - this.#maxAgeMs), { time, groups, size }];
    let entries = samples.reduce((sum, sample) => sum + sample.size, 0);
    while (samples.length > this.#maxSamples || (entries > maxEntries && samples.length > 1))
      entries -= samples.shift()?.size ?? 0;
    this.#samples = samples;
    return read;
  }

  clear(): void {
    this.#samples = [];
  }

  /**
   * Returns a group's lag history, counting only the topics that the viewer may describe. Samples in which the lag was
   * unknown are omitted.
   */
  historyOf(groupId: string, viewer: Visibility): GroupHistory {
    const seen = this.#samples.flatMap(({ time, groups }) => {
      const topics = groups.get(groupId)?.filter(({ name }) => viewer.canDescribe('TOPIC', name));
      const { lag, lagMs } = topics === undefined ? {} : totalLag(topics);
      return lag === undefined || lagMs === undefined ? [] : [{ time, lag, lagMs }];
    });
    return {
      times: seen.map(({ time }) => time),
      lag: seen.map(({ lag }) => lag),
      lagMs: seen.map(({ lagMs }) => lagMs),
    };
  }
}
