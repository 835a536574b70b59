/** Identifies the dynamic settings whose values must be redacted. */
import { ConfigResourceType } from './config-resource.ts';
import { brokerDefinition, configDefinitions } from './config-tables.ts';

/** Returns true if a key is sensitive. An unknown key counts as sensitive, because it may hold a secret. */
export function isSecretKey(resourceType: number, name: string): boolean {
  const { topic, group, clientMetrics } = configDefinitions;
  const definition =
    resourceType === ConfigResourceType.TOPIC
      ? topic.get(name)
      : (group.get(name) ?? clientMetrics.get(name) ?? brokerDefinition(name));
  return definition?.sensitive ?? true;
}
