/** The resources that have dynamic configuration. */

/** Kafka's protocol codes for the resource types that have configuration. */
export const ConfigResourceType = { TOPIC: 2, BROKER: 4, BROKER_LOGGER: 8, CLIENT_METRICS: 16, GROUP: 32 } as const;

export type ConfigTexts = ReadonlyMap<string, string>;

/** The dynamic configuration of all resources at one point in the metadata log. */
export interface DynamicConfigs {
  topic(name: string): ConfigTexts;
  broker(id: number): ConfigTexts;
  /** The cluster-wide defaults of the broker settings. */
  clusterDefault(): ConfigTexts;
  group(groupId: string): ConfigTexts;
  clientMetrics(subscription: string): ConfigTexts;
}
