/**
 * Validates topic names and detects collisions. Metric names replace '.' with '_', so two topics whose names differ
 * only in those characters would share their metrics.
 */
import { getOrCreate, internalTopics, metadataTopic, topicNameProblem } from '@tidelog/base';
import type { MetadataChanges, MetadataImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { rejection, type MaybeRejection } from '../rejection.ts';

export function checkTopicName(name: string): MaybeRejection {
  const detail = whyInvalid(name);
  return detail === undefined ? undefined : rejection(ErrorCode.INVALID_TOPIC_EXCEPTION, detail);
}

function whyInvalid(name: string): string | undefined {
  const problem = topicNameProblem(name);
  if (problem !== undefined) return `Topic name is invalid: ${problem}`;
  return name === metadataTopic ? `Creation of internal topic ${metadataTopic} is prohibited.` : undefined;
}

/** Rejects a name that differs only in case from an existing, internal or `requested` topic. */
export function checkCaseVariants(name: string, image: MetadataImage, requested: Iterable<string>): MaybeRejection {
  const existing = Array.from(image.topics, (topic) => topic.name);
  const names = [metadataTopic, ...internalTopics, ...existing, ...requested];
  const other = names.find((one) => one !== name && one.toLowerCase() === name.toLowerCase());
  if (other === undefined) return undefined;
  const detail = `Topic '${name}' collides with topic '${other}', because the file system ignores case.`;
  return rejection(ErrorCode.INVALID_TOPIC_EXCEPTION, detail);
}

/** Indexes topic names by their form in metric names. Only names that contain '.' or '_' can collide. */
export class TopicCollisions {
  readonly #names = new Map<string, Set<string>>();

  static of(image: MetadataImage): TopicCollisions {
    const collisions = new TopicCollisions();
    for (const topic of image.topics) collisions.add(topic.name);
    return collisions;
  }

  /** Returns an existing topic name that collides with `name`, or undefined if there is none. */
  find(name: string): string | undefined {
    if (!canCollide(name)) return undefined;
    for (const other of this.#names.get(normalized(name)) ?? []) if (other !== name) return other;
    return undefined;
  }

  add(name: string): void {
    if (!canCollide(name)) return;
    getOrCreate(this.#names, normalized(name), () => new Set()).add(name);
  }

  remove(name: string): void {
    if (!canCollide(name)) return;
    const key = normalized(name);
    const names = this.#names.get(key);
    names?.delete(name);
    if (names?.size === 0) this.#names.delete(key);
  }

  /** Updates the index with the topic changes of a metadata delta. */
  apply({ topics }: MetadataChanges): void {
    for (const topic of topics.deleted.values()) this.remove(topic.name);
    for (const topic of topics.changed.values()) if (topic.base === undefined) this.add(topic.name);
  }
}

function canCollide(name: string): boolean {
  return name.includes('.') || name.includes('_');
}

function normalized(name: string): string {
  return name.replaceAll('.', '_');
}
