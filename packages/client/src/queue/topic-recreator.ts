/**
 * Recreates a deleted topic of a queue while a write is waiting for it. The producer itself would wait until its
 * delivery timeout, and automatic creation would give the topic the wrong configuration.
 */
import type { Millis } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import type { QueueSpec } from './queue-setup.ts';

/** The minimum time between two set-ups of one queue. */
const intervalMs: Millis = 1000;

export class TopicRecreator {
  /** The earliest monotonic time of each queue's next set-up. It is infinite while a set-up is in flight. */
  readonly #notBefore = new Map<string, Millis>();
  readonly #setUp: (spec: QueueSpec) => Promise<unknown>;

  constructor(setUp: (spec: QueueSpec) => Promise<unknown>) {
    this.#setUp = setUp;
  }

  /** Awaits a write to `topic`. A failed set-up does not fail the write, because the metadata may only be stale. */
  async during<Result>(spec: QueueSpec, topic: string, write: Promise<Result>): Promise<Result> {
    const { metadata } = spec.cluster;
    const stopListening = metadata.onUpdate(() => {
      if (metadata.image.errorOf(topic) === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) void this.#recreate(spec, topic);
    });
    try {
      return await write;
    } finally {
      stopListening();
    }
  }

  async #recreate(spec: QueueSpec, topic: string): Promise<void> {
    const { name, cluster } = spec;
    const { clock } = cluster.world;
    if (clock.monotonic() < (this.#notBefore.get(name) ?? -Infinity)) return;
    this.#notBefore.set(name, Infinity);
    await this.#setUp(spec).catch((err: unknown) => {
      cluster.logger.warn({ queue: name, topic, err }, 'cannot recreate a missing topic of the queue');
    });
    this.#notBefore.set(name, clock.monotonic() + intervalMs);
  }
}
