/** Builds the view of a topic's or broker's configuration: each value, its source, and the value that it overrides. */
import type { Admin, ConfigEntry, ConfigSource, Kafka } from '@tidelog/client';
import { brokerDefinition } from '@tidelog/config';
import {
  checkConfigScope,
  inheritedValue,
  readLossWarnings,
  type ConfigChange,
  type Visibility,
} from '@tidelog/operations';
import type { ConfigPreview, ConfigView } from '@tidelog/operations/views';
import type { FastifyRequest } from 'fastify';
import { textFact } from '../core/conditions.ts';
import { checkExpected } from './conditions.ts';

const sources: Partial<Record<ConfigSource, ConfigView['source']>> = {
  DYNAMIC_BROKER_CONFIG: 'broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'cluster',
  STATIC_BROKER_CONFIG: 'file',
};

export async function readConfigs(admin: Admin, resource: ConfigChange['resource']): Promise<ConfigView[]> {
  const entries = await admin.describeConfig(resource, { includeSynonyms: true, includeDocumentation: true });
  const ownSource = ownSourceOf(resource);
  return Object.entries(entries)
    .map(([name, entry]) => viewOf(name, entry, ownSource))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function ownSourceOf(resource: ConfigChange['resource']): ConfigSource {
  if ('topic' in resource) return 'DYNAMIC_TOPIC_CONFIG';
  return resource.broker === null ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
}

/** The condition `overrides` has the resource's own value of each key that the request changes, or null. */
export async function alterConfigs(admin: Admin, request: FastifyRequest, change: ConfigChange): Promise<ConfigView[]> {
  const { resource, configs } = change;
  checkConfigScope(change);
  await checkExpected(request, 'The setting', async () => {
    const own = (await readConfigs(admin, resource)).filter(({ source }) => source === 'here');
    const valueOf = (key: string): string | null => textFact(own.find(({ name }) => name === key)?.value);
    return { overrides: Object.fromEntries(Object.keys(configs).map((key) => [key, valueOf(key)])) };
  });
  await admin.alterConfig(resource, configs);
  return await readConfigs(admin, resource);
}

/** Validates a change without applying it, and returns the existing records that it can delete. */
export async function previewConfigs(kafka: Kafka, change: ConfigChange, viewer: Visibility): Promise<ConfigPreview> {
  checkConfigScope(change);
  await kafka.admin.alterConfig(change.resource, change.configs, { validateOnly: true });
  return { warnings: await readLossWarnings(kafka, change, { visibility: viewer }) };
}

function viewOf(name: string, entry: ConfigEntry, ownSource: ConfigSource): ConfigView {
  const { value, type, isSensitive, isReadOnly, documentation } = entry;
  const isOwn = entry.source === ownSource;
  const inherited = isOwn ? inheritedValue(entry, ownSource) : value;
  const source = isOwn ? 'here' : (sources[entry.source] ?? 'default');
  const isClusterWide = ownSource !== 'DYNAMIC_TOPIC_CONFIG' && brokerDefinition(name)?.update === 'cluster-wide';
  return {
    name,
    value,
    type,
    source,
    inherited,
    isReadOnly,
    isClusterWide,
    isSensitive,
    documentation: documentation ?? '',
  };
}
