/** The admin client's configuration of topics and brokers. */
import { AlterConfigs, DescribeConfigs, routeTo, type Kafka, type RequestTarget } from '@tidelog/client';
import { requireList, requireNumberOf, requireThat } from '../check.ts';
import { explaining, protocolError } from '../explain.ts';
import { ConfigResourceTypes, ConfigSource } from '../numbers.ts';
import type { OpenClient } from './open-client.ts';
import type { IResourceConfigEntry } from './topics.ts';

export interface ResourceConfigQuery {
  type: ConfigResourceTypes;
  name: string;
  configNames?: string[];
}

export interface ConfigSynonyms {
  configName: string;
  configValue: string;
  configSource: ConfigSource;
}

export interface ConfigEntries {
  configName: string;
  configValue: string;
  isDefault: boolean;
  configSource: ConfigSource;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
}

export interface DescribeConfigResponse {
  resources: {
    configEntries: ConfigEntries[];
    errorCode: number;
    errorMessage: string;
    resourceName: string;
    resourceType: ConfigResourceTypes;
  }[];
  throttleTime: number;
}

export interface IResourceConfig {
  type: ConfigResourceTypes;
  name: string;
  configEntries: IResourceConfigEntry[];
}

export interface AlteredConfigs {
  resources: { errorCode: number; errorMessage: string | null; resourceName: string; resourceType: number }[];
  throttleTime: number;
}

export interface ConfigAdmin {
  describeConfigs(request: {
    resources: ResourceConfigQuery[];
    includeSynonyms?: boolean;
  }): Promise<DescribeConfigResponse>;
  /** Replaces the configuration: what is not named is back at its default. */
  alterConfigs(request: { validateOnly?: boolean; resources: IResourceConfig[] }): Promise<AlteredConfigs>;
}

export function configAdmin(open: OpenClient): ConfigAdmin {
  return {
    async describeConfigs({ resources, includeSynonyms = false }) {
      checkResources(resources);
      const kafka = await open();
      const answers = resources.map((resource) => describeConfig(kafka, resource, includeSynonyms));
      return { resources: (await Promise.all(answers)).flat(), throttleTime: 0 };
    },
    async alterConfigs({ resources, validateOnly = false }) {
      checkResources(resources);
      for (const { configEntries } of resources) {
        requireList('resource configEntries', configEntries);
        const isText = configEntries.every(({ name, value }) => typeof name === 'string' && typeof value === 'string');
        requireThat(isText, `Invalid resource config value: ${JSON.stringify(configEntries)}`);
      }
      const kafka = await open();
      const answers = resources.map((resource) => alterConfig(kafka, resource, validateOnly));
      return { resources: (await Promise.all(answers)).flat(), throttleTime: 0 };
    },
  };
}

function checkResources(resources: readonly ResourceConfigQuery[]): void {
  requireList('resources', resources);
  requireThat(resources.length > 0, 'Resources array cannot be empty');
  for (const resource of resources) {
    requireNumberOf('resource type', ConfigResourceTypes, resource.type);
    const { name } = resource;
    requireThat(typeof name === 'string' && name !== '', `Invalid resource name ${name}: ${JSON.stringify(resource)}`);
  }
}

/** What a broker is configured with it says itself. */
function targetOf({ type, name }: { readonly type: number; readonly name: string }): RequestTarget {
  const isBroker = type === ConfigResourceTypes.BROKER || type === ConfigResourceTypes.BROKER_LOGGER;
  return isBroker ? routeTo.broker(Number(name)) : routeTo.anyBroker;
}

async function describeConfig({ cluster }: Kafka, resource: ResourceConfigQuery, includeSynonyms: boolean) {
  const { type: resourceType, name: resourceName, configNames: configurationKeys = null } = resource;
  const request = { resources: [{ resourceType, resourceName, configurationKeys }], includeSynonyms };
  const { results } = await explaining(() => cluster.request(targetOf(resource), DescribeConfigs, request));
  return results.map(({ errorCode, errorMessage, configs }) => {
    if (errorCode !== 0) throw protocolError(errorCode, errorMessage ?? `Cannot describe ${resourceName}`);
    const configEntries = configs.map(({ name, value, configSource, isSensitive, readOnly, synonyms }) => ({
      configName: name,
      configValue: value as string,
      isDefault: configSource === ConfigSource.DEFAULT_CONFIG,
      configSource: configSource as ConfigSource,
      isSensitive,
      readOnly,
      configSynonyms: synonyms.map((one) => ({
        configName: one.name,
        configValue: one.value as string,
        configSource: one.source as ConfigSource,
      })),
    }));
    return { errorCode, errorMessage: errorMessage as string, resourceType, resourceName, configEntries };
  });
}

async function alterConfig({ cluster }: Kafka, resource: IResourceConfig, validateOnly: boolean) {
  const { type: resourceType, name: resourceName, configEntries: configs } = resource;
  const request = { resources: [{ resourceType, resourceName, configs }], validateOnly };
  const { responses } = await explaining(() => cluster.request(targetOf(resource), AlterConfigs, request));
  return responses.map(({ errorCode, errorMessage }) => {
    if (errorCode !== 0) throw protocolError(errorCode, errorMessage ?? `Cannot configure ${resourceName}`);
    return { errorCode, errorMessage, resourceType, resourceName };
  });
}
