/** The dynamic configs of all resources in a metadata image, as unparsed strings. */
import { ConfigResourceType, type ConfigTexts } from '@tidelog/config';
import { PersistentMap } from '../persistent-map.ts';

/** Returns the key under which the image stores a resource's configs. */
export function resourceKey(resourceType: number, resourceName: string): string {
  return `${resourceType}:${resourceName}`;
}

export function resourceOfKey(key: string): { readonly resourceType: number; readonly resourceName: string } {
  const at = key.indexOf(':');
  return { resourceType: Number(key.slice(0, at)), resourceName: key.slice(at + 1) };
}

const none: ConfigTexts = new Map();

export class ConfigsImage {
  static readonly empty = new ConfigsImage(PersistentMap.empty());

  /** Keyed by `resourceKey()`. Resources without configs have no value. */
  readonly byResource: PersistentMap<string, ConfigTexts>;

  constructor(byResource: PersistentMap<string, ConfigTexts>) {
    this.byResource = byResource;
  }

  get(resourceType: number, resourceName: string): ConfigTexts {
    return this.byResource.get(resourceKey(resourceType, resourceName)) ?? none;
  }

  topic(name: string): ConfigTexts {
    return this.get(ConfigResourceType.TOPIC, name);
  }

  /** Returns the per-broker dynamic configs. */
  broker(id: number): ConfigTexts {
    return this.get(ConfigResourceType.BROKER, String(id));
  }

  /** Returns the cluster-wide dynamic broker defaults, which are stored under the empty broker name. */
  clusterDefault(): ConfigTexts {
    return this.get(ConfigResourceType.BROKER, '');
  }

  group(groupId: string): ConfigTexts {
    return this.get(ConfigResourceType.GROUP, groupId);
  }

  clientMetrics(subscription: string): ConfigTexts {
    return this.get(ConfigResourceType.CLIENT_METRICS, subscription);
  }

  /** Yields the names of the resources of one type that have dynamic configs. */
  *resourcesOf(resourceType: number): Generator<string> {
    for (const key of this.byResource.keys()) {
      const resource = resourceOfKey(key);
      if (resource.resourceType === resourceType) yield resource.resourceName;
    }
  }
}
