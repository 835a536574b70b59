/** Finds the static settings that a cluster-wide dynamic default overrides, as after a restore. */
import type { ConfigSynonym } from './config-definition.ts';
import type { ConfigTexts } from './config-resource.ts';
import { brokerDefinition, configDefinitions } from './config-tables.ts';
import { parsedOrDefault } from './config-value.ts';

export interface HiddenSetting {
  /** The dynamic default. */
  readonly key: string;
  readonly value: string;
  /** The ignored setting, which can be a synonym, such as `log.retention.hours` for `log.retention.ms`. */
  readonly staticKey: string;
  readonly staticValue: string;
  /** The command that puts the static value into effect. */
  readonly command: string;
}

/** Omits equal values, and secrets. */
export function hiddenSettings(staticConfig: ConfigTexts, dynamicDefaults: ConfigTexts): HiddenSetting[] {
  return [...dynamicDefaults].flatMap(([key, value]) => {
    const definition = brokerDefinition(key);
    if (definition === undefined || definition.sensitive || definition.update === 'read-only') return [];
    const hidden = overriddenBy(key).find(({ name }) => staticConfig.get(name));
    if (hidden === undefined) return [];
    const { name: staticKey, factor } = hidden;
    const staticValue = staticConfig.get(staticKey) ?? '';
    const parsed = parsedOrDefault(brokerDefinition(staticKey) ?? definition, staticValue);
    const converted = typeof parsed === 'number' && parsed > 0 ? parsed * factor : parsed;
    if (String(converted) === String(parsedOrDefault(definition, value))) return [];
    // Raising this default is the only way to change it, and reverting that would reduce durability.
    if (key === 'min.insync.replicas' && Number(value) > Number(staticValue)) return [];
    // Eligible leader replicas (KIP-966) require a dynamic default for this key.
    const change = key === 'min.insync.replicas' ? `--add-config ${key}=${staticValue}` : `--delete-config ${key}`;
    const command = `tidelog configs alter --entity-type brokers --entity-default ${change}`;
    return { key, value, staticKey, staticValue, command };
  });
}

/** Returns the key and its synonyms of lower precedence. */
function overriddenBy(key: string): readonly ConfigSynonym[] {
  const { synonyms } = configDefinitions.topic.values().find((one) => one.synonyms[0]?.name === key) ?? {};
  return synonyms ?? [{ name: key, factor: 1 }];
}
