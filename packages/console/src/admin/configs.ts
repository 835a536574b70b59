/** Builds the view of a topic's or broker's configuration: each value, its source, and the value that it overrides. */
import type { Admin, ConfigEntry, ConfigSource } from '@tidelog/client';
import type { ConfigView } from '@tidelog/operations/views';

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

/** Converts an inherited value to milliseconds. For example, `retention.ms` may inherit from `log.retention.hours`. */
function inMillis({ name, value }: ConfigEntry['synonyms'][number]): string | null {
  const unit = name.endsWith('.hours') ? 3_600_000 : name.endsWith('.minutes') ? 60_000 : undefined;
  return unit === undefined || !(Number(value) >= 0) ? value : String(Number(value) * unit);
}

function viewOf(name: string, entry: ConfigEntry, ownSource: ConfigSource): ConfigView {
  const { value, type, isSensitive, isReadOnly, synonyms, documentation } = entry;
  const isOwn = entry.source === ownSource;
  const next = isOwn ? synonyms.find(({ source }) => source !== ownSource) : undefined;
  const inherited = isOwn ? (next === undefined ? null : inMillis(next)) : value;
  const source = isOwn ? 'here' : (sources[entry.source] ?? 'default');
  return { name, value, type, source, inherited, isReadOnly, isSensitive, documentation: documentation ?? '' };
}
