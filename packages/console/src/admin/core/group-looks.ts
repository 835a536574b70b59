/**
 * How far groups were at each look of late, for plots of what they are behind and for how much they read. The oldest
 * looks are forgotten, sooner where there are very many groups.
 */
import type { Millis } from '@tidelog/core';
import type { Sight } from '@tidelog/operations';
import type { GroupHistory, GroupSummary } from '@tidelog/operations/views';

type GroupTopic = GroupSummary['topics'][number];

interface Look {
  readonly time: Millis;
  readonly groups: ReadonlyMap<string, readonly GroupTopic[]>;
  readonly size: number;
}

/** One for each topic of each group. */
const mostEntries = 100_000;

export class GroupLooks {
  readonly #most: number;
  #looks: readonly Look[] = [];

  constructor(mostLooks: number) {
    this.#most = mostLooks;
  }

  /** Returns how many records of each topic were read since the last look, by all groups together. */
  add(time: Millis, summaries: readonly Pick<GroupSummary, 'groupId' | 'topics'>[]): ReadonlyMap<string, number> {
    const before = this.#looks.at(-1);
    const read = new Map<string, number>();
    for (const { groupId, topics } of summaries) {
      const known = before?.groups.get(groupId) ?? [];
      for (const { name, committed } of topics) {
        // A group that was moved back has read nothing; one that has just appeared did so at some time.
        const since = Math.max(0, committed - (known.find((one) => one.name === name)?.committed ?? committed));
        if (since > 0) read.set(name, (read.get(name) ?? 0) + since);
      }
    }
    const groups = new Map(summaries.map(({ groupId, topics }) => [groupId, topics]));
    const size = summaries.reduce((sum, { topics }) => sum + topics.length + 1, 0);
    const looks = [...this.#looks, { time, groups, size }];
    let entries = looks.reduce((sum, look) => sum + look.size, 0);
    while (looks.length > this.#most || (entries > mostEntries && looks.length > 1))
      entries -= looks.shift()?.size ?? 0;
    this.#looks = looks;
    return read;
  }

  forget(): void {
    this.#looks = [];
  }

  /** Of the topics that somebody may see. */
  of(groupId: string, viewer: Sight): GroupHistory {
    const seen = this.#looks.flatMap(({ time, groups }) => {
      const topics = groups.get(groupId)?.filter(({ name }) => viewer.sees('TOPIC', name));
      return topics === undefined ? [] : [{ time, topics }];
    });
    return {
      times: seen.map(({ time }) => time),
      lag: seen.map(({ topics }) => topics.reduce((sum, { lag }) => sum + lag, 0)),
      lagMs: seen.map(({ topics }) => topics.reduce((most, { lagMs = 0 }) => Math.max(most, lagMs), 0)),
    };
  }
}
