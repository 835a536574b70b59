/** Settings of topics and brokers: what they come to, where that is from, and what it would be otherwise. */
import { throwIfError, routeTo, type Cluster, type ConfigResource } from '@tidelog/client';
import type { ConfigView } from '@tidelog/operations/views';
import { DescribeConfigs, type ResponseOf } from '@tidelog/protocol';

type Entry = ResponseOf<typeof DescribeConfigs>['results'][number]['configs'][number];

const sources = { 1: 'here', 2: 'broker', 3: 'cluster', 4: 'file' } as const;
const types = ['', 'boolean', 'string', 'int', 'short', 'long', 'double', 'list', 'class', 'password'];

export async function readConfigs(
  cluster: Cluster,
  resource: Extract<ConfigResource, { topic: string } | { broker: number | null }>,
): Promise<ConfigView[]> {
  const isTopic = 'topic' in resource;
  const named = isTopic
    ? { resourceType: 2, resourceName: resource.topic }
    : { resourceType: 4, resourceName: String(resource.broker) };
  const resources = [{ ...named, configurationKeys: null }];
  const request = { resources, includeSynonyms: true, includeDocumentation: true };
  const target = isTopic ? routeTo.anyBroker : routeTo.broker(resource.broker ?? -1);
  const { results } = await cluster.request(target, DescribeConfigs, request);
  const { errorCode = 0, errorMessage, configs = [] } = results[0] ?? {};
  throwIfError(`Cannot read the settings of ${named.resourceName}`, errorCode, errorMessage);
  return configs.map((entry) => viewOf(entry, isTopic ? 1 : 2)).toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** A topic has `retention.ms` from the brokers' `log.retention.hours`, which comes in hours. */
function inMillis({ name, value }: Pick<Entry['synonyms'][number], 'name' | 'value'>): string | null {
  const unit = name.endsWith('.hours') ? 3_600_000 : name.endsWith('.minutes') ? 60_000 : undefined;
  return unit === undefined || !(Number(value) >= 0) ? value : String(Number(value) * unit);
}

function viewOf(entry: Entry, ownSource: number): ConfigView {
  const { name, value, configSource, isSensitive, readOnly: isReadOnly, synonyms, configType, documentation } = entry;
  const isOwn = configSource === ownSource;
  const next = isOwn ? synonyms.find(({ source }) => source !== ownSource) : undefined;
  const inherited = isOwn ? (next === undefined ? null : inMillis(next)) : value;
  const source = isOwn ? 'here' : (sources[configSource as keyof typeof sources] ?? 'default');
  const type = types[configType] ?? '';
  return { name, value, type, source, inherited, isReadOnly, isSensitive, documentation: documentation ?? '' };
}
