/** Which of the settings in the metadata must not be shown. */
import { ConfigResourceType } from './config-resource.ts';
import { brokerDefinition, configDefinitions } from './config-tables.ts';

/** A key that this version does not know may hold a secret, and counts as one. */
export function isSecretKey(resourceType: number, name: string): boolean {
  const { topic, group, clientMetrics } = configDefinitions;
  const definition =
    resourceType === ConfigResourceType.TOPIC
      ? topic.get(name)
      : (group.get(name) ?? clientMetrics.get(name) ?? brokerDefinition(name));
  return definition?.sensitive ?? true;
}
