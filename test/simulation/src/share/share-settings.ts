/** The topics, groups and broker settings of the share group workload. Locks are short, so that they often expire. */
import type { Millis } from '@tidelog/base';

/** The topic that the share consumers read. */
export const tasksTopic = 'tasks';
export const tasksGroup = 'task-runners';
export const deadTasksTopic = 'dlq.tasks';
export const taskDeliveryLimit = 4;

export const queueName = 'mail';
export const scheduleId = 'periodic';
/** Longer than any run and any clock error. */
export const reminderDelayMs: Millis = 1e13;
/** Starts the IDs of the jobs that are replaced. */
export const replacedPrefix = 'latest ';
export const jobAttempts = 3;

export const lockDurationMs: Millis = 3000;
export const longestDelayMs: Millis = 15_000;

export function shareProperties(): Readonly<Record<string, string>> {
  return {
    'group.share.min.record.lock.duration.ms': String(lockDurationMs),
    'group.share.record.lock.duration.ms': String(lockDurationMs),
    'group.share.min.session.timeout.ms': '6000',
    'group.share.session.timeout.ms': '6000',
    'group.share.min.heartbeat.interval.ms': '1000',
    'group.share.heartbeat.interval.ms': '1000',
    // These settings make the share coordinator write snapshots and prune its log many times per run.
    'share.coordinator.state.topic.num.partitions': '2',
    'share.coordinator.state.topic.prune.interval.ms': '5000',
    'share.coordinator.snapshot.update.records.per.snapshot': '10',
  };
}
