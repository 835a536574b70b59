/** The one place where the optional features restrict the config of a topic. */
import type { DecisionContext } from '../decision.ts';
import { checkQueueConfig, checkQueuePartitions } from './job-queue-rules.ts';
import { checkOffsetGapsConfig } from './offset-gap-rules.ts';
import type { MaybeRejection } from '../rejection.ts';
import { checkRegistryTopic } from './schema-registry-rules.ts';
import { checkTiering, type TopicConfigChange } from './tiering-rules.ts';

/** Applies the rules of all features to a new or reconfigured topic. Pass `partitions` only for a new topic. */
export function checkTopicRules(
  context: DecisionContext,
  change: TopicConfigChange,
  partitions?: number,
): MaybeRejection {
  return (
    checkRegistryTopic(change.topic, change.next, partitions) ??
    checkQueueConfig(change) ??
    checkOffsetGapsConfig(context.image, change) ??
    (partitions === undefined ? undefined : checkQueuePartitions(change.next, partitions)) ??
    checkTiering(context, change)
  );
}
