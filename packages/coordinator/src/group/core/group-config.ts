/** The group coordinator's configuration. Field names follow Kafka's keys, and durations are in milliseconds. */
import type { Millis } from '@tidelog/core';

export type MigrationPolicy = 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional';

/** The timeouts of a consumer or share group: the broker's settings with the group's dynamic overrides. */
export interface ConsumerGroupTimings {
  readonly sessionTimeoutMs: Millis;
  readonly heartbeatIntervalMs: Millis;
  readonly assignmentIntervalMs: Millis;
}

export interface GroupConfig {
  /** group.min.session.timeout.ms */
  readonly minSessionTimeoutMs: Millis;
  /** group.max.session.timeout.ms */
  readonly maxSessionTimeoutMs: Millis;
  /** group.max.size */
  readonly maxSize: number;
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: Millis;
  /** offset.metadata.max.bytes */
  readonly offsetMetadataMaxBytes: number;
  /** offsets.retention.minutes, in milliseconds */
  readonly offsetsRetentionMs: Millis;
  /** offsets.retention.check.interval.ms */
  readonly offsetsRetentionCheckIntervalMs: Millis;
  /** group.consumer.max.size */
  readonly consumerMaxSize: number;
  /** group.consumer.assignors: the first one is the default. */
  readonly consumerAssignors: readonly string[];
  /** group.consumer.migration.policy */
  readonly migrationPolicy: MigrationPolicy;
  /** group.consumer.regex.refresh.interval.ms */
  readonly regexRefreshIntervalMs: Millis;
  /** True if group.coordinator.rebalance.protocols includes `consumer`. */
  readonly consumerProtocolEnabled: boolean;
  /** group.share.max.size */
  readonly shareMaxSize: number;
  /** max.groups.bytes */
  readonly groupsMaxBytes: number;
  /** max.group.members.bytes */
  readonly membersMaxBytes: number;
  /** max.committed.offsets.bytes */
  readonly offsetsMaxBytes: number;
}

/** How long a new member's JoinGroup may stay pending, as in Kafka's `classic.group.new.member.join.timeout`. */
export const newMemberJoinTimeoutMs = 300_000;

export const defaultGroupConfig: GroupConfig = {
  minSessionTimeoutMs: 6000,
  maxSessionTimeoutMs: 1_800_000,
  maxSize: 2_147_483_647,
  initialRebalanceDelayMs: 3000,
  offsetMetadataMaxBytes: 4096,
  offsetsRetentionMs: 10_080 * 60_000,
  offsetsRetentionCheckIntervalMs: 600_000,
  consumerMaxSize: 2_147_483_647,
  consumerAssignors: ['uniform', 'range'],
  migrationPolicy: 'bidirectional',
  regexRefreshIntervalMs: 600_000,
  consumerProtocolEnabled: true,
  shareMaxSize: 200,
  groupsMaxBytes: Infinity,
  membersMaxBytes: Infinity,
  offsetsMaxBytes: Infinity,
};

export const defaultConsumerGroupTimings: ConsumerGroupTimings = {
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 5000,
  assignmentIntervalMs: 1000,
};
