/** The shape of a lesson, and the actions and conditions that several lessons use. */
import { must } from '@tidelog/base';
import { healthOf } from '../cluster/core/narration.ts';
import type { Setup } from '../cluster/core/settings.ts';
import { leaderLog, type PartitionView, type View } from '../cluster/core/view.ts';
import type { Playground } from '../cluster/playground.ts';

/** In all texts, `**` marks a new term and a backtick marks code. */
export interface Lesson {
  /** The fragment of the lesson's URL. */
  readonly id: string;
  readonly title: string;
  readonly setup: Setup;
  readonly introduction: string;
  readonly steps: readonly Step[];
  /** The shell commands that do the same on the cluster of `npm start`. */
  readonly commands: readonly string[];
}

/** Virtual time stops between steps, so the picture shows what `outcome` describes for as long as the visitor reads. */
export interface Step {
  /** The label of the button that runs the step. */
  readonly action: string;
  /** Resolves when `outcome` is true. It must wait for conditions, because the timing changes with the product. */
  readonly run: (playground: Playground) => Promise<void>;
  readonly outcome: string;
}

/** Sends one record for each key, each in its own batch, and waits until they are fully replicated. */
export async function produce(playground: Playground, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    playground.producer.send(key);
    await playground.until(isAcknowledged);
  }
  await playground.until(isReplicated);
}

export function firstPartition({ partitions }: View): PartitionView {
  return must(partitions[0]);
}

export function leaderOf(view: View): number {
  return must(firstPartition(view).leader);
}

/** Returns a condition: the leader of the partition has exactly these records, such as `A1 B1`. */
export function logIs(values: string, partition = 0): (view: View) => boolean {
  return ({ partitions }) => {
    const records = leaderLog(must(partitions[partition]))?.records;
    return records?.map(({ value }) => value).join(' ') === values;
  };
}

/** Returns a condition: a consumer has read exactly these records. */
export function hasRead(values: string): (view: View) => boolean {
  return ({ groups }) => groups.some(({ consumers }) => consumers.some(({ recent }) => recent.join(' ') === values));
}

export function isAcknowledged({ counters }: View): boolean {
  return counters.acknowledged === counters.sent;
}

/** True if the in-sync replicas of each partition have the same records, and know that they are committed. */
export function isReplicated({ partitions }: View): boolean {
  return partitions.every((partition) => {
    const leader = leaderLog(partition);
    return partition.replicas
      .filter(({ brokerId }) => partition.isr.includes(brokerId))
      .every(({ log }) => log.highWatermark === leader?.endOffset && log.records.length === leader.records.length);
  });
}

export function hasNoLag({ groups }: View): boolean {
  return groups.every(({ offsets }) => offsets.every(({ lag }) => lag === 0));
}

export function isHealthy(view: View): boolean {
  return healthOf(view).tone === 'good' && isReplicated(view);
}
