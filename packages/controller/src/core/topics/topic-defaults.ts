/**
 * The effective configs of a topic without overrides. They are cached, because resolving them for each of the 10,000
 * topics that a request can name would block the event loop for more than a second.
 */
import { topicConfigOf, type ConfigTexts, type EffectiveConfigs, type Settings } from '@tidelog/config';
import type { ConfigsImage } from '@tidelog/metadata';

export interface DefaultsContext {
  readonly settings: Settings;
  readonly image: { readonly configs: ConfigsImage };
}

/** The defaults by static configuration, with the cluster-wide dynamic defaults that they are valid for. */
const cache = new WeakMap<ConfigTexts, { readonly clusterDefault: ConfigTexts; readonly defaults: EffectiveConfigs }>();

export function topicDefaults({ settings: { staticConfig }, image: { configs } }: DefaultsContext): EffectiveConfigs {
  const clusterDefault = configs.clusterDefault();
  const known = cache.get(staticConfig);
  if (known?.clusterDefault === clusterDefault) return known.defaults;
  const defaults = topicConfigOf({ configs, brokerId: -1, staticConfig }, new Map());
  cache.set(staticConfig, { clusterDefault, defaults });
  return defaults;
}
