/** Configuration of topics, brokers and groups. */
import { DescribeConfigs, IncrementalAlterConfigs, ListConfigResources } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import type { AdminOptions } from './items.ts';
import type { ConfigValue } from './topics.ts';

/** What has configuration. `broker: null` is the default of all brokers. */
export type ConfigResource =
  | { readonly topic: string }
  | { readonly broker: number | null }
  /** How much a broker logs. */
  | { readonly brokerLogger: number }
  | { readonly group: string };

export interface ConfigEntry {
  /** Null where it is a secret, or not set. */
  readonly value: string | null;
  /** Nobody has set it. */
  readonly isDefault: boolean;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
}

const defaultSource = 5;

export async function describeConfig(
  cluster: Cluster,
  resource: ConfigResource,
  options: AdminOptions,
): Promise<Record<string, ConfigEntry>> {
  const { target, title, ...named } = wireResource(resource);
  const request = { resources: [{ ...named, configurationKeys: null }] };
  const { results } = await cluster.request(target, DescribeConfigs, request, options);
  throwIfError(`Cannot read the configuration of ${title}`, results[0]?.errorCode ?? 0, results[0]?.errorMessage);
  return Object.fromEntries(
    (results[0]?.configs ?? []).map(({ name, value, configSource, readOnly: isReadOnly, isSensitive }) => {
      return [name, { value, isDefault: configSource === defaultSource, isReadOnly, isSensitive }];
    }),
  );
}

/** Null takes a key back to its default; keys that are not named stay as they are. */
export async function alterConfig(
  cluster: Cluster,
  { resource, changes }: { resource: ConfigResource; changes: Readonly<Record<string, ConfigValue | null>> },
  options: AdminOptions,
): Promise<void> {
  const { target, title, ...named } = wireResource(resource);
  const configs = Object.entries(changes).map(([name, value]) => {
    return { name, value: value === null ? null : String(value), configOperation: value === null ? 1 : 0 };
  });
  const request = { resources: [{ ...named, configs }], validateOnly: false };
  const { responses } = await cluster.request(target, IncrementalAlterConfigs, request, options);
  throwIfError(`Cannot change the configuration of ${title}`, responses[0]?.errorCode ?? 0, responses[0]?.errorMessage);
}

/** What can be configured, of the kinds that this client knows. */
export async function listConfigResources(cluster: Cluster, options: AdminOptions): Promise<ConfigResource[]> {
  const answer = await cluster.request(routeTo.anyBroker, ListConfigResources, { resourceTypes: [] }, options);
  throwIfError('Cannot list what can be configured', answer.errorCode);
  return answer.configResources.flatMap(({ resourceType, resourceName: name }): ConfigResource[] => {
    switch (resourceType) {
      case resourceTypes.topic:
        return [{ topic: name }];
      case resourceTypes.broker:
        return [{ broker: Number(name) }];
      case resourceTypes.brokerLogger:
        return [{ brokerLogger: Number(name) }];
      case resourceTypes.group:
        return [{ group: name }];
      default:
        return [];
    }
  });
}

const resourceTypes = { topic: 2, broker: 4, brokerLogger: 8, group: 32 } as const;

interface WireResource {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly title: string;
  readonly target: RequestTarget;
}

function wireResource(resource: ConfigResource): WireResource {
  if ('topic' in resource) {
    const { topic } = resource;
    return {
      resourceType: resourceTypes.topic,
      resourceName: topic,
      title: `topic ${topic}`,
      target: routeTo.anyBroker,
    };
  }
  if ('group' in resource) {
    const { group } = resource;
    return {
      resourceType: resourceTypes.group,
      resourceName: group,
      title: `group ${group}`,
      target: routeTo.anyBroker,
    };
  }
  const [resourceType, nodeId] =
    'broker' in resource
      ? [resourceTypes.broker, resource.broker]
      : [resourceTypes.brokerLogger, resource.brokerLogger];
  if (nodeId === null) return { resourceType, resourceName: '', title: 'all brokers', target: routeTo.anyBroker };
  // Only the broker itself knows what is in its file, and what it logs.
  return { resourceType, resourceName: String(nodeId), title: `broker ${nodeId}`, target: routeTo.broker(nodeId) };
}
