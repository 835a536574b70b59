/** Reads the journals of the other mirrors on both clusters, to detect a duplicate, a loop or a rollback. */
import { hasCode, type Kafka } from '@tidelog/client';
import type { Millis, Uuid } from '@tidelog/base';
import type { TopicIdPartition } from './core/checkpoint.ts';
import { journalPrefix } from './core/names.ts';
import type { OtherCopy } from './core/partition-start.ts';
import { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';

/** How long the journals are reused for a partition that is cut over or could not start. */
const reuseMs: Millis = 30_000;

export class OtherJournals {
  readonly #options: MirrorOptions;
  /** The partitions that were looked up before. Any other one needs journals from the current pass. */
  readonly #knownPartitions = new Set<string>();
  #cached: { readonly journals: Promise<Journal[]>; readonly loadedAt: Millis } | undefined;
  #passStartedAt: Millis = -Infinity;

  constructor(options: MirrorOptions) {
    this.#options = options;
  }

  /** Begins a pass over all topics, in which the journals are loaded at most once. */
  beginPass(): void {
    this.#passStartedAt = this.#options.source.cluster.world.clock.monotonic();
  }

  /** Returns the copies of a partition, in either direction, that follow a generation. By default it returns all. */
  async laterCopies(source: TopicIdPartition, targetId: Uuid, generation = -1): Promise<OtherCopy[]> {
    const key = `${source.topic}/${source.partition}/${targetId}`;
    const journals = await this.#journals(this.#knownPartitions.has(key) ? reuseMs : 0);
    const copies: OtherCopy[] = [];
    for (const journal of journals) {
      const reverse = journal.partition({ ...source, topicId: targetId }, source.topicId);
      const partition = reverse ?? journal.partition(source, targetId);
      if (partition === undefined || partition.checkpoint.generation <= generation) continue;
      copies.push({ mirrorName: journal.name, isReverse: reverse !== undefined, partition });
    }
    this.#knownPartitions.add(key);
    return copies;
  }

  #journals(maxAgeMs: Millis): Promise<Journal[]> {
    if (this.#cached === undefined || this.#cached.loadedAt < this.#passStartedAt - maxAgeMs) {
      this.#cached = { journals: this.#loadBothSides(), loadedAt: this.#passStartedAt };
    }
    return this.#cached.journals;
  }

  async #loadBothSides(): Promise<Journal[]> {
    try {
      const sides = await Promise.all([this.#load(this.#options.source), this.#load(this.#options.target)]);
      return sides.flat();
    } catch (error) {
      this.#cached = undefined;
      throw error;
    }
  }

  async #load(kafka: Kafka): Promise<Journal[]> {
    const { source, target, name: ownName, merge: isOwnOnSource = false } = this.#options;
    const isOnSource = kafka === source;
    const topics = await kafka.admin.listTopics();
    const journals: Journal[] = [];
    for (const topic of topics) {
      if (!topic.startsWith(journalPrefix)) continue;
      const name = topic.slice(journalPrefix.length);
      if (name === ownName && isOnSource === isOwnOnSource) continue;
      try {
        journals.push(await new Journal({ source, target, name, merge: isOnSource }).load());
      } catch (error) {
        // The mirror of another team must not prevent this one from starting.
        if (!hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      }
    }
    return journals;
  }
}
