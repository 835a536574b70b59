import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, string, struct, uuid } from '../../schema/field.ts';

/** Renews a broker's lease, reports its metadata offset, and requests unfencing or controlled shutdown (KIP-631). */
// v1  reports offline log directories (KIP-858)
// v2  reports cordoned log directories (KIP-1066)
export const BrokerHeartbeat = api('BrokerHeartbeat', {
  key: 63,
  versions: [0, 2],
  flexibleSince: 0,

  request: {
    brokerId: int32(),
    brokerEpoch: int64({ default: -1 }),
    currentMetadataOffset: int64(),
    wantFence: boolean(),
    wantShutDown: boolean(),
    offlineLogDirs: array(uuid(), { since: 1, tag: 0 }),
    cordonedLogDirs: array(uuid(), { since: 2, nullable: true, default: null, tag: 1 }),
    // A ProgressReport. This field is specific to Tidelog, so its tag is far above Kafka's.
    progress: struct(
      {
        diskStalled: boolean(),
        eventLoopStalled: boolean(),
        eventLoopBusy: boolean(),
        unresponsiveLeaders: array(int32()),
        laggingFollowers: array(int32()),
        slowBrokers: array(int32()),
        recoveredBrokers: array(int32()),
      },
      { tag: 10_000 },
    ),
    // The disk usage of each online log directory, for the balancer. Directories on one file system have the same
    // `volume`. `deletedBytes` counts the deleted logs that wait for their removal.
    logDirs: array(
      { directoryId: uuid(), volume: string(), totalBytes: int64(), usedBytes: int64(), deletedBytes: int64() },
      { tag: 10_001 },
    ),
    // The logs that are not nearly empty. It is null unless the previous response had `wantsLogSizes`.
    logSizes: array(
      { topicId: uuid(), partition: int32(), directoryId: uuid(), bytes: int64() },
      { nullable: true, default: null, tag: 10_002 },
    ),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    isCaughtUp: boolean({ default: false }),
    isFenced: boolean({ default: true }),
    shouldShutDown: boolean(),
    // True if the broker is demoted, and its metadata is too stale to show that. This field is specific to Tidelog.
    shouldWithdraw: boolean({ default: false, tag: 10_000 }),
    wantsLogSizes: boolean({ default: false, tag: 10_001 }),
  },
});

/** A broker's observations for self-healing. Lists contain broker IDs, and the timeout is self.healing.timeout.ms. */
export interface ProgressReport {
  /** True if the sender has been unable to complete an append or to open a file for the timeout. */
  readonly diskStalled: boolean;
  /** True if the sender's event loop keeps stalling, for example because of blocking writes or a lack of CPU time. */
  readonly eventLoopStalled: boolean;
  /** True if the sender's event loop has recently been delayed even briefly. */
  readonly eventLoopBusy: boolean;
  /** The leaders from which the sender has received no successful Fetch response for the timeout. */
  readonly unresponsiveLeaders: readonly number[];
  /** The followers that the sender has removed from an ISR early, and that still lag by the timeout. */
  readonly laggingFollowers: readonly number[];
  /** The brokers that have recently been half a timeout behind. This includes the sender's own disks and event loop. */
  readonly slowBrokers: readonly number[];
  /** The demoted brokers that pass the sender's probes and keep up with its partitions. */
  readonly recoveredBrokers: readonly number[];
}
