/** Logs a warning for each dynamic setting that has no effect on this node, at startup and when the setting changes. */
import { ConfigResourceType, hiddenSettings, unprefixedKey, whyIneffective } from '@tidelog/config';
import { RateLimitedLog, type Logger, type World } from '@tidelog/base';
import { emptyMetadataImage, resourceOfKey, type MetadataPublisher } from '@tidelog/metadata';
import type { NodeConfig } from './node-config.ts';

const typeNames = new Map<number, string>(Object.entries(ConfigResourceType).map(([name, type]) => [type, name]));

export function dynamicConfigWarnings(
  { world, logger }: { readonly world: Pick<World, 'clock'>; readonly logger: Logger },
  { nodeId, layout, settings }: NodeConfig,
): MetadataPublisher {
  const log = new RateLimitedLog(world, logger);
  let previous = emptyMetadataImage.configs;
  const warnAboutHidden = (defaults: ReadonlyMap<string, string>): void => {
    for (const { key, value, staticKey, staticValue, command } of hiddenSettings(settings.staticConfig, defaults)) {
      if (previous.clusterDefault().get(key) === value) continue;
      const text = `a dynamic default overrides ${staticKey}=${staticValue} with ${key}=${value}`;
      log.write('warn', `hidden ${key}`, {}, `${text}. To use the configured value, run "${command}"`);
    }
  };
  return {
    name: 'configuration warnings',
    onMetadata({ configs }, { changes }) {
      for (const key of changes.configs.keys()) {
        const { resourceType, resourceName } = resourceOfKey(key);
        if (resourceType === ConfigResourceType.BROKER && resourceName !== '' && resourceName !== `${nodeId}`) continue;
        const before = previous.get(resourceType, resourceName);
        for (const [name, text] of configs.get(resourceType, resourceName)) {
          if (before.get(name) === text) continue;
          const why = whyIneffective({ resourceType, resourceName, name, text }, layout);
          if (why === undefined) continue;
          const fields = { resource: `${typeNames.get(resourceType)}:${resourceName}` };
          // The kinds of log lines are bounded, because only keys from the configuration tables have a reason.
          const kind = `${resourceType} ${unprefixedKey(name)}`;
          log.write('warn', kind, fields, `ignoring the dynamic setting ${name} because ${why}`);
        }
      }
      if (configs.clusterDefault() !== previous.clusterDefault()) warnAboutHidden(configs.clusterDefault());
      previous = configs;
    },
  };
}
