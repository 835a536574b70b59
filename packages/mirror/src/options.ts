import type { Kafka } from '@tidelog/client';
import type { Logger, Millis } from '@tidelog/base';
import type { Encoding } from './core/batch-encoder.ts';

/** Identifies a mirror. All operations on one mirror take the same options. */
export interface MirrorOptions extends Encoding {
  readonly source: Kafka;
  readonly target: Kafka;
  /** Names the mirror's journal, transactional ID and consumer group. */
  readonly name: string;
  /** Selects the topics. The default is all topics except the internal ones. */
  readonly topics?: ((topic: string) => boolean) | undefined;
  /** True if the target topics have other writers. The mirror then copies only records. */
  readonly merge?: boolean | undefined;
  readonly acls?: boolean | undefined;
  /** How often the mirror copies topics, settings and group offsets. */
  readonly intervalMs: Millis;
  readonly logger: Logger;
  /** Receives a line about the progress of a long operation, about once per second. */
  readonly onProgress?: ((text: string) => void) | undefined;
}
