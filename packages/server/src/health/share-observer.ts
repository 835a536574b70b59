/** Observes the share groups and share-partitions of a broker, and measures how long their problems have lasted. */
import type { Broker } from '@tidelog/broker';
import type { Clock, Millis } from '@tidelog/core';
import {
  maxReportedItems,
  queueTopics,
  type NodeReport,
  type SharePartitionReport,
  type UnattendedShareGroup,
} from '@tidelog/operations';
import { UnchangedSince } from './core/unchanged-since.ts';
import type { ShareGroupLags } from './share-group-lags.ts';

export class ShareObserver {
  readonly #broker: Broker;
  readonly #lags: ShareGroupLags;
  readonly #clock: Clock;
  readonly #problems = new UnchangedSince();

  constructor(broker: Broker, lags: ShareGroupLags, clock: Clock) {
    this.#broker = broker;
    this.#lags = lags;
    this.#clock = clock;
  }

  observe(): Pick<NodeReport, 'sharePartitions' | 'unattendedShareGroups'> {
    this.#problems.nextRound();
    // If a list is truncated, keep the entries that need attention most.
    const partitions = this.#partitions().toSorted((a, b) => b.archiving - a.archiving);
    const groups = this.#unattendedGroups().toSorted((a, b) => Number(b.isQueue) - Number(a.isQueue));
    return {
      sharePartitions: partitions.slice(0, maxReportedItems),
      unattendedShareGroups: groups.slice(0, maxReportedItems),
    };
  }

  #partitions(): SharePartitionReport[] {
    return [...this.#broker.shares.stats()].flatMap((stats) => {
      const { groupId, acquired, archiving, deadLetterError: reason } = stats;
      if (acquired + archiving === 0) return [];
      const report = { groupId, partition: `${stats.topic}-${stats.partition}`, acquired, archiving };
      if (archiving === 0 || reason === undefined) return [report];
      const failingMs = this.#lastedMs(`write ${report.partition} ${groupId}`);
      return [{ ...report, deadLetterFailure: { reason, failingMs } }];
    });
  }

  #unattendedGroups(): UnattendedShareGroup[] {
    const { queues } = this.#lags;
    // Ignore the groups of the delayed topics, because their lag includes jobs that are not due yet.
    const delayed = new Set(Array.from(queues, (name) => queueTopics(name).delayed));
    return this.#lags.latest().flatMap(({ groupId, members, topics }) => {
      const lag = [...topics.values()].reduce((sum, one) => sum + one, 0);
      if (members > 0 || lag === 0 || delayed.has(groupId)) return [];
      return [{ groupId, lag, isQueue: queues.has(groupId), unattendedMs: this.#lastedMs(`group ${groupId}`) }];
    });
  }

  #lastedMs(problem: string): Millis {
    return this.#problems.observe(problem, true, this.#clock.monotonic());
  }
}
