export { assert, AssertionError, must, unreachable } from './assert.ts';
export {
  BucketError,
  type Bucket,
  type BucketCallOptions,
  type BucketErrorKind,
  type ByteRange,
  type GetOptions,
  type ListedObject,
  type ListOptions,
  type ObjectBody,
  type ObjectPage,
  type ObjectSource,
  type PutOptions,
} from './bucket.ts';
export { bytesText } from './bytes-text.ts';
export { shellWord } from './shell-word.ts';
export { Chunks } from './chunks.ts';
export { getOrCreate, sameList, sumOf } from './collections.ts';
export type { Core } from './core.ts';
export { crc32c, crc32cOf } from './crc32c.ts';
export { DeadlineQueue, type DeadlineEntry } from './deadline-queue.ts';
export { Deadlines, type Deadline } from './deadlines.ts';
export { Driver } from './driver.ts';
export { brandErrorClasses } from './error-brands.ts';
export { eventDefinitions, logEvent, type LogEvent } from './events.ts';
export { silentLogger, type LogFields, type Logger, type LogLevel } from './logger.ts';
export { bindHostOf, isLoopback } from './loopback.ts';
export { addIpv6Loopback } from './node-localhost.ts';
export { nativeLibrary } from './native-library.ts';
export { PerClientLog } from './per-client-log.ts';
export { RateLimitedLog } from './rate-limited-log.ts';
export { SeededRandom, type Random } from './random.ts';
export { limitWarningRatio, registeredLimits, registerLimit, type Limit } from './limit-registry.ts';
export { PeakUsage } from './peak-usage.ts';
export { monitoredLimit, noStateLimit, StateLimit, textBytes } from './state-limit.ts';
export { firstStepOf, runSteps, type Stepped, type Steps, type StepsTo } from './steps.ts';
export { Scheduler } from './scheduler.ts';
export { PeriodicTask, type NextRun } from './periodic-task.ts';
export { sleep } from './sleep.ts';
export { Backlog, type SampleTime } from './backlog.ts';
export { backoffMs, type Backoff } from './backoff.ts';
export { TokenBucket, type TokenBucketOptions } from './token-bucket.ts';
export { TransferSize } from './transfer-size.ts';
export { unpooledCopy } from './unpooled-copy.ts';
export { errorMessage, toError } from './errors.ts';
export {
  isUuid,
  metadataTopicId,
  randomUuid,
  uuidFromBytes,
  uuidToBytes,
  writeUuid,
  zeroUuid,
  type Uuid,
} from './uuid.ts';
export {
  DiskError,
  type Clock,
  type ConnectOptions,
  type Disk,
  type DiskErrorCode,
  type DiskFile,
  type DiskPriority,
  type FileStat,
  type IsolatedDisk,
  type ListenOptions,
  type ListeningSocket,
  type Millis,
  type Network,
  type OpenMode,
  type ReplaceOptions,
  type Socket,
  type SocketHandlers,
  type Timer,
  type Timers,
  type TlsPeer,
  type VolumeSpace,
  type World,
} from './world.ts';
export {
  noMetrics,
  type Counter,
  type Gauge,
  type Histogram,
  type Labels,
  type MetricOptions,
  type Metrics,
  type Reading,
} from './metrics.ts';
export { NodeClock, NodeRandom, NodeTimers } from './node-timers.ts';
export { realTime, type RealTimer } from './node-real-time.ts';
export { isolateAllLookups, isolatedLookup } from './node-lookup.ts';
export { NodeNetwork, type OpenStream } from './node-network.ts';
export { createNodeWorld } from './node-world.ts';
export { NodeDisk } from './node-disk.ts';
export { nodeTls, writeLargeBuffersSeparately } from './node-tls.ts';
export { MemoryDisk, type DiskOperation } from './testing/memory-disk.ts';
export { modelSeeds } from './testing/model-seeds.ts';
export { testCa, testClient, testNode, testRenewedNode } from './testing/certificates.ts';
export { maxPassesPerTurn, TurnCallbacks } from './turn-callbacks.ts';
export { WindowedRate, type Windows } from './windowed-rate.ts';
export { coordinatorPartition } from './java-hash.ts';
export {
  internalTopics,
  isInternalTopic,
  isProtectedTopic,
  logOptionsOf,
  metadataTopic,
  mustReportEveryLoss,
  offsetsTopic,
  schemaRegistryTopic,
  shareStateTopic,
  transactionTopic,
  type LogOptions,
} from './internal-topics.ts';
export { isLegalTopicName, topicNameProblem } from './topic-name.ts';
export { escapeForTerminals, escapeLine, MultilineError } from './terminal-escapes.ts';
export { mapConcurrently } from './map-concurrently.ts';
export { counted } from './counted.ts';
export { PartitionMap } from './partition-map.ts';
export type { TopicPartition } from './topic-partition.ts';
export { version as tidelogVersion } from './version.ts';
export { addressText } from './address-text.ts';
export { isSamePath } from './same-path.ts';
export { unknownFormat } from './unknown-format.ts';
