/** Resolves the settings of a group that are more than the value of one broker key. */
import { groupConfigValues, type Settings } from '@tidelog/config';
import type { Millis } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';

/** The timeouts of a consumer or share group: the broker's settings with the group's dynamic overrides. */
export interface GroupTimings {
  readonly sessionTimeoutMs: Millis;
  readonly heartbeatIntervalMs: Millis;
  readonly assignmentIntervalMs: Millis;
}

/** Takes tens of microseconds, so keep the result until the configs in the metadata change. */
export function groupTimingsOf(
  settings: Settings,
  { configs }: MetadataImage,
  { kind, groupId }: { readonly kind: 'consumer' | 'share'; readonly groupId: string },
): GroupTimings {
  const values = groupConfigValues(settings.contextOf(configs), groupId);
  return {
    sessionTimeoutMs: values[`${kind}.session.timeout.ms`],
    heartbeatIntervalMs: values[`${kind}.heartbeat.interval.ms`],
    assignmentIntervalMs: values[`${kind}.assignment.interval.ms`],
  };
}

/**
 * Returns the names by which consumers request the server-side assignors. The first one is the default. The setting
 * also accepts the class names of Kafka's built-in assignors.
 */
export function enabledAssignors(settings: Settings): string[] {
  const configured = settings.current['group.consumer.assignors'];
  return configured.map((name) => name.replace(/^.*\.(\w+)Assignor$/, '$1').toLowerCase());
}
