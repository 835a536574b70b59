/** Tracks paused topics and partitions independently of the assignment, so that pauses survive rebalances. */
import { partitionIn } from '../check.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';

/** Some partitions of one topic. */
export type TopicPartitions = {
  /** The topic name. */
  topic: string;
  /** The partition numbers. */
  partitions: number[];
};

/** A topic to pause or resume. Without `partitions`, it applies to the whole topic. */
export interface PauseOf {
  topic: string;
  partitions?: number[];
}

export class PausedPartitions {
  readonly #topics = new Set<string>();
  readonly #partitions = new Map<string, Set<number>>();

  has(topic: string, partition: number): boolean {
    return this.#topics.has(topic) || this.#partitions.get(topic)?.has(partition) === true;
  }

  pause({ topic, partitions }: PauseOf): void {
    if (partitions === undefined) return void this.#topics.add(topic);
    const paused = this.#partitions.get(topic) ?? new Set();
    for (const partition of partitions.map(partitionIn)) paused.add(partition);
    this.#partitions.set(topic, paused);
  }

  /** Resumes a topic or partitions. If the whole topic was paused, the other `assigned` partitions stay paused. */
  resume({ topic, partitions }: PauseOf, assigned: readonly number[]): void {
    if (this.#topics.delete(topic) && partitions !== undefined) this.pause({ topic, partitions: [...assigned] });
    if (partitions === undefined) this.#partitions.delete(topic);
    else for (const partition of partitions) this.#partitions.get(topic)?.delete(partitionIn(partition));
  }
}

/** Validates the argument of `pause` or `resume`. */
export function checkPauses(wanted: readonly PauseOf[]): void {
  for (const one of wanted) {
    if (!one?.topic) throw new KafkaJSNonRetriableError(`Invalid topic ${one?.topic}: expected a non-empty string`);
    const { partitions } = one;
    if (partitions === undefined || (Array.isArray(partitions) && !partitions.some(Number.isNaN))) continue;
    const text = `Array of valid partitions required to pause specific partitions instead of ${String(partitions)}`;
    throw new KafkaJSNonRetriableError(text);
  }
}
