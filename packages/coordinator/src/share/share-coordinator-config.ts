/** The share coordinator's configuration, from `share.coordinator.*`. */
import type { Millis } from '@tidelog/core';
import type { Codec } from '@tidelog/protocol';

export interface ShareCoordinatorConfig {
  /** share.coordinator.write.timeout.ms */
  readonly writeTimeoutMs: Millis;
  /** share.coordinator.load.buffer.size */
  readonly loadBufferBytes: number;
  /** share.coordinator.state.topic.compression.codec */
  readonly codec: Codec;
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number;
  /** share.coordinator.state.topic.prune.interval.ms */
  readonly pruneIntervalMs: Millis;
}
