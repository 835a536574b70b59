/** Builds the view of a topic's or broker's configuration: each value, its source, and the value that it overrides. */
import type { Admin, ConfigEntry, ConfigSource, Kafka } from '@tidelog/client';
import { inheritedValue, readLossWarnings, type ConfigChange, type Visibility } from '@tidelog/operations';
import type { ConfigPreview, ConfigView } from '@tidelog/operations/views';
import { bytesText } from '../core/format.ts';

const sources: Partial<Record<ConfigSource, ConfigView['source']>> = {
  DYNAMIC_BROKER_CONFIG: 'broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'cluster',
  STATIC_BROKER_CONFIG: 'file',
};

export async function readConfigs(
  admin: Admin,
  resource: { readonly topic: string } | { readonly broker: number },
): Promise<ConfigView[]> {
  const entries = await admin.describeConfig(resource, { includeSynonyms: true, includeDocumentation: true });
  const ownSource = 'topic' in resource ? 'DYNAMIC_TOPIC_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
  return Object.entries(entries)
    .map(([name, entry]) => viewOf(name, entry, ownSource))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Validates a change without applying it, and returns the existing records that it can delete. */
export async function previewConfigs(kafka: Kafka, change: ConfigChange, viewer: Visibility): Promise<ConfigPreview> {
  await kafka.admin.alterConfig(change.resource, change.configs, { validateOnly: true });
  return { warnings: await readLossWarnings(kafka, change, { visibility: viewer, bytesText }) };
}

function viewOf(name: string, entry: ConfigEntry, ownSource: ConfigSource): ConfigView {
  const { value, type, isSensitive, isReadOnly, documentation } = entry;
  const isOwn = entry.source === ownSource;
  const inherited = isOwn ? inheritedValue(entry, ownSource) : value;
  const source = isOwn ? 'here' : (sources[entry.source] ?? 'default');
  return { name, value, type, source, inherited, isReadOnly, isSensitive, documentation: documentation ?? '' };
}
