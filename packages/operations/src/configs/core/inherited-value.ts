import type { ConfigEntry, ConfigSource } from '@tidelog/client';
import { unitMsOf } from '@tidelog/base/units';

/**
 * Returns the value that takes effect if the override in `source` is removed, or null if the synonyms have none. It is
 * converted to milliseconds, because `retention.ms` may inherit from `log.retention.hours`.
 */
export function inheritedValue({ synonyms }: Pick<ConfigEntry, 'synonyms'>, source: ConfigSource): string | null {
  const next = synonyms.find((synonym) => synonym.source !== source);
  if (next === undefined || next.value === null) return null;
  const isConverted = /\.(hours|minutes)$/.test(next.name) && Number(next.value) >= 0;
  return isConverted ? String(Number(next.value) * (unitMsOf(next.name) ?? 1)) : next.value;
}
