/** Computes the effective configs of a new topic, with the source of each value, for the CreateTopics response. */
import { ConfigResourceType, effectiveTopicConfig, type ConfigTexts } from '@tidelog/config';
import { ConfigsImage, resourceKey } from '@tidelog/metadata';
import type { TopicConfigs } from './config-changes.ts';
import type { DecisionContext } from './decision.ts';

export interface CreatedTopicConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
}

type ConfigsContext = Pick<DecisionContext, 'image' | 'config'>;

/** The cached effective configs of a topic without overrides, valid for the given cluster defaults. */
interface Defaults {
  readonly clusterDefault: ConfigTexts;
  readonly shown: readonly CreatedTopicConfig[];
}

/** Caches the defaults per static configuration, because most topics are created without overrides. */
const defaultsOf = new WeakMap<ConfigTexts, Defaults>();

export function createdTopicConfigs(context: ConfigsContext, configs: TopicConfigs): readonly CreatedTopicConfig[] {
  if (configs.length > 0) return compute(context, configs);
  const { staticConfigs } = context.config;
  const clusterDefault = context.image.configs.clusterDefault();
  const known = defaultsOf.get(staticConfigs);
  if (known?.clusterDefault === clusterDefault) return known.shown;
  const shown = compute(context, configs);
  defaultsOf.set(staticConfigs, { clusterDefault, shown });
  return shown;
}

function compute({ image, config }: ConfigsContext, configs: TopicConfigs): CreatedTopicConfig[] {
  const texts = new Map(configs.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const])));
  const name = '';
  const overlay = new ConfigsImage(image.configs.byResource.set(resourceKey(ConfigResourceType.TOPIC, name), texts));
  const effective = effectiveTopicConfig({ configs: overlay, brokerId: -1, staticConfig: config.staticConfigs }, name);
  return Array.from(effective.values(), ({ definition, value, source }) => ({
    name: definition.name,
    value: definition.sensitive ? null : value,
    readOnly: false,
    configSource: source,
    isSensitive: definition.sensitive,
  }));
}
