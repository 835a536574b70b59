/** The public API of the test kit. */
export type { BrokerAddress, ClusterOptions } from './cluster-options.ts';
export type { InterceptedRequest, Interception, InterceptOptions } from './intercept/intercept-options.ts';
export type { LogLine } from './log-line.ts';
export type {
  NewRecord,
  NewTypedRecord,
  ReadOptions,
  RecordFormat,
  TestRecord,
  TopicOptions,
  TopicSerde,
  TypedRecord,
  TypedTopic,
  WaitForGroupOptions,
  WaitForRecordsOptions,
  WaitForTypedRecordsOptions,
  WaitOptions,
} from './records.ts';
export type { Duration, TestClock } from './test-clock.ts';
export { createCluster, TestCluster, type CoordinatorKey, type MoveOptions } from './test-cluster.ts';
export { clusterFixture, createGlobalSetup, globalTeardown, type ClusterFixture } from './test-runners.ts';
