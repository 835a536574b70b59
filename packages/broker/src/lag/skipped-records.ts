/** The event for records that were deleted before a consumer group or a share group consumed them. */
import type { LogEvent, TopicPartition } from '@tidelog/base';

export function skippedEvent(group: string, { topic, partition }: TopicPartition, records: number): LogEvent {
  const message = `${records} records of ${topic}-${partition} were deleted before group ${group} consumed them`;
  return { event: 'records-skipped', message, group, topic, partition, records };
}
